package score

import (
	"slices"

	"paxbank/client/judge/gap"
	"paxbank/client/judge/result"
	"paxbank/client/support/textfmt"
)

// A console shows less than nodes do, and the judge passes a set by what it can see. This file takes back the points
// that such a pass would give for something else.

// withoutUnjudgedPoints returns the score of a set in one run with only the share that was judged. If it takes anything
// back, the score gets the reason, and a pass becomes unknown.
func (s *Rules) withoutUnjudgedPoints(r *SectionResult, score SetScore, set *SetRun, weight Weight) SetScore {
	if r.Console == "" || score.Share == 0 || s.passesAllUnjudged {
		return score
	}

	var why string
	field := s.missingField(r, set, weight)
	switch {
	case field != "":
		score.Reason, score.Share = FieldMissing, 0
		why = field
	case s.needsLeaderStop(set):
		score.Reason, score.Share = LeaderStopNotShown, 0
		why = "no new view shows that `LF` stopped a leader"
	case !s.PassesUnjudgedLeaderStops && r.electsAsWithoutFaults(set):
		score.Reason, score.Share = LeaderStopNotShown, 0
		why = "it prints as many views without any fault"
	case weight.Speed > 0:
		score.Reason = SpeedRows
		score.Share *= 1 - weight.Speed/weight.Max
		why = "a console does not show the speed of a set"
	default:
		return score
	}

	if score.Verdict == result.Pass {
		score.Verdict = result.Unknown
	}
	score.Note = textfmt.Remarks(score.Note, why)
	return score
}

// missingField says what a set needs of a description that has not supplied it, or returns "".
func (s *Rules) missingField(r *SectionResult, set *SetRun, weight Weight) string {
	switch {
	case set.hasGap(gap.ReadPattern) && !s.PassesUnjudgedReads:
		return "its reads need `read`"
	case s.needsLeaderStop(set) && set.hasGap(gap.Views):
		return "only `view` can show that `LF` stopped a leader"
	case !r.OwnConsole: // staff have written both the expected rows and the description
	case set.hasGap(gap.Views) && weight.Views > 0:
		return "the expected views need `view`"
	case set.hasGap(gap.Cancelling) && weight.Outcomes > 0: // the balances confirm all other outcomes
		return "the expected outcomes need `outcome`"
	}
	return ""
}

// needsLeaderStop reports whether the points of a set wait, because a bank that ignores LF would print the same.
func (s *Rules) needsLeaderStop(set *SetRun) bool {
	return set.hasGap(gap.LeaderStop) && !s.PassesUnjudgedLeaderStops
}

// electsAsWithoutFaults reports whether a set's views would show its LFs only if the bank elected fewer leaders at its
// start than in every set without faults.
func (r *SectionResult) electsAsWithoutFaults(set *SetRun) bool {
	if set.Elections == nil || set.Elections.WithoutFaults {
		return false
	}

	var atStart []int
	for _, run := range r.Runs {
		for _, other := range run.Sets {
			if other.Elections != nil && other.Elections.WithoutFaults {
				atStart = append(atStart, other.Elections.Spare)
			}
		}
	}
	return atStart != nil && set.Elections.Spare < slices.Min(atStart)
}

func (set *SetRun) hasGap(kind gap.Kind) bool {
	return slices.ContainsFunc(set.NotJudged, func(g gap.Gap) bool { return gap.Kind(g.Kind) == kind })
}
