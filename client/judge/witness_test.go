package judge_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/judge/judgetest"
	"paxbank/client/record"
	"paxbank/client/support/lists"
	"paxbank/client/support/textfmt"
	"paxbank/internal/testenv"
)

func transferCommand(from, to, amount int64) testset.Command {
	return testset.Command{Kind: testset.Transfer, From: from, To: to, Amount: amount, Text: fmt.Sprintf("(%d, %d, %d)", from, to, amount)}
}

func TestWitnessGivesNoReasonForATransferThatAnEarlierSetDropped(t *testing.T) {
	oneLog := outcome.Rules{NoLockAborts: true, LateCommits: true}
	verdicts := judgedRun(t, oneLog, "(1,2,7) || 1=10 2=10; (3,4,1) || 1=10 2=10 3=9 4=11")
	said := fmt.Sprintf("%+v", verdicts[1])
	if verdicts[1].Verdict != Pass || strings.Contains(said, "no majority") || !strings.Contains(said, "left from an earlier set") {
		t.Errorf("set 2 has %s", said)
	}
}

func TestWitness(t *testing.T) {
	locks, oneLog, local := outcome.Rules{}, outcome.Rules{NoLockAborts: true, LateCommits: true}, outcome.Rules{LocalExecution: true}
	for _, c := range []struct {
		rules outcome.Rules
		sets  string // with kept balances; all but the last pass
		want  Verdict
		says  string
	}{
		{locks, "(1,3001,1) (2,3001,1) (3,1,1) || 1=9 2=9 3=9 3001=10", Fail, "the total is 37, not 40"},
		{locks, "(1,3001,1) (2,3001,1) (3,1,99) || 1=9 2=10 3=10 3001=11", Pass, "committed, in this order: line 1; no money: line 3; locked by another transfer: line 2"},
		{locks, "(1,2,1) (3,2,1) || 1=9 3=10 2=11/11/10", Fail, "item 2 is 11 on n1 n2, 10 on n3"},
		{locks, "(1,2,1) (2,3,2) (3,4,4) || 1=9 2=8 3=13 4=10", Fail, "no execution leaves item 3 at 13"},
		{locks, "(7,8,1) (7,9,2) || 7=10 8=10 9=10", Fail, WithoutReason},
		{locks, "(1,3001,1) (2,3001,2) || 1=10 2=10 3001=10", Fail, WithoutReason},
		{locks, "(1,3001,1) (3001,1,2) || 1=10 3001=10", Pass, "locked"},
		{oneLog, "(1,2,1) (2,3,2) || 1=9 2=11 3=10", Fail, "(2, 3, 2) had money and a majority"},
		{locks, "(1,2,1) (1,3,2) || 1=9 2=11", Pass, ""},
		{locks, "(1,2,1) (1,3,2) || 1=7 2=11", Unknown, "no balance of item 3"},
		{locks, "(5,6,1) || 5=9 6=11; (7,8,2) | n1 | 7=8/10/10 8=12/10/10", Fail, WithoutMajority},
		{locks, "(5,6,1) || 5=9 6=11; (7,8,2) | n1 | 7=10 8=700/10/10", Fail, "n1 shows item 8 at 700"},
		{locks, "F(n1) (11,3011,3) F(n4) || 11=10/7/7 3011=10/13/13", Pass, ""},
		{locks, "F(n1) (11,3011,3) F(n4) || 11=7 3011=13", Fail, WrongLag},
		{locks, "(1,2,1) | n1 n2 | 1=9/9/10 2=11/11/10; (1,2,99) || 1=9/9/10 2=11/11/10", Pass, ""},
		{locks, "(1,2,1) | n1 n2 | 1=9/9/10 2=11/11/10; (3,4,1) (3,5,1) || 1=9/9/10 3=9 4=11", Fail, ReplicasDiffer},
		{oneLog, "(1,2,1) LF (1,2,1) || 1=8/9/8 2=12/11/12; (1,2,1) (2,1,1) || 1=8 2=12", Pass, ""},
		{oneLog, "(1,2,1) LF (1,2,1) || 1=8/9/8 2=12/11/12; (1,2,1) (2,1,1) || 1=700 2=12", Fail, WrongTotal},
		{oneLog, "(1,2,1) LF (1,2,1) || 1=8/9/9 2=12/11/11", Fail, ""},
		{oneLog, "(1,2,2) | n1 | 1=10 2=10; (1,2,1) || 1=9 2=11; (1,2,4) || 1=3 2=17", Pass, ""},
		{oneLog, "(1,2,2) | n1 | 1=10 2=10; (1,2,1) || 1=7 2=13; (1,2,4) || 1=1 2=19", Fail, ""},
		{locks, "(1,2,2) | n1 | 1=10 2=10; (1,2,4) || 1=4 2=16", Fail, ""},
		{locks, "(1,2,1) (1,3,2) (1) || 1=7 2=11 3=12 #2=8", Pass, "line 2, 1"},
		{locks, "(1,2,1) (1,3,2) (1) (1) || 1=7 2=11 3=12 #2=8 #3=9", Fail, "(1) returned 9"},
		{locks, "(1,2,1) (1,3,2) || 1=9 2=11 3=10 #1=committed", Fail, "contradict the answer to (1, 3, 2)"},
		{locks, "(1,2,1) | n1 | 1=10 2=10 #0=committed", Fail, "reported as committed"},
		{locks, "(1,2,1) F(n1) (2) || 1=9 2=11 #2=failed", Fail, "want value"},
		{locks, "(1,2,1) (1) || 1=9 2=11 #1=failed", Fail, "want value"},
		{locks, "F(n5) F(n6) (1,3001,4) R(n5) R(n6) F(n2) F(n3) R(n2) R(n3) || 1=6 3001=10", Fail, "the total is 16"},
		{locks, "F(n5) F(n6) (1,3001,4) R(n5) R(n6) F(n2) F(n3) R(n2) R(n3) || 1=10 3001=10", Pass, ""},
		{locks, "(1,2,6) F(n3) || 1=4/4/- 2=16/16/-; (2,1,3) | n1 n2 | 1=7 2=13", Fail, WrongLag},
		{locks, "(1,2,6) F(n3) || 1=4/4/- 2=16/16/-; (2,1,3) | n1 n2 | 1=7/7/10 2=13/13/16", Fail, WrongLag},
		{locks, "(1,2,6) F(n3) || 1=4/4/- 2=16/16/-; (2,1,3) | n1 n2 | 1=7/7/10 2=13/13/10", Pass, ""},
		{locks, "(1,2,6) F(n3) || 1=4/4/- 2=16/16/-; (2,1,3) | n1 n2 | 1=7/7/4 2=13/13/16", Pass, ""},
		{oneLog, "(1,2,1) LF (1,2,1) || 1=8 2=12", Pass, ""},
		{oneLog, "(1,2,1) F(n1) (1,2,1) || 1=8 2=12", Fail, WrongLag},
		{local, "(1,2,1) || 1=9 2=10", Unknown, "executes a transfer alone"},
		{local, "(1,2,11) || 1=-1 2=10", Fail, "item 1 is -1"},
	} {
		var carry Carry
		v := SetVerdict{Verdict: Pass}
		for text := range strings.SplitSeq(c.sets, ";") {
			if v.Verdict != Pass {
				t.Errorf("%s: an earlier set: %+v", c.sets, v.Checks)
			}
			set := judgetest.ShownSet(t, c.rules, text)
			carry.Begin(set)
			v = judge.Judge(set, nil)
			carry.End(set)
		}
		if v.Verdict != c.want || !strings.Contains(fmt.Sprint(v.Checks), c.says) {
			t.Errorf("%s: %s, want %s with %q: %+v", c.sets, v.Verdict, c.want, c.says, v.Checks)
		}
	}
}

