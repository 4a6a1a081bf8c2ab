package examine

import (
	"slices"

	"paxbank/client/internal/judge/expect"
	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/gap"
	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/onboth"
	"paxbank/client/internal/judge/onconsole"
	"paxbank/client/internal/judge/onnodes"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/reading/faults"
	"paxbank/client/oracle"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// Predict returns the prediction that the outcomes of a set are compared with, or nil if
// they are not comparable.
func Predict(set *record.Set) *oracle.Expectation {
	if set.Console != nil {
		e, _ := onconsole.Predict(set) // nil with an error
		return e
	}
	return onnodes.Predict(set)
}

// HistorySteps limits the search of the serialisability check for one set, to a few seconds.
const HistorySteps = 20_000_000

// Judgement is what is known of a set before any text is made.
type Judgement struct {
	// Set is the record, without the errors that earlier sets have already been failed for.
	Set *record.Set
	// Rows are the rows of the expected file that apply to the set.
	Rows []testset.Expectation

	// Nodes is the evidence of a set that ran on nodes, and Console is the evidence of a set that ran on a console.
	// Both are nil if the set has no results that can be judged.
	Nodes   *onnodes.Evidence
	Console *onconsole.Evidence

	Findings []finding.Finding // the most important first
	Gaps     []gap.Gap         // what the verdict does not cover
	Verdict  result.Verdict
}

// examination collects the findings of a set.
type examination struct {
	onconsole.Inspection
	nodes *onnodes.Evidence
}

// Set makes the findings of a set. history limits the search for a serial order; 0 leaves it out.
func Set(set *record.Set, expected []testset.Expectation, history int) *Judgement {
	j := new(examination)
	j.Set = indexed.WithoutEarlierErrors(set, expected)
	for i := range expected {
		if expected[i].Applies(set.Set.Number) && (set.Console == nil || onconsole.ShownByConsole(set, &expected[i])) {
			j.Rows = append(j.Rows, expected[i].Under(&set.Set, set.Topology, set.Leaders))
		}
	}
	whole := func(k *finding.Kind, verdict result.Verdict, wanted, seen, message string) []finding.Finding {
		return []finding.Finding{finding.New(k, verdict, finding.Words("%s", wanted), finding.Words("%s", seen), "%s", message).Titled("set %d", set.Set.Number)}
	}
	unknownKind := faults.Check(&set.Set)
	switch {
	case set.Skipped:
		j.Findings = []finding.Finding{finding.New(onboth.KindNotRun, result.Unknown, finding.Words("run"), finding.Words("skipped"), "the set was skipped, so there is nothing to check")}
		j.Skip(gap.NotRun, 1)
	case unknownKind != nil:
		j.Findings = whole(KindUnfinished, result.Unknown, "complete", "incomplete", unknownKind.Error())
	case set.Unfinished != "" && len(set.Calls) == 0 && indexed.FoundStuck(set): // there was no first leader
		j.Findings = onboth.CheckProblems(set)
	case set.Unfinished != "":
		// The missing part may be the reason for any difference, so nothing fails.
		j.Findings = whole(KindUnfinished, result.Unknown, "complete", "incomplete", set.Unfinished)
	case set.Obstacle != "":
		j.Findings = whole(KindUnusable, result.Fail, "nodes that execute transfers", "none", set.Obstacle)
	case set.Console != nil && set.Set.Midflight():
		j.Findings = []finding.Finding{midflightOnConsole()}
	case set.Console != nil && set.Console.Doubt != "":
		j.Findings = whole(kindDescription, result.Unknown, "balances that can be judged", "none", set.Console.Doubt)
	case set.Console != nil:
		j.Check(expected, expect.OnConsole)
	default:
		j.examineNodes(history)
	}
	ran := !set.Skipped && set.Unfinished == ""
	if ran && set.Rules.LocalExecution && set.Semantics == record.SemanticsCourse {
		j.ApplyLocalExecution(Predict(j.Set))
	}
	if ran {
		j.coverDisputed(expected)
	}
	j.spareDeparted()
	j.withdrawUndelayed()
	arrange(j.Findings)
	return &Judgement{
		Set: j.Set, Rows: j.Rows, Nodes: j.nodes, Console: j.Console,
		Findings: j.Findings, Gaps: j.Gaps, Verdict: finding.VerdictOf(j.Findings),
	}
}

// examineNodes makes the findings of a set that ran on nodes which serve the contract.
func (j *examination) examineNodes(history int) {
	f := onnodes.Check(&j.Sheet, history)
	j.nodes = f
	if finding.VerdictOf(j.Findings) == result.Pass {
		j.Findings = append(j.Findings, finding.Limit(j.reasons(f), "groups of items without a witness")...)
	}
	if indexed.AllowsLockAborts(j.Set) && finding.VerdictOf(j.Findings) == result.Pass {
		f.Contention().Judge(&j.Sheet)
	}
	j.Findings = append(j.Findings, expect.OnNodes(f, j.Rows)...)
	j.coverNodes()
	if finding.VerdictOf(j.Findings) == result.Pass {
		j.Skip(gap.BlockedCoordinator, f.BlockedCoordinators())
		j.Skip(gap.HeldUp, f.HeldUpByLocks())
	}
}

// Report returns the judgement with its text, without causes.
func (j *Judgement) Report() result.SetVerdict {
	v := result.SetVerdict{Set: j.Set.Set.Number, Skipped: j.Set.Skipped, Verdict: j.Verdict, Conduct: j.Console.Conduct()}
	score, most := j.points()
	v.Score, v.MaxScore = result.RoundPoints(score), result.RoundPoints(most)
	for i := range j.Findings {
		v.Checks = append(v.Checks, j.Findings[i].Result())
	}
	v.NotJudged = slices.Clone(j.Gaps)
	return v
}

// points counts those of the rows of the expected file, or one point if there are no rows. A failed
// invariant reduces the set to 0, and unknown checks earn nothing.
func (j *Judgement) points() (score, most float64) {
	for i := range j.Rows {
		most += j.Rows[i].Points
	}
	if slices.ContainsFunc(j.Findings, func(f finding.Finding) bool { return f.Kind == onboth.KindFewCommitted && finding.Fails(f) }) && len(j.Rows) > 0 {
		return 0, most // its rows have passed because locks excuse them
	}
	for i := range j.Findings {
		if f := &j.Findings[i]; f.Row != nil && f.Verdict == result.Pass {
			score += f.Row.Points
		}
	}
	switch {
	case len(j.Rows) == 0 && j.Verdict == result.Pass:
		return 1, 1
	case len(j.Rows) == 0:
		return 0, 1
	case slices.ContainsFunc(j.Findings, func(f finding.Finding) bool { return f.Kind.Invariant() && finding.Fails(f) }):
		return 0, most
	}
	return score, most
}

// midflightOnConsole is the only check of a set with mid-flight commands that a console was to run.
func midflightOnConsole() finding.Finding {
	return finding.New(onboth.KindNotRun, result.Unknown, finding.Words("run as written"), finding.Words("not run"),
		"mid-flight commands need nodes that serve the contract, or an adapter: a console runs a set by itself, so paxbank cannot stop a transfer halfway")
}
