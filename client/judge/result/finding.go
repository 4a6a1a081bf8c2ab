package result

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"paxbank/client/input/testset"
	"paxbank/client/support/lists"
	"paxbank/client/support/textfmt"
)

// Finding is a mistake as readers of a report see it: a known cause or, if none was found,
// the first check that did not pass. The JSON names are those of grade.json.
type Finding struct {
	Name     string `json:"name,omitempty"` // of a known cause, as in Cause
	Title    string `json:"title"`          // one sentence
	Line     int    `json:"line,omitempty"` // in the test set
	Command  string `json:"command,omitempty"`
	Evidence string `json:"evidence,omitempty"`
	Rule     string `json:"rule,omitempty"`
	// More is the number of further checks that did not pass, and Following how many of these were shown to
	// follow from the mistake.
	More      int `json:"more,omitempty"`
	Following int `json:"following,omitempty"`
}

// maxEvidence bounds the text of a check that takes the place of a cause.
const maxEvidence = 400

// Findings returns the mistakes of a set, the most important first, or nil if it passed or was skipped.
func Findings(v *SetVerdict) []Finding {
	list := FindingsOfChecks(v)
	if len(list) > 0 {
		list[0].Evidence = strings.Join(append(textfmt.NonEmpty(list[0].Evidence), FactsOfSet(v)...), "; ")
	}
	return list
}

// FactsOfSet returns what may explain all mistakes of a set, and belongs to no single command: an exception, the
// answers that paxbank has typed, and how the balances were read.
func FactsOfSet(v *SetVerdict) []string {
	return append(textfmt.NonEmpty(untoldException(v), v.Replies), v.Caveats...)
}

// untoldException returns the exception of a set, unless its first finding quotes one already.
func untoldException(v *SetVerdict) string {
	if len(v.Causes) > 0 && v.Causes[0].Logged != "" {
		return ""
	}
	return v.Exception
}

// FindingsOfChecks returns the Findings without the FactsOfSet.
func FindingsOfChecks(v *SetVerdict) []Finding {
	var list []Finding
	for i := range v.Causes {
		c := &v.Causes[i]
		list = append(list, Finding{c.Name, c.Title, c.Line, c.Command, c.Evidence, c.Rule, max(0, len(c.Checks)-1), max(0, c.Consequences-1)})
	}
	if len(list) > 0 || v.Verdict == Pass || v.Skipped {
		return list
	}
	first := slices.IndexFunc(v.Checks, func(c Check) bool { return c.Verdict == v.Verdict })
	if first < 0 {
		return nil
	}
	c := &v.Checks[first]
	f := Finding{Title: c.Heading()}
	f.Evidence, _, _ = strings.Cut(c.Message, "\n")
	f.Evidence = textfmt.CutBytes(f.Evidence, maxEvidence)
	if c.Missed != nil {
		f.Evidence = c.PlaceOfRow() + ": " + f.Evidence
	}
	f.More = len(lists.Filtered(v.Checks, func(c Check) bool { return c.Verdict != Pass })) - 1
	return []Finding{f}
}

// Place returns where the mistake shows: "line 45 (1001, 3008, 4)", or "".
func (f Finding) Place() string {
	return strings.TrimSpace(textfmt.If(f.Line != 0, "line %d ", f.Line) + testset.InWords(f.Command))
}

// Where returns the place and the evidence on one line.
func (f Finding) Where() string {
	if f.Place() == "" || f.Evidence == "" {
		return f.Place() + f.Evidence
	}
	return f.Place() + ": " + f.Evidence
}

// Rest describes the further checks, or returns "".
func (f Finding) Rest() string {
	var parts []string
	if f.Following > 0 {
		parts = append(parts, textfmt.Count(f.Following, "more check failed because of this", "more checks failed because of this"))
	}
	if others := f.More - f.Following; others > 0 {
		parts = append(parts, textfmt.Count(others, "more check did not pass", "more checks did not pass"))
	}
	return strings.Join(parts, "; ")
}

// Details returns the lines below the title.
func (f Finding) Details() []string { return textfmt.NonEmpty(f.Where(), f.Rule, f.Rest()) }

// Heading returns what a check demands, with its values where they help.
func (c *Check) Heading() string {
	expected, actual := cmp.Or(c.Expected, "-"), cmp.Or(c.Actual, "-")
	return c.Demand() + textfmt.If(c.ShowsValues(), ": expected %s, got %s", expected, actual)
}

// ShowsValues is true for an expected row, whose value the user has written, and where no message tells the values.
// Those of other checks may be mere words, such as "one serial order" and "no".
func (c *Check) ShowsValues() bool { return c.Source == SourceExpected || c.Message == "" }

// PlaceOfRow returns the file and the line of a missed row, in the form that editors follow.
func (c *Check) PlaceOfRow() string { return fmt.Sprintf("%s:%d", c.Missed.File, c.ExpectedLine) }
