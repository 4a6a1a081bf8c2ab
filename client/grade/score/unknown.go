package score

import (
	"cmp"

	"paxbank/client/judge/result"
	"paxbank/client/record"
)

// whyUnknown returns the reason of a set that has run, and has no verdict.
func whyUnknown(set *record.Set, checks []result.Check) Reason {
	switch {
	case set.Console != nil:
		return WhyUnknownOnConsole(set.Console, set.Set.Midflight(), checks)
	case set.CutShort():
		return TimeLimit
	}

	// Nodes have no description that could be wrong. Unless paxbank or the suite is why, they have not answered.
	if reason := reasonOfChecks(checks); isBeyondProgram(reason) {
		return reason
	}
	return NoAnswer
}

// WhyUnknownOnConsole returns the reason of a console's set that has no verdict. The cases are in the order of cause
// and effect: for example, balances are missing because the set has missed its deadline.
func WhyUnknownOnConsole(console *record.Console, midflight bool, checks []result.Check) Reason {
	ofChecks := reasonOfChecks(checks)
	lateAndIncomplete := console.Outlasted > 0 && !isBeyondProgram(ofChecks)

	switch {
	case console.AtLimit:
		return WaitLimit
	case midflight:
		return NeedsNodes
	case len(console.Unproven) > 0:
		return UnprovenPattern
	case console.DoubtKind == record.HeldUp:
		return HeldUp
	case console.DoubtKind == record.TooEarly, lateAndIncomplete:
		return MissedDeadline
	case console.DoubtKind == record.TooManyOrders:
		return SearchLimit
	case console.Doubt != "":
		return DescriptionFails
	}
	return ofChecks
}

// reasonOfChecks returns the reason of the first unknown check that the program or its description may explain. Only
// without such a check is the reason a limit of paxbank, so that a limit excuses nothing else.
func reasonOfChecks(checks []result.Check) Reason {
	var limit Reason
	for _, check := range checks {
		if check.Verdict != result.Unknown {
			continue
		}
		reason := cmp.Or(Reason(check.Reason), DescriptionFails)

		// If a limit has left the balances open, the expected rows about them are unknown too. They add no reason.
		followsFromLimit := limit != "" && limit != SpeedRows && check.Source == result.SourceExpected
		if !isBeyondProgram(reason) && !followsFromLimit {
			return reason
		}
		limit = cmp.Or(limit, reason)
	}
	return cmp.Or(limit, DescriptionFails)
}

// isBeyondProgram reports whether no change of the program or its description would remove a reason.
func isBeyondProgram(reason Reason) bool {
	return reason.Party() == OfPaxbank || reason.Party() == OfStaff
}

// whyUnknownInRun returns the reason of a set, as far as the whole run explains it. before is the reason of the set
// before it, or "": a set that could not begin properly has the reason of the set that was in its way.
func (r *SectionResult) whyUnknownInRun(run *SectionRun, number int, before Reason) Reason {
	set := run.Set(number)
	if set == nil {
		return whyNotRun(run, before)
	}

	endedWithRun := run.OutOfTime && set.Reason == TimeLimit
	if endedWithRun {
		return whyNotRun(run, before)
	}
	if r.Console == "" {
		return set.Reason
	}

	reason := cmp.Or(set.Reason, DescriptionFails)
	cutOff := run.OutOfTime && set == &run.Sets[len(run.Sets)-1]
	switch {
	case reason == OpenStart:
		return cmp.Or(before, OpenStart)
	case reason == DescriptionFails && cutOff:
		return TimeLimit
	}
	return reason
}

// whyNotRun returns the reason of a set that a run lacks.
func whyNotRun(run *SectionRun, before Reason) Reason {
	switch {
	case run.OutOfTime && run.Untested:
		return NoTimeLeft
	case run.OutOfTime:
		return TimeLimit
	case run.Untested:
		return NotTested
	case run.descriptionWorks() && run.programEnded():
		return EndedEarly
	case before == WaitLimit, before.Party() == OfDescription && before != FieldMissing:
		return before
	}
	return NotStarted
}

// Unconfirm withdraws the pass of a set that was killed, since a repeat has come to no verdict.
func (set *SetRun) Unconfirm() {
	set.Verdict, set.Score, set.FromOtherAttempt = result.Unknown, 0, true
	set.Reason, set.Note = Unconfirmed, Unconfirmed.Cause()
}
