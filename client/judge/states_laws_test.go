package judge_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/judge/judgetest"
	"paxbank/client/record"
	"paxbank/internal/testenv"
	"paxbank/internal/topology"
)

// tinyBank plays a small set on two clusters of three nodes, with the items 1 to 3 and 4 to 6. It shares no code with the
// judge, and neither does its enumeration of what is possible.
type tinyBank struct {
	rng       *rand.Rand
	set       *record.Set
	midflight bool
	now       time.Duration
	log       []int // the committed calls
	nodes     [6]tinyNode
}

type tinyNode struct {
	down, cut bool
	applied   int // of the log
	heard     int // how many calls were sent while it could hear of them
}

func tinyName(node int) string { return fmt.Sprint("n", node+1) }
func tinyHome(item int64) int  { return int(item-1) / 3 }

// majority returns the nodes of a cluster that work together.
func (b *tinyBank) majority(cluster int) []int {
	nodes := slices.DeleteFunc([]int{3 * cluster, 3*cluster + 1, 3*cluster + 2}, func(n int) bool { return b.nodes[n].down || b.nodes[n].cut })
	if len(nodes) < 2 {
		return nil
	}
	return nodes
}

func (b *tinyBank) balances(cluster int, calls []int) map[int64]int64 {
	all := map[int64]int64{1: 10, 2: 10, 3: 10, 4: 10, 5: 10, 6: 10}
	for _, i := range calls {
		c := b.set.Calls[i].Command
		all[c.From] -= c.Amount
		all[c.To] += c.Amount
	}
	maps.DeleteFunc(all, func(item, _ int64) bool { return tinyHome(item) != cluster })
	return all
}

func (b *tinyBank) command(c testset.Command, affected ...string) testset.Command {
	c.Line = len(b.set.Set.Commands) + 1
	b.set.Set.Commands = append(b.set.Set.Commands, c)
	if c.Marker() {
		b.set.Events = append(b.set.Events, record.Event{At: b.now, Line: c.Line, Kind: record.EventOf(c.Kind), Nodes: affected})
	}
	return c
}

func (b *tinyBank) batch() {
	var batch []int
	concurrent := b.set.Order == setting.Free
	for range b.rng.IntN(3) {
		items := b.rng.Perm(4)
		c := testset.Command{Kind: testset.Transfer, From: int64(1 + items[0]), To: int64(1 + items[1]), Amount: 1 + b.rng.Int64N(9)}
		if b.midflight {
			c.Step = &testset.Step{}
		}
		if !concurrent {
			b.now += 10
		}
		kind := map[bool]record.CallKind{true: "intra", false: "cross"}[tinyHome(c.From) == tinyHome(c.To)]
		batch = append(batch, len(b.set.Calls))
		b.set.Calls = append(b.set.Calls, record.Call{Command: b.command(c), Kind: kind, Start: b.now, End: b.now + 5})
	}
	b.now += 10
	if concurrent && b.rng.IntN(2) == 0 {
		slices.Reverse(batch)
	}
	b.execute(batch)
}

func (b *tinyBank) execute(batch []int) {
	for _, i := range batch {
		call := &b.set.Calls[i]
		switch c := call.Command; {
		case b.majority(tinyHome(c.From)) == nil:
			call.Outcome = outcome.Unavailable
		case b.balances(tinyHome(c.From), b.log)[c.From] < c.Amount:
			call.Outcome = outcome.InsufficientFunds
		case b.majority(tinyHome(c.To)) == nil:
			call.Outcome = outcome.Aborted
		default:
			call.Outcome, b.log = outcome.Committed, append(b.log, i)
		}
	}
	for _, n := range append(b.majority(0), b.majority(1)...) {
		b.nodes[n].applied, b.nodes[n].heard = len(b.log), len(b.set.Calls)
	}
}

