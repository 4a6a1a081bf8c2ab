package grade

import (
	"cmp"
	"context"
	"errors"
	"time"

	"paxbank/client/grade/build"
	"paxbank/client/grade/feedback"
	"paxbank/client/grade/fingerprint"
	"paxbank/client/grade/intake"
	"paxbank/client/grade/machine"
	"paxbank/client/grade/score"
	"paxbank/client/grade/store"
	"paxbank/client/grade/suite"
	"paxbank/client/record"
	"paxbank/client/support/sandbox"
	"paxbank/internal/version"
)

// submission is the state of grading one submission.
type submission struct {
	*grader
	dir   string
	grade *score.Grade
	last  *score.Grade       // of the last grading, or nil
	copy  *build.Copy        // nil before it is prepared
	time  *machine.Allowance // nil before the files are read
	kept  bool               // nothing was run, because the grade was final already
	// before is the score before stored runs were checked again, or nil.
	before *float64
	// unpacked has the content of its archives, and root is the directory of its project.
	unpacked, root string
	inner          string        // the folder of root within what was handed in
	files          *intake.Files // of the project
	beside         *intake.Files // that lie beside root and are used, or nil
	besideChanged  bool          // since the last grading
	supplied       string        // the description that staff have written for it, or ""

	folder *store.Folder
	// attempts has, by section, the result that this grading works on, or nil.
	attempts   []*score.SectionResult
	faults     []score.Fault // of its build
	conditions score.Conditions
	built      bool
	// majorityResult is that of this grading's try, or nil.
	majorityResult *record.Majority
	// reported is the grade that the reports on the disk are about, or nil. Unlike last, no merge replaces it.
	reported *score.Grade
	// announce, if set, stores a grade with save, and keeps the files of the class from contradicting it.
	announce func(g *score.Grade, save func() error) error
	// saved are the files with saved state that its last run has found, and without those that its runs do not get.
	saved, without []string
	// temp has all that its programs write, in the scratch directory. It is "" before the copy is prepared.
	temp string
}

func (s *submission) resultDir() string { return s.grader.resultDir(s.dir) }

// checkpoint stores the grade while the submission is being graded.
func (s *submission) checkpoint() error {
	if err := s.save(); err != nil || s.Gradescope == "" {
		return err
	}
	return feedback.Gradescope(s.grade, s.Suite, "", s.Gradescope)
}

// run grades the submission. An error means that its results could not be stored.
func (s *submission) run(ctx context.Context) error {
	start := time.Now()
	s.attempts = make([]*score.SectionResult, len(s.Suite.Sections))
	s.grade.Fetched = s.grade.Fetched || s.Fetch
	err := s.grading(ctx)
	if err != nil && s.open() != nil {
		s.endAll(err)
		err = nil
	}
	for _, i := range s.open() {
		s.attempts[i].Note = "not graded: the time budget was used up"
		if ctx.Err() != nil {
			s.attempts[i].Note = "not graded: " + errInterrupted.Error()
		}
		s.grade.Note = s.attempts[i].Note
		s.end(i)
	}
	if !s.kept {
		s.grade.Seconds = score.Tidy(time.Since(start).Seconds())
	}
	if err = errors.Join(err, s.publish()); err != nil || s.Gradescope == "" {
		return err
	}
	return feedback.Gradescope(s.grade, s.Suite, s.folder.Dir, s.Gradescope)
}

// grading performs all steps, from reading the submitted files to the last section. It leaves attempts open if it
// is interrupted, or returns an error.
func (s *submission) grading(ctx context.Context) error {
	defer s.clear()
	how, err := s.examine()
	if err != nil {
		return err
	}
	if s.kept = s.open() == nil; s.kept {
		return nil
	}
	s.grade.Started, s.grade.Seconds = time.Now().UTC(), 0
	s.grade.Version = version.Number
	if s.stopped(ctx) {
		return nil
	}
	// Each run replaces this by the sandbox of its nodes.
	s.grade.Factor, s.conditions.Containment = score.Tidy(s.factor), s.policy().Describe(true)
	for _, i := range s.open() {
		s.offer(i)
	}
	if err := s.checkpoint(); err != nil {
		return err
	}
	if err := s.prepare(ctx, how); ctx.Err() != nil {
		return nil
	} else if err != nil {
		return err
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	s.time = machine.NewAllowance(s.allowed(how.Console != ""), func() { cancel(machine.ErrSubmissionTime) })
	defer s.time.Stop()
	if s.built, err = s.buildAside(ctx, s.fingerprint(&s.Suite.Sections[0], how).BuildKey()); !s.built {
		return err
	}
	if s.postpone(); s.open() == nil {
		return nil
	}
	if how.Console != "" {
		defer s.machine.AsConsole()()
	}
	return s.sections(ctx, how)
}

// examine reads the submission, and begins the attempts that its files call for.
func (s *submission) examine() (intake.Commands, error) {
	notices := s.grade.Notices
	files, how, err := s.read()
	_, rejected := errors.AsType[*score.RejectedError](err)
	_, held := errors.AsType[*score.HeldError](err)
	if unreadable := err != nil && !rejected && !held; unreadable { // nothing new is known of it
		s.grade.Notices = notices
		for i := range s.attempts {
			s.attempts[i] = new(s.openSection(&s.Suite.Sections[i]))
		}
		return how, err
	}
	content := ""
	if s.files = files; files != nil { // also without commands, its content tells it from a namesake
		content = files.Hash
	}
	if content != s.grade.Content || err != nil {
		s.grade.Content, s.grade.Started = content, time.Now().UTC()
	}
	if s.beside != nil && content == cmp.Or(s.last, s.grade).Content {
		s.besideChanged = s.grade.OuterFiles != "" && s.grade.OuterFiles != s.beside.Hash
	}
	s.grade.OuterFiles = cmp.Or(s.beside, &intake.Files{}).Hash
	if err == nil {
		return how, s.plan(how)
	}
	// Without a command that starts it, its results cannot be taken for those of a run.
	unusable := intake.Commands{Build: s.supplied}
	s.compare(unusable)
	for i := range s.attempts {
		s.begin(i, unusable)
	}
	return how, err
}

// fingerprint returns all that the runs of a section depend on.
func (s *submission) fingerprint(sec *suite.Section, how intake.Commands) *fingerprint.Fingerprint {
	return new(s.rules.Of(sec, s.grade.Content, how))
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
