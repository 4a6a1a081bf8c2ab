package gap

import (
	"fmt"
	"strconv"

	"paxbank/client/internal/judge/sentence"
)

// Gap is something that was not judged, so that a pass does not cover it. The JSON names are those of
// summary.json.
type Gap struct {
	// Kind identifies it for programs, such as "reads-without-pattern".
	Kind  string `json:"kind"`
	Count int    `json:"count"`
	// Of is the number of all, for transfers that locks excuse.
	Of int `json:"of,omitempty"`
	// What was not judged, with its number: "2 reads".
	What string `json:"what"`
	// Remedy says how to get it judged.
	Remedy string `json:"remedy"`
	// Sets are those that have the gap, where the gaps of several are combined.
	Sets []int `json:"sets,omitempty"`
}

// String returns the gap as a sentence.
func (g Gap) String() string {
	where := ""
	if len(g.Sets) == 1 {
		where = fmt.Sprintf(" (set %d)", g.Sets[0])
	} else if len(g.Sets) > 1 {
		where = fmt.Sprintf(" (sets %s)", sentence.FirstFew(g.Sets, sentence.MaxNamed, strconv.Itoa))
	}
	return fmt.Sprintf("%s not judged%s: %s", g.What, where, g.Remedy)
}

// Kind is Gap.Kind.
type Kind string

// The kinds. gapTexts says what each means.
const (
	NotRun             Kind = "sets-not-run"
	ReadPattern        Kind = "reads-without-pattern"
	ReadsUnanswered    Kind = "reads-without-answer"
	ReadsUnattributed  Kind = "reads-not-attributed"
	Replicas           Kind = "replicas-not-shown"
	ReplicasDown       Kind = "down-replicas-not-shown"
	Cancelling         Kind = "transfers-that-cancel"
	NotConfirmed       Kind = "failure-not-confirmed"
	Views              Kind = "views-not-shown"
	Rows               Kind = "rows-not-shown"
	LeaderStop         Kind = "leader-stop-not-shown"
	Moved              Kind = "moved-items"
	LocalCredits       Kind = "local-credits"
	Situation          Kind = "situation-not-reached"
	NoEffect           Kind = "fault-without-effect"
	Refused            Kind = "traffic-refused"
	Replication        Kind = "replication-not-seen"
	Reasons            Kind = "reasons-of-refusals"
	Locked             Kind = "excused-by-locks"
	CrossShard         Kind = "no-cross-shard-commit"
	States             Kind = "states-not-decided"
	Foreign            Kind = "items-of-other-clusters"
	Disputed           Kind = "disputed-items"
	BlockedCoordinator Kind = "coordinator-blocks"
	BlockedParticipant Kind = "participant-blocks"
	HeldUp             Kind = "held-up-by-lock"
)

// gapText is how a kind of gap is told. It holds nothing of a test set or of a program's output.
type gapText struct {
	one, many string
	reason    string // for all readers
	staff     string // advice for those who write the description, the course or the test set
}

