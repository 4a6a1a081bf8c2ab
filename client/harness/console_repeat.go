package harness

import (
	"context"
	"fmt"
	"slices"

	"paxbank/client/console/operator"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/support/textfmt"
)

// This file handles the sets of a student's client program that do not end well. It repeats a set that was held up,
// which means that other sets or runs took its processors. It also decides whether the run goes on after the program
// has broken down.

// heldUpLimit is how often a set may be held up before it runs alone. Running alone leaves the machine idle for long,
// and the load has usually passed by the second execution.
const heldUpLimit = 2

// repeat starts the program anew, and executes and judges a set again from the same starting state.
func (s *consoleSource) repeat(ctx context.Context, r repetition) (*attempt, error) {
	if err := s.startOver(ctx, r.last); err != nil {
		return nil, err
	}

	if r.timesHeldUp > 0 {
		alone := r.timesHeldUp >= heldUpLimit
		done := s.beginRepetition(ctx, alone)
		defer done()
	}
	earlierSets := replay{plan: s.plan, source: s, kept: s.keptBalances, output: s.output, position: r.position}
	if err := earlierSets.restoreStartingState(ctx); err != nil {
		return nil, err
	}
	return s.attemptOnce(ctx, r.position), nil
}

// startOver stops the program, with which kept balances are lost.
func (s *consoleSource) startOver(context.Context, *attempt) error {
	if s.plan.KeepState {
		s.bank.forgetBalances()
	}
	return s.program.stop()
}

// beginRepetition prepares for running something again that other sets or runs have slowed down. It tells the machine's
// scheduler, and marks the work as a repetition until done is called. With alone, it also waits until no other set or
// run is in progress, and none starts before done.
func (s *consoleSource) beginRepetition(ctx context.Context, alone bool) (done func()) {
	// After a set that has changed no balance, paxbank waits less for later sets. Load may have caused that, so forget
	// it.
	s.bank.firstSetWithoutEffect = noSet

	// Repetitions can be nested: while a set is repeated, a trial set that tests the description may be repeated too.
	// The inner repetition never lowers the mode, whose order is firstAttempt < repeating < repeatingAlone.
	previousMode := s.load.mode
	s.load.mode = max(previousMode, repeating)
	alreadyAlone := previousMode == repeatingAlone
	mustWait := alone && !alreadyAlone

	if mustWait {
		s.load.mode = repeatingAlone
		s.pool.Load().alone()
		s.output.progress("waiting until nothing else runs")
	}
	resumeOtherRuns := s.machine.Repeat(ctx, mustWait) // with mustWait, it blocks until no other run is left

	return func() {
		s.load.mode = previousMode
		resumeOtherRuns()
	}
}

// noteCounted takes the attempt that gives a set its verdict, and keeps track of how many sets in a row the program has
// not survived.
func (s *consoleSource) noteCounted(a *attempt) { s.failures.update(a) }

// handleBreakdown stops a program that has failed in the set at a position, so that the next set starts a new one. It
// returns an error if the remaining sets cannot run, or are not worth the time. runEndsAnyway says that the caller will
// run no further set in any case.
func (s *consoleSource) handleBreakdown(failure error, position int, runEndsAnyway bool) error {
	if err := s.program.stop(); err != nil {
		return err
	}

	isLastSet := position == len(s.plan.Sets)-1
	switch {
	case runEndsAnyway || isLastSet:
		return nil
	case s.plan.KeepState: // the remaining sets need the balances that were lost with the program
		return s.setsNotRunError(position, failure)
	case s.isHopeless(failure): // a LimitError says that leaving them out is paxbank's choice, to save time
		return s.setsNotRunError(position, &operator.LimitError{Err: failure})
	default:
		return nil
	}
}

// setsNotRunError returns the error that ends a run because the program has stopped in the set at a position.
func (s *consoleSource) setsNotRunError(position int, cause error) error {
	remaining := textfmt.Count(len(s.plan.Sets)-position-1, "set")
	number := s.plan.Sets[position].Number
	text := fmt.Sprintf("%s did not run, since the program stopped in set %d", remaining, number)
	switch {
	case isError[*operator.TimeoutError](cause):
		text = fmt.Sprintf("%s did not run, since the program did not answer in set %d", remaining, number)
	case !operator.Exited(cause):
		text += ": " + cause.Error()
	}
	return &NodesError{&briefError{text, cause}}
}

// briefError can leave out the text of its cause. The last lines of the output belong under the set that broke down,
// and not under each later one.
type briefError struct {
	text  string
	cause error
}

func (e *briefError) Error() string { return e.text }
func (e *briefError) Unwrap() error { return e.cause }

// isHopeless reports whether the run should stop because the student's program has broken down in several sets in a
// row, and nothing shows that paxbank's description of how to operate it is right. failure is why the program stopped
// in the last set.
func (s *consoleSource) isHopeless(failure error) bool {
	if s.failures < maxFailureStreak {
		return false
	}

	// Only grading checks each set for proof that the description works. Such proof settles it.
	soFar := s.results.result
	worked := func(set record.Set) bool { return set.Console != nil && set.Console.Worked }
	if slices.ContainsFunc(soFar.Run.Sets, worked) {
		return false
	}

	// Otherwise a passed set speaks for the description, and so does a mere timeout after a passed trial set
	// (calibration). A failed calibration overrules both.
	anyPassed := slices.ContainsFunc(soFar.Verdicts, func(v result.SetVerdict) bool { return v.Verdict == result.Pass })
	merelySlow := isError[*operator.TimeoutError](failure) && descriptionIsProven(s.operator)
	seemsToWork := anyPassed || merelySlow
	return descriptionIsUnfit(s.operator) || !seemsToWork
}
