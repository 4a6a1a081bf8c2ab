package feedback

import (
	"cmp"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"paxbank/client/cause"
	"paxbank/client/check"
	"paxbank/client/internal/grading/disk"
	"paxbank/client/internal/grading/score"
	"paxbank/client/internal/grading/suite"
	"paxbank/client/record"
	"paxbank/client/regrade"
	"paxbank/client/report"
)

// StaffFile is the full report, including hidden sections.
const StaffFile = "staff.html"

// Write writes the grade in the other formats, next to grade.json, with the tables of the
// stored runs. report.html, report.md and junit.xml may be given to students, so they contain
// only visible sections. Gradescope handles visibility itself and gets all sections.
func Write(g *score.Grade, s *suite.Suite, dir string) error {
	all := Model(g, s, dir)
	shown := forStudents(g, s, all)
	public := shown.Public()
	for _, f := range []struct {
		name  string
		mode  fs.FileMode
		write func(io.Writer, *report.Grade) error
		model *report.Grade
	}{
		{report.GradescopeFile, 0o644, report.Gradescope, shown}, {StaffFile, 0o600, report.HTML, all},
		{report.HTMLFile, 0o644, report.HTML, public}, {report.MarkdownFile, 0o644, report.Markdown, public}, {report.JUnitFile, 0o644, report.JUnit, public},
	} {
		if err := disk.Replace(filepath.Join(dir, f.name), f.mode, func(w io.Writer) error { return f.write(w, f.model) }); err != nil {
			return err
		}
	}
	return nil
}

// forStudents removes the reason of a grader error, which may contain names of files of the
// suite, and the commands that students must not see.
func forStudents(g *score.Grade, s *suite.Suite, all *report.Grade) *report.Grade {
	m := *all
	m.Sections = slices.Clone(all.Sections)
	if g.Override != nil {
		m.Note = g.Override.String()
	} else if g.Status == score.Broken {
		m.Note = "the grader failed; this grade is not final"
	}
	for i := range m.Sections {
		if g.Sections[i].Status == score.Broken {
			m.Sections[i].Note, m.Sections[i].Output = "the grader failed", ""
		}
		if s.Sections[i].Commands == suite.CommandsHidden {
			if review := g.Sections[i].Review; review != nil {
				m.Sections[i].Note = review.Cause // the rest quotes the program
			}
			conceal(&m.Sections[i])
		}
	}
	return &m
}

// conceal removes what would reveal the commands of a section. Verdicts, points and the
// kinds of mistakes stay.
func conceal(s *report.Section) {
	output := []string{"The commands of this section are not shown."}
	for line := range strings.Lines(s.Output) {
		// Nodes may print the commands that they receive.
		line, _, _ = strings.Cut(strings.TrimSpace(line), "; the end of its")
		output = append(output, line)
	}
	s.Output = strings.Join(output, "\n")
	s.Note, _, _ = strings.Cut(s.Note, "; the end of its")
	s.Sets = slices.Clone(s.Sets)
	for i := range s.Sets {
		set := &s.Sets[i]
		kept := report.GradedSet{SetVerdict: set.SetVerdict, Note: set.Note, Findings: []report.Finding{}}
		kept.Checks, kept.Causes = nil, nil
		for _, t := range set.Earlier {
			found := t.Found
			t.Found = nil
			for _, f := range found {
				t.Found = append(t.Found, record.Found{Title: f.Title})
			}
			kept.Earlier = append(kept.Earlier, t)
		}
		for _, f := range set.Findings {
			if f.Name != "" {
				kept.Findings = append(kept.Findings, report.Finding{Name: f.Name, Title: f.Title, More: f.More})
			}
		}
		if len(kept.Findings) == 0 && set.Verdict != check.Pass {
			var kinds []string
			for _, c := range set.Checks {
				if c.Verdict != check.Pass && !slices.Contains(kinds, c.Check) {
					kinds = append(kinds, c.Check)
				}
			}
			if len(kinds) > 0 {
				kept.Findings = append(kept.Findings, report.Finding{Title: "checks that did not pass: " + strings.Join(kinds, ", ")})
			}
		}
		s.Sets[i] = kept
	}
}

// Model converts the grade for package report. Sections that have not run yet have no
// points. dir has the results of the submission, with the tables of its runs; if it is "",
// there are no tables.
func Model(g *score.Grade, s *suite.Suite, dir string) *report.Grade {
	m := &report.Grade{
		Submission: g.Submission, Suite: g.Suite, Started: g.Started, Duration: Seconds(g.Seconds),
		Containment: g.Containment, MachineFactor: g.Factor, Note: strings.Join(slices.Concat(g.Notices, g.Repairs, []string{g.Note}), "\n"),
	}
	for i := range g.Sections {
		m.Sections = append(m.Sections, sectionModel(&g.Sections[i], s, &s.Sections[i], dir))
	}
	m.Total()
	if g.Override != nil {
		m.Score, m.Override, m.Note = g.Override.Score, &g.Override.Score, g.Override.String()+"\n"+m.Note
	}
	if b := s.Leaderboard; b != nil && g.Correct() {
		if values := score.Values(g.Section(b.Section).Runs, b.Measure, b.Kind); len(values) > 0 {
			m.Leaderboard = []report.Metric{{Name: b.Column(), Value: b.Shown(score.GeometricMean(values)), Ascending: !score.HigherIsBetter(b.Measure)}}
		}
	}
	return m
}

