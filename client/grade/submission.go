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
	"paxbank/client/internal/grading/build"
	"paxbank/client/internal/grading/feedback"
	"paxbank/client/internal/grading/fingerprint"
	"paxbank/client/internal/grading/machine"
	"paxbank/client/internal/grading/score"
	"paxbank/client/internal/grading/source"
	"paxbank/client/internal/grading/store"
	"paxbank/client/report"
	"paxbank/client/sandbox"
)

// submission is the state of grading one submission.
type submission struct {
	*grader
	dir   string
	grade *Grade
	last  *Grade             // of the last grading, or nil
	copy  *build.Copy        // nil before it is prepared
	time  *machine.Allowance // nil before the files are read
	kept  bool               // nothing was run, because the grade was final already
	// before is the score before stored runs were checked again, or nil.
	before *float64
	// unpacked has the content of its archives, and root is the directory of its project.
	unpacked, root string
	files          *source.Files // of the project
	supplied       string        // the description that staff have written for it, or ""
}

// newGrade returns an empty grade with the final results of the last grading.
func (g *grader) newGrade(name string, old *Grade) *Grade {
	grade := &Grade{
		Schema: score.Schema, Submission: name, Pseudonym: store.Pseudonym(g.secret, name), Suite: g.Suite.Name, Factor: score.Tidy(g.factor), Started: g.started.UTC(),
		Override: g.Suite.Override(name), Adjustments: g.Suite.Adjustments[name], Fetched: g.Fetch,
		Reports: feedback.Version,
	}
	for i := range g.Suite.Sections {
		sec := &g.Suite.Sections[i]
		r := g.openSection(sec)
		// Runs of another test set cannot be scored by this one.
		if last := old.Section(sec.Name); last != nil && last.Status.Final() && last.Inputs == sec.Inputs && !g.Again {
			r = *last // scored once it is known to be current
		} else {
			sec.Score(&r)
		}
		grade.Sections = append(grade.Sections, r)
	}
	if old != nil {
		grade.Build, grade.Notices, grade.Content, grade.Note = old.Build, old.Notices, old.Content, old.Note
		grade.Repairs, grade.Majority, grade.Fetched = old.Repairs, old.Majority, old.Fetched || g.Fetch
		grade.Started, grade.Seconds, grade.Factor, grade.Containment = old.Started, old.Seconds, old.Factor, old.Containment
	}
	g.identify(grade, old)
	grade.BindOverride(old)
	grade.Total()
	return grade
}

// untilItsTurn returns the grade that the files of the class show for a submission that this grading has not reached.
func (g *grader) untilItsTurn(name string, old *Grade) *Grade {
	grade := g.newGrade(name, old)
	for i := range grade.Sections {
		g.rescore(grade, &grade.Sections[i], &g.Suite.Sections[i])
	}
	grade.Total()
	return grade
}

// openSection returns a section without results.
func (g *grader) openSection(sec *Section) SectionResult {
	return SectionResult{Name: sec.Name, Inputs: sec.Inputs, Expected: sec.Expected, Status: score.Open, Factor: score.Tidy(g.factor), Machine: g.Machine.Kind()}
}

func (s *submission) resultDir() string { return s.grader.resultDir(s.dir) }

// write stores the current state of the grade.
func (s *submission) write() error { return s.store("") }

// finish stores the grade and writes its reports, with the tables of the sets. They stay if
// nothing has changed.
func (s *submission) finish() error {
	if _, err := os.Stat(filepath.Join(s.resultDir(), report.HTMLFile)); s.kept && err == nil && s.Gradescope == "" && s.grade.Equal(s.last) {
		return nil
	}
	if err := s.store(s.resultDir()); err != nil {
		return err
	}
	return feedback.Write(s.grade, s.Suite, s.resultDir())
}

// store writes grade.json and the file for Gradescope, with the tables of the runs in dir,
// or without them if it is "".
func (s *submission) store(dir string) error {
	s.grade.BindOverride(s.last)
	s.grade.Total()
	if err := store.Write(s.grade, s.resultDir()); err != nil || s.Gradescope == "" {
		return err
	}
	return feedback.Gradescope(s.grade, s.Suite, dir, s.Gradescope)
}

// run grades the submission. An error means that the grader cannot continue.
func (s *submission) run(ctx context.Context) error {
	if err := os.MkdirAll(s.resultDir(), 0o755); err != nil {
		return fmt.Errorf("results: %w", err)
	}
	start := time.Now()
	err := s.grading(ctx)
	var no *score.RejectedError
	var held *score.HeldError
	var build *build.HeldError
	switch {
	case errors.As(err, &build):
		s.holdBuild(build)
	case errors.As(err, &held):
		s.hold(held)
	case errors.As(err, &no):
		s.fail(escape.Text(no.Why))
	case err != nil:
		s.broken(err)
	}
	if !s.kept {
		s.grade.Started, s.grade.Seconds = start.UTC(), score.Tidy(time.Since(start).Seconds())
	}
	s.grade.BindOverride(s.last)
	if s.grade.Total(); s.grade.Status == score.Open && s.grade.Note == "" && s.grade.Review() == nil {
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
		if r := &s.grade.Sections[i]; !r.Status.Final() {
			r.Status, r.Note, r.Review, r.Runs = score.Failed, why, nil, nil
			s.Suite.Sections[i].Score(r)
		}
	}
}

