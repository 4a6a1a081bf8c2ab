package states

import (
	"slices"
	"testing"
	"time"
)

// In these tests the items below 10 are in one cluster.
func sent(start time.Duration, from, to, amount int64, fate Fate, settled int) Transfer {
	return Transfer{From: from, To: to, Amount: amount, Start: start, End: start + 1, Fate: fate, Settled: settled, Cross: (from < 10) != (to < 10)}
}

type changes = map[int64]int64

func always(int) bool { return true }
func never(int) bool  { return false }

func TestPreparedTransfersAndBarriers(t *testing.T) {
	lagging := func(c changes) Node { return Node{Changes: c, MayBePrepared: always, MayBeSecondAttempt: never} }
	since := func(since int, n Node) Node { n.AtLeast = since; return n }
	decided := func(n Node) Node { n.MayBePrepared = never; return n }
	current := func(n Node) Node { n.Current = true; return n }
	repeating := func(n Node) Node { n.MayBeSecondAttempt = always; return n }
	refused := []Transfer{sent(0, 1, 11, 1, Refused, Never), sent(2, 1, 11, 2, Refused, Never), sent(4, 11, 2, 4, Refused, Never)}
	committed := []Transfer{sent(0, 1, 11, 1, Committed, Never), sent(2, 2, 3, 2, Committed, Never), sent(4, 1, 3, 4, Committed, Never)}
	open := []Transfer{sent(0, 1, 11, 1, Open, Never)}
	settled := func(fate Fate) []Transfer {
		return []Transfer{sent(0, 1, 11, 1, fate, 1), sent(2, 2, 3, 2, Committed, 2)}
	}
	twoSides := []Transfer{sent(0, 1, 11, 1, Committed, Never), sent(0, 2, 11, 1, Committed, Never)}
	for _, c := range []struct {
		why       string
		transfers []Transfer
		nodes     []Node
		want      Verdict
	}{
		{"each item holds one prepared transfer", refused, []Node{lagging(changes{1: -2, 2: 4})}, Possible},
		{"not two", refused, []Node{lagging(changes{1: -3, 2: 0})}, Impossible},
		{"and none if the node knows the outcome", refused, []Node{decided(lagging(changes{1: -1}))}, Impossible},
		{"a commit is prepared once more", committed, []Node{lagging(changes{1: -2})}, Impossible},
		{"by a second attempt", committed, []Node{repeating(lagging(changes{1: -2}))}, Possible},
		{"a side is applied after later transfers", committed, []Node{lagging(changes{1: 0, 2: -2, 3: 2})}, Possible},
		{"but not after those of its item", committed, []Node{lagging(changes{1: -4, 2: -2, 3: 6})}, Impossible},
		{"sides give no order", twoSides, []Node{decided(lagging(changes{1: -1, 2: 0})), decided(lagging(changes{1: 0, 2: -1}))}, Possible},
		{"a current node waits for a decision", committed[:1], []Node{current(lagging(changes{1: 0}))}, Possible},
		{"or has it", committed[:1], []Node{current(decided(lagging(changes{1: 0})))}, Impossible},
		{"an abort before its barrier", settled(Refused), []Node{lagging(changes{1: -1, 2: 0})}, Possible},
		{"after it", settled(Refused), []Node{lagging(changes{1: -1, 2: -2})}, Impossible},
		{"at it", settled(Refused), []Node{since(1, lagging(changes{1: -1, 2: 0}))}, Impossible},
		{"a commit is missing after its barrier", settled(Committed), []Node{lagging(changes{1: 0, 2: -2})}, Impossible},
		{"at it", settled(Committed), []Node{since(1, lagging(changes{1: 0, 2: 0}))}, Impossible},
		{"one side of an open transfer", open, []Node{decided(lagging(changes{1: -1})), current(decided(lagging(changes{11: 0})))}, Impossible},
		{"which is only prepared", open, []Node{lagging(changes{1: -1}), current(decided(lagging(changes{11: 0})))}, Possible},
		{"loose sides", LooseSides(open[0]), []Node{current(lagging(changes{1: 1})), lagging(changes{1: -1}), lagging(changes{11: 1})}, Possible},
		{"each once", LooseSides(open[0]), []Node{lagging(changes{1: 2})}, Impossible},
		{"the largest amount", []Transfer{sent(0, 1, 2, maxAmount, Open, Never)}, []Node{lagging(changes{1: 0})}, Possible},
		{"one that could overflow", []Transfer{sent(0, 1, 2, maxAmount+1, Open, Never)}, []Node{lagging(changes{1: 0})}, Unknown},
	} {
		for i := range c.nodes {
			c.nodes[i].AtMost = len(c.transfers)
		}
		if got := Explain(MaxSteps, c.transfers, c.nodes).Verdict; got != c.want {
			t.Errorf("%s: verdict %d, want %d", c.why, got, c.want)
		}
	}
}

