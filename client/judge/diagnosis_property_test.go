package judge_test

import (
	"slices"
	"testing"

	"paxbank/client/judge"
	"paxbank/client/judge/judgetest"
	"paxbank/client/judge/result"
	"paxbank/internal/testenv"
)

func TestModelWithoutABugPasses(t *testing.T) {
	for seed := range uint64(60) {
		m := judgetest.NewModel(t, seed, nil)
		if v := judge.Judge(m.Set, nil); v.Verdict != result.Pass {
			t.Fatalf("seed %d: %q%s", seed, judgetest.Bad(v), m)
		}
	}
}

// leavesItsStatement reports whether the first cause names a line, and the clearest statement marks only others.
func leavesItsStatement(v *result.SetVerdict) bool {
	if v.Causes[0].Line == 0 || v.Statements == nil || v.Statements[0].Marks == nil {
		return false
	}
	return !slices.ContainsFunc(v.Statements[0].Marks, func(m result.Mark) bool { return m.Line == v.Causes[0].Line })
}

// No cause names a wrong node, line or mistake, and most name the right line or node.
func TestCausesOfAModelBankAreTrue(t *testing.T) {
	records := testenv.Cases(t, *judgetest.ModelRecords)
	failed, located, wrong := 0, 0, 0
	for seed := uint64(0); failed < records; seed++ {
		m := judgetest.NewModel(t, seed, &judgetest.ModelBugs[seed%uint64(len(judgetest.ModelBugs))])
		v := judge.Judge(m.Set, nil)
		if v.Verdict == result.Pass { // the bug found no request to hit, or has left no trace
			continue
		}
		failed++
		if len(v.Causes) > 0 && (v.Causes[0].Line != 0 || len(v.Causes[0].Nodes) > 0) {
			located++
		}
		if len(v.Causes) == 1 && leavesItsStatement(&v) {
			t.Errorf("seed %d: the cause names line %d, and the statement %+v%s", seed, v.Causes[0].Line, v.Statements[0].Marks, m)
		}
		for i := range v.Causes {
			c := &v.Causes[i]
			if what := m.Untrue(c); what != "" {
				if wrong++; wrong <= 4 {
					t.Errorf("seed %d: a wrong %s for %s in lines %v on %v: %+v%s", seed, what, m.Bug.Names[0], m.Lines, m.Culprit, *c, m)
				}
				break
			}
		}
	}
	t.Logf("%d records: %d with a wrong cause, %d with a line or node", records, wrong, located)
	if located < records*80/100 {
		t.Errorf("only %d of %d causes name a line or node", located, records)
	}
}

// In these records, only the state of a failed node as a whole is impossible.
func TestAFailedNodeWithAnImpossibleStateGetsAStatement(t *testing.T) {
	for _, seed := range []uint64{6376, 9910} {
		m := judgetest.NewModel(t, seed, &judgetest.ModelBugs[seed%uint64(len(judgetest.ModelBugs))])
		v := judge.Judge(m.Set, nil)
		if len(v.Statements) == 0 || !slices.Contains(m.Lines, v.Causes[0].Line) {
			t.Errorf("seed %d: %+v, with %d statements%s", seed, v.Causes, len(v.Statements), m)
		}
	}
}

// In these records, a wrong explanation fits by a rare coincidence.
func TestCoincidencesOfAModelBank(t *testing.T) {
	for _, seed := range []uint64{
		4684, 15259, 15991, 18211, 27217, 34569, 53295, 56893, 63726, 66541, 87260, 99563, 120004, 129953,
		5007041, 5063487, 5100271, 5106509, 9021421,
	} {
		m := judgetest.NewModel(t, seed, &judgetest.ModelBugs[seed%uint64(len(judgetest.ModelBugs))])
		causes := judge.Judge(m.Set, nil).Causes
		if len(causes) == 0 || slices.ContainsFunc(causes, func(c result.Cause) bool { return m.Untrue(&c) != "" }) {
			t.Errorf("seed %d: %+v%s", seed, causes, m)
		}
	}
}
