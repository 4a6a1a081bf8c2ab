package examine

import (
	"slices"

	"paxbank/client/judge/finding"
	"paxbank/client/judge/result"
)

// Report returns the verdict of the set with its points and the texts of all findings. It has no diagnosis yet.
func (j *Judgement) Report() result.SetVerdict {
	score, maxScore := j.points()
	verdict := result.SetVerdict{
		Set:       j.Set.Set.Number,
		Skipped:   j.Set.Skipped,
		Verdict:   j.Verdict,
		Score:     result.RoundPoints(score),
		MaxScore:  result.RoundPoints(maxScore),
		NotJudged: slices.Clone(j.Gaps),

		DelayExplains: j.DelayExplains(),
		OnlyRefused:   j.onlyRefused(),
	}

	for i := range j.Findings {
		verdict.Checks = append(verdict.Checks, j.Findings[i].Result())
	}
	if j.Verdict != result.Pass {
		verdict.Exception = j.Set.Exception
	}
	if console := j.Set.Console; console != nil && j.Verdict != result.Pass {
		verdict.Exception, verdict.Replies = console.Exception, console.Replies
		verdict.Caveats = console.Caveats()
	}
	if j.Console != nil {
		verdict.Conduct, verdict.Elections = j.Console.Conduct(), j.Console.Elections()
		verdict.Executed, verdict.Idle = j.Console.Activity()
	}
	return verdict
}

// points returns the points that the set has earned, and those that it could have earned.
//
// Each row of the expected file earns its points if it passes. A set without rows is worth one point, and earns it if
// every check passes. A failed invariant, or too few committed transfers, costs all points of the set.
func (j *Judgement) points() (score, maxScore float64) {
	if len(j.Rows) == 0 {
		if j.Verdict == result.Pass {
			return 1, 1
		}
		return 0, 1
	}

	for i := range j.Rows {
		maxScore += j.Rows[i].Points
	}
	if slices.ContainsFunc(j.Findings, costsAllPoints) {
		return 0, maxScore
	}

	for i := range j.Findings {
		if f := &j.Findings[i]; f.Row != nil && f.Verdict == result.Pass {
			score += f.Row.Points
		}
	}
	return score, maxScore
}

// costsAllPoints reports whether a finding reduces its set to 0 points: it has failed, and is about an invariant, a
// bank that is stuck, or too low a share of committed transfers. A bank that aborts nearly everything could otherwise
// earn points, since lock conflicts may justify each single abort.
func costsAllPoints(f finding.Finding) bool {
	isDecisive := f.Kind.Invariant() || f.Kind == finding.KindFewCommitted || f.Kind == finding.KindStuck
	return isDecisive && f.Verdict == result.Fail
}