func TestAResultNamesItsTransfersOrItsItems(t *testing.T) {
	transfers := []Transfer{sent(0, 1, 2, 1, Open, Never), sent(0, 1, 2, 2, Open, Never), sent(0, 3, 4, 4, Committed, Never), sent(0, 1, 2, 8, Open, Never)}
	n := Node{Changes: changes{1: -9, 2: 9, 3: -4, 4: 4}, AtMost: len(transfers)}
	if got := Explain(MaxSteps, transfers, []Node{n}); !slices.Equal(got.Committed, []int{0, 3}) {
		t.Errorf("%+v", got)
	}
	n.Changes[4] = 0
	if got := Explain(MaxSteps, transfers, []Node{n}); len(got.Nodes) != 1 || len(got.Nodes[0].Changes) != 2 || got.Nodes[0].Changes[3] != -4 {
		t.Errorf("%+v", got)
	}
}

// Many timeouts on one side must not be tried against all choices of the other.
func TestManyOpenTransfersBetweenTwoClusters(t *testing.T) {
	const pairs = 200
	var transfers []Transfer
	senders := Node{Changes: changes{}, AtMost: 2 * pairs, Current: true, MayBePrepared: never}
	receivers := senders
	receivers.Changes = changes{}
	for i := range int64(pairs) {
		for _, to := range []int64{1000 + i, 2000 + i} {
			transfers = append(transfers, Transfer{From: 1 + i, To: to, Amount: 1, Fate: Open, Settled: Never, Cross: true})
		}
		senders.Changes[1+i], receivers.Changes[1000+i], receivers.Changes[2000+i] = -1, i%2, 1-i%2
	}
	if got := Explain(MaxSteps, transfers, []Node{senders, receivers}); got.Verdict != Possible || len(got.Committed) != pairs {
		t.Errorf("verdict %d with %d commits", got.Verdict, len(got.Committed))
	}
}

func TestTheSearchPaysForEachOrderThatItTests(t *testing.T) {
	transfers := slices.Repeat([]Transfer{sent(0, 1, 2, 1, Open, Never)}, 10)
	steps := 100
	solve(transfers, []Node{{Changes: changes{1: 0}, AtMost: len(transfers)}}, &steps)
	if used := 100 - steps; used != 2*len(transfers)+1 {
		t.Errorf("%d steps", used)
	}
}

func TestTheSearchForASmallPartIsBounded(t *testing.T) {
	const groups = 2000
	var transfers []Transfer
	n := Node{Changes: changes{}, AtMost: groups}
	for item := range int64(groups) {
		transfers, n.Changes[1+item] = append(transfers, Transfer{From: 1 + item, To: -1 - item}), 0
	}
	n.Changes[groups] = 1
	if got := Explain(MaxSteps, transfers, []Node{n}); got.Verdict != Impossible || len(got.Nodes[0].Changes) != groups {
		t.Errorf("verdict %d on %d items", got.Verdict, len(got.Nodes[0].Changes))
	}
}
