package cli

import (
	"paxbank/client/input/course"
	"paxbank/client/input/plan"
)

// blankPlan returns the bank, the course and the rules of a command that has no test set. Of the command's own numbers,
// needed come before those of a course, and usual apply only without a course.
func blankPlan(flags plan.Bank, courseFlag string, needed, usual course.Bank) (*plan.Plan, error) {
	o := flags.Options()
	o.Course = courseFlag
	if courseFlag == "" && flags.Topology == "" {
		if err := ownCourse(&o); err != nil {
			return nil, err
		}
	}
	if o.Course == "" && o.Default == "" {
		needed = needed.Over(usual)
	}
	return o.Blank(needed)
}
