package feedback

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"paxbank/client/grade/disk"
	"paxbank/client/grade/score"
	"paxbank/client/grade/suite"
	"paxbank/client/harness/regrade"
	"paxbank/client/judge"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/report"
	"paxbank/client/support/toolchain"
)

// StaffFile is the full report, including hidden sections.
const StaffFile = "staff.html"

// classPage leads from the folder of a submission to the page of its class.
const classPage = "../../class.html"

// Version changes when reports that were written before must not reach students any more.
const Version = 2

// Write writes the grade in the other formats, next to grade.json, with the tables of the
// stored runs. report.html, report.md and junit.xml may be given to students, so they contain
// only visible sections. Gradescope handles visibility itself and gets all sections.
// The notes name the edited files that were kept.
func Write(g *score.Grade, s *suite.Suite, dir string) (notes []string, err error) {
	all := Model(g, s, dir)
	shown := forStudents(g, s, all)
	public := visibleOnly(g, s, shown)
	forStaff := *all
	forStaff.ClassPage, forStaff.PageDir = classPage, dir
	file := func(name string, write func(io.Writer, *report.Grade) error, model *report.Grade) disk.Output {
		return disk.Output{Name: name, Write: func(w io.Writer) error { return write(w, model) }}
	}
	return disk.Publish(dir,
		file(report.GradescopeFile, report.Gradescope, shown), file(StaffFile, report.HTML, &forStaff),
		file(report.HTMLFile, report.HTML, public), file(report.MarkdownFile, report.Markdown, public),
		file(report.JUnitFile, report.JUnit, public))
}

// Withdraw removes the files that Write has written. The notes name the edited files that were kept.
func Withdraw(dir string) (notes []string, err error) {
	// report.html goes first, since its absence has all of them written again.
	var outputs []disk.Output
	for _, name := range []string{report.HTMLFile, report.GradescopeFile, StaffFile, report.MarkdownFile, report.JUnitFile} {
		if _, err := os.Lstat(filepath.Join(dir, name)); err == nil {
			outputs = append(outputs, disk.Output{Name: name})
		}
	}
	if outputs == nil {
		return nil, nil // the directory may not exist yet
	}
	return disk.Publish(dir, outputs...)
}

// Model converts the grade for package report. Sections that have not run yet have no
// points. dir has the results of the submission, with the tables of its runs; if it is "",
// there are no tables.
func Model(g *score.Grade, s *suite.Suite, dir string) *report.Grade {
	m := &report.Grade{
		Submission: g.Submission, Suite: g.Suite, Started: g.Started, Duration: Seconds(g.Seconds),
		Containment: g.Containment, Compilers: toolchain.Describe(g.Versions), MachineFactor: g.Factor, Version: g.Version,
		Note: strings.Join(slices.Concat(g.Marks(), g.Notices, g.Repairs, []string{g.Note}), "\n"),
	}
	for i := range g.Sections {
		m.Sections = append(m.Sections, sectionModel(&g.Sections[i], s, &s.Sections[i], dir))
	}
	m.Total()
	if total := g.Score; total != nil && (*total != m.Score || g.Override != nil) {
		// Staff have changed it, or the rounded sections add up to a hundredth more or less.
		m.Score, m.Override = *total, total
	}
	if b := s.Leaderboard; b != nil && g.Correct() && g.Changes() == nil {
		if values := score.Values(g.Section(b.Section).Runs, b.Measure, b.Kind); len(values) > 0 {
			m.Leaderboard = []report.Metric{{Name: b.Column(), Value: b.Shown(score.GeometricMean(values)), Ascending: !score.HigherIsBetter(b.Measure)}}
		}
	}
	return m
}

// Seconds converts a time of grade.json.
func Seconds(s float64) time.Duration { return time.Duration(s * float64(time.Second)) }

// sectionModel returns all that is known of a section.
func sectionModel(r *score.SectionResult, s *suite.Suite, sec *suite.Section, dir string) report.Section {
	m := sectionOutline(r, sec)
	m.Note = r.Note
	if r.Status == score.Open && m.Note == "" {
		m.Note, m.NotReached = report.NotRun, true
	}
	var output []string
	for _, t := range lostFirst(r.Thresholds) {
		output = append(output, thresholdLine(&t, t.Note))
	}
	for i := range r.Runs {
		if note := r.Runs[i].Note; note != "" {
			output = append(output, fmt.Sprintf("Run %d: %s", i+1, note))
		}
		m.Setting = cmp.Or(m.Setting, r.Runs[i].Setting)
	}
	if len(r.Thresholds) > 0 && m.Setting != "" {
		output = append(output, "Measured: "+m.Setting)
	}
	m.Output = strings.Join(append(output, otherAttempts(r)...), "\n")
	details := setDetails{r: r, suite: s.WithConsole(r.Console), sec: sec, dir: dir, recorded: map[int]*record.Run{}}
	for _, set := range reportedSets(r, sec) {
		m.Sets = append(m.Sets, details.of(&set))
	}
	return m
}

