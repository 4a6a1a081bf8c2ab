package grade

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"paxbank/client/escape"
	"paxbank/client/internal/deps"
	"paxbank/client/report"
	"paxbank/client/sandbox"
)

// errSubmissionTime is the cause when a submission exceeds its total time limit.
var errSubmissionTime = errors.New("the submission exceeded its total time limit")

// submission is the state of grading one submission.
type submission struct {
	*grader
	dir   string
	grade *Grade
	last  *Grade     // of the last grading, or nil
	work  string     // its copy
	time  *allowance // nil before the files are read
	kept  bool       // nothing was run, because the grade was final already
	// before is the score before stored runs were checked again, or nil.
	before *float64
	// unpacked has the content of its archives, and root is the directory of its project.
	unpacked, root string
	files          *fileSet // of the project
	suiteCommands  bool     // it is built and started as the suite says, which may not fit its folders
	deps           deps.Environment
	missed         []string // dependencies that its earlier builds have asked for
	withBash       bool     // an earlier build has failed because sh is not bash
}

// newGrade returns an empty grade with the final results of the last grading.
func (g *grader) newGrade(name string, old *Grade) *Grade {
	grade := &Grade{
		Schema: Schema, Submission: name, Pseudonym: pseudonym(g.secret, name), Suite: g.Suite.Name, Factor: tidy(g.factor), Started: g.started.UTC(),
		Override: g.Suite.override(name),
	}
	for i := range g.Suite.Sections {
		sec := &g.Suite.Sections[i]
		r := g.openSection(sec, "")
		// Runs of another test set cannot be scored by this one.
		if last := old.section(sec.Name); last != nil && last.Status.final() && last.Inputs == sec.inputs && !g.Again {
			r = *last
		}
		sec.score(&r)
		grade.Sections = append(grade.Sections, r)
	}
	if old != nil {
		grade.Build, grade.Notices, grade.Content, grade.Note = old.Build, old.Notices, old.Content, old.Note
		grade.Repairs, grade.Majority = old.Repairs, old.Majority
		grade.Started, grade.Seconds, grade.Factor, grade.Containment = old.Started, old.Seconds, old.Factor, old.Containment
	}
	g.identify(grade, old)
	grade.score()
	return grade
}

// openSection returns a section without results.
func (g *grader) openSection(sec *Section, key string) SectionResult {
	return SectionResult{Name: sec.Name, Key: key, Inputs: sec.inputs, Expected: sec.expected, Status: Open, Factor: tidy(g.factor), Machine: g.Machine.kind()}
}

func (s *submission) resultDir() string { return s.grader.resultDir(s.dir) }

// write stores the current state of the grade.
func (s *submission) write() error { return s.store("") }

// finish stores the grade and writes its reports, with the tables of the sets. They stay if
// nothing has changed.
func (s *submission) finish() error {
	if _, err := os.Stat(filepath.Join(s.resultDir(), report.HTMLFile)); s.kept && err == nil && s.Gradescope == "" && s.grade.equal(s.last) {
		return nil
	}
	if err := s.store(s.resultDir()); err != nil {
		return err
	}
	return s.grade.render(s.Suite, s.resultDir())
}

// store writes grade.json and the file for Gradescope, with the tables of the runs in dir,
// or without them if it is "".
func (s *submission) store(dir string) error {
	s.grade.score()
	if err := s.grade.write(s.resultDir()); err != nil || s.Gradescope == "" {
		return err
	}
	return s.grade.gradescope(s.Suite, dir, s.Gradescope)
}

// run grades the submission. An error means that the grader cannot continue.
func (s *submission) run(ctx context.Context) error {
	if err := os.MkdirAll(s.resultDir(), 0o755); err != nil {
		return fmt.Errorf("results: %w", err)
	}
	start, before := time.Now(), s.grade.Seconds
	err := s.grading(ctx)
	var no *rejected
	var held *heldError
	var build *heldBuild
	switch {
	case errors.As(err, &build):
		s.holdBuild(build)
	case errors.As(err, &held):
		s.hold(held)
	case errors.As(err, &no):
		s.fail(escape.Text(no.why))
	case err != nil:
		s.broken(err)
	}
	if !s.kept {
		s.grade.Seconds = tidy(before + time.Since(start).Seconds())
	}
	if s.grade.score(); s.grade.Status == Open && s.grade.Note == "" && s.grade.review() == nil {
		s.grade.Note = "not graded: the time budget was used up"
		if ctx.Err() != nil {
			s.grade.Note = "not graded: the grading was interrupted"
		}
	}
	return s.finish()
}

