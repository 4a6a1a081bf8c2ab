package gradebook

import (
	"cmp"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/grade/disk"
	"paxbank/client/grade/gradebook/overview"
	"paxbank/client/grade/score"
	"paxbank/client/judge/result"
	"paxbank/client/report"
	"paxbank/client/support/escape"
	"paxbank/client/support/lists"
	"paxbank/client/support/textfmt"
)

// Print prints the grades that the caller asked for as a table, with the mean and the median
// of the whole class, and below it why points are missing. The leaderboard follows.
func (c *Class) Print(w io.Writer) error {
	header := []string{"Submission", "Status", fmt.Sprintf(">Score of %s", score.Format(c.Suite.Max()))}
	for i := range c.Suite.Sections {
		header = append(header, fmt.Sprintf(">%s of %s", c.Suite.Sections[i].Name, score.Format(c.Suite.Sections[i].Max())))
	}
	header = append(header, ">Time")
	var rows [][]string
	for _, g := range c.shown() {
		row := []string{escape.Text(g.Submission), string(g.Status), orDash(g.Score)}
		if g.Score != nil && g.Stale() != "" {
			row[1] = "outdated"
		}
		for i := range g.Sections {
			row = append(row, orDash(g.Sections[i].Score))
		}
		rows = append(rows, append(row, fmt.Sprintf("%.0f s", g.Seconds)))
	}
	if err := report.PrintTable(w, header, append(rows, c.averages()...)); err != nil {
		return err
	}
	if err := c.printNotes(w); err != nil {
		return err
	}
	for _, text := range slices.Concat(c.buildLogs(), c.nextSteps(), c.limits(), c.doubtful()) {
		if _, err := fmt.Fprintf(w, "\n%s\n", text); err != nil {
			return err
		}
	}
	if c.Board == nil {
		return nil
	}
	return printBoard(c.Board, w)
}

func orDash(got *float64) string {
	return cmp.Or(score.Text(got), "-")
}

// averages returns a row with the means and one with the medians of the class. Submissions
// without a score have no influence on them.
func (c *Class) averages() [][]string {
	columns := make([][]float64, 1+len(c.Suite.Sections))
	for _, g := range c.All() {
		scores := []*float64{g.Score}
		for i := range g.Sections {
			scores = append(scores, g.Sections[i].Score)
		}
		for i, score := range scores {
			if score != nil {
				columns[i] = append(columns[i], *score)
			}
		}
	}
	if len(columns[0]) < 2 {
		return nil
	}
	means, medians := []string{"mean", fmt.Sprintf("%d scores", len(columns[0]))}, []string{"median", ""}
	for _, values := range columns {
		mean, median := overview.Averages(values)
		means, medians = append(means, orDash(mean)), append(medians, orDash(median))
	}
	return [][]string{append(means, ""), append(medians, "")}
}

// A note has up to noteLines lines, or reviewLines if staff have to act on it. The gradebook has all of its text.
const (
	noteLines   = 2
	reviewLines = 6
	// An error of the grader has its cause at the end, after paths that may be long.
	errorLines = 40
)

func linesFor(g *score.Grade) int {
	if next := Unreplaced(g); g.Status == score.Broken || next != nil {
		return errorLines
	}
	if g.Review() != nil || g.Marks() != nil || g.WouldWait() != "" {
		return reviewLines
	}
	return noteLines
}

// sharedFrom is the number of submissions from which their common note is printed once.
const sharedFrom = 3

// printedNote is a note with whom it is about.
type printedNote struct {
	who, text string
	lines     int
}

// notes returns the notes of the submissions that have one.
func (c *Class) notes() (list []printedNote) {
	shown, handIns := c.shown(), c.handIns()
	texts, counts := make([]string, len(shown)), map[string]int{}
	for i, g := range shown {
		texts[i] = Note(g)
		counts[texts[i]]++
	}
	printed := map[string]bool{"": true}
	for i, g := range shown {
		text := texts[i]
		if counts[text] >= sharedFrom {
			if !printed[text] {
				list = append(list, printedNote{fmt.Sprintf("%d submissions", counts[text]), text, max(reviewLines, linesFor(g))})
			}
			printed[text], text = true, ""
		}
		if own := textfmt.Remarks(handIns[g.Submission], text); own != "" {
			list = append(list, printedNote{escape.Text(g.Submission), own, linesFor(g)})
		}
	}
	return list
}

func (c *Class) printNotes(w io.Writer) error {
	notes, widest := c.notes(), 0
	for _, note := range notes {
		widest = max(widest, len([]rune(note.who)))
	}
	var text strings.Builder
	if notes != nil {
		text.WriteString("\n")
	}
	for _, note := range notes {
		lines := textfmt.Wrapped(note.text, max(textfmt.Columns-widest-3, 30), note.lines)
		fmt.Fprintf(&text, " %-*s  %s\n", widest, note.who, strings.Join(lines, "\n"+strings.Repeat(" ", widest+3)))
	}
	_, err := io.WriteString(w, text.String())
	return err
}

// doubtfulFrom is the number of submissions from which an expected value is doubted that
// none of them has.
const doubtfulFrom = 3

