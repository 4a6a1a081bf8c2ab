package grade

import (
	"context"
	"errors"
	"time"

	"paxbank/client/grade/machine"
	"paxbank/client/grade/score"
	"paxbank/client/support/shell"
)

// submission takes one entry of Submissions through the stages. Each returns a value, which goes to the file.
type submission struct {
	class *grader
	entry string
	file  *gradeFile
	open  []*attempt // those that have not ended, in the order of the suite
}

// handled says what a grading has done with a submission.
type handled struct {
	grade *score.Grade
	kept  bool // nothing was run, because the grade was final already
	// before is the score before stored runs were checked again, or nil.
	before *float64
}

// grade grades the submission. An error means that its results could not be stored.
func (s *submission) grade(ctx context.Context) (handled, error) {
	start := time.Now()
	src, err := s.class.read(s.entry)
	todo, err := s.file.examine(src, err)
	s.open = todo.attempts
	kept := err == nil && len(s.open) == 0

	var b built
	if err == nil && !kept {
		b, err = s.buildAndRun(ctx, src)
	}
	src.remove()

	if err != nil && len(s.open) > 0 {
		s.failAll(err, b)
		err = nil
	}
	s.leaveOpen(ctx)
	if !kept {
		s.file.noteDuration(time.Since(start))
	}
	err = errors.Join(err, s.file.finish())
	return handled{grade: s.file.current(), kept: kept, before: todo.before}, err
}

// buildAndRun performs the stages after reading. It leaves attempts open if it is interrupted, or returns an error.
func (s *submission) buildAndRun(ctx context.Context, src *source) (built, error) {
	s.file.noteStart()
	if s.class.stopped(ctx) {
		return built{}, nil
	}
	s.file.noteFactor()
	// Each run replaces this by the sandbox of its nodes.
	conditions := score.Conditions{Containment: s.class.policy().Describe(true)}
	s.setConditions(conditions)
	for _, a := range s.open {
		s.file.offer(a)
	}
	if err := s.file.checkpoint(); err != nil {
		return built{}, err
	}

	work, err := s.class.newWorkspace(src, s.file.wantsNewBuild())
	if err != nil {
		return built{}, err
	}
	defer work.remove()
	if err := work.copy.Prepare(ctx); ctx.Err() != nil {
		return built{}, nil
	} else if err != nil {
		return built{}, err
	}

	isConsole := src.commands.Console != ""
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	clock := machine.NewAllowance(s.class.allowed(isConsole), func() { cancel(machine.ErrSubmissionTime) })
	defer clock.Stop()

	b, err := work.buildAside(ctx, clock, s.file.folder, s.file.current().Build != nil)
	if b.result != nil {
		s.file.noteBuild(*b.result, s.open[0].inputs.BuildKey())
	}
	conditions.Repairs, conditions.Versions = b.repairs, work.copy.Versions()
	s.setConditions(conditions)
	if !b.ok {
		return b, err
	}
	if s.open = s.file.postpone(s.open, b.disruptions); len(s.open) == 0 {
		return b, nil
	}

	node, err := shell.Argv(src.commands.Node)
	if err != nil {
		return b, &score.HeldError{Reason: score.BadCommand, Detail: err.Error()}
	}
	if isConsole {
		defer s.class.machine.AsConsole()()
	}
	return b, s.runSections(ctx, &runner{
		class: s.class, name: src.name, folder: s.file.folder, work: work, built: b, node: node, clock: clock,
		conditions: conditions, store: s.store,
	})
}

// runSections runs the open attempts, one after the other.
func (s *submission) runSections(ctx context.Context, r *runner) error {
	attempt := r.startMajorityAttempt(ctx)
	defer attempt.stop()

	for len(s.open) > 0 {
		if outOfTime(ctx) {
			return r.timeError()
		}
		if s.class.stopped(ctx) {
			return nil
		}
		a := s.open[0]
		ended, err := r.section(ctx, a)
		s.setConditions(r.conditions)
		if !ended {
			return err
		}
		if !r.awaitMajorityAttempt(ctx, attempt, a) {
			a.result.Status = score.Open // the next grading keeps its runs, and makes the attempt
			return nil
		}

		s.open = s.open[1:]
		for _, later := range s.open {
			later.majority = a.majority
		}
		if err := s.store(a); err != nil {
			return err
		}
	}
	return nil
}

// store offers the present state of an attempt, and stores the grade.
func (s *submission) store(a *attempt) error {
	s.file.offer(a)
	return s.file.checkpoint()
}

func (s *submission) setConditions(c score.Conditions) {
	for _, a := range s.open {
		a.result.Conditions = &c
	}
}

// failAll ends the open attempts for an error that holds for the whole submission.
func (s *submission) failAll(err error, b built) {
	for _, a := range s.open {
		a.fail(err, b.outcomeOf(err), s.class.tools)
		s.file.offerWithNote(a)
	}
	s.open = nil
}

// leaveOpen ends the attempts that were not reached or not finished. A later grading goes on with them.
func (s *submission) leaveOpen(ctx context.Context) {
	why := "the time budget was used up"
	if ctx.Err() != nil {
		why = errInterrupted.Error()
	}
	for _, a := range s.open {
		a.result.LeaveOpen(why)
		s.file.offerWithNote(a)
	}
	s.open = nil
}
