package shrink

import (
	"fmt"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/input/testset"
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
	// Text, if set, is what the user has asked for. It must occur in the check or in its cause.
	Text string
}

// FailureOf returns the failure of the first failed check, or of the first one that
// contains text, and the check itself. It returns false if there is none.
func FailureOf(v *result.SetVerdict, text string) (Failure, result.Check, bool) {
	text = placeOnScreen.ReplaceAllString(text, "")
	text = strings.TrimSuffix(strings.TrimSpace(text), ".") // a report makes sentences of the notes
	for i := range v.Checks {
		c := &v.Checks[i]
		if !isReducible(c) {
			continue
		}
		if text != "" && !strings.Contains(folded(textOfCheck(v, i)), folded(text)) {
			continue
		}
		f := Failure{Source: c.Source, Check: c.Check, Text: text}
		if f.Expected() {
			f.Target, f.Actual = c.Target, c.Actual
		}
		return f, *c, true
	}
	return Failure{}, result.Check{}, false
}

// isReducible reports whether a check has failed in a way that a smaller set can show. A limit on speed or views was
// chosen for the whole set: with fewer commands or nodes, a right bank can miss it too.
func isReducible(c *result.Check) bool { return c.Verdict == result.Fail && !c.IsLimit() }

// In returns the first check of a verdict with this failure; false if there is none.
func (f Failure) In(v *result.SetVerdict) (result.Check, bool) {
	for i := range v.Checks {
		if f.isAt(v, i) {
			return v.Checks[i], true
		}
	}
	return result.Check{}, false
}

// isAt reports whether the i-th check of a verdict has this failure. Line numbers change in a smaller file, so they do
// not count.
func (f Failure) isAt(v *result.SetVerdict, i int) bool {
	c := &v.Checks[i]
	isSameKind := f.Source == c.Source && f.Check == c.Check
	switch {
	case !isReducible(c):
		return false
	case f.Text != "":
		namesLine := lineNumbers.MatchString(folded(f.Text)) // without its number, "line 4" is in many checks
		fitsKind := isSameKind || !namesLine
		return fitsKind && strings.Contains(withoutLines(textOfCheck(v, i)), withoutLines(f.Text))
	case !isSameKind, f.Actual != "" && f.Actual != c.Actual:
		return false
	}
	return f.Target == "" || withoutLines(f.Target) == withoutLines(c.Target)
}

// Expected reports whether a row of the expected file failed.
func (f Failure) Expected() bool { return f.Source == result.SourceExpected }

// textOfCheck returns all that the stored files and the reports say of the i-th check of a verdict, with its causes
// and the statement on its item.
func textOfCheck(v *result.SetVerdict, i int) string {
	c := &v.Checks[i]
	texts := []string{
		fmt.Sprintf("%s %s %s: want %s, got %s: %s", c.Source, c.Check, c.Target, c.Expected, c.Actual, c.Message),
		result.CheckLine(c), c.Rule,
	}
	for _, statement := range v.Statements {
		if statement.Item == c.Item || slices.Contains(c.Items, statement.Item) {
			texts = append(texts, statement.Title+". Its history:")
			texts = append(texts, statement.Notes...)
		}
	}
	for _, cause := range v.Causes {
		if slices.Contains(cause.Checks, i) {
			place := fmt.Sprintf("line %d %s", cause.Line, testset.InWords(cause.Command))
			texts = append(texts, cause.Title, cause.Rule, place+": "+cause.Evidence)
		}
	}
	return strings.Join(texts, " | ")
}

// folded returns a text in lower case and with single blanks, since a report capitalises and wraps it.
func folded(text string) string { return strings.Join(strings.Fields(strings.ToLower(text)), " ") }

// placeOnScreen matches how a report begins a mistake: "Set 1: ", "t.csv:2: " or "fail" in a column.
var placeOnScreen = regexp.MustCompile(`^\s*(Set \d+:|\S+\.\w+:\d+:|fail ) `)

// lineNumbers matches "line 4", "line:4" and "lines 4, 7".
var lineNumbers = regexp.MustCompile(`\blines?[ :]\d+(, \d+)*`)

func withoutLines(text string) string { return lineNumbers.ReplaceAllString(folded(text), "line") }

// demandsOfFailures returns the demands of the checks that failed in some verdicts, each once. Those that cannot be
// reduced are in limits.
func demandsOfFailures(verdicts []result.SetVerdict) (reducible, limits []string) {
	for i := range verdicts {
		for _, c := range verdicts[i].Checks {
			list := &limits
			if isReducible(&c) {
				list = &reducible
			}
			if c.Verdict == result.Fail && !slices.Contains(*list, c.Demand()) {
				*list = append(*list, c.Demand())
			}
		}
	}
	return reducible, limits
}
