// Package score turns the runs of a submission into its score, and says whether that score is final. It is pure: the
// same runs and rules always give the same result. Its types are the content of grade.json.
//
// A score is final unless a [Reason] holds it for staff. The table in reasons.go says for each reason whose it is,
// whether it holds the score, and what staff can do. Begin there.
//
//	reason.go, reasons.go  the reasons; codes.go has their codes
//	rules.go               Rules.Apply scores one section, step by step
//	sets.go                the share of each set, over all runs
//	setrun.go              the result of a set in one run
//	unknown.go             why a set has no verdict
//	unjudged.go            the points that a console's pass does not cover
//	hold.go                what holds the score of a section
//	disruption.go          when a mistake of staff, the machine or paxbank excuses lost points
//	total.go               what holds a whole submission, and its total
//	override.go            the scores that staff have set; suite.OverrideOf says which line counts
//	retain.go              which results stay when a section runs again
package score
