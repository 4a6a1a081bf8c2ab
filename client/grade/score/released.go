package score

import (
	"cmp"
	"slices"

	"paxbank/client/judge/gap"
)

// A score of an earlier release may be published, so a rule that was added since does not take it back. Staff only
// learn that it would wait today. This file has all that differs for such scores. They are calculated again whenever
// the points of the suite change, so reading their file cannot settle that once.

// isOfEarlierRelease reports whether a rule was added since the runs of a section were judged.
func (r *SectionResult) isOfEarlierRelease() bool {
	return r.Exempt || r.Console != "" && !r.NeedsReads || r.assumedLeaderStops()
}

// assumedLeaderStops reports whether a release up to 0.15.0 has given points for an LF that nothing shows.
func (r *SectionResult) assumedLeaderStops() bool {
	isAssumed := func(set SetRun) bool { return set.hasGap(gap.LeaderStop) && !set.NeedsLeaderStop }
	return slices.ContainsFunc(r.Runs, func(run SectionRun) bool { return slices.ContainsFunc(run.Sets, isAssumed) })
}

// applyAsReleased is Apply with the rules of the release that has judged a section.
func (s *Rules) applyAsReleased(r *SectionResult) {
	released := *s
	released.PassesUnjudgedReads = s.PassesUnjudgedReads || !r.OwnConsole && !r.NeedsReads
	released.PassesUnjudgedLeaderStops = true
	if r.Exempt {
		released.passesAllUnjudged = true
		released.applyUpTo013(r)
	} else {
		released.apply(r)
	}

	mayBePublished := r.Exempt || r.Score != nil
	if r.Status != Graded || s.isLostAsAWhole(r) || !mayBePublished {
		return
	}
	for _, today := range s.setScores(r) {
		r.WouldWait = cmp.Or(r.WouldWait, today.Reason)
	}
}

// applyUpTo013 is apply for releases up to 0.13.0, which never held a failed section that is one test. It keeps the
// WouldWait that package store has found in their messages.
func (s *Rules) applyUpTo013(r *SectionResult) {
	earned, hasRun := s.earn(r)
	switch {
	case !hasRun:
	case !s.isLostAsAWhole(r):
		s.holdIfUncertain(r, earned)
	default:
		if ruling, disruption := RulingOn(r); !ruling.IsFinal() {
			r.WouldWait = disruption.Reason
		}
	}
}

// heldAgainst returns the reasons in the conduct of a submission that hold the score of this section.
func (r *SectionResult) heldAgainst(conduct []Reason) []Reason {
	if r.Exempt {
		return nil
	}
	return conduct
}

// WouldWait returns the reason for which a score of an earlier release would not be final if it were graded today. It
// returns "" if there is none, or if staff have set the score.
func (g *Grade) WouldWait() Reason {
	if g.Score == nil || g.Override != nil {
		return ""
	}
	reason := g.ExemptFrom()
	for i := range g.Sections {
		reason = cmp.Or(reason, g.Sections[i].WouldWait)
	}
	return reason
}

// ExemptFrom returns a reason that applies to the grade, and does not hold it because its sections are exempt; or "".
func (g *Grade) ExemptFrom() Reason {
	conduct := g.conduct()
	for i := range g.Sections {
		r := &g.Sections[i]
		hasPoints := r.Score != nil && *r.Score > 0
		switch {
		case !r.Exempt:
		case hasPoints && conduct != nil:
			return conduct[0]
		case r.WouldWait != "":
			return r.WouldWait
		}
	}
	return ""
}
