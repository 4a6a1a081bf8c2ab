package score

import (
	"cmp"
	"fmt"
	"slices"

	"paxbank/client/judge/result"
)

// The notes of a set that a run lacks.
const (
	NotRun       = "it was not run"
	AfterFailure = "it was not run: the section is one test, which ends at its first failure"
)

// setScores returns the result of each set of a section.
func (s *Rules) setScores(r *SectionResult) []SetScore {
	if s.OneTest {
		return s.setScoresOfOneTest(r)
	}
	return s.eachSetScore(r)
}

func (s *Rules) eachSetScore(r *SectionResult) (sets []SetScore) {
	for _, weight := range s.Sets {
		sets = append(sets, s.setScore(r, weight))
	}
	return sets
}

// setScoresOfOneTest is for a section that earns all its points or none, because the number of sets that show a race
// says little about the mistake. Its sets are all of the same run, which Passes selects as a whole.
func (s *Rules) setScoresOfOneTest(r *SectionResult) []SetScore {
	var runs [][]SetScore
	for i := range r.Runs {
		alone := *r
		alone.Runs = r.Runs[i : i+1]
		sets := s.eachSetScore(&alone)

		quitAtFailure := worstOf(sets) == result.Fail && r.Runs[i].Note == ""
		for k := range sets {
			sets[k].Run = i
			if quitAtFailure && r.Runs[i].Set(sets[k].Set) == nil {
				sets[k].Note = AfterFailure
			}
		}
		runs = append(runs, sets)
	}
	slices.SortStableFunc(runs, func(a, b []SetScore) int { return compareVerdicts(worstOf(a), worstOf(b)) })

	counting := runs[s.countingRun(len(runs))]
	passed := worstOf(counting) == result.Pass
	for k, overAllRuns := range s.eachSetScore(r) {
		counting[k].Passed = overAllRuns.Passed
		if !passed {
			counting[k].Share, counting[k].Score = 0, 0
		}
	}
	return counting
}

// setScore returns the result of a set in the run that counts for it.
func (s *Rules) setScore(r *SectionResult, weight Weight) SetScore {
	var inRuns []SetScore
	passed := 0
	for i := range r.Runs {
		inRun := s.setScoreInRun(r, i, weight)
		inRuns = append(inRuns, inRun)
		if inRun.Verdict == result.Pass {
			passed++
		}
	}
	bestFirst := func(a, b SetScore) int {
		return cmp.Or(cmp.Compare(b.Share, a.Share), compareVerdicts(a.Verdict, b.Verdict))
	}
	slices.SortStableFunc(inRuns, bestFirst)

	score := inRuns[s.countingRun(len(inRuns))]
	score.Score, score.Share, score.Passed = Tidy(weight.Max*score.Share), Tidy(score.Share), passed
	if passed == len(inRuns) || len(inRuns) == 1 {
		return score
	}

	// Reports describe a run that has not passed, even if another one counts.
	described := score
	if score.Verdict == result.Pass {
		described = inRuns[slices.IndexFunc(inRuns, func(other SetScore) bool { return other.Verdict != result.Pass })]
	}
	score.Run = described.Run
	score.Note = fmt.Sprintf("passed in %d of %d runs; %s", passed, len(inRuns), described.Note)
	return score
}

// setScoreInRun returns the verdict and the share of a set in the i-th run.
func (s *Rules) setScoreInRun(r *SectionResult, i int, weight Weight) SetScore {
	run := &r.Runs[i]
	score := SetScore{Set: weight.Number, Max: weight.Max, Run: i}

	set := run.Set(weight.Number)
	if undecided := set == nil || set.Verdict == result.Unknown; undecided && run.SyntaxError != "" && !run.descriptionWorks() {
		score.Verdict, score.Note = result.Fail, run.SyntaxError
		return score
	}
	if set == nil {
		score.Verdict, score.Note = s.verdictOfMissingSet(r, run), cmp.Or(run.Note, NotRun)
		return score
	}

	score.Verdict, score.Note = set.Verdict, set.Note
	score.Share = shareOf(set.Score, set.Max, set.Verdict)
	return s.withoutUnjudgedPoints(r, score, set, weight)
}

// verdictOfMissingSet fails a set that has not run only if the program has certainly kept it from running.
func (s *Rules) verdictOfMissingSet(r *SectionResult, run *SectionRun) result.Verdict {
	if !run.NodesFailed {
		return result.Unknown
	}
	if r.Console == "" {
		return result.Fail
	}

	// If a console cannot go on for another reason, its description may be why.
	lostItsBalances := s.Kept && !run.Untested && run.descriptionWorks() && run.programEnded()
	if lostItsBalances {
		return result.Fail
	}
	return result.Unknown
}

// countingRun returns which of so many runs counts, if the best comes first.
func (s *Rules) countingRun(runs int) int {
	switch s.Passes {
	case PassesAll:
		return runs - 1
	case PassesMajority:
		return runs / 2
	}
	return 0
}

// compareVerdicts orders verdicts, the best first.
func compareVerdicts(a, b result.Verdict) int { return result.Compare(b, a) }

func worstOf(sets []SetScore) result.Verdict {
	worst := result.Pass
	for _, set := range sets {
		worst = result.MoreSevere(worst, set.Verdict)
	}
	return worst
}
