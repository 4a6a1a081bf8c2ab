package regrade

import (
	"cmp"
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/input/plan"
	"paxbank/client/judge/onconsole"
	"paxbank/client/record"
)

// upgrade completes records that were written without the rules of their course, or without all that is known
// of lagging nodes. Both follow from what the run directory has.
func (r *Regrade) upgrade() {
	var rules outcome.Rules
	if c, err := plan.RecordedCourse(r.Dir); err == nil {
		rules = c.Rules
	}
	sets := r.Run.Sets
	// After another attempt, a set began from a replay of those before it, which is not in the record.
	replayed := slices.ContainsFunc(sets, func(s record.Set) bool { return len(s.Earlier) > 0 })
	untracked := slices.ContainsFunc(sets, func(s record.Set) bool {
		return s.Console != nil && s.StartBalances != nil && (s.Console.Stale == nil || !replayed && lagsUnchecked(&s))
	})
	var carry onconsole.Carry
	for i := range sets {
		set := &sets[i]
		if set.Rules = cmp.Or(set.Rules, rules); !untracked || set.Console == nil || set.Skipped {
			continue
		}
		if set.StartBalances == nil {
			carry = onconsole.Carry{}
		}
		carry.Begin(set)

		// A set that paxbank could not type has left the bank as it was.
		if wasNotTyped := set.Console.Untested && set.Console.Read == 0; !wasNotTyped {
			carry.End(set)
		}
	}
}

// lagsUnchecked reports whether nodes begin a set with other balances than their cluster, and the record does
// not say what follows from that.
func lagsUnchecked(s *record.Set) bool {
	return len(s.Console.Stale) > 0 && (s.Console.Passed == nil || s.Console.NeverHad == nil && s.Deviations == nil)
}