// With answers, too, transfers within a cluster cannot all lose to each other.
func TestAnsweredTransfersNeedAWinner(t *testing.T) {
	for first, want := range map[outcome.Outcome]Verdict{outcome.Committed: Pass, outcome.Aborted: Fail} {
		set := judgetest.ShownSet(t, outcome.Rules{}, "(7,8,1) (7,9,2) ||")
		set.Console, set.QuorumAtEnd = nil, []string{"c1", "c2", "c3"}
		for i, o := range []outcome.Outcome{first, outcome.Aborted} {
			set.Calls = append(set.Calls, record.Call{Command: set.Set.Commands[i], Kind: "intra", Batch: 1, Reply: outcome.Reply{Outcome: o}})
		}
		for n := range 9 {
			node := record.Node{ID: judgetest.NodeName(n), Cluster: set.QuorumAtEnd[n/3], Live: true, Reachable: true, Balances: map[int64]int64{}}
			if n < 3 && first == outcome.Committed {
				node.Balances = map[int64]int64{7: 9, 8: 11}
			}
			set.Nodes, set.LiveAtEnd = append(set.Nodes, node), append(set.LiveAtEnd, node.ID)
		}
		if v := judge.Judge(set, nil); v.Verdict != want || want == Fail && v.Checks[0].Actual != WithoutReason {
			t.Errorf("first %s: %s: %+v", first, v.Verdict, v.Checks[0])
		}
	}
}

