package score

import (
	"slices"

	"paxbank/client/judge/result"
)

// A section that is one test earns all its points or none. How many of its sets show a race says little about the mistake.

// AfterFailure is the note of the sets that such a section has left out.
const AfterFailure = "it was not run: the section is one test, which ends at its first failure"

// setScores returns the result of each set. In one test all are of the same run, which Passes selects as a whole.
func (s *Rules) setScores(r *SectionResult) []SetScore {
	if !s.OneTest {
		return s.setScoresOf(r)
	}
	var runs [][]SetScore
	for i := range r.Runs {
		sets := s.setScoresOf(&SectionResult{Console: r.Console, Runs: r.Runs[i : i+1]})
		failed := worstOf(sets) == result.Fail
		for k := range sets {
			sets[k].Run = i
			if failed && sets[k].Note == NotRun {
				sets[k].Note = AfterFailure
			}
		}
		runs = append(runs, sets)
	}
	slices.SortStableFunc(runs, func(a, b []SetScore) int { return severity(worstOf(a)) - severity(worstOf(b)) })
	counting := runs[s.counting(len(runs))]
	passed := worstOf(counting) == result.Pass
	for k, overAll := range s.setScoresOf(r) {
		counting[k].Passed = overAll.Passed
		if !passed {
			counting[k].Share, counting[k].Score = 0, 0
		}
	}
	return counting
}

func (s *Rules) setScoresOf(r *SectionResult) (sets []SetScore) {
	for _, weight := range s.Sets {
		sets = append(sets, s.setScore(r, weight.Number, weight.Max))
	}
	return sets
}

func worstOf(sets []SetScore) result.Verdict {
	worst := result.Pass
	for _, set := range sets {
		if severity(set.Verdict) > severity(worst) {
			worst = set.Verdict
		}
	}
	return worst
}
