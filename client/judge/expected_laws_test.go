package judge_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"paxbank/client/input/outcome"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/judge/judgetest"
	"paxbank/client/judge/oracle"
	"paxbank/client/record"
	"paxbank/internal/testenv"
)

// rowModel is a set of four transfers among three items, and a bank that executes one after the other.
type rowModel [4]struct{ from, to, amount int64 }

func newRowModel(random *rand.Rand) (m rowModel) {
	for i := range m {
		from := random.Int64N(3)
		m[i].from, m[i].to, m[i].amount = 1+from, 1+(from+1+random.Int64N(2))%3, 3+random.Int64N(10)
	}
	return m
}

func (m rowModel) execute(order []int) (outcomes []string, balances [4]int64) {
	outcomes, balances = slices.Repeat([]string{"insufficient_funds"}, len(m)), [4]int64{0, 10, 10, 10}
	for _, i := range order {
		if c := m[i]; balances[c.from] >= c.amount {
			balances[c.from] -= c.amount
			balances[c.to] += c.amount
			outcomes[i] = "committed"
		}
	}
	return outcomes, balances
}

// meets reports whether the execution in an order meets a row.
func (m rowModel) meets(e *testset.Expectation, order []int) bool {
	outcomes, balances := m.execute(order)
	if e.Check == testset.CheckBalance {
		return e.Holds(float64(balances[e.Item]))
	}
	if !e.TargetAll {
		outcomes = outcomes[e.TargetLine-1:][:1]
	}
	return !slices.ContainsFunc(outcomes, func(o string) bool { return !e.HoldsOutcome(outcome.Outcome(o)) })
}

func (m rowModel) anyOrderMeets(e *testset.Expectation, begun []int) bool {
	for i := range m {
		if !slices.Contains(begun, i) && m.anyOrderMeets(e, append(slices.Clip(begun), i)) {
			return true
		}
	}
	return len(begun) == len(m) && m.meets(e, begun)
}

// run returns the record of an execution in which all transfers were in flight together.
func (m rowModel) run(t *testing.T, order []int, refusal string) *record.Set {
	var csv strings.Builder
	outcomes, _ := m.execute(order)
	for i, c := range m {
		fmt.Fprintf(&csv, "1,\"(%d, %d, %d)\"\n", c.from, c.to, c.amount)
		outcomes[i] = strings.Replace(outcomes[i], "insufficient_funds", refusal, 1)
	}
	set := judgetest.Scene(t, csv.String(), outcomes...)
	for i := range set.Calls {
		set.Calls[i].Start = 0
	}
	return set
}

// randomRow returns a row about one result, without its condition, and that.
func randomRow(random *rand.Rand) (subject, condition string) {
	if random.IntN(2) == 0 {
		return fmt.Sprintf("1,balance,%d,", 1+random.IntN(3)), fmt.Sprint([]string{"", "<", ">=", "3|"}[random.IntN(4)], random.IntN(20))
	}
	words := []string{"committed", "failed", "insufficient_funds", "aborted", "unknown", "aborted|committed", "unavailable|insufficient_funds"}
	return fmt.Sprintf("1,outcome,line:%d,", 1+random.IntN(4)), words[random.IntN(len(words))]
}

func checkOfRow(set *record.Set, rows []testset.Expectation) Check {
	checks := judge.Judge(set, rows).Checks
	return checks[slices.IndexFunc(checks, func(c Check) bool { return c.Source == SourceExpected })]
}

func TestExactlyOneOfARowAndItsNegationPasses(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 0))
	for range testenv.Cases(t, 200) {
		m := newRowModel(random)
		subject, condition := randomRow(random)
		for _, refusal := range []string{"insufficient_funds", "failed"} {
			v := judge.Judge(m.run(t, []int{0, 1, 2, 3}, refusal), rowsOf(t, subject+condition+"\n"+subject+"!="+condition+"\n"))
			if v.Score != 1 {
				t.Fatalf("%v refused as %s: %s%s and its negation earn %g points", m, refusal, subject, condition, v.Score)
			}
		}
	}
}

