package grade

import (
	"cmp"
	"fmt"
	"io"
	"io/fs"
	"math"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"paxbank/client/cause"
	"paxbank/client/check"
	"paxbank/client/plan"
	"paxbank/client/record"
	"paxbank/client/regrade"
	"paxbank/client/report"
)

// StaffFile is the full report, including hidden sections.
const StaffFile = "staff.html"

// render writes the grade in the other formats, next to grade.json, with the tables of the
// stored runs. report.html, report.md and junit.xml may be given to students, so they contain
// only visible sections. Gradescope handles visibility itself and gets all sections.
func (g *Grade) render(s *Suite, dir string) error {
	all := g.model(s, dir)
	shown := g.forStudents(s, all)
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
		if err := replace(filepath.Join(dir, f.name), f.mode, func(w io.Writer) error { return f.write(w, f.model) }); err != nil {
			return err
		}
	}
	return nil
}

// forStudents removes the reason of a grader error, which may contain names of files of the
// suite, and the commands that students must not see.
func (g *Grade) forStudents(s *Suite, all *report.Grade) *report.Grade {
	m := *all
	m.Sections = slices.Clone(all.Sections)
	if g.Override != nil {
		m.Note = g.Override.String()
	} else if g.Status == Broken {
		m.Note = "the grader failed; this grade is not final"
	}
	for i := range m.Sections {
		if g.Sections[i].Status == Broken {
			m.Sections[i].Note, m.Sections[i].Output = "the grader failed", ""
		}
		if s.Sections[i].Commands == CommandsHidden {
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

// model converts the grade for package report. Sections that have not run yet have no
// points. dir has the results of the submission, with the tables of its runs; if it is "",
// there are no tables.
func (g *Grade) model(s *Suite, dir string) *report.Grade {
	m := &report.Grade{
		Submission: g.Submission, Suite: g.Suite, Started: g.Started, Duration: seconds(g.Seconds),
		Containment: g.Containment, MachineFactor: g.Factor, Note: strings.Join(slices.Concat(g.Notices, g.Repairs, []string{g.Note}), "\n"),
	}
	for i := range g.Sections {
		m.Sections = append(m.Sections, g.Sections[i].model(s, &s.Sections[i], dir))
	}
	m.Total()
	if g.Override != nil {
		m.Score, m.Override, m.Note = g.Override.Score, &g.Override.Score, g.Override.String()+"\n"+m.Note
	}
	if b := s.Leaderboard; b != nil && g.correct() {
		if values := measured(g.section(b.Section).Runs, b.Measure, b.Kind); len(values) > 0 {
			m.Leaderboard = []report.Metric{{Name: b.column(), Value: b.shown(geometricMean(values)), Ascending: !higherIsBetter(b.Measure)}}
		}
	}
	return m
}

func seconds(s float64) time.Duration { return time.Duration(s * float64(time.Second)) }

func (r *SectionResult) model(s *Suite, sec *Section, dir string) report.Section {
	m := report.Section{
		Name: r.Name, TestSet: filepath.Base(sec.TestSet), Visibility: report.Visibility(r.Visibility), Verdict: r.Verdict,
		Max: r.Max, Note: r.Note, NotGraded: r.Score == nil,
	}
	if r.Score != nil {
		m.Score = hundredth(*r.Score)
	}
	switch {
	case r.Status == Failed:
		m.Verdict = check.Fail
	case r.Status == Broken || m.Verdict == "":
		m.Verdict = check.Unknown
	}
	if r.Status == Open && m.Note == "" {
		m.Note = report.NotRun
	}
	var output []string
	thresholds := slices.Clone(r.Thresholds)
	slices.SortStableFunc(thresholds, func(a, b ThresholdResult) int { return cmp.Compare(a.Score-a.Max, b.Score-b.Max) }) // lost points first
	for _, t := range thresholds {
		text := fmt.Sprintf("%s: met", t.Threshold)
		if t.Note != "" {
			text = t.Note
		}
		output = append(output, fmt.Sprintf("%s of %s points for %s", number(t.Score), number(t.Max), text))
	}
	for i := range r.Runs {
		run := &r.Runs[i]
		m.Duration += seconds(run.Seconds)
		if run.Note != "" {
			output = append(output, fmt.Sprintf("Run %d: %s", i+1, run.Note))
		}
	}
	m.Output = strings.Join(output, "\n")
	m.Sets = r.sets(s, sec, dir)
	return m
}

// soFar returns the sets of a section that is not finished. They have no points yet.
func (r *SectionResult) soFar() []report.GradedSet {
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

// sets returns the sets of a section, each with the run that explains its score. Their
// points add up to those of the section.
func (r *SectionResult) sets(s *Suite, sec *Section, dir string) []report.GradedSet {
	if r.Status != Graded {
		return r.soFar()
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
		score := &r.Sets[i]
		m := report.GradedSet{SetVerdict: check.SetVerdict{
			Set: score.Set, Verdict: score.Verdict, Score: hundredth(score.Score * unit), MaxScore: hundredth(score.Max * unit),
		}}
		if len(r.Runs) > 1 {
			m.Note = fmt.Sprintf("passed in %d of %d runs; this is run %d", score.Passed, len(r.Runs), score.Run+1)
		}
		if sec.generated != nil && score.Verdict == check.Pass {
			m.Note = score.Note // why it proves nothing
		}
		run := &r.Runs[score.Run]
		at := slices.IndexFunc(run.Sets, func(set SetRun) bool { return set.Set == score.Set })
		if at < 0 {
			m.Findings = []report.Finding{{Title: score.Note}}
			list = append(list, m)
			continue
		}
		m.Findings, m.Checks, m.Earlier = run.Sets[at].Causes, slices.Clone(run.Sets[at].Checks), run.Sets[at].Earlier
		m.NotJudged = run.Sets[at].NotJudged
		for j := range m.Checks {
			m.Checks[j].Points = hundredth(m.Checks[j].Points * unit)
		}
		if dir != "" {
			if recorded[score.Run] == nil {
				recorded[score.Run] = readRun(filepath.Join(dir, filepath.FromSlash(run.Dir)))
			}
			m.Result, m.Dir = setOf(recorded[score.Run], score.Set), filepath.Join(dir, filepath.FromSlash(run.Dir))
		}
		if set := sec.set(score.Set); run.Sets[at].Verdict != check.Pass && m.Result != nil {
			m.Line = set.Line
			earlier := slices.ContainsFunc(m.Findings, func(f report.Finding) bool { return f.Name == cause.NotReset }) || sec.plan.KeepState
			earlier = earlier && sec.generated == nil // a schedule is confirmed alone
			m.Again = s.withConsole(r.Console).again(sec, run.toRepeat(set), score, len(r.Runs), m.Checks, recorded[score.Run].NodeCmd, earlier)
		}
		list = append(list, m)
	}
	return list
}

// set returns a set of the section by its number.
func (s *Section) set(number int) *plan.Set {
	for i := range s.plan.Sets {
		if s.plan.Sets[i].Number == number {
			return &s.plan.Sets[i]
		}
	}
	return nil
}

func hundredth(v float64) float64 { return math.Round(v*100) / 100 }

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
