package onconsole

import (
	"slices"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/indexed"
	"paxbank/client/testset"
)

// rowChecker compares the rows of an expected file with what a console has printed.
type rowChecker func(*Output, []testset.Expectation) []finding.Finding

// Inspection is a sheet with what a console has printed.
type Inspection struct {
	finding.Sheet
	Printed *Output // nil unless the balances of a console were judged
}

// Check makes the findings of a set that ran with the submission's own console.
func (j *Inspection) Check(expected []testset.Expectation, checkRows rowChecker) {
	j.Findings = j.consoleFindings(checkRows)
	j.coverRows(expected)
	passes := func() bool { return j.Printed != nil && finding.VerdictOf(j.Findings) == finding.Pass }
	if passes() && indexed.LockAborts(j.Set) {
		j.JudgeContention(j.Printed.contention())
		j.Skip(finding.GapCrossShard, j.Printed.lockedCrossShard())
	}
	if passes() {
		j.judgeCancelling()
	}
	if passes() {
		j.judgeLeaderStops()
		j.noteLateCommits()
	}
	if deadline := j.Set.Console.Outlasted; deadline > 0 && passes() {
		late := finding.New(finding.KindProblem, finding.Pass, finding.Words("within %s", deadline), finding.Words("later"), "the set took longer than its `deadline` of %s", deadline)
		late.Remark = true
		j.Findings = append(j.Findings, late.Titled("set %d", j.Set.Set.Number))
	}
}

// withdraw makes a pass unknown. The rows of the expected file rest on the same evidence, so they earn nothing.
func (j *Inspection) withdraw(reason finding.Finding) {
	j.Findings = slices.DeleteFunc(j.Findings, func(f finding.Finding) bool { return f.Kind == finding.KindWitness })
	j.Findings = slices.Insert(j.Findings, 0, reason)
	for i := range j.Findings {
		if f := &j.Findings[i]; f.Row != nil {
			f.Unknown("the balances do not show that the set was run as written")
		}
	}
}

// MidflightOnConsole is the only check of a set with mid-flight commands that a console was to run.
func MidflightOnConsole() finding.Finding {
	return finding.New(finding.KindNotRun, finding.Unknown, finding.Words("run as written"), finding.Words("not run"),
		"mid-flight commands need nodes that serve the contract, or an adapter: a console runs a set by itself, so paxbank cannot stop a transfer halfway")
}