// fault acts on the first cluster. Any node of its majority may be the leader.
func (b *tinyBank) fault(cuts bool) {
	at := b.rng.IntN(3)
	n, id := &b.nodes[at], tinyName(at)
	switch {
	case n.down:
		n.down = false
		b.command(testset.Command{Kind: testset.Recover, Node: id}, id)
	case n.cut:
		b.nodes[0].cut, b.nodes[1].cut, b.nodes[2].cut = false, false, false
		b.command(testset.Command{Kind: testset.Heal})
	case cuts:
		n.cut = true
		others := slices.Delete([]string{"n1", "n2", "n3"}, at, at+1)
		b.command(testset.Command{Kind: testset.Partition, Groups: [][]string{{id}, others}})
	case b.majority(0) != nil && b.rng.IntN(2) == 0:
		n.down = true
		b.command(testset.Command{Kind: testset.LeaderFail, Cluster: "c1"}, id)
	default:
		n.down = true
		b.command(testset.Command{Kind: testset.Fail, Node: id}, id)
	}
}

func (b *tinyBank) play(cuts bool) {
	if b.midflight {
		b.set.Midflight = &record.Midflight{}
		b.command(testset.Command{Kind: testset.Wait, Step: &testset.Step{Until: testset.UntilIdle}})
	}
	b.batch()
	for range b.rng.IntN(4) {
		b.fault(cuts)
		b.batch()
	}
	b.end()
}

func (b *tinyBank) end() {
	b.set.Ended = b.now
	for i, n := range b.nodes {
		cluster := b.set.Topology.Clusters[i/3].ID
		b.set.Live = append(b.set.Live, tinyName(i))
		if !n.down {
			b.set.LiveAtEnd = append(b.set.LiveAtEnd, tinyName(i))
		}
		if i%3 == 0 && b.majority(i/3) != nil {
			b.set.QuorumAtEnd = append(b.set.QuorumAtEnd, cluster)
		}
		b.set.Nodes = append(b.set.Nodes, record.Node{
			ID: tinyName(i), Cluster: cluster, Live: !n.down, Reachable: true, AppliedIndex: uint64(n.applied), Balances: b.balances(i/3, b.log[:n.applied]),
		})
	}
}

func subsetsOf(calls []int) [][]int {
	subsets := [][]int{nil}
	for _, call := range calls {
		for _, without := range subsets {
			subsets = append(subsets, append(slices.Clone(without), call))
		}
	}
	return subsets
}

// possible tries every set of transfers that a node can have heard of. Those within its cluster must have committed, and
// bring all earlier ones along. The others may be merely prepared.
func (b *tinyBank) possible(node int, shown map[int64]int64) bool {
	heard := b.nodes[node].heard
	if len(slices.DeleteFunc(slices.Clone(b.set.Events), func(e record.Event) bool { return e.Kind == "wait" })) > 1 && !b.nodes[node].down {
		heard = len(b.set.Calls) // from another node without a majority
	}
	return slices.ContainsFunc(subsetsOf(b.rng.Perm(heard)), func(has []int) bool {
		for _, i := range has {
			if b.set.Calls[i].Kind == "intra" && !slices.Contains(b.log, i) {
				return false
			}
			for _, k := range b.log {
				earlier := b.set.Calls[k]
				if earlier.Kind == "intra" && earlier.End < b.set.Calls[i].Start && !slices.Contains(has, k) {
					return false
				}
			}
		}
		return maps.Equal(b.balances(0, has), shown)
	})
}

// forTinyBanks plays sets with every order, rules and kind of fault.
func forTinyBanks(t *testing.T, test func(b *tinyBank)) {
	top, err := topology.Uniform(2, 3, 6, 10)
	if err != nil {
		t.Fatal(err)
	}
	rng := rand.New(rand.NewPCG(1, 1))
	for _, order := range []string{setting.Conflict, setting.Free, setting.Serial} {
		for _, rules := range []string{setting.Strict, setting.Lenient} {
			for _, fault := range []string{setting.Pause, setting.Kill, setting.Partition} {
				for i := range testenv.Seeds(t, 100) {
					b := &tinyBank{rng: rng, midflight: i%2 == 0, set: &record.Set{Topology: top, Order: order, Semantics: rules, Fault: fault}}
					b.play(i%3 == 0)
					test(b)
				}
			}
		}
	}
}

