package judge

import (
	"cmp"
	"math"
	"slices"

	"paxbank/client/judge/diagnosis"
	"paxbank/client/judge/gap"
	"paxbank/client/judge/result"
	"paxbank/client/judge/statement"
	"paxbank/client/record"
)

// Combine returns the verdict of a run from the verdicts of its sets: the most severe verdict, and the sum of the
// points. A run without sets is unknown.
func Combine(sets []result.SetVerdict) result.RunVerdict {
	run := result.RunVerdict{Verdict: result.Pass, Sets: sets, NotJudged: combineGaps(sets)}
	if len(sets) == 0 {
		run.Verdict = result.Unknown
	}

	for i := range sets {
		run.Verdict = result.MoreSevere(run.Verdict, sets[i].Verdict)
		run.Score += sets[i].Score
		run.MaxScore += sets[i].MaxScore
	}
	run.Score = result.RoundPoints(run.Score)
	run.MaxScore = result.RoundPoints(run.MaxScore)
	return run
}

// Total returns the verdict of a run, allowing for the sets that the run did not get to. These are unknown, and their
// points count in the maximum. sets are the verdicts of the sets that did run. A run that has ended badly does not pass.
func Total(run *record.Run, sets []result.SetVerdict) result.RunVerdict {
	all := slices.Clip(sets)
	for _, notRun := range run.NotRun {
		gaps := []gap.Gap{gap.NotRun.Count(1)}
		all = append(all, result.SetVerdict{Set: notRun.Set, Verdict: result.Unknown, MaxScore: notRun.MaxScore, NotJudged: gaps})
	}

	total := Combine(all)
	total.Sets = sets
	if run.EndedBadly() {
		total.Verdict = result.MoreSevere(total.Verdict, result.Unknown)
	}
	return total
}

// RunCause is a mistake that shows in one or several sets of a run. The JSON names are those of summary.json.
type RunCause struct {
	// Cause describes the mistake as the first of these sets shows it. Its Checks are omitted.
	result.Cause
	Sets []int `json:"sets"`
	// Explained is the number of checks of all sets that follow from it.
	Explained int `json:"explained"`
}

// CausesOfRun combines the causes of a run's sets, so that the same mistake in several sets is one cause. The mistake
// that shows in most sets comes first.
func CausesOfRun(verdicts []result.SetVerdict) (all []RunCause) {
	positionOf := map[string]int{}
	for i := range verdicts {
		for _, cause := range verdicts[i].Causes {
			key := cause.Name + cause.Title // a title may say more than the name, and must hold for every set
			if _, known := positionOf[key]; !known {
				positionOf[key] = len(all)
				all = append(all, RunCause{Cause: cause})
			}

			combined := &all[positionOf[key]]
			combined.Checks = nil
			combined.Sets = append(combined.Sets, verdicts[i].Set)
			combined.Explained += len(cause.Checks)
		}
	}

	slices.SortStableFunc(all, func(a, b RunCause) int {
		return cmp.Or(cmp.Compare(len(b.Sets), len(a.Sets)), cmp.Compare(b.Explained, a.Explained))
	})
	return all
}

// NeedsSetsBefore reports whether a set has or may have failed because of what the sets before it have left.
func NeedsSetsBefore(verdict *result.SetVerdict) bool {
	return diagnosis.NeedsSetsBefore(verdict.Causes)
}

// Clearest returns the position of the set that a student should look at first, or -1 if no set that was run has a
// problem. That is the failed set with the clearest statement, or else the first failed set, or else the first unknown
// one.
func Clearest(verdicts []result.SetVerdict) int {
	best := -1
	for i := range verdicts {
		verdict := &verdicts[i]
		if verdict.Verdict == result.Pass || verdict.Skipped {
			continue
		}
		if best < 0 || isClearer(verdict, &verdicts[best]) {
			best = i
		}
	}
	return best
}

// isClearer reports whether a student should look at the set of verdict before the set of other. A failure comes before
// an unknown result, and then a set in which the bank has printed an exception. Otherwise the first statements decide.
func isClearer(verdict, other *result.SetVerdict) bool {
	if verdict.Verdict != other.Verdict {
		return verdict.Verdict == result.Fail
	}
	if hasException := verdict.Exception != ""; hasException != (other.Exception != "") {
		return hasException
	}
	if len(verdict.Statements) == 0 || len(verdict.Statements[0].Marks) == 0 {
		return false // it blames nothing
	}

	first := &verdict.Statements[0]
	if first.Marks[0].Effect == statement.WrongBefore {
		return false // the earlier set shows how it went wrong
	}
	return len(other.Statements) == 0 || first.Compare(&other.Statements[0]) < 0
}

// AttemptOf summarises an attempt that is discarded, for the record of the next attempt. contention is how many
// times longer than on an idle machine a computation took afterwards.
func AttemptOf(set *record.Set, verdict *result.SetVerdict, contention float64) record.Attempt {
	attempt := record.Attempt{Contention: math.Round(contention*10) / 10, Verdict: string(verdict.Verdict), Set: set}
	for _, cause := range verdict.Causes {
		found := record.Found{Title: cause.Title, Line: cause.Line, Command: cause.Command, Evidence: cause.Evidence}
		attempt.Found = append(attempt.Found, found)
	}
	return attempt
}