// A stale node that agrees with the failed leader does not decide what the next set starts from.
func TestStaleNodeCostsOneSet(t *testing.T) {
	var carry Carry
	for i, text := range []string{"(1,2,1) LF (1,2,1) || 1=9/9/8 2=11/11/12", "(1,2,3) || 1=5 2=15", "(1,2,1) || 1=5/4/5 2=15/16/15", "(1,2,1) || 1=3 2=17"} {
		set := judgetest.ShownSet(t, outcome.Rules{NoLockAborts: true}, text)
		carry.Begin(set)
		if v := judge.Judge(set, nil); v.Verdict != []Verdict{Fail, Pass}[i%2] {
			t.Errorf("%s: %s: %s", text, v.Verdict, v.Checks[0].Message)
		}
		carry.End(set)
	}
}

func TestMayStillPass(t *testing.T) {
	for text, want := range map[string]bool{
		"(1,3001,3) || 1=10 3001=10": true, "(1,3001,3) || 1=7/7/10 3001=10": true,
		"(1,3001,3) || 1=4 3001=13": false, "(1,2,30) || 1=-20 2=40": false, "(1,2,3) | n1 n2 | 1=7 2=13": false,
		"(1,2,1) (1,3,5) || 1=4/9/5 2=11/11/10 3=15/10/15":  true,  // followers that lack one transfer each
		"(1,2,1) (1,3,5) || 1=8 2=12 3=10":                  false, // applied twice
		"(1,2,1) F(n3) (1,2,2) || 1=7/7/10 2=13/11/10":      true,
		"(1,2,1) F(n3) (1,2,2) || 1=7 2=13":                 false, // the failed node has gone on
		"(1,2,1) F(n3) (1,2,2) R(n3) || 1=7/7/9 2=13/13/11": true,
	} {
		if got := MayStillPass(judgetest.ShownSet(t, outcome.Rules{}, text)); got != want {
			t.Errorf("%s: %t", text, got)
		}
	}
}

func TestWrongReadCannotBeMended(t *testing.T) {
	for _, c := range []struct {
		values []int64
		want   bool
	}{{[]int64{7, 10}, true}, {[]int64{10, 13}, true}, {[]int64{5, 10}, false}, {[]int64{5}, true}} {
		set := judgetest.ShownSet(t, outcome.Rules{}, "(1,2,3) (1) (2) || 1=7/7/10 2=13")
		for i, value := range c.values {
			set.Console.Answers = append(set.Console.Answers, record.Answer{Command: 1 + i, Outcome: outcome.Value, Value: value})
		}
		if got := MayStillPass(set); got != c.want {
			t.Errorf("the reads have %v: %t", c.values, got)
		}
	}
}

