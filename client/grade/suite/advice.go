package suite

import (
	"fmt"
	"time"

	"paxbank/client/support/textfmt"
)

const (
	tooShort = "warning: %s is %s, but a right bank with slow elections needs about %s. " +
		"Raise it, or leave it out: then each set has its own limit"
	byLuck = "advice: luck decides in how many sets of the section %s a race shows. " +
		"With `one_test: true`, the same bug costs every submission the same"
)

// Advice says where time or luck may decide the scores of a suite.
func Advice(s *Suite) (advice []string) {
	var total time.Duration
	for i := range s.Sections {
		sec := &s.Sections[i]
		needed := slowTempo.ofRun(sec)
		total += time.Duration(sec.Repeats) * needed
		if sec.TimeFor(false) < needed {
			advice = append(advice, fmt.Sprintf(tooShort, "the `limit` of the section "+sec.Name, sec.Limit, textfmt.Duration(needed)))
		}
		if sets := sec.Plan.Sets; sets[0].Traffic && len(sets) > 1 && !sec.OneTest {
			advice = append(advice, fmt.Sprintf(byLuck, sec.Name))
		}
	}
	if SubmissionTime(s, false) < total {
		advice = append(advice, fmt.Sprintf(tooShort, "`limits.submission`", s.Limits.Submission, textfmt.Duration(total)))
	}
	return advice
}