// doubtful describes expected values that no submission has, although most agree on another
// one. The expected file may be wrong there.
func (c *Class) doubtful() []string {
	type row struct {
		section, set            int
		check, target, expected string
	}
	type tally struct {
		met    bool
		actual map[string]int // submissions
	}
	rows := map[row]*tally{}
	var order []row
	graded := make([]int, len(c.Suite.Sections))
	for _, g := range c.All() {
		for i := range g.Sections {
			r := &g.Sections[i]
			if r.Status != score.Graded || len(r.Runs) == 0 || r.Expected != c.Suite.Sections[i].Expected {
				continue
			}
			graded[i]++
			for _, set := range r.Runs[0].Sets {
				for _, x := range set.Checks {
					if x.Source != result.SourceExpected || x.Verdict == result.Unknown {
						continue
					}
					key := row{i, set.Set, x.Check, x.Target, x.Expected}
					if rows[key] == nil {
						rows[key] = &tally{actual: map[string]int{}}
						order = append(order, key)
					}
					rows[key].met = rows[key].met || x.Verdict == result.Pass
					rows[key].actual[x.Actual]++
				}
			}
		}
	}
	var list []string
	for _, key := range order {
		for actual, n := range rows[key].actual {
			if rows[key].met || n < doubtfulFrom || 2*n <= graded[key.section] {
				continue
			}
			list = append(list, fmt.Sprintf("%s, set %d: no submission has the expected %s %s = %s; %d of %d have %s.\nIf the expected file is wrong, correct it and give the same command again: it checks\nthe stored runs, and runs nothing.",
				c.Suite.Sections[key.section].Name, key.set, key.check, key.target, key.expected, n, graded[key.section], escape.Text(actual)))
		}
	}
	return list
}

func printBoard(b *score.Board, w io.Writer) error {
	fmt.Fprintf(w, "\nLeaderboard: %s in %s, mean and 95 %% interval; ranked by interval\n", score.MeasureName(b.Measure, b.Kind), b.Section)
	machines := b.Machines
	if machines == nil {
		machines = []string{""}
	} else {
		fmt.Fprintln(w, "They were measured on different machines, and are compared only on machines of the same kind:")
	}
	for _, machine := range machines {
		var rows [][]string
		for _, r := range b.Rows {
			if b.Machines != nil && r.Machine != machine {
				continue
			}
			rows = append(rows, []string{strconv.Itoa(r.Rank), r.Pseudonym, score.Quantity(b.Measure, score.Tenth(r.Mean)),
				score.Quantity(b.Measure, score.Tenth(r.Low)) + " to " + score.Quantity(b.Measure, score.Tenth(r.High)), strconv.Itoa(r.Runs)})
		}
		if len(rows) == 0 {
			continue
		}
		if b.Machines != nil {
			fmt.Fprintf(w, "\n%s\n", cmp.Or(machine, "unknown machine"))
		}
		if err := report.PrintTable(w, []string{">Rank", "Pseudonym", ">Mean", "Interval", ">Runs"}, rows); err != nil {
			return err
		}
	}
	_, err := fmt.Fprintf(w, "%d of %d graded submissions passed every section and are listed\n", len(b.Rows), len(b.Rows)+b.Incorrect)
	return err
}

func hasLogOfFailedBuild(g *score.Grade) bool {
	return g.Build != nil && !g.Build.OK && g.Build.Log != ""
}

// buildLogs says where the whole output of the failed builds is.
func (c *Class) buildLogs() []string {
	failed := lists.Filtered(c.shown(), hasLogOfFailedBuild)
	if len(failed) == 0 {
		return nil
	}

	name := "NAME"
	if len(failed) == 1 {
		name = failed[0].Submission
	}
	log := disk.Shown(filepath.Join(c.Dir, "submissions", name, failed[0].Build.Log))
	return []string{"The whole output of a failed build is in\n  " + escape.Text(log)}
}

// nextSteps says once for each cause what staff can do.
func (c *Class) nextSteps() []string {
	counts := map[score.Review]int{}
	for _, g := range c.shown() {
		switch r := g.Review(); {
		case r != nil && r.Failure != nil:
			counts[score.Review{Cause: r.Review.Cause, Next: r.Review.Next + " The class page groups equal failures."}]++
		case r != nil:
			counts[*r.Review]++
		case g.Status == score.Broken:
			counts[breakdownOf(g).Review()]++
		}
	}
	var steps []string
	for review, n := range counts {
		steps = append(steps, fmt.Sprintf("%d without a score, because %s.\n%s", n, review.Cause, strings.Join(textfmt.Wrapped(review.Next, textfmt.Columns, reviewLines), "\n")))
	}
	slices.Sort(steps)
	if slices.ContainsFunc(c.shown(), fitsLineForAll) {
		how := "The class page shows their output. To accept the points that are certain, put this line into " + c.overridesFile() + ":"
		steps = append(steps, strings.Join(textfmt.Wrapped(how, textfmt.Columns, reviewLines), "\n")+"\n  "+acceptLine(score.AllWaiting))
	}
	return steps
}
