package diff

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/judge/expect"
	"paxbank/client/judge/result"
	"paxbank/client/report"
	"paxbank/client/support/escape"
	"paxbank/client/support/textfmt"
)

const (
	// maxCauses is how many causes are printed for a set, the most severe first. The JSON has all.
	maxCauses = 40
	// maxPlaces is how many further places of a cause are printed.
	maxPlaces = 4
)

// Print prints a table of the sets, the differences of each set grouped by cause, and a conclusion. wrap breaks long
// lines.
func (x *Comparison) Print(w io.Writer, wrap func(string) string) error {
	fmt.Fprintf(w, "A  %s\nB  %s\n\n", x.A.Name, x.B.Name)
	rows := make([][]string, 0, len(x.Sets))
	for i := range x.Sets {
		s := &x.Sets[i]
		causes := map[Class]int{}
		for _, cause := range Groups(s.Differences) {
			causes[cause[0].Class]++
		}
		rows = append(rows, []string{strconv.Itoa(s.Set), orNotRun(s.A), orNotRun(s.B), cmp.Or(tally(causes), "none")})
	}
	if err := report.PrintTable(w, []string{">Set", "A", "B", "Differences"}, rows); err != nil {
		return err
	}
	if err := x.printSpeed(w); err != nil {
		return err
	}

	var lines []string
	for i := range x.Sets {
		lines = append(lines, x.Sets[i].lines()...)
	}
	lines = append(lines, "")
	if x.A.Verdict != x.B.Verdict {
		lines = append(lines, fmt.Sprintf("The verdict differs: A %s, B %s", orNotRun(x.A.Verdict), orNotRun(x.B.Verdict)))
	}
	lines = append(lines, x.TestSet+": "+x.conclusion())

	for i := range lines {
		lines[i] = escape.Text(lines[i])
	}
	_, err := fmt.Fprintln(w, wrap(strings.Join(lines, "\n")))
	return err
}

// bySeverity are the classes in the order in which they are printed, with their names on the screen.
var bySeverity = []struct {
	class         Class
	noun, heading string
}{
	{Bug, "bug", "Bug in "},
	{Undecidable, "unclear difference", "Unclear whether this is a bug"},
	{Fixed, "fixed bug", "Fixed"},
	{Freedom, "allowed difference", "Allowed"},
}

// tally counts causes, as in "1 bug, 2 allowed differences". It returns "" for none.
func tally(causes map[Class]int) string {
	var parts []string
	for _, c := range bySeverity {
		if n := causes[c.class]; n > 0 {
			parts = append(parts, textfmt.Count(n, c.noun))
		}
	}
	return strings.Join(parts, ", ")
}

func (x *Comparison) conclusion() string {
	beyondLeaders := slices.ContainsFunc(x.Sets, func(s comparedSet) bool {
		return slices.ContainsFunc(s.Differences, func(d Difference) bool { return d.Kind != KindViews })
	})
	switch {
	case len(x.Causes) == 0:
		return "same outcomes, balances and leaders"
	case !beyondLeaders:
		return "same outcomes and balances. Only the elected leaders differ, which is allowed."
	case x.Causes[Bug] == 0 && x.Causes[Fixed] == 0:
		return "no bug found, " + tally(x.Causes)
	}
	return tally(x.Causes)
}

func orNotRun(v result.Verdict) string { return cmp.Or(string(v), "not run") }

// lines returns the differences of a set.
func (s *comparedSet) lines() (lines []string) {
	causes, shown := Groups(s.Differences), 0
	for _, c := range bySeverity {
		for _, cause := range causes {
			if d := cause[0]; d.Class == c.class && shown < maxCauses {
				shown++
				lines = append(lines, "", fmt.Sprintf("Set %d. %s%s: %s", s.Set, c.heading, d.Bug, subject(d)))
				lines = append(lines, details(cause)...)
			}
		}
	}
	if left := len(causes) - shown; left > 0 {
		lines = append(lines, fmt.Sprintf("Set %d has %s; --json prints all.", s.Set, textfmt.Count(left, "more difference")))
	}
	return lines
}

// details returns the two sides of the first difference of a cause, the explanation, and what else differs with it.
func details(cause []*Difference) []string {
	first := cause[0]
	lines := []string{"  A  " + first.A, "  B  " + first.B, "  Why: " + first.Why}

	var others []string
	for i, d := range cause[1:] {
		if i == maxPlaces {
			others = append(others, fmt.Sprintf("and %d more", len(cause)-1-i))
			break
		}
		others = append(others, subject(d))
	}
	if others != nil {
		lines = append(lines, "  Differs with it: "+strings.Join(others, "; "))
	}
	return lines
}

// subject says in words what a difference is about.
func subject(d *Difference) string {
	switch d.Kind {
	case KindSet:
		return "the set cannot be compared"
	case KindOutcome:
		if line, command, ok := strings.Cut(d.Target, ": "); ok {
			return "outcome of " + command + " in " + line
		}
		return "number of commands"
	case KindNode:
		return "whether " + d.Target + " answers"
	case KindLive:
		return "live nodes at the end"
	case KindViews:
		return "leaders of " + d.Target
	case KindBalance:
		return "balance of " + d.Target
	}

	source, check, _ := strings.Cut(d.Target, " ")
	if source == result.SourceExpected {
		check, target, _ := strings.Cut(check, " ")
		return "expected row for the " + expect.Subject(check, target)
	}
	return "the check that " + result.DemandOf(d.Target)
}