func Seconds(s float64) time.Duration { return time.Duration(s * float64(time.Second)) }

func sectionModel(r *score.SectionResult, s *suite.Suite, sec *suite.Section, dir string) report.Section {
	m := report.Section{
		Name: r.Name, TestSet: filepath.Base(sec.TestSet), Visibility: report.Visibility(r.Visibility), Verdict: r.Verdict,
		Max: r.Max, Note: r.Note, NotGraded: r.Score == nil,
	}
	if r.Score != nil {
		m.Score = score.Hundredth(*r.Score)
	}
	switch {
	case r.Status == score.Failed:
		m.Verdict = check.Fail
	case r.Status == score.Broken || m.Verdict == "":
		m.Verdict = check.Unknown
	}
	if r.Status == score.Open && m.Note == "" {
		m.Note = report.NotRun
	}
	var output []string
	thresholds := slices.Clone(r.Thresholds)
	slices.SortStableFunc(thresholds, func(a, b score.ThresholdResult) int { return cmp.Compare(a.Score-a.Max, b.Score-b.Max) }) // lost points first
	for _, t := range thresholds {
		text := fmt.Sprintf("%s: met", t.Threshold)
		if t.Note != "" {
			text = t.Note
		}
		output = append(output, fmt.Sprintf("%s of %s points for %s", score.Format(t.Score), score.Format(t.Max), text))
	}
	for i := range r.Runs {
		run := &r.Runs[i]
		m.Duration += Seconds(run.Seconds)
		if run.Note != "" {
			output = append(output, fmt.Sprintf("Run %d: %s", i+1, run.Note))
		}
	}
	m.Output = strings.Join(output, "\n")
	m.Sets = gradedSets(r, s, sec, dir)
	return m
}

// soFar returns the sets of a section that is not finished. They have no points yet.
func soFar(r *score.SectionResult) []report.GradedSet {
	var list []report.GradedSet
	for i := range r.Runs {
		for _, set := range r.Runs[i].Sets {
			m := report.GradedSet{SetVerdict: check.SetVerdict{Set: set.Set, Verdict: set.Verdict, Checks: set.Checks, NotJudged: set.NotJudged}, Findings: set.Causes, Earlier: set.Earlier}
			if len(r.Runs) > 1 {
				m.Repeat = i + 1
			}
			list = append(list, m)
		}
	}
	return list
}

// gradedSets returns the sets of a section, each with the run that explains its score. Their
// points add up to those of the section.
func gradedSets(r *score.SectionResult, s *suite.Suite, sec *suite.Section, dir string) []report.GradedSet {
	if r.Status != score.Graded {
		return soFar(r)
	}
	possible := 0.0
	for i := range r.Sets {
		possible += r.Sets[i].Max
	}
	unit := 0.0 // points of the section for one of the test set
	if possible > 0 {
		unit = sec.Points / possible
	}
	recorded := map[int]*record.Run{}
	var list []report.GradedSet
	for i := range r.Sets {
		got := &r.Sets[i]
		m := report.GradedSet{SetVerdict: check.SetVerdict{
			Set: got.Set, Verdict: got.Verdict, Score: score.Hundredth(got.Score * unit), MaxScore: score.Hundredth(got.Max * unit),
		}}
		if len(r.Runs) > 1 {
			m.Note = fmt.Sprintf("passed in %d of %d runs; this is run %d", got.Passed, len(r.Runs), got.Run+1)
		}
		if sec.Generated != nil && got.Verdict == check.Pass {
			m.Note = got.Note // why it proves nothing
		}
		run := &r.Runs[got.Run]
		at := slices.IndexFunc(run.Sets, func(set score.SetRun) bool { return set.Set == got.Set })
		if at < 0 {
			m.Findings = []report.Finding{{Title: got.Note}}
			list = append(list, m)
			continue
		}
		m.Findings, m.Checks, m.Earlier = run.Sets[at].Causes, slices.Clone(run.Sets[at].Checks), run.Sets[at].Earlier
		m.NotJudged = run.Sets[at].NotJudged
		for j := range m.Checks {
			m.Checks[j].Points = score.Hundredth(m.Checks[j].Points * unit)
		}
		if dir != "" {
			if recorded[got.Run] == nil {
				recorded[got.Run] = readRun(filepath.Join(dir, filepath.FromSlash(run.Dir)))
			}
			m.Result, m.Dir = setOf(recorded[got.Run], got.Set), filepath.Join(dir, filepath.FromSlash(run.Dir))
		}
		if set := sec.Set(got.Set); run.Sets[at].Verdict != check.Pass && m.Result != nil {
			m.Line = set.Line
			earlier := slices.ContainsFunc(m.Findings, func(f report.Finding) bool { return f.Name == cause.NotReset }) || sec.Plan.KeepState
			earlier = earlier && sec.Generated == nil // a schedule is confirmed alone
			m.Again = again(s.WithConsole(r.Console), sec, toRepeat(run, set), got, len(r.Runs), m.Checks, recorded[got.Run].NodeCmd, earlier)
		}
		list = append(list, m)
	}
	return list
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
