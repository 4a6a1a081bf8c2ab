package testset

import (
	"fmt"
	"slices"
	"strings"
)

// Kind is the kind of a command. The table declarations says what each one is.
type Kind int

// The kinds of commands.
const (
	Transfer   Kind = iota + 1 // (From, To, Amount)
	Read                       // (Item) or (Item, Level)
	Move                       // M(Item, Cluster): the item moves to the cluster
	Fail                       // F(Node)
	Recover                    // R(Node)
	LeaderFail                 // LF: every cluster's current leader fails; LF(c2): one cluster's
	Partition                  // P: Groups can no longer call each other, or one of them the other
	Heal                       // H: the links that P has cut work again; H(Node): those at a node
	Reshard                    // PrintReshard: items move so that fewer transfers are cross-shard

	// The mid-flight commands; see Step. Start is a Transfer or Read with a Step.
	Resend  // the latest transfer is sent again
	Hold    // messages on links are kept back
	Release // they arrive
	Drop    // they are lost
	Kill    // processes end at once
	Restart // they start again from their disks
	Freeze  // processes are suspended
	Thaw    // they continue
	Wait    // for a condition

	lastKind = Wait
)

// timing says when a command is executed.
type timing int

const (
	inBatch   timing = iota // beside the others of its batch
	atBarrier               // once all earlier commands have ended
	midFlight               // at once, also while requests are under way
)

// need is what a command requires of a bank beyond transfers and reads.
type need int

const (
	needsShards need = iota + 1 // the service Shards
	needsLinks                  // its nodes send through paxbank
)

// declaration is all that the reader of test sets knows of a kind.
type declaration struct {
	name string // in stored runs
	// words begin the command, in lower case and without blanks. The first two also tell a command from a header.
	words []string
	// read parses a command that is not mid-flight. arg is what stands in its brackets.
	read   func(r *commandReader, whole, arg piece) []Command
	timing timing
	needs  need
	// follows is the command that a mid-flight one refers to.
	follows Kind
	tip     string // for errors in a mid-flight command
}

var declarations = [lastKind + 1]declaration{
	Transfer: {name: "transfer", tip: "write Start(1, 3001, 2) or Start(1), and if needed: by B at c1.leader within 500ms"},
	Read:     {name: "read"},
	Move:     {name: "move", words: []string{"m", "move"}, read: (*commandReader).move, needs: needsShards},

	Fail:       {name: "fail", words: []string{"f", "fail", "fails", "failure"}, read: onNodes(Fail, "F"), timing: atBarrier},
	Recover:    {name: "recover", words: []string{"r", "recover", "recovers", "recovery"}, read: onNodes(Recover, "R"), timing: atBarrier},
	LeaderFail: {name: "leader_fail", words: []string{"lf", "leaderfail", "leaderfails", "leaderfailure"}, read: (*commandReader).leaderFail, timing: atBarrier},
	Partition:  {name: "partition", words: []string{"p", "partition"}, read: (*commandReader).partition, timing: atBarrier, needs: needsLinks},
	Heal:       {name: "heal", words: []string{"h", "heal"}, read: (*commandReader).heal, timing: atBarrier},
	Reshard:    {name: "reshard", words: []string{"printreshard", "reshard"}, read: (*commandReader).reshard, timing: atBarrier, needs: needsShards},

	Resend:  {name: "resend", timing: midFlight, tip: "write Resend, Resend(c1) or Resend(*), and if needed: at c1.leader"},
	Hold:    {name: "hold", timing: midFlight, needs: needsLinks, tip: "write Hold(c1.leader > c1.followers), or | for both directions"},
	Release: {name: "release", timing: midFlight, needs: needsLinks, follows: Hold, tip: "write Release for all links, or Release(c1 > c2)"},
	Drop:    {name: "drop", timing: midFlight, needs: needsLinks, follows: Hold, tip: "write Drop for all links, or Drop(c1 > c2)"},
	Kill:    {name: "kill", timing: midFlight, tip: "write Kill(n1) or Kill(c1.leader)"},
	Restart: {name: "restart", timing: midFlight, tip: "write Restart(n1) or Restart(c1.leader)"},
	Freeze:  {name: "freeze", timing: midFlight, tip: "write Freeze(n1) or Freeze(c1.leader)"},
	Thaw:    {name: "thaw", timing: midFlight, follows: Freeze, tip: "write Thaw(n1) or Thaw(c1.leader)"},
	Wait: {name: "wait", timing: midFlight,
		tip: "write Wait(held c1 > c2), Wait(leader c1), Wait(quiet), Wait(answer), Wait(deadline), Wait(idle) or Wait(200ms)"},
}

// titleKind is the kind of Title(…), which the parser stores in its set and not among the commands.
const titleKind Kind = -1

var undeclared declaration

func (k Kind) declared() *declaration {
	if k < Transfer || k > lastKind {
		return &undeclared
	}
	return &declarations[k]
}

// Midflight reports whether commands of this kind act while transfers are under way. Start is not among
// them, since it has the kind of its request.
func (k Kind) Midflight() bool { return k.declared().timing == midFlight }

// MovesItems reports whether a command of this kind may give items to another cluster.
func (k Kind) MovesItems() bool { return k.declared().needs == needsShards }

// SwitchesNode reports whether a command of this kind is F or R.
func (k Kind) SwitchesNode() bool { return k == Fail || k == Recover }

// NeedsLinks reports whether a command of this kind acts on the links between nodes.
func (k Kind) NeedsLinks() bool { return k.declared().needs == needsLinks }

// String returns the name of the kind in stored runs.
func (k Kind) String() string {
	if name := k.declared().name; name != "" {
		return name
	}
	return fmt.Sprintf("Kind(%d)", int(k))
}

// word returns the name of a mid-flight command as test sets write it.
func (k Kind) word() string { return strings.ToUpper(k.String()[:1]) + k.String()[1:] }

// MarshalText writes the kind's name.
func (k Kind) MarshalText() ([]byte, error) { return []byte(k.String()), nil }

// UnmarshalText reads what MarshalText writes.
func (k *Kind) UnmarshalText(text []byte) error {
	i := slices.IndexFunc(declarations[Transfer:], func(d declaration) bool { return d.name == string(text) })
	if i < 0 {
		return fmt.Errorf("op %q is unknown to this program", text)
	}
	*k = Transfer + Kind(i)
	return nil
}

// faultWords and stepKinds have the kinds by the word that begins them: of mid-flight commands, and of the
// others. commandStart is a pattern for the beginning of a cell with any of them.
var faultWords, stepKinds, commandStart = spellings()

func spellings() (faults, steps map[string]Kind, start string) {
	faults, steps = map[string]Kind{}, map[string]Kind{"title": titleKind, "start": Transfer}
	usual, stepWords := []string{}, []string{"title", "start"}
	for k := Transfer; k <= lastKind; k++ {
		d := &declarations[k]
		for _, word := range d.words {
			faults[word] = k
		}
		usual = append(usual, d.words[:min(2, len(d.words))]...)
		if d.timing == midFlight {
			steps[d.name] = k
			stepWords = append(stepWords, d.name)
		}
	}
	return faults, steps, `^(?i:` + strings.Join(usual, "|") + `)\s*\(|^(?i:` + strings.Join(stepWords, "|") + `)\(`
}
