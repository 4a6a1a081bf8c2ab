package judge

import (
	"math"
	"slices"

	"paxbank/client/oracle"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// Predict returns the prediction that the outcomes of a set are compared with, or nil if
// they are not comparable.
func Predict(set *record.Set) *oracle.Expectation {
	if set.Console != nil {
		e, _ := expectPrinted(set) // nil with an error
		return e
	}
	f := gather(set)
	if f.predict() != nil {
		return nil
	}
	return f.predicted.e
}

// historySteps limits the search of the serialisability check for one set, to a few seconds.
const historySteps = 20_000_000

// judgement is what is known of a set before any text is made.
type judgement struct {
	set      *record.Set // as it is judged
	rows     []testset.Expectation
	findings []finding
	verdict  Verdict
	gaps     []omission
	printed  *printed // nil unless the balances of a console were judged
}

// examine makes the findings of a set. history limits the search for a serial order; 0 leaves it out.
func examine(set *record.Set, expected []testset.Expectation, history int) *judgement {
	j := &judgement{set: asJudged(set, expected)}
	for i := range expected {
		if expected[i].Applies(set.Set.Number) && (set.Console == nil || shownByConsole(set, &expected[i])) {
			j.rows = append(j.rows, expected[i].Under(&set.Set, set.Topology, set.Leaders))
		}
	}
	whole := func(k kind, verdict Verdict, wanted, seen, message string) []finding {
		return []finding{found(k, verdict, words("%s", wanted), words("%s", seen), "%s", message).titled("set %d", set.Set.Number)}
	}
	switch {
	case set.Skipped:
		j.findings = []finding{found(kindNotRun, Unknown, words("run"), words("skipped"), "the set was skipped, so there is nothing to check")}
		j.skip(gapNotRun, 1)
	case set.Unfinished != "" && len(set.Calls) == 0 && FoundStuck(set): // there was no first leader
		j.findings = problemsOf(set)
	case set.Unfinished != "":
		// The missing part may be the reason for any difference, so nothing fails.
		j.findings = whole(kindUnfinished, Unknown, "complete", "incomplete", set.Unfinished)
	case set.Obstacle != "":
		j.findings = whole(kindUnusable, Fail, "nodes that execute transfers", "none", set.Obstacle)
	case set.Console != nil && set.Set.Midflight():
		j.findings = []finding{midflightOnConsole()}
	case set.Console != nil && set.Console.Doubt != "":
		j.findings = whole(kindDescription, Unknown, "balances that can be judged", "none", set.Console.Doubt)
	case set.Console != nil:
		j.examineConsole(expected)
	default:
		j.examineNodes(history)
	}
	ran := !set.Skipped && set.Unfinished == ""
	if ran && set.Rules.LocalExecution && set.Semantics == record.SemanticsCourse {
		j.applyLocalExecution()
	}
	if ran && set.Semantics == record.SemanticsCourse {
		j.coverDisputed(expected)
	}
	j.spareDeparted()
	j.withdrawUndelayed()
	arrange(j.findings)
	j.verdict = verdictOf(j.findings)
	return j
}

// examineConsole makes the findings of a set that ran with the submission's own console.
func (j *judgement) examineConsole(expected []testset.Expectation) {
	j.findings = j.consoleFindings()
	j.coverRows(expected)
	passes := func() bool { return j.printed != nil && verdictOf(j.findings) == Pass }
	if passes() && lockAborts(j.set) {
		j.judgeContention(j.printed.contention())
		j.skip(gapCrossShard, j.printed.lockedCrossShard())
	}
	if passes() {
		j.judgeCancelling()
	}
	if passes() {
		j.judgeLeaderStops()
		j.noteLateCommits()
	}
	if deadline := j.set.Console.Outlasted; deadline > 0 && passes() {
		late := found(kindProblem, Pass, words("within %s", deadline), words("later"), "the set took longer than its `deadline` of %s", deadline)
		late.remark = true
		j.findings = append(j.findings, late.titled("set %d", j.set.Set.Number))
	}
}

// withdraw makes a pass unknown. The rows of the expected file rest on the same evidence, so they earn nothing.
func (j *judgement) withdraw(reason finding) {
	j.findings = slices.DeleteFunc(j.findings, func(f finding) bool { return f.kind == kindWitness })
	j.findings = slices.Insert(j.findings, 0, reason)
	for i := range j.findings {
		if f := &j.findings[i]; f.row != nil {
			f.unknown("the balances do not show that the set was run as written")
		}
	}
}

// examineNodes makes the findings of a set that ran on nodes which serve the contract.
func (j *judgement) examineNodes(history int) {
	f := gather(j.set)
	f.historyBudget = history
	if j.set.Set.Midflight() {
		j.findings = f.midflight()
	} else {
		f.checkOrderEarly()
		predicted := f.oracle() // the invariants use it
		j.findings = slices.Concat(f.invariants(), predicted)
		f.excuseDelay(j.findings)
	}
	if verdictOf(j.findings) != Fail {
		j.judgeStates(f)
	}
	if verdictOf(j.findings) == Pass {
		j.findings = append(j.findings, limited(j.reasons(f), "groups of items without a witness")...)
	}
	if lockAborts(j.set) && verdictOf(j.findings) == Pass {
		j.judgeContention(f.contention())
	}
	for i := range j.rows {
		j.findings = append(j.findings, f.expectation(&j.rows[i]))
	}
	j.coverNodes()
}

// report returns the judgement with its text, without causes.
func (j *judgement) report() SetVerdict {
	v := SetVerdict{Set: j.set.Set.Number, Skipped: j.set.Skipped, Verdict: j.verdict, Conduct: j.conduct()}
	score, most := j.points()
	v.Score, v.MaxScore = roundPoints(score), roundPoints(most)
	for i := range j.findings {
		v.Checks = append(v.Checks, j.findings[i].check())
	}
	for _, g := range j.gaps {
		v.NotJudged = append(v.NotJudged, newGap(g))
	}
	return v
}

// points counts those of the rows of the expected file, or one point if there are no rows. A failed
// invariant reduces the set to 0, and unknown checks earn nothing.
func (j *judgement) points() (score, most float64) {
	for i := range j.rows {
		most += j.rows[i].Points
	}
	if slices.ContainsFunc(j.findings, func(f finding) bool { return f.kind == kindFewCommitted && fails(f) }) && len(j.rows) > 0 {
		return 0, most // its rows have passed because locks excuse them
	}
	for i := range j.findings {
		if f := &j.findings[i]; f.row != nil && f.verdict == Pass {
			score += f.row.Points
		}
	}
	switch {
	case len(j.rows) == 0 && j.verdict == Pass:
		return 1, 1
	case len(j.rows) == 0:
		return 0, 1
	case slices.ContainsFunc(j.findings, func(f finding) bool { return f.kind.invariant() && fails(f) }):
		return 0, most
	}
	return score, most
}

// roundPoints removes the rounding errors of adding fractions such as 0.1.
func roundPoints(points float64) float64 { return math.Round(points*1e6) / 1e6 }

// Combine combines the verdicts of sets into that of the run. A run without sets is
// unknown.
func Combine(sets []SetVerdict) RunVerdict {
	rv := RunVerdict{Verdict: Pass, Sets: sets, NotJudged: Gaps(sets)}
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

// Total is Combine for a run, with the sets that it did not get to. They count in the maximum, and are unknown.
func Total(run *record.Run, sets []SetVerdict) RunVerdict {
	all := slices.Clip(sets)
	for _, s := range run.NotRun {
		all = append(all, SetVerdict{Set: s.Set, Verdict: Unknown, MaxScore: s.MaxScore, NotJudged: []Gap{newGap(omission{kind: gapNotRun, count: 1})}})
	}
	rv := Combine(all)
	rv.Sets = sets
	return rv
}