// oneLogBank is a right bank of one cluster whose clients retry, and whose nodes catch up with the next commit.
type oneLogBank struct {
	r        *rand.Rand
	balances [4]int64 // of the items 1 to 3
	nodes    [3][4]int64
	live     []int
	waiting  []testset.Command
}

// batch executes transfers in any order, with some of those that had no majority.
func (b *oneLogBank) batch(list []testset.Command) {
	if len(b.live) < 2 {
		b.waiting = append(b.waiting, list...)
		return
	}
	retried := b.r.IntN(len(b.waiting) + 1)
	list, b.waiting = slices.Concat(list, b.waiting[:retried]), b.waiting[retried:]
	for _, i := range b.r.Perm(len(list)) {
		if c := list[i]; b.balances[c.From] >= c.Amount {
			b.balances[c.From] -= c.Amount
			b.balances[c.To] += c.Amount
			for _, n := range b.live {
				b.nodes[n] = b.balances
			}
		}
	}
}

func (b *oneLogBank) set() *record.Set {
	r, set := b.r, judgetest.PrintedSet(outcome.Rules{NoLockAborts: true, LateCommits: true})
	b.live = r.Perm(3)[:min(1+r.IntN(4), 3)]
	for _, n := range b.live {
		set.Set.Live = append(set.Set.Live, judgetest.NodeName(n))
	}
	for k := range 1 + r.IntN(2) {
		if k > 0 && len(b.live) > 1 {
			set.Set.Commands, b.live = append(set.Set.Commands, testset.Command{Kind: testset.LeaderFail}), b.live[1:]
		}
		first := len(set.Set.Commands)
		for range 1 + r.IntN(3) {
			from := r.Int64N(3)
			set.Set.Commands = append(set.Set.Commands, transferCommand(from+1, (from+1+r.Int64N(2))%3+1, 1+r.Int64N(9)))
		}
		b.batch(set.Set.Commands[first:])
	}
	silent := r.IntN(2) == 0
	for n := range b.nodes {
		for item := int64(1); item <= 3 && (!silent || slices.Contains(b.live, n)); item++ {
			set.Console.Balances = append(set.Console.Balances, record.Printed{Node: judgetest.NodeName(n), Item: item, Balance: b.nodes[n][item]})
		}
	}
	return set
}

func TestKeptSetsOfARightBankPass(t *testing.T) {
	seeds := []uint64{755, 2019, 2100, 2561, 2882} // several states explain one of their sets
	for seed := range testenv.Seeds[uint64](t, 150) {
		seeds = append(seeds, seed)
	}
	for _, seed := range seeds {
		start := [4]int64{0, 10, 10, 10}
		b := &oneLogBank{r: rand.New(rand.NewPCG(seed, 2)), balances: start, nodes: [3][4]int64{start, start, start}}
		var carry Carry
		story := ""
		for range 5 {
			set := b.set()
			story += fmt.Sprintln(set.Set.Live, textfmt.List(lists.Map(set.Set.Commands, func(c testset.Command) string { return cmp.Or(c.Text, "LF") }), 9), b.nodes, len(set.Console.Balances))
			carry.Begin(set)
			if v := judge.Judge(set, nil); v.Verdict != Pass {
				t.Errorf("seed %d: %s: %s\n%s", seed, v.Verdict, v.Checks[0].Message, story)
				break
			}
			carry.End(set)
			set.Console.Balances[b.r.IntN(len(set.Console.Balances))].Balance = 700
			if v := judge.Judge(set, nil); v.Verdict != Fail {
				t.Errorf("seed %d: %s with a balance of 700\n%s", seed, v.Verdict, story)
			}
		}
	}
}

// faultyBank is a right bank of one cluster that nodes leave and join at any time.
type faultyBank struct {
	oneLogBank
	stopped []int // by LF
}

