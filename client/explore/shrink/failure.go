package shrink

import (
	"fmt"
	"strings"

	"paxbank/client/input/rowkind"
	"paxbank/client/judge/result"
)

// Failure describes the failure that a smaller set must reproduce, so that the search
// does not switch to another bug.
type Failure struct {
	// Source and Check are those of the failed check. Its target may change.
	Source, Check string
	// Target and Actual are set only if a row of the expected file failed. With fewer
	// commands such a row fails trivially, so it must fail with the same value.
	Target, Actual string
	// Text, if set, must occur in the check; the other fields are then ignored.
	Text string
}

// FailureOf returns the failure of the first failed check, or of the first one that
// contains text, and the check itself. It returns false if there is none.
func FailureOf(v *result.SetVerdict, text string) (Failure, result.Check, bool) {
	for i := range v.Checks {
		c := &v.Checks[i]
		if c.Verdict != result.Fail || text != "" && !strings.Contains(textOfCheck(c), text) {
			continue
		}
		f := Failure{Source: c.Source, Check: c.Check, Text: text}
		if c.Source == result.SourceExpected && rowkind.IsPredicted(c.Check) {
			f.Target, f.Actual = c.Target, c.Actual
		}
		return f, *c, true
	}
	return Failure{}, result.Check{}, false
}

// In returns the first check of a verdict with this failure; false if there is none.
func (f Failure) In(v *result.SetVerdict) (result.Check, bool) {
	for i := range v.Checks {
		if c := &v.Checks[i]; c.Verdict == result.Fail && f.is(c) {
			return *c, true
		}
	}
	return result.Check{}, false
}

func (f Failure) is(c *result.Check) bool {
	if f.Text != "" {
		return strings.Contains(textOfCheck(c), f.Text)
	}
	if f.Source != c.Source || f.Check != c.Check || f.Actual != "" && f.Actual != c.Actual {
		return false
	}
	// Line numbers change in a smaller file.
	return f.Target == "" || f.Target == c.Target || strings.HasPrefix(f.Target, "line:") && strings.HasPrefix(c.Target, "line:")
}

// Expected reports whether a row of the expected file failed.
func (f Failure) Expected() bool { return f.Source == result.SourceExpected }

// textOfCheck formats a check as one line, for Text. The line has its names in the stored files and in the reports.
func textOfCheck(c *result.Check) string {
	return fmt.Sprintf("%s %s %s: want %s, got %s: %s (%s)", c.Source, c.Check, c.Target, c.Expected, c.Actual, c.Message, c.Demand())
}
