// Package updating is the work of `paxbank expect --update`. [Compute] finds the new text of an expected file, [Save]
// writes it and keeps the old one, and [Result.Describe] tells the user. Package expectfile decides about each row.
package updating

import (
	"slices"

	"paxbank/client/input/plan"
	"paxbank/client/input/setting"
	"paxbank/client/input/workbook"
	"paxbank/client/judge/expectfile"
	"paxbank/client/judge/oracle"
)

// Result is an update that was computed, and not yet written.
type Result struct {
	*expectfile.Update
	// Old is the text of the file before, as CSV. Sheet is nil unless the file is a workbook.
	Old   []byte
	Sheet *workbook.Sheet

	plan  *plan.Plan
	rules setting.Answer
}

// Compute updates the expected file of u.Plan in memory. whole is that plan with the earlier sets whose balances it
// needs. q has the user's flags and program.
//
// A row stays if a right bank can meet it under the user's rules. New results are those of the reference server, unless
// somebody has named other rules: they are the simplest, and the judge excuses any other right result.
func Compute(u *expectfile.Updater, whole *plan.Plan, q setting.Question) (*Result, error) {
	p := u.Plan
	assumed, written := p.Stamps()
	q.ExpectedFile = written.Remembered()
	forUser := p.Decide(q)
	q.Program = setting.Reference
	forReference := p.Decide(q)

	old, sheet, err := p.ExpectedText()
	if err != nil {
		return nil, err
	}
	if sheet == nil {
		u.Stamp = assumed.WithRules(forUser)
	}

	if err := predict(whole, p, forReference, u.Add); err != nil {
		return nil, err
	}
	if forUser.Rules != forReference.Rules {
		if err := predict(whole, p, forUser, u.Allow); err != nil {
			return nil, err
		}
	}

	update, err := u.Apply(p.ExpectedPath, old)
	return &Result{Update: update, Old: old, Sheet: sheet, plan: p, rules: forUser}, err
}

// predict calls use for each selected set that can be predicted. whole also has the sets before these.
func predict(whole, selected *plan.Plan, rules setting.Answer, use func(*plan.Set, *oracle.Expectation)) error {
	return expectfile.Predict(whole, rules.Order, rules.Semantics, func(position int, predicted *oracle.Expectation) error {
		if set := &whole.Sets[position]; IsSelected(selected, set) {
			use(set, predicted)
		}
		return nil
	})
}

// IsSelected reports whether a plan has the set with the number of another.
func IsSelected(selected *plan.Plan, set *plan.Set) bool {
	hasAll := len(selected.Sets) == len(selected.File.Sets)
	return hasAll || slices.ContainsFunc(selected.Sets, func(other plan.Set) bool { return other.Number == set.Number })
}
