package onconsole

import (
	"slices"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/gap"
	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/onboth"
	"paxbank/client/internal/judge/result"
	"paxbank/client/testset"
)

// rowChecker compares the rows of an expected file with what a console has printed.
type rowChecker func(*Evidence, []testset.Expectation) []finding.Finding

// Inspection is a sheet with what a console has printed.
type Inspection struct {
	finding.Sheet
	Console *Evidence // nil unless the balances of a console were judged
}

// Check makes the findings of a set that ran with the submission's own console.
func (j *Inspection) Check(expected []testset.Expectation, checkRows rowChecker) {
	j.Findings = j.consoleFindings(checkRows)
	j.coverRows(expected)
	passes := func() bool { return j.Console != nil && finding.VerdictOf(j.Findings) == result.Pass }
	if passes() && indexed.AllowsLockAborts(j.Set) {
		j.Console.contention().Judge(&j.Sheet)
		j.Skip(gap.CrossShard, j.Console.lockedCrossShard())
	}
	if passes() {
		j.judgeCancelling()
	}
	if passes() {
		j.judgeLeaderStops()
		j.noteLateCommits()
		j.coverUndecided(j.Console)
	}
	if deadline := j.Set.Console.Outlasted; deadline > 0 && passes() {
		late := finding.New(onboth.KindProblem, result.Pass, finding.Words("within %s", deadline), finding.Words("later"), "the set took longer than its `deadline` of %s", deadline)
		late.Remark = true
		j.Findings = append(j.Findings, late.Titled("set %d", j.Set.Set.Number))
	}
}

// withdraw makes a pass unknown. The rows of the expected file rest on the same evidence, so they earn nothing.
func (j *Inspection) withdraw(reason finding.Finding) {
	j.Findings = slices.DeleteFunc(j.Findings, func(f finding.Finding) bool { return f.Kind == kindWitness })
	j.Findings = slices.Insert(j.Findings, 0, reason)
	for i := range j.Findings {
		if f := &j.Findings[i]; f.Row != nil {
			f.Unknown("the balances do not show that the set was run as written")
		}
	}
}
