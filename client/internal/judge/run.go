package judge

import (
	"cmp"
	"slices"

	"paxbank/client/internal/judge/diagnosis"
	"paxbank/client/internal/judge/gap"
	"paxbank/client/internal/judge/result"
	"paxbank/client/record"
)

// RunCause is a mistake that shows in one or several sets of a run. The JSON names are those
// of summary.json.
type RunCause struct {
	// Cause is that of the first set with it. Its Checks are omitted.
	Cause
	Sets []int `json:"sets"`
	// Explained is the number of checks of all sets that follow from it.
	Explained int `json:"explained"`
}

// NeedsSetsBefore reports whether a set has or may have failed because of what the sets before it have left.
func NeedsSetsBefore(v *SetVerdict) bool { return diagnosis.NeedsSetsBefore(v.Causes) }

// OfRun combines the causes of the sets of a run: the same mistake in several sets is one
// cause. The one that shows in most sets comes first.
func OfRun(verdicts []SetVerdict) []RunCause {
	var out []RunCause
	at := map[string]int{}
	for i := range verdicts {
		for _, c := range verdicts[i].Causes {
			k, known := at[c.Name+c.Title] // a title may say more than the name, and must hold for every set
			if !known {
				k = len(out)
				at[c.Name+c.Title], out = k, append(out, RunCause{Cause: c})
				out[k].Checks = nil
			}
			out[k].Sets = append(out[k].Sets, verdicts[i].Set)
			out[k].Explained += len(c.Checks)
		}
	}
	slices.SortStableFunc(out, func(a, b RunCause) int {
		return cmp.Or(cmp.Compare(len(b.Sets), len(a.Sets)), cmp.Compare(b.Explained, a.Explained))
	})
	return out
}

// Clearest returns the position of the set to begin with: the failed one with the clearest statement, or else the first
// that has failed, or else the first that is unknown although it was run. It is -1 if there is none.
func Clearest(verdicts []SetVerdict) int {
	best := -1
	for i := range verdicts {
		if v := &verdicts[i]; v.Verdict != Pass && !v.Skipped && (best < 0 || clearer(v, &verdicts[best])) {
			best = i
		}
	}
	return best
}

func clearer(v, than *SetVerdict) bool {
	switch {
	case v.Verdict != than.Verdict:
		return v.Verdict == Fail
	case len(v.Statements) == 0 || len(v.Statements[0].Marks) == 0:
		return false
	}
	return len(than.Statements) == 0 || v.Statements[0].Compare(&than.Statements[0]) < 0
}

// Combine combines the verdicts of sets into that of the run. A run without sets is
// unknown.
func Combine(sets []SetVerdict) RunVerdict {
	rv := RunVerdict{Verdict: Pass, Sets: sets, NotJudged: combineGaps(sets)}
	if len(sets) == 0 {
		rv.Verdict = Unknown
	}
	for i := range sets {
		rv.Verdict = result.MoreSevere(rv.Verdict, sets[i].Verdict)
		rv.Score += sets[i].Score
		rv.MaxScore += sets[i].MaxScore
	}
	rv.Score, rv.MaxScore = result.RoundPoints(rv.Score), result.RoundPoints(rv.MaxScore)
	return rv
}

// Total is Combine for a run, with the sets that it did not get to. They count in the maximum, and are unknown.
func Total(run *record.Run, sets []SetVerdict) RunVerdict {
	all := slices.Clip(sets)
	for _, s := range run.NotRun {
		all = append(all, SetVerdict{Set: s.Set, Verdict: Unknown, MaxScore: s.MaxScore, NotJudged: []Gap{gap.NotRun.Count(1)}})
	}
	rv := Combine(all)
	rv.Sets = sets
	return rv
}
