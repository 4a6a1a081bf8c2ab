package check

import (
	"fmt"
	"slices"

	"paxbank/client/record"
	"paxbank/client/testset"
)

// Set checks one set, right after it ran or from its history: the invariants, the
// predictions of the oracle, and the rows of the expected file for this set. It does not
// modify the set.
func Set(set *record.Set, expected []testset.Expectation) SetVerdict {
	return checkSet(set, expected, historySteps)
}

// checkSet is Set with a limit for the search for a serial order. 0 leaves that check out.
func checkSet(set *record.Set, expected []testset.Expectation, history int) SetVerdict {
	set = set.Undisputed(expected)
	v := SetVerdict{Set: set.Set.Number, Skipped: set.Skipped, Verdict: Pass, MaxScore: 1}
	rows := make([]testset.Expectation, 0, len(expected))
	for i := range expected {
		if expected[i].Applies(set.Set.Number) {
			rows = append(rows, expected[i])
		}
	}
	if set.Console != nil {
		rows = shownByConsole(set, rows)
	}
	switch {
	case set.Skipped:
		v.add(Check{Source: SourceInvariant, Check: "run", Expected: "run", Actual: "skipped", Verdict: Unknown,
			Message: "the set was skipped, so there is nothing to check"})
	case set.Unfinished != "":
		// The missing part may be the reason for any difference, so nothing fails.
		v.add(Check{Source: SourceInvariant, Check: "finished", Target: fmt.Sprintf("set %d", set.Set.Number),
			Expected: "complete", Actual: "incomplete", Verdict: Unknown, Message: set.Unfinished})
	case set.Obstacle != "":
		v.add(Check{Source: SourceInvariant, Check: "usable", Target: fmt.Sprintf("set %d", set.Set.Number),
			Expected: "nodes that execute transfers", Actual: "none", Verdict: Fail, Message: set.Obstacle})
	case set.Console != nil && set.Set.Midflight():
		v.add(midflightOnConsole())
	case set.Console != nil && set.Console.Doubt != "":
		v.add(Check{Source: SourceInvariant, Check: "description", Target: fmt.Sprintf("set %d", set.Set.Number),
			Expected: "balances that can be judged", Actual: "none", Verdict: Unknown, Message: set.Console.Doubt})
	case set.Console != nil:
		for _, c := range console(set, rows) {
			v.add(c)
		}
	default:
		f := gather(set)
		f.historyBudget = history
		for _, c := range f.checks() {
			v.add(c)
		}
		if v.Verdict == Pass {
			for _, c := range limited(f.reasons(), "groups of items without a witness") {
				v.add(c)
			}
		}
		for i := range rows {
			v.add(f.expectation(&rows[i]))
		}
	}
	if set.Rules.LocalExecution && set.Semantics == record.SemanticsCourse && !set.Skipped && set.Unfinished == "" {
		checks := localExecution(set, v.Checks)
		v.Checks, v.Verdict = nil, Pass
		for _, c := range checks {
			v.add(c)
		}
	}
	arrange(v.Checks)
	v.score(rows)
	v.Score, v.MaxScore = roundPoints(v.Score), roundPoints(v.MaxScore)
	return v
}

// checks returns all checks but the rows of the expected file.
func (f *facts) checks() []Check {
	if f.set.Set.Midflight() {
		return f.midflight()
	}
	predicted := f.oracle() // the invariants use it
	return slices.Concat(f.invariants(), predicted)
}

func (v *SetVerdict) add(c Check) {
	v.Checks = append(v.Checks, c)
	v.Verdict = moreSevere(v.Verdict, c.Verdict)
}

// Combine combines the verdicts of sets into that of the run. A run without sets is
// unknown.
func Combine(sets []SetVerdict) RunVerdict {
	rv := RunVerdict{Verdict: Pass, Sets: sets}
	if len(sets) == 0 {
		rv.Verdict = Unknown
	}
	for i := range sets {
		rv.Verdict = moreSevere(rv.Verdict, sets[i].Verdict)
		rv.Score += sets[i].Score
		rv.MaxScore += sets[i].MaxScore
	}
	rv.Score, rv.MaxScore = roundPoints(rv.Score), roundPoints(rv.MaxScore)
	return rv
}
