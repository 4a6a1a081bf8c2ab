package shrink

import (
	"slices"

	"paxbank/client/input/testset"
	"paxbank/client/judge/result"
)

// On a busy machine a candidate can fail for another reason than its set did: work is left unfinished, or a timeout
// does what a fault did. Such a result passes when the user runs it. These rules keep the search on one kind of failure.

// isUnfinished reports whether a failed check shows work that has not ended, and not a wrong result.
func isUnfinished(c *result.Check) bool {
	return c.Check == result.CheckProgress || c.Check == result.CheckCleanEnd || c.Rule == result.RuleCatchUp
}

// withEvidenceFirst returns a verdict whose first failed check is of the kind that its clearest statement shows.
func withEvidenceFirst(v *result.SetVerdict) *result.SetVerdict {
	if len(v.Statements) == 0 {
		return v
	}
	ofLock := v.Statements[0].Kind == "lock"
	shown := slices.IndexFunc(v.Checks, func(c result.Check) bool { return c.Verdict == result.Fail && isUnfinished(&c) == ofLock })
	first := max(shown, 0)
	return &result.SetVerdict{Checks: slices.Concat(v.Checks[first:], v.Checks[:first])}
}

// evidence returns the lines that the clearest statement of a verdict marks, and its item.
func evidence(v *result.SetVerdict) (lines []int, items []int64) {
	if len(v.Statements) == 0 {
		return nil, nil
	}
	for _, m := range v.Statements[0].Marks {
		lines = append(lines, m.Line)
	}
	return lines, []int64{v.Statements[0].Item}
}

func hasFault(set testset.Set) bool {
	return slices.ContainsFunc(set.Commands, beginsFault) || slices.ContainsFunc(set.Commands, is(testset.Fail, testset.LeaderFail, testset.Partition))
}

// changedLeader reports whether the evidence of a failure has a change of leader.
func changedLeader(v *result.SetVerdict) bool {
	return slices.ContainsFunc(v.Statements, func(s result.Statement) bool {
		return slices.ContainsFunc(s.Rows, func(r result.Row) bool { return r.Kind == "leader" })
	})
}

// shows returns the check in which a candidate has the failure that is kept.
func (s *shrinking) shows(candidate testset.Set, v *result.SetVerdict) (result.Check, bool) {
	// Without a fault, it is the load that has deposed a leader.
	if hasFault(s.set.Set) && !hasFault(candidate) && changedLeader(v) {
		return result.Check{}, false
	}
	return s.failureIn(v)
}

// failureIn returns the check of a verdict that shows the failure. With mid-flight faults, it depends on the timing
// and the other requests which invariant a bug breaks, so any of the same kind will do.
func (s *shrinking) failureIn(v *result.SetVerdict) (result.Check, bool) {
	anyInvariant := s.set.Midflight() && s.Check == "" && s.failure.Source == result.SourceInvariant
	if !anyInvariant {
		return s.failure.In(v)
	}
	alike := slices.DeleteFunc(slices.Clone(v.Checks), func(c result.Check) bool {
		return c.Verdict != result.Fail || c.Source != result.SourceInvariant || isUnfinished(&c) != isUnfinished(&s.seen)
	})
	if seen, ok := s.failure.In(&result.SetVerdict{Checks: alike}); ok {
		return seen, true
	}
	if i := slices.IndexFunc(alike, func(c result.Check) bool { return c.Check != result.CheckProgress }); i >= 0 {
		return alike[i], true
	}
	return result.Check{}, false
}
