package gradebook

import (
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/grade/disk"
	"paxbank/client/grade/score"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/support/textfmt"
	"paxbank/client/support/userfile"
)

// Files of a class, in its directory.
const (
	GradebookFile   = "gradebook.csv"
	WorkbookFile    = "gradebook.xlsx"
	ClassPageFile   = "class.html"
	LeaderboardFile = "leaderboard.csv"
	ReportsFile     = "reports.zip"
)

// Write replaces the files of the class.
func (c *Class) Write() error {
	c.Board = c.Suite.Leaderboard.Rank(c.All())
	ofRoster, rosterErr := c.fillRoster() // first, because it may tell who is late
	files := []disk.Output{
		{Name: GradebookFile, Write: c.writeGradebook},
		{Name: ClassPageFile, Write: c.Overview().WritePage},
	}
	if c.Board != nil {
		files = append(files, disk.Output{Name: LeaderboardFile, Write: func(w io.Writer) error { return writeBoard(c.Board, w) }})
	}
	return errors.Join(rosterErr, c.publish(slices.Concat(files, ofRoster)...))
}

// Withdraw removes the files that staff pass on. Write brings back the upload, and Finish all of them.
func (c *Class) Withdraw() error {
	names := []string{UploadFile, ReportsFile, WorkbookFile}
	// Its scores would grow old unnoticed. Staff may also keep their own export under that name.
	if text, _ := os.ReadFile(filepath.Join(c.Dir, formerRosterFile)); userfile.ReadWritten(c.Dir).Has(formerRosterFile, text) {
		names = append(names, formerRosterFile)
	}
	return c.replacePresent(nil, names...)
}

// formerRosterFile has the whole export with the scores in a class of a release up to 0.14.0.
const formerRosterFile = "roster.csv"

const suspended = "A score has changed and this file is not yet written anew. If it stays so: run paxbank grade again.\n"

// Suspend takes all scores out of the files of the class, until the next Write. Call it before a score is replaced by
// another, so that a kill cannot leave files that contradict each other.
func (c *Class) Suspend() error {
	if err := c.Withdraw(); err != nil {
		return err
	}
	return c.replacePresent(disk.Writing([]byte(suspended)), GradebookFile, ClassPageFile, LeaderboardFile, MatchesFile)
}

// replacePresent gives those of some files that exist a content, or removes them if it is nil.
func (c *Class) replacePresent(write func(io.Writer) error, names ...string) error {
	var present []disk.Output
	for _, name := range names {
		if _, err := os.Lstat(filepath.Join(c.Dir, name)); err == nil {
			present = append(present, disk.Output{Name: name, Write: write})
		}
	}
	if present == nil {
		return nil
	}
	return c.publish(present...)
}

// publish writes files of the class, and notes the versions that it has kept.
func (c *Class) publish(files ...disk.Output) error {
	notes, err := disk.Publish(c.Dir, files...)
	c.Kept = append(c.Kept, notes...)
	return err
}

// Finish writes all files of the class, also those that only matter once the grading is over.
func (c *Class) Finish() error {
	return errors.Join(c.Write(), c.writeWorkbook(), c.propose(), c.WriteReports())
}

// writeGradebook writes a row for each submission of the class, with a column for each section. A
// cell is empty if there is no final score, and the note says why.
func (c *Class) writeGradebook(w io.Writer) error {
	heads := []string{"submission", "pseudonym", "status", "score", "max_score"}
	for i := range c.Suite.Sections {
		heads = append(heads, c.Suite.Sections[i].Name)
	}
	several := c.severalMachines()
	if several {
		heads = append(heads, "machine")
	}
	rows, handIns := [][]string{append(heads, "seconds", "directory", "note")}, c.handIns()
	for _, g := range c.All() {
		cells := []string{textfmt.Cell(g.Submission), g.Pseudonym, string(g.Status), score.Text(g.Score), score.Format(g.Max)}
		for j := range g.Sections {
			cells = append(cells, score.Text(g.Sections[j].Score))
		}
		if several {
			cells = append(cells, textfmt.Cell(strings.Join(machines(g), "; ")))
		}
		cells = append(cells, strconv.FormatFloat(g.Seconds, 'f', 1, 64), textfmt.Cell("submissions/"+g.Submission), textfmt.Cell(textfmt.Remarks(Note(g), handIns[g.Submission])))
		rows = append(rows, cells)
	}
	return csv.NewWriter(w).WriteAll(rows)
}

// severalMachines reports whether the class was graded on machines of several kinds. Then the
// gradebook names them, since measured times and rates do not compare.
func (c *Class) severalMachines() bool {
	var all []string
	for _, g := range c.All() {
		all = append(all, machines(g)...)
	}
	slices.Sort(all)
	return len(slices.Compact(all)) > 1
}

// machines returns the kinds of machines that the sections ran on.
func machines(g *score.Grade) (list []string) {
	for i := range g.Sections {
		if r := &g.Sections[i]; r.Status.Final() && r.Machine != "" && !slices.Contains(list, r.Machine) {
			list = append(list, r.Machine)
		}
	}
	return list
}