func (b *faultyBank) transfer(set *record.Set) {
	from := b.r.Int64N(3)
	c := transferCommand(from+1, (from+1+b.r.Int64N(2))%3+1, 1+b.r.Int64N(6))
	set.Set.Commands = append(set.Set.Commands, c)
	b.batch([]testset.Command{c})
	b.waiting = nil
}

func (b *faultyBank) fault(set *record.Set) {
	n := b.r.IntN(3)
	c, at := testset.Command{Kind: testset.Fail, Node: judgetest.NodeName(n)}, slices.Index(b.live, n)
	switch {
	case slices.Contains(b.stopped, n):
		return
	case at < 0:
		c.Kind, b.live = testset.Recover, append(b.live, n)
	case len(b.live) > 1 && b.r.IntN(4) == 0:
		c, b.stopped = testset.Command{Kind: testset.LeaderFail}, append(b.stopped, n)
		fallthrough
	default:
		b.live = slices.Delete(b.live, at, at+1)
	}
	set.Set.Commands = append(set.Set.Commands, c)
}

func (b *faultyBank) set() *record.Set {
	set := judgetest.PrintedSet(outcome.Rules{NoLockAborts: true})
	b.live, b.stopped, set.Set.Live = b.r.Perm(3)[:min(1+b.r.IntN(5), 3)], nil, []string{}
	for n := range b.nodes {
		if slices.Contains(b.live, n) {
			set.Set.Live = append(set.Set.Live, judgetest.NodeName(n))
		}
	}
	for range 1 + b.r.IntN(6) {
		if b.r.IntN(2) == 0 {
			b.fault(set)
		} else {
			b.transfer(set)
		}
	}
	b.transfer(set)
	if b.r.IntN(2) == 0 && len(b.live) > 1 {
		for _, n := range b.stopped {
			b.nodes[n] = b.balances
		}
	}
	for n := range b.nodes {
		for item, silent := int64(1), !slices.Contains(b.live, n) && b.r.IntN(2) == 0; item <= 3 && !silent; item++ {
			set.Console.Balances = append(set.Console.Balances, record.Printed{Node: judgetest.NodeName(n), Item: item, Balance: b.nodes[n][item]})
		}
	}
	return set
}

// Majorities are lost and regained, leaders stop and return, and nodes are silent for some sets. The bank passes.
// It fails if any one node has lost money, which no state of its cluster has.
func TestFaultsAcrossKeptSets(t *testing.T) {
	verdicts := map[Verdict]int{}
	for seed := range testenv.Seeds[uint64](t, 250) {
		start := [4]int64{0, 10, 10, 10}
		b := &faultyBank{oneLogBank: oneLogBank{r: rand.New(rand.NewPCG(seed, 4)), balances: start, nodes: [3][4]int64{start, start, start}}}
		var carry Carry
		story, undecidable := "", false
		for range 4 {
			set := b.set()
			story += fmt.Sprintln(set.Set.Live, textfmt.List(lists.Map(set.Set.Commands, func(c testset.Command) string { return c.Kind.String() + c.Node + c.Text }), 9), b.nodes, len(set.Console.Balances))
			damaged, console := *set, *set.Console
			console.Balances, damaged.Console = slices.Clone(console.Balances), &console
			carry.Begin(set)
			// Silent nodes can leave open what a set began with.
			undecidable = undecidable || len(console.Balances) == 0 || len(set.Console.Open) > 0
			v := judge.Judge(set, nil)
			if verdicts[v.Verdict]++; v.Verdict == Fail || v.Verdict == Unknown && !undecidable {
				t.Errorf("seed %d: %s: %s\n%s", seed, v.Verdict, v.Checks[0].Message, story)
				break
			}
			if !undecidable {
				lost := &console.Balances[b.r.IntN(len(console.Balances))]
				lost.Balance -= 1 + b.r.Int64N(3)
				if carry.Begin(&damaged); judge.Judge(&damaged, nil).Verdict == Pass {
					t.Errorf("seed %d: pass with %+v\n%s", seed, *lost, story)
				}
			}
			carry.End(set)
		}
	}
	if verdicts[Unknown]*20 > verdicts[Pass] {
		t.Errorf("too many sets are unknown: %v", verdicts)
	}
}

