package score

import (
	"slices"

	"paxbank/client/judge"
	"paxbank/client/judge/gap"
	"paxbank/client/judge/result"
	"paxbank/client/record"
)

// Settle lets only confirmed failures of generated tests stand. All schedules weigh the same, so
// none earns a part of its points.
func (r *SectionRun) Settle() {
	for i := range r.Sets {
		set := &r.Sets[i]
		if set.Verdict != result.Fail {
			continue
		}
		switch r.Confirmation(set.Set).verdict() {
		case result.Unknown:
			set.Verdict, set.Score = result.Unknown, 0
			set.Note = "it failed, and could not be repeated to confirm that: " + set.Note
		case result.Pass:
			*set = SetRun{
				Set: set.Set, Verdict: result.Pass, Score: set.Max, Max: set.Max, Reached: set.Reached, Earlier: set.Earlier,
				NotJudged: []gap.Gap{judge.NotConfirmed()},
			}
			set.Note = set.WhyNoProof()
		default:
			set.Score = 0
		}
	}
}

// verdict returns the verdict of a test that has failed. c is nil if nothing is known of its reruns.
func (c *Confirmation) verdict() result.Verdict {
	if c == nil {
		return result.Unknown
	}
	return c.Verdict
}

// Confirm records what is known of a generated test's reruns, in place of what was known before.
func (r *SectionRun) Confirm(c Confirmation) {
	others := slices.DeleteFunc(slices.Clone(r.Confirmations), func(old Confirmation) bool { return old.Set == c.Set })
	r.Confirmations = append(others, c)
}

// WhyNoProof says why the pass of a generated test proves nothing, or returns "".
func (r *SetRun) WhyNoProof() string {
	switch {
	case r.Verdict != result.Pass:
		return ""
	case r.failedOnce():
		return "it failed once and not again, which costs nothing"
	case !r.Reached:
		return "its situation was not reached, which costs nothing"
	}
	return ""
}

func (r *SetRun) failedOnce() bool {
	return slices.ContainsFunc(r.NotJudged, func(gap gap.Gap) bool { return gap.Kind == judge.NotConfirmed().Kind })
}

// PassedLater reports whether a set passed, but not at its first attempt.
func (r *SetRun) PassedLater() bool {
	return r.Verdict == result.Pass && (slices.ContainsFunc(r.Earlier, record.Attempt.Doubtful) || r.failedOnce())
}