func (b *tinyBank) String() string {
	text := fmt.Sprintln(b.set.Order, b.set.Semantics, b.set.Fault, "mid-flight:", b.midflight, b.set.Events)
	for _, c := range b.set.Calls {
		text += fmt.Sprintln("line", c.Command.Line, c.Command.From, c.Command.To, c.Command.Amount, c.Outcome)
	}
	return text + fmt.Sprintln(b.set.Nodes[0].Balances, b.set.Nodes[1].Balances, b.set.Nodes[2].Balances)
}

func TestEveryRightExecutionPasses(t *testing.T) {
	forTinyBanks(t, func(b *tinyBank) {
		if v := judge.Judge(b.set, nil); v.Verdict != Pass || len(v.NotJudged) > 0 {
			t.Fatalf("%q %v\n%s", judgetest.Bad(v), v.NotJudged, b)
		}
	})
}

func TestAnImpossibleStateNeverPasses(t *testing.T) {
	impossible := 0
	forTinyBanks(t, func(b *tinyBank) {
		// Each balance alone is one that some of the transfers give.
		subsets := subsetsOf(b.rng.Perm(len(b.set.Calls)))
		draw := func() map[int64]int64 { return b.balances(0, subsets[b.rng.IntN(len(subsets))]) }
		shown, item, node := draw(), 1+b.rng.Int64N(3), b.rng.IntN(3)
		shown[item] = draw()[item]
		if b.possible(node, shown) {
			return
		}
		impossible++
		for i := range 1 + 2*b.rng.IntN(2) { // on that node, or on its whole cluster
			b.set.Nodes[(node+i)%3].Balances = shown
		}
		if v := judge.Judge(b.set, nil); v.Verdict != Fail {
			t.Fatalf("%s on %s\n%s", v.Verdict, tinyName(node), b)
		}
	})
	if !testenv.Quick(t) && impossible < testenv.Seeds(t, 500) {
		t.Errorf("only %d states were impossible", impossible)
	}
}

func TestAnImpossibleAnswerNeverPasses(t *testing.T) {
	forTinyBanks(t, func(b *tinyBank) {
		for i := range b.set.Calls {
			call := &b.set.Calls[i]
			right := call.Outcome
			if right == outcome.Committed {
				continue
			}
			call.Outcome = outcome.Committed // without the money or without a majority, and no node has it
			if right == outcome.InsufficientFunds && b.set.Order == setting.Free {
				call.Outcome = right // a concurrent transfer may have brought the money
			} else if v := judge.Judge(b.set, nil); v.Verdict == Pass {
				t.Fatalf("line %d passes\n%s", call.Command.Line, b)
			}
			call.Outcome = right
		}
	})
}

// The coordinator is lost, and the participant shows neither a log nor its prepared transfers.
func TestAPreparedTransferMayStayUndecided(t *testing.T) {
	for _, answer := range []outcome.Outcome{outcome.Unknown, outcome.Aborted, outcome.Committed} {
		for receiver, right := range map[int64]bool{10: true, 11: true, 12: false, 9: false} {
			set := judgetest.Interrupted(t, "n1", answer, 10, receiver)
			set.Events[1].Nodes = []string{"n1", "n2"}
			set.Nodes, set.LiveAtEnd, set.QuorumAtEnd = set.Nodes[1:], set.LiveAtEnd[1:], set.QuorumAtEnd[1:]
			if v := judge.Judge(set, nil); (v.Verdict == Pass) != right {
				t.Errorf("%s, and the receiver has %d: %s %q", answer, receiver, v.Verdict, judgetest.Bad(v))
			}
		}
	}
}