// The answers are in the order in which the transfers took effect, which is far from that of the file.
func TestAnswersGuideTheSearch(t *testing.T) {
	r, set := rand.New(rand.NewPCG(1, 5)), judgetest.PrintedSet(outcome.Rules{NoLockAborts: true})
	set.Console, set.QuorumAtEnd = nil, []string{"c1", "c2", "c3"}
	const transfers, items = 2000, 12
	set.Set.Commands, set.Calls = make([]testset.Command, transfers), make([]record.Call, transfers)
	balances := map[int64]int64{}
	for at, i := range r.Perm(transfers) {
		from := r.Int64N(items)
		c, o := transferCommand(from+1, (from+1+r.Int64N(items-1))%items+1, 1+r.Int64N(9)), outcome.Failed
		if 10+balances[c.From] >= c.Amount {
			o, balances[c.From], balances[c.To] = outcome.Committed, balances[c.From]-c.Amount, balances[c.To]+c.Amount
		}
		set.Set.Commands[i], set.Calls[i] = c, record.Call{Command: c, Kind: "intra", Batch: 1, Start: time.Duration(2 * at), End: time.Duration(2*at + 1), Reply: outcome.Reply{Outcome: o}}
	}
	for n := range 9 {
		node := record.Node{ID: judgetest.NodeName(n), Cluster: set.QuorumAtEnd[n/3], Live: true, Reachable: true, Balances: map[int64]int64{}}
		for item := int64(1); item <= items && n < 3; item++ {
			node.Balances[item] = 10 + balances[item]
		}
		set.Nodes, set.LiveAtEnd = append(set.Nodes, node), append(set.LiveAtEnd, node.ID)
	}
	if v := judge.Judge(set, nil); v.Verdict != Pass {
		t.Errorf("%s: %+v", v.Verdict, v.Checks[0])
	}
}

// BenchmarkWitness judges transfers that were executed in another order than that of the file.
func BenchmarkWitness(b *testing.B) {
	for _, c := range []struct {
		name            string
		transfers, lost int
		items, balance  int64
	}{{"contended", 300, 30, 10, 10}, {"contended", 300, 30, 80, 10}, {"one-log", 300, 0, 10, 10}, {"all-commit", 3000, 0, 300, 1000}, {"all-commit", 30000, 0, 3000, 1000}} {
		r, set := rand.New(rand.NewPCG(1, 3)), judgetest.PrintedSet(outcome.Rules{NoLockAborts: c.name == "one-log"})
		set.Topology.InitialBalance = c.balance
		balances := slices.Repeat([]int64{c.balance}, int(c.items))
		set.Set.Commands = make([]testset.Command, c.transfers)
		for _, i := range r.Perm(c.transfers) {
			from, amount := r.Int64N(c.items), 1+r.Int64N(5)
			to := (from + 1 + r.Int64N(c.items-1)) % c.items
			if set.Set.Commands[i] = transferCommand(from+1, to+1, amount); balances[from] >= amount && r.IntN(100) >= c.lost {
				balances[from], balances[to] = balances[from]-amount, balances[to]+amount
			}
		}
		for k := range 3 * c.items {
			set.Console.Balances = append(set.Console.Balances, record.Printed{Node: judgetest.NodeName(int(k % 3)), Item: k/3 + 1, Balance: balances[k/3]})
		}
		b.Run(fmt.Sprintf("%s/%d-on-%d", c.name, c.transfers, c.items), func(b *testing.B) {
			for b.Loop() {
				if v := judge.Judge(set, nil); v.Verdict != Pass {
					b.Fatal(v.Checks[0].Message)
				}
			}
		})
	}
}
