package judge_test

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/judge/judgetest"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/internal/testenv"
)

// addTransfer appends a transfer that follows all calls of a set. It changes no balance.
func addTransfer(s *record.Set, from, to, amount int64, answer outcome.Outcome) {
	c := record.Call{Kind: "intra", Start: s.Ended, End: s.Ended + 1, Reply: outcome.Reply{Outcome: answer, Node: "n1"}}
	if from > 3000 != (to > 3000) {
		c.Kind = "cross"
	}
	c.Command = testset.Command{Kind: testset.Transfer, Line: len(s.Set.Commands) + 1, From: from, To: to, Amount: amount}
	s.Calls, s.Set.Commands, s.Ended = append(s.Calls, c), append(s.Set.Commands, c.Command), s.Ended+2
}

// moneyMistakes are errors in both balances of a transfer with some answer, as multiples of its amount.
var moneyMistakes = []struct {
	name             string
	sender, receiver int64
	answer           outcome.Outcome
}{
	{"not-paid-back", -1, 0, outcome.Aborted},
	{"credited-although-failed", 0, 1, outcome.Aborted},
	{"executed-although-failed", -1, 1, outcome.Aborted},
	{"applied-twice", -1, 1, outcome.Committed},
	{"acknowledged-and-lost", 1, -1, outcome.Committed},
	{"swapped", 2, -2, outcome.Committed},
	{"not-credited", 0, -1, outcome.Committed},
	{"not-debited", 1, 0, outcome.Committed},
	{"debited-twice", -1, 0, outcome.Committed},
	{"credited-twice", 0, 1, outcome.Committed},
	{"undone-too-much", 1, 0, outcome.Aborted},
	{"undone-too-much", 0, -1, outcome.Aborted},
	{"wrong-sign", 0, -2, outcome.Committed},
	{"wrong-sign", 2, 0, outcome.Committed},
}

func TestCauseOfRandomHistoriesIsNeverFalse(t *testing.T) {
	rng, named := rand.New(rand.NewPCG(1, 1)), 0
	histories := testenv.Cases(t, 500)
	for range histories {
		p := &moneyMistakes[rng.IntN(len(moneyMistakes))]
		set := judgetest.Interrupted(t, "n7", outcome.Aborted, 10, 10)
		set.Set.Commands = append(set.Set.Commands, testset.Command{Kind: testset.Heal}, set.Set.Commands[0])
		balances := judgetest.Change{1: 10, 3001: 10}
		for range 1 + rng.IntN(4) {
			from := []int64{1, 3001}[rng.IntN(2)]
			addTransfer(set, from, 3002-from, 1+rng.Int64N(2), []outcome.Outcome{outcome.Committed, outcome.Aborted}[rng.IntN(2)])
			c := &set.Calls[len(set.Calls)-1]
			if c.Outcome == outcome.Committed {
				balances[c.Command.From] -= c.Command.Amount
				balances[c.Command.To] += c.Command.Amount
			}
			if c.Outcome == p.answer && p.name != "swapped" && rng.IntN(3) > 0 {
				balances[c.Command.From] += p.sender * c.Command.Amount
				balances[c.Command.To] += p.receiver * c.Command.Amount
			}
		}
		for _, n := range set.Nodes {
			for item := range n.Balances {
				n.Balances[item] = balances[item]
			}
		}
		for _, c := range judge.Judge(set, nil).Causes {
			if c.Name == p.name {
				named++
			} else if !slices.Contains(judgetest.Vague, c.Name) {
				t.Fatalf("%s is called %s: %+v", p.name, c.Name, set.Calls)
			}
		}
	}
	if named < histories/10 {
		t.Errorf("only %d of %d mistakes are named", named, histories)
	}
}

func TestReadThatIsStaleOrDirty(t *testing.T) {
	set := judgetest.Interrupted(t, "n7", outcome.Committed, 9, 11)
	addTransfer(set, 3001, 1, 1, outcome.Aborted)
	read := &set.Calls[1]
	read.Outcome, read.Value, read.Start, read.End = outcome.Value, 10, time.Second, time.Second
	if c := judge.Judge(set, nil).Causes; len(c) != 1 || c[0].Name != "wrong-read" || c[0].Line != read.Command.Line {
		t.Errorf("%+v", c)
	}
}

func TestLaggingExcusesOnlyPastStates(t *testing.T) {
	for moved, want := range map[int64]result.Verdict{0: result.Pass, 1: result.Pass, 3: result.Pass, 2: result.Fail, 4: result.Fail, 5: result.Fail} {
		set := judgetest.Interrupted(t, "n7", outcome.Aborted, 10, 10)
		addTransfer(set, 2, 3, 1, outcome.Committed)
		addTransfer(set, 2, 3, 4, outcome.Aborted)
		addTransfer(set, 2, 3, 2, outcome.Committed)
		for i, by := range []int64{moved, 3, 3} {
			set.Nodes[i].Balances[2], set.Nodes[i].Balances[3] = 10-by, 10+by
		}
		set.Nodes[0].Balances[1] = 9 // the aborted cross-shard transfer, while it was prepared
		set.Semantics, set.Nodes[0].AppliedIndex, set.Midflight.Lagging = setting.Lenient, 1, []string{"n1"}
		if v := judge.Judge(set, nil); v.Verdict != want {
			t.Errorf("a replica that has moved %d: %s, want %s", moved, v.Verdict, want)
		}
	}
}

func TestRightReplicaIsNotBlamed(t *testing.T) {
	set := judgetest.Interrupted(t, "n7", outcome.Committed, 10, 11)
	set.Nodes[2].Balances[1] = 9
	if c := judge.Judge(set, nil).Causes; len(c) != 1 || !slices.Equal(c[0].Nodes, []string{"n1", "n2"}) {
		t.Errorf("%+v", c)
	}
}

func TestLockDuringAnElectionIsUnknown(t *testing.T) {
	for led, want := range map[bool]result.Verdict{true: result.Fail, false: result.Unknown} {
		set := judgetest.Interrupted(t, "n7", outcome.Aborted, 10, 10)
		set.Problems = []record.Problem{{Kind: record.NotIdleAtEnd}}
		set.Nodes[3].Locks = 1
		set.Nodes[0].Ready, set.Nodes[3].Ready, set.Nodes[6].Ready = led, true, true
		if v := judge.Judge(set, nil); v.Verdict != want {
			t.Errorf("the coordinator has a leader: %v: %s, want %s", led, v.Verdict, want)
		}
		set.Unsteady = []string{"c1"}
		if v := judge.Judge(set, nil); v.Verdict != result.Unknown {
			t.Errorf("the coordinator has just had no leader: %s", v.Verdict)
		}
	}
}

func TestNoFaultIsNamedWithoutAClaim(t *testing.T) {
	for _, holds := range []int{1, 12} {
		s := judgetest.Interrupted(t, "n1", outcome.Committed, 9, 10)
		s.Events = append(slices.Repeat(s.Events[:1], holds), s.Events[1:]...)
		if got := judge.Judge(s, nil).Causes[0].Evidence; strings.Contains(got, "line") {
			t.Errorf("%d holds: %q", holds, got)
		}
	}
}

func TestResendWithAnotherOutcomeBreaksTheProtocol(t *testing.T) {
	s := judgetest.Interrupted(t, "n1", outcome.Committed, 9, 11)
	s.Violations = []outcome.Violation{{Node: "n2", Call: "Submit", Field: "result", Got: "insufficient_funds for line 2"}}
	if c := judge.Judge(s, nil).Causes; len(c) != 1 || c[0].Name != "broken-answer" {
		t.Errorf("%+v", c)
	}
}