// otherAttempts returns a line for each further attempt of a section's runs.
func otherAttempts(r *score.SectionResult) (lines []string) {
	for _, run := range r.Runs {
		for _, other := range run.FurtherAttempts() {
			lines = append(lines, other.String())
		}
	}
	return lines
}

// setDetails adds to the sets of a section their checks, their tables and the commands that repeat them.
type setDetails struct {
	r        *score.SectionResult
	suite    *suite.Suite
	sec      *suite.Section
	dir      string
	recorded map[int]*record.Run // by position
}

func (d *setDetails) of(set *reportedSet) report.GradedSet {
	m, ran := set.outline, set.result
	if ran == nil {
		m.Findings = []result.Finding{{Title: set.score.Note}}
		return m
	}
	m.Findings, m.Checks, m.Earlier, m.NotJudged = ran.Causes, slices.Clone(ran.Checks), ran.Earlier, ran.NotJudged
	if set.score == nil {
		return m
	}
	m.Findings = withReason(m.Findings, set.score)
	unit := pointsPerWeight(d.r, d.sec)
	for i := range m.Checks {
		m.Checks[i].Points = score.Round(m.Checks[i].Points * unit)
	}
	if d.dir != "" && !ran.FromOtherAttempt {
		d.addRecord(&m, set)
	}
	return m
}

// withReason returns the findings of a set. Unless its reason is the program's, an unknown set has no mistake to name.
func withReason(findings []result.Finding, set *score.SetScore) []result.Finding {
	if set.Reason == "" || set.Party == score.OfProgram {
		return findings
	}
	title := "Not judged: " + set.Reason.Cause() + ". " + set.Reason.Whose()
	if set.Verdict == result.Fail {
		return append(findings, result.Finding{Title: title})
	}
	return []result.Finding{{Title: title, Evidence: set.Note}}
}

func (d *setDetails) addRecord(m *report.GradedSet, set *reportedSet) {
	at := set.score.Run
	run := &d.r.Runs[at]
	m.Dir = filepath.Join(d.dir, filepath.FromSlash(run.Dir))
	if d.recorded[at] == nil {
		d.recorded[at] = readRun(m.Dir)
	}
	m.Result = setOf(d.recorded[at], m.Set)
	if set.result.Verdict == result.Pass || m.Result == nil {
		return
	}
	m.Before = setsBefore(d.recorded[at], m.Set)
	if d.r.Inputs != d.sec.Inputs { // the set of today's file is not the one that failed
		return
	}
	diagnosis := judge.Diagnose(m.Result, d.sec.Plan.Expected, m.Before)
	m.Statements = diagnosis.Statements
	planned := d.sec.Set(m.Set)
	standsAlone := suite.Midflight(d.sec.Generated) || planned.Traffic // the student has no file with the sets before it
	dependsOnEarlierSets := judge.NeedsSetsBefore(&diagnosis) || d.sec.Plan.KeepState
	earlier := dependsOnEarlierSets && !standsAlone
	m.Line = planned.Line
	sec := withRepeated(d.sec, run, m.Set)
	m.Again = again(d.suite, sec, toRepeat(run, planned), set.score, len(d.r.Runs), m.Checks, d.recorded[at].NodeCmd, earlier)
	if c := run.Confirmation(m.Set); c != nil && c.Reduced != "" {
		showReduced(m)
	}
}

// showReduced takes the cause, the checks and the diagram of a set from the run of its reduced set, where fewer
// mistakes fit. Gradings up to 0.5.0 have kept none.
func showReduced(m *report.GradedSet) {
	dir := filepath.Join(m.Dir, suite.ReducedName(m.Set))
	sets := readRun(dir).Sets
	if len(sets) != 1 {
		return
	}
	reduced := &sets[0]
	reduced.Set.Number = m.Set
	if verdict := judge.Judge(reduced, nil); verdict.Verdict == result.Fail {
		ran := score.SetRunOf(reduced, &verdict)
		m.Result, m.Line, m.Findings, m.Checks = reduced, reduced.Set.Line, ran.Causes, ran.Checks
		m.Statements, m.Dir = verdict.Statements, dir
	}
}

// readRun reads the history of a run and its traces. Without them, a report has no tables, and its
// diagrams show less.
func readRun(dir string) *record.Run {
	stored, err := regrade.Load(dir)
	if err != nil {
		return &record.Run{}
	}
	return stored.Run
}

// setOf returns a recorded set by its number, or nil.
func setOf(run *record.Run, number int) *record.Set {
	for i := range run.Sets {
		if run.Sets[i].Set.Number == number {
			return &run.Sets[i]
		}
	}
	return nil
}

// setsBefore returns the sets that a run has executed before the set with a number.
// REQUIRES: the run has that set.
func setsBefore(run *record.Run, number int) []record.Set {
	return run.Sets[:slices.IndexFunc(run.Sets, func(s record.Set) bool { return s.Set.Number == number })]
}