// broken marks all open sections as not graded, through a fault of the grader.
func (s *submission) broken(err error) {
	s.grade.Note = "the grader failed: " + escape.Text(err.Error())
	for i := range s.grade.Sections {
		if r := &s.grade.Sections[i]; !r.Status.Final() {
			r.Status, r.Note = score.Broken, s.grade.Note
		}
	}
}

// grading performs all steps, from reading the submitted files to the last section.
func (s *submission) grading(ctx context.Context) error {
	defer s.clear()
	files, how, err := s.read()
	s.files, s.grade.Content = files, ""
	if files != nil { // also without commands, its content tells it from a namesake
		s.grade.Content = files.Hash
	}
	if err != nil {
		for i := range s.grade.Sections {
			s.reopen(i, how)
		}
		return err
	}
	if !s.reopenChanged(how) {
		s.kept = true
		return nil
	}
	s.grade.Note = ""
	if s.stopped(ctx) {
		return nil
	}
	s.grade.Started, s.grade.Seconds = time.Now().UTC(), 0
	// Each run replaces this by the sandbox of its nodes.
	s.grade.Factor, s.grade.Containment = score.Tidy(s.factor), s.policy().Describe(true)
	if err := s.prepare(ctx, how); ctx.Err() != nil {
		return nil // interrupted: the sections stay open
	} else if err != nil {
		return err
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	s.time = machine.NewAllowance(machine.Scaled(s.Suite.Limits.Submission, s.factor), func() { cancel(machine.ErrSubmissionTime) })
	defer s.time.Stop()
	if err := s.write(); err != nil {
		return err
	}
	first := s.fingerprint(&s.Suite.Sections[0], how)
	if built, err := s.build(ctx, first.BuildKey()); err != nil || !built {
		return err
	}
	if how.Console != "" {
		defer s.machine.AsConsole()()
	}
	finishTry := s.tryMajority(ctx, how)
	err = s.sections(ctx, how)
	finishTry(err == nil)
	return err
}

// fingerprint returns all that the runs of a section depend on.
func (s *submission) fingerprint(sec *Section, how source.Commands) *fingerprint.Fingerprint {
	return new(s.rules.Of(sec, s.grade.Content, how))
}

// reopenChanged discards the results that have another fingerprint, and reports whether any section is open.
func (s *submission) reopenChanged(how source.Commands) (open bool) {
	for i := range s.grade.Sections {
		if !s.keep(i, how) {
			s.reopen(i, how)
			open = true
		}
	}
	return open
}

// keep reports whether the result of a section stands. If only the expected file has changed, it judges the stored
// runs again.
func (s *submission) keep(i int, how source.Commands) bool {
	r, sec := &s.grade.Sections[i], &s.Suite.Sections[i]
	f := s.fingerprint(sec, how)
	if !r.Status.Final() || !s.rules.Current(r, sec, f) || build.FailedUnfairly(r) {
		return false
	}
	s.rules.Stamp(r, f, s.supplied)
	sec.Score(r)
	if r.Expected == sec.Expected {
		return true
	}
	s.progress(s.grade.Submission, "checking stored runs")
	if err := store.Recheck(r, sec, s.resultDir()); err != nil {
		s.Note("%s, %s: the stored runs cannot be checked again, so the section is run again: %s",
			escape.Text(s.grade.Submission), sec.Name, escape.Text(err.Error()))
		return false
	}
	s.before = s.last.Score
	return true
}

// reopen discards the result of a section.
func (s *submission) reopen(i int, how source.Commands) {
	r, sec := &s.grade.Sections[i], &s.Suite.Sections[i]
	*r = s.openSection(sec)
	r.Console = how.Console
	s.rules.Stamp(r, s.fingerprint(sec, how), s.supplied)
	sec.Score(r)
	s.grade.Majority = nil
}

// policy returns the sandbox of the submission's programs.
func (g *grader) policy() *sandbox.Policy {
	return &sandbox.Policy{
		Mode: g.Sandbox, Hidden: g.hidden, Withheld: g.withheld, Visible: g.Suite.Tools,
		Env: append(g.Machine.Env(g.Suite), g.Suite.Env...), Limits: g.Programs,
	}
}

// nodePolicy returns the sandbox of the programs of the built copy.
func (s *submission) nodePolicy() *sandbox.Policy {
	p := s.policy()
	p.Work, p.WorkReadOnly = s.copy.Work, true
	p.Env = append(p.Env, machine.NodeEnv(s.Suite)...)
	p.Limits.Memory = cmp.Or(s.Suite.Limits.Memory, p.Limits.Memory)
	return p
}

// hold leaves all open sections without a score. The next grading tries them again.
func (s *submission) hold(e *score.HeldError) {
	s.grade.Note = e.Error()
	for i := range s.grade.Sections {
		if r := &s.grade.Sections[i]; !r.Status.Final() {
			r.Hold(e)
		}
	}
}