var gapTexts = map[Kind]gapText{
	NotRun: {"set", "sets",
		"a set that does not run earns no points", ""},
	ReadPattern: {"read", "reads",
		"the answers were not looked for", "add `read` to the description of the console, and to its `type` if it has one"},
	ReadsUnanswered: {"read without an answer", "reads without an answer",
		"none was required", "let `read` also match what the program prints when it has no balance"},
	ReadsUnattributed: {"read", "reads",
		"the answers to equal reads cannot be told apart", "read an item once in a set"},
	Replicas: {"replica", "replicas",
		"the console did not show their balances", "let `ask` show each node by name"},
	ReplicasDown: {"replica", "replicas",
		"the console showed no balances of a node that was down", ""},
	Views: {"check of views", "checks of views",
		"the program was not asked for them, or does not offer them", "a console needs `view` and a command in `ask`, and nodes need Inspect.Views"},
	Rows: {"row of the expected file", "rows of the expected file",
		"a console shows only balances and views", "the others need the contract or an adapter"},
	LeaderStop: {"LF", "LFs",
		"nothing shows that it stopped a leader", "`leader_stops: shown` in a course file makes such a set unknown"},
	Cancelling: {"transfer", "transfers",
		"they cancel each other, so the balances cannot show that they ran", "change one amount, or add `outcome` to the description"},
	Moved: {"balance", "balances",
		"the console may have moved its item to another cluster", "moves need the contract or an adapter"},
	LocalCredits: {"credit", "credits",
		"a receiver learns of it at the next consensus", "add a set in which it has to spend that money"},
	Situation: {"situation", "situations",
		"the bank did not reach it", "the set's remark names the line, and `explore` derives faults from this bank's messages"},
	NoEffect: {"fault", "faults",
		"its command found no node or message to act on", "a role such as c1.leader names the node that is elected"},
	Refused: {"set of faults", "sets of faults",
		"the bank refused the traffic that they were to meet", ""},
	Replication: {"check of replication", "checks of replication",
		"not all messages between the nodes could be seen; let the nodes use the addresses of Configure", ""},
	Reasons: {"refusal", "refusals",
		"after a timeout or another problem of the run, their reasons are checked only one by one", "repeat the set on an idle machine"},
	Locked: {"transfer", "transfers",
		"locks excuse the others", "`min_committed` in a course file requires a share"},
	CrossShard: {"cross-shard transfer", "cross-shard transfers",
		"none committed, and only locks excuse that", "add one that shares no item with another transfer"},
	Disputed: {"item", "items",
		"its replicas differed after an earlier set, which has paid for that; mend that set first", ""},
	BlockedCoordinator: {"transfer", "transfers",
		"the coordinator did not abort when it got no vote, which the course allows", "without `coordinator: may-block` in the course file, that fails the set"},
	BlockedParticipant: {"credit", "credits",
		"the transfer has not committed, but the receiver's cluster cannot learn that while the sender's cluster is out of reach", "let the sender's cluster recover before the set ends"},
	HeldUp: {"command", "commands",
		"an item may have been locked by a transfer that waits for a cluster out of reach", "let that cluster recover in the set, and the lock must be released"},
	Foreign: {"balance", "balances",
		"a node lists it for an item that its cluster does not have", ""},
	States: {"node's state", "nodes' states",
		"it is not known whether one execution gives all of these balances", "use a smaller set"},
	NotConfirmed: {"failure", "failures",
		"it did not happen again; `explore` searches for longer", ""},
}

// Count returns the gap of n things of a kind.
func (k Kind) Count(n int) Gap { return k.Share(n, 0) }

// Share returns the gap of n things among some. of is their number, or 0 if that does not matter.
func (k Kind) Share(n, of int) Gap {
	text := gapTexts[k]
	g := Gap{Kind: string(k), Count: n, Of: of, What: fmt.Sprintf("%d %s", n, text.many)}
	switch {
	case of > 0:
		g.What = fmt.Sprintf("%d of %d %s", n, of, text.many)
	case n == 1:
		g.What = "1 " + text.one
	}
	g.Remedy = g.reason()
	if text.staff != "" {
		g.Remedy += "; " + text.staff
	}
	return g
}

func (g Gap) reason() string {
	reason := gapTexts[Kind(g.Kind)].reason
	if g.Of > 0 {
		return fmt.Sprintf("only %d committed, and %s", g.Of-g.Count, reason)
	}
	return reason
}

// ForStudents returns the gap without advice that only staff can follow.
func (g Gap) ForStudents() Gap {
	g.Remedy = g.reason()
	return g
}

// Doubtful reports whether the bank may have ignored a command that other banks show. Staff should look at
// such a pass.
func (g Gap) Doubtful() bool { return Kind(g.Kind) == LeaderStop }