// A row passes exactly if some order meets it. It is marked as excused exactly if the bank's order did not, and
// there is a warning before the run exactly if it fails.
func TestARowPassesIfOneExecutionMeetsIt(t *testing.T) {
	random := rand.New(rand.NewPCG(2, 0))
	excused, failed := 0, 0
	for range testenv.Cases(t, 400) {
		m, order := newRowModel(random), random.Perm(4)
		subject, condition := randomRow(random)
		if strings.Contains(subject, "outcome") && random.IntN(3) > 0 {
			subject = "1,outcome,*,"
		}
		rows := rowsOf(t, subject+[]string{"", "!="}[random.IntN(2)]+condition+"\n")
		set := m.run(t, order, "insufficient_funds")
		set.Order = setting.Free
		predicted, err := oracle.Expect(&set.Set, set.Topology, oracle.Options{Order: set.Order})
		if err != nil {
			t.Fatal(err)
		}
		before := NewFeasibility(&record.Set{Set: set.Set, Topology: set.Topology, Order: set.Order}, predicted)
		warning := before.Impossible(&rows[0]) + before.Uncertain(&rows[0])
		got, possible := checkOfRow(set, rows), m.anyOrderMeets(&rows[0], nil)
		if (got.Verdict == Pass) != possible || (warning == "") != possible || got.Excused != (possible && !m.meets(&rows[0], order)) {
			t.Fatalf("%v in the order %v: %+v with the warning %q; some order meets it: %t", m, order, got, warning, possible)
		}
		if got.Excused {
			excused++
		} else if !possible {
			failed++
		}
	}
	if least := testenv.Cases(t, 20); excused < least || failed < least {
		t.Errorf("only %d rows were excused, and %d failed", excused, failed)
	}
}

func TestLocksExcuseOnlyWhatOneExecutionGives(t *testing.T) {
	for row, want := range map[string]Verdict{
		"outcome,line:1,aborted": Pass, "balance,1,6": Pass, "value,*,6": Pass,
		"outcome,*,aborted": Fail, "balance,1,10": Fail, "outcome,*,insufficient_funds": Fail,
	} {
		set := judgetest.Scene(t, "1,\"(1, 2, 3)\"\n,\"(1, 3, 4)\"\n,(1)\n", "committed", "committed", "value")
		set.Order, set.Semantics = setting.Free, setting.Lenient
		if got := checkOfRow(set, rowsOf(t, "1,"+row+"\n")); got.Verdict != want {
			t.Errorf("%s: %s (%s), want %s", row, got.Verdict, got.Message, want)
		}
	}
}

func TestAFirstElectionIsAddedOnlyIfItIsMissing(t *testing.T) {
	set := judgetest.Scene(t, "1,\"(1, 2, 3)\"\n", "committed")
	set.Semantics, set.Views = setting.Lenient, []record.View{{Cluster: "c1", Leader: "n1"}}
	for row, passes := range map[string]bool{"c1,>=2": false, "c2,1": true, ",3": true, ",4": false} {
		if got := checkOfRow(set, rowsOf(t, "1,views,"+row+"\n")); (got.Verdict == Pass) != passes || got.Excused != passes {
			t.Errorf("%s: %+v", row, got)
		}
	}
}

func TestAnotherStartSparesTheRowsButNotTheBank(t *testing.T) {
	set, rows := judgetest.Scene(t, "1,\"(1, 2, 3)\"\n", "committed"), rowsOf(t, "1,balance,1,9\n")
	set.Departure = "set 0 was skipped"
	if v := judge.Judge(set, rows); v.Verdict != Unknown || !strings.Contains(v.Checks[0].Message, set.Departure) {
		t.Errorf("a right bank: %s, %q", v.Verdict, judgetest.Bad(v))
	}
	judgetest.Node(set, "n1").Balances[1] = 8
	if v := judge.Judge(set, rows); v.Verdict != Fail {
		t.Errorf("a wrong bank: %s", v.Verdict)
	}
}