// fail marks all open sections as failed, through a fault of the submission.
func (s *submission) fail(why string) {
	s.grade.Note = why
	for i := range s.grade.Sections {
		if r := &s.grade.Sections[i]; !r.Status.final() {
			*r = s.openSection(&s.Suite.Sections[i], r.Key)
			r.Status, r.Note = Failed, why
			s.Suite.Sections[i].score(r)
		}
	}
}

// broken marks all open sections as not graded, through a fault of the grader.
func (s *submission) broken(err error) {
	s.grade.Note = "the grader failed: " + escape.Text(err.Error())
	for i := range s.grade.Sections {
		if r := &s.grade.Sections[i]; !r.Status.final() {
			r.Status, r.Note = Broken, s.grade.Note
		}
	}
}

// grading performs all steps, from reading the submitted files to the last section.
func (s *submission) grading(ctx context.Context) error {
	defer s.clear()
	files, how, err := s.read()
	if files != nil { // also without commands, its content tells it from a namesake
		s.grade.Content, s.files = files.hash, files
	}
	if err != nil {
		s.reopen(nil)
		return err
	}
	s.suiteCommands = how == commands{s.Suite.Build, s.Suite.Node, s.Suite.Console}
	build := s.Suite.buildKey(files.hash, s.provided, how)
	keys := make([]string, len(s.Suite.Sections))
	for i := range keys {
		keys[i] = s.Suite.Sections[i].key(build, how, how.Console)
	}
	if !s.reopen(keys) {
		s.kept = true
		return nil
	}
	s.grade.Note = ""
	if s.stopped(ctx) {
		return nil
	}
	// Each run replaces this by the sandbox of its nodes.
	s.grade.Factor, s.grade.Containment = tidy(s.factor), s.policy().Describe(true)
	if err := s.prepare(ctx, files, how); ctx.Err() != nil {
		return nil // interrupted: the sections stay open
	} else if err != nil {
		return err
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	s.time = newAllowance(scaled(s.Suite.Limits.Submission, s.factor), func() { cancel(errSubmissionTime) })
	defer s.time.stop()
	if err := s.write(); err != nil {
		return err
	}
	if built, err := s.build(ctx, build, how); err != nil || !built {
		return err
	}
	if err := s.shareCopy(); err != nil {
		return err
	}
	if how.Console != "" {
		defer s.machine.asConsole()()
	}
	finishTry := s.tryMajority(ctx, how)
	err = s.sections(ctx, how)
	finishTry(err == nil)
	return err
}

func (h *fileSet) noticesOrNone() []string {
	if h == nil {
		return nil
	}
	return h.notices
}

// reopen discards the results of sections whose key has changed, and reports whether any
// section is open. If only the expected file has changed, it checks the stored runs again.
// Without keys it discards all results.
func (s *submission) reopen(keys []string) bool {
	open := false
	for i := range s.grade.Sections {
		r, sec := &s.grade.Sections[i], &s.Suite.Sections[i]
		if keys != nil && r.Status.final() && r.Key == keys[i] && !r.failedUnfairly() {
			if r.Expected == sec.expected {
				continue
			}
			s.progress(s.grade.Submission, "checking stored runs")
			err := r.recheck(sec, s.resultDir())
			if err == nil {
				if s.grade.Score != nil && s.before == nil {
					s.before = s.grade.Score
				}
				continue
			}
			s.Note("%s, %s: the stored runs cannot be checked again, so the section is run again: %s",
				escape.Text(s.grade.Submission), sec.Name, escape.Text(err.Error()))
		}
		*r = s.openSection(sec, "")
		if keys != nil {
			r.Key = keys[i]
		}
		sec.score(r)
		open, s.grade.Majority = true, nil
	}
	return open
}

// policy returns the sandbox of the submission's programs.
func (g *grader) policy() *sandbox.Policy {
	return &sandbox.Policy{
		Mode: g.Sandbox, Hidden: g.hidden, Withheld: g.withheld, Visible: g.Suite.Tools,
		Env: append(g.Machine.env(g.Suite), g.Suite.Env...), Limits: g.Programs,
	}
}

// nodePolicy returns the sandbox of the programs of the built copy.
func (s *submission) nodePolicy() *sandbox.Policy {
	p := s.policy()
	p.Work, p.WorkReadOnly = s.work, true
	p.Env = append(p.Env, s.Suite.nodeEnv()...)
	p.Limits.Memory = cmp.Or(s.Suite.Limits.Memory, p.Limits.Memory)
	return p
}

// scaled converts a duration on the reference machine to one on this machine.
func scaled(d time.Duration, factor float64) time.Duration { return time.Duration(float64(d) * factor) }
