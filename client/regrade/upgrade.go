package regrade

import (
	"cmp"
	"path/filepath"
	"slices"

	"paxbank/client/check"
	"paxbank/client/course"
	"paxbank/client/outcome"
	"paxbank/client/plan"
	"paxbank/client/record"
)

// upgrade completes records that were written without the rules of their course, or without the balances
// of lagging nodes. Both follow from what the run directory has.
func (r *Regrade) upgrade() {
	var rules outcome.Rules
	if data, err := plan.ReadFile(filepath.Join(r.Dir, plan.CourseInput), plan.MaxCourse); err == nil {
		if c, err := course.Parse(plan.CourseInput, course.Upgrade(data)); err == nil {
			rules = c.Rules
		}
	}
	sets := r.Run.Sets
	untracked := slices.ContainsFunc(sets, func(s record.Set) bool { return s.Console != nil && s.StartBalances != nil && s.Console.Stale == nil })
	var carry check.Carry
	for i := range sets {
		set := &sets[i]
		if set.Rules = cmp.Or(set.Rules, rules); !untracked || set.Console == nil || set.Skipped {
			continue
		}
		if set.StartBalances == nil {
			carry = check.Carry{}
		}
		carry.Begin(set)
		carry.End(set)
	}
}