// Note returns the most important remark about a grade, and which sets were run again, on one line.
func Note(g *score.Grade) string {
	marks := g.Marks()
	if g.Stale() != "" && !g.OverrideOutlived() {
		marks[0] += ": name the submission to grade it again"
	}
	if next := Unreplaced(g); next != nil {
		why := cmp.Or(textfmt.OneLine(next.WhyOpen()), "the last grading did not finish")
		marks = append(marks, "this is the earlier result, because "+why)
	}
	if reason := g.WouldWait(); reason != "" {
		marks = append(marks, "from an earlier release; today it would have no score, because "+reason.Cause())
	}
	return textfmt.Remarks(append(marks, remark(g), outlasted(g), runAgain(g))...)
}

// outlasted names the first set that has a verdict although it took longer than the deadline of its description.
func outlasted(g *score.Grade) string {
	for section, set := range setsOf(g) {
		if set.MissedDeadline > 0 && set.Verdict != result.Unknown && set.Unanswered == "" {
			return fmt.Sprintf("%s, set %d outlasted `deadline` (%s): raise it in the console description", section, set.Set, set.MissedDeadline)
		}
	}
	return ""
}

// setsOf yields the sets of all runs of a grade, with the names of their sections.
func setsOf(g *score.Grade) iter.Seq2[string, *score.SetRun] {
	return func(yield func(string, *score.SetRun) bool) {
		for i := range g.Sections {
			for _, run := range g.Sections[i].Runs {
				for j := range run.Sets {
					if !yield(g.Sections[i].Name, &run.Sets[j]) {
						return
					}
				}
			}
		}
	}
}

// runAgain names the first set of which load or a single refusal has voided an attempt, and counts the others.
func runAgain(g *score.Grade) string {
	first, others := "", 0
	for section, set := range setsOf(g) {
		voided := slices.IndexFunc(set.Earlier, func(t record.Attempt) bool { return t.Reason == "" || t.Reason == record.RefusedOnce })
		switch {
		case voided < 0:
		case first != "":
			others++
		default:
			why := "because the machine was busy"
			if set.Earlier[voided].Reason == record.RefusedOnce {
				why = "after a refusal"
			}
			first = fmt.Sprintf("repeated %s: %s, set %d", why, section, set.Set)
			if found := set.Earlier[voided].Found; len(found) > 0 {
				first += " (" + found[0].Title + ")"
			}
		}
	}
	if others > 0 {
		first += ", and " + textfmt.Count(others, "other set")
	}
	return first
}

// firstDoubt says why the first set of a console has no verdict, or returns "".
func firstDoubt(r *score.SectionResult) string {
	at := slices.IndexFunc(r.Sets, func(set score.SetScore) bool { return set.Verdict == result.Unknown })
	if at < 0 || r.Console == "" {
		return ""
	}
	run := &r.Runs[r.Sets[at].Run]
	if reason := r.Sets[at].Reason; reason == score.FieldMissing || reason == score.LeaderStopNotShown {
		return r.Sets[at].Note
	}
	if set := run.Set(r.Sets[at].Set); set != nil {
		return set.Doubt
	}
	return run.Note
}

// alsoWithoutMajority names that reason if a submission waits for another one first.
func alsoWithoutMajority(g *score.Grade) string {
	if !slices.ContainsFunc(g.Sections, func(r score.SectionResult) bool { return r.NoMajority }) || g.Review().Reason() == score.NoMajority {
		return ""
	}
	return score.NoMajority.Cause()
}

// lostNothing reports whether every section has all its points.
func lostNothing(g *score.Grade) bool {
	return !slices.ContainsFunc(g.Sections, func(r score.SectionResult) bool { return r.Score == nil || *r.Score != r.Max })
}

// remark says why points are missing.
func remark(g *score.Grade) string {
	switch {
	case g.Override != nil:
		return ""
	case g.Note != "" || lostNothing(g):
		return textfmt.OneLine(g.Note)
	}
	if r := g.Review(); r != nil {
		return textfmt.Remarks(r.Name+": "+textfmt.OneLine(r.Note), firstDoubt(r), alsoWithoutMajority(g))
	}
	for i := range g.Sections {
		r := &g.Sections[i]
		if r.Note != "" {
			return r.Name + ": " + textfmt.OneLine(r.Note)
		}
		for _, set := range r.Sets {
			if set.Note != "" {
				return fmt.Sprintf("%s, set %d: %s", r.Name, set.Set, textfmt.OneLine(set.Note))
			}
		}
		for _, t := range r.Thresholds {
			if t.Note != "" {
				return r.Name + ": " + t.Note
			}
		}
	}
	if g.Status == score.Open {
		return "not graded yet"
	}
	return ""
}

func writeBoard(b *score.Board, w io.Writer) error {
	rows := [][]string{{"rank", "pseudonym", "measure", "mean", "low_95", "high_95", "runs", "machine"}}
	show := func(v float64) string { return strconv.FormatFloat(v, 'f', 1, 64) }
	for _, r := range b.Rows {
		rows = append(rows, []string{strconv.Itoa(r.Rank), r.Pseudonym, boardUnit(b), show(r.Mean), show(r.Low), show(r.High), strconv.Itoa(r.Runs), r.Machine})
	}
	return csv.NewWriter(w).WriteAll(rows)
}

// boardUnit returns the name of the measure with its unit.
func boardUnit(b *score.Board) string {
	if score.HigherIsBetter(b.Measure) {
		return b.Measure + "_tps"
	}
	return strings.ReplaceAll(score.MeasureName(b.Measure, b.Kind), " ", "_") + "_us"
}
