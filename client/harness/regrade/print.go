package regrade

import (
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"

	"paxbank/client/input/plan"
	"paxbank/client/judge/result"
	"paxbank/client/report"
	"paxbank/client/support/escape"
	"paxbank/client/support/textfmt"
)

// Schema is the version of the output of PrintJSON.
const Schema = "paxbank.regrade/1"

// Print prints for each run whether its verdict or points changed, with the
// checks that changed, and its clearest statement. For several runs a table of all of them follows.
func Print(w io.Writer, runs []*Regrade) error {
	file, _ := w.(*os.File) // any other writer gets the default width
	columns, _ := report.Size(file)
	screen := report.NewScreen(report.Fit(w, columns), &plan.Plan{}, report.Options{})
	for i, r := range runs {
		if i > 0 {
			if _, err := fmt.Fprintln(w); err != nil {
				return err
			}
		}
		if _, err := fmt.Fprintln(w, report.Wrap(r.changesInWords(), columns)); err != nil {
			return err
		}
		if err := screen.Statement(r.Verdicts); err != nil {
			return err
		}
	}
	if len(runs) < 2 {
		return nil
	}
	var rows [][]string
	for _, r := range runs {
		sets := 0
		for _, c := range r.Sets() {
			if c.Changed() {
				sets++
			}
		}
		rows = append(rows, []string{r.Dir, r.OldScore().String(), r.NewScore().String(), strconv.Itoa(sets)})
	}
	if _, err := fmt.Fprintln(w); err != nil {
		return err
	}
	return report.PrintTable(w, []string{"Run", "Old", "New", ">Sets that changed"}, rows)
}

// changesInWords returns the verdict of a run, and the lines of each set that changed.
func (r *Regrade) changesInWords() string {
	var ofSets []string
	same := 0
	for _, c := range r.Sets() {
		if c.Changed() {
			ofSets = append(ofSets, c.lines()...)
		} else {
			same++
		}
	}

	was, is := r.OldScore(), r.NewScore()
	lines := []string{r.Dir + ": " + wasAndIs(was, is)}
	if was != nil && *was == *is && ofSets == nil {
		lines[0] = fmt.Sprintf("%s: nothing changed: %s", r.Dir, is)
	}
	if r.Incomplete != "" {
		short, _, _ := strings.Cut(r.Incomplete, "\n")
		lines = append(lines, "but sets may be missing, so the run does not pass: "+short)
	}
	lines = append(lines, ofSets...)
	if ofSets != nil && same > 0 {
		lines = append(lines, textfmt.Count(same, "set")+" did not change")
	}
	return strings.Join(lines, "\n")
}

// wasAndIs compares two scores. nil stands for a verdict that does not exist.
func wasAndIs(was, is *Score) string {
	if was != nil && is != nil && *was == *is {
		return "still " + is.String()
	}
	return fmt.Sprintf("was %s; is %s", was, is)
}

// String returns a text such as "fail, 2 of 3 points", or "without a verdict" for nil.
func (s *Score) String() string {
	if s == nil {
		return "without a verdict"
	}
	return fmt.Sprintf("%s, %s of %s points", s.Verdict, report.Points(s.Score), report.Points(s.MaxScore))
}

// lines returns the scores of a set, and below them its checks that changed. Minor changes are counted, not listed.
func (c *SetChange) lines() []string {
	lines := []string{fmt.Sprintf("Set %d: %s", c.Set, wasAndIs(c.Old, c.New))}
	more, fewer := 0, 0
	for i := range c.Changes {
		switch ch := &c.Changes[i]; {
		case ch.Minor() && ch.Old == Absent:
			more++
		case ch.Minor():
			fewer++
		default:
			lines = append(lines, ch.line())
		}
	}
	if more > 0 {
		lines = append(lines, "  "+textfmt.Count(more, "new check passes", "new checks pass"))
	}
	if fewer > 0 {
		lines = append(lines, "  "+textfmt.Count(fewer, "check that passed is", "checks that passed are")+" no longer made")
	}
	return lines
}

// line returns both verdicts of a check, its demand and the first line of its message.
func (c *Change) line() string {
	message, _, _ := strings.Cut(c.Message, "\n")
	verdicts := c.verdict(c.Old, c.OldPoints) + " → " + c.verdict(c.New, c.NewPoints)
	return escape.Text("  " + verdicts + ": " + c.demand + textfmt.If(message != "", "; %s", message))
}

// verdict formats one of the two verdicts, with its points if these changed.
func (c *Change) verdict(v result.Verdict, points float64) string {
	switch {
	case v == Absent:
		return "no check"
	case c.OldPoints != c.NewPoints:
		return fmt.Sprintf("%s (points: %s)", v, report.Points(points))
	}
	return string(v)
}

// jsonRun is a run in the output of PrintJSON.
type jsonRun struct {
	Run        string      `json:"run"`
	TestSet    string      `json:"testset"`
	Incomplete string      `json:"sets_may_be_missing,omitzero"`
	Old        *Score      `json:"old"`
	New        *Score      `json:"new"`
	Sets       []SetChange `json:"sets"`
}

// PrintJSON prints the scores and all changes as one JSON object.
func PrintJSON(w io.Writer, runs []*Regrade) error {
	out := struct {
		Schema string    `json:"schema"`
		Runs   []jsonRun `json:"runs"`
	}{Schema, []jsonRun{}}
	for _, r := range runs {
		out.Runs = append(out.Runs, jsonRun{r.Dir, r.Run.TestSet, r.Incomplete, r.OldScore(), r.NewScore(), r.Sets()})
	}
	return textfmt.JSON(w, &out)
}
