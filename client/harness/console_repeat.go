package harness

import (
	"context"
	"fmt"
	"slices"

	"paxbank/client/internal/consoles/operator"
	"paxbank/client/internal/judge"
	"paxbank/client/internal/support/format"
	"paxbank/client/record"
)

// This file handles the sets of a student's client program (a console) that do not end well. It repeats a set that load
// on the machine may have spoiled, and decides whether the run goes on after the program has broken down.
//
// An attempt is one execution of a set. It is held up if its processes had to wait for processors because other sets or
// runs used them all.

// heldUpLimit is the number of attempts that others may hold up before a set runs alone. Running alone leaves the
// machine idle for long, and the load has usually passed by the second attempt.
const heldUpLimit = 2

// repeat starts the program anew, and executes and judges a set again from the same starting state.
func (s *consoleSource) repeat(ctx context.Context, r repetition) (*attempt, error) {
	if s.plan.KeepState {
		s.bank.forgetBalances()
	}
	if err := s.program.stop(); err != nil {
		return nil, err
	}

	if r.timesHeldUp > 0 {
		done := s.beginRepetition(ctx, r.timesHeldUp >= heldUpLimit)
		defer done()
	}
	if err := restoreStartingState(ctx, s.plan, s, r.position); err != nil {
		return nil, err
	}
	return s.attemptOnce(ctx, r.position), nil
}

// beginRepetition prepares for running something again that other sets or runs have slowed down. It tells the machine's
// scheduler, and marks the work as a repetition until done is called. With alone, it also waits until no other set or
// run is in progress, and none starts before done.
func (s *consoleSource) beginRepetition(ctx context.Context, alone bool) (done func()) {
	s.bank.unchangedSince = 0 // load may be why no balance has changed, so that must not shorten the next wait

	previousMode := s.load.mode
	mustWait := alone && previousMode != repeatingAlone
	s.load.mode = max(previousMode, repeating)

	resumeOtherSets := func() {}
	if mustWait {
		s.load.mode = repeatingAlone
		s.output.progress("waiting until nothing else runs")
		resumeOtherSets = s.ahead.queue.pause(ctx)
	}
	resumeOtherRuns := s.machine.Repeat(ctx, mustWait)

	return func() {
		s.load.mode = previousMode
		resumeOtherRuns()
		resumeOtherSets()
	}
}

// noteCounted takes the attempt that gives a set its verdict, and keeps track of how many sets in a row the program has
// not survived.
func (s *consoleSource) noteCounted(a *attempt) { s.failures.update(a) }

// recoverFrom stops a program that has failed in the set at a position, so that the next set starts a new one. It
// returns an error if the remaining sets cannot run, or are not worth the time. quitting says that the run ends anyway.
func (s *consoleSource) recoverFrom(failure error, position int, quitting bool) error {
	if err := s.program.stop(); err != nil {
		return err
	}

	remaining := len(s.plan.Sets) - position - 1
	switch {
	case quitting || remaining == 0:
		return nil
	case s.plan.KeepState:
		// The remaining sets need the balances that were lost with the program.
	case s.isHopeless(failure):
		failure = &operator.LimitError{Err: failure} // leaving them out is paxbank's choice, to save time
	default:
		return nil
	}

	sets := format.Count(remaining, "set")
	number := s.plan.Sets[position].Number
	return &NodesError{fmt.Errorf("%s did not run, since the program stopped in set %d: %w", sets, number, failure)}
}

// isHopeless reports whether the run should stop because the student's program has broken down in several sets in a
// row, and nothing shows that paxbank can operate it at all. failure is why it stopped in the last set.
//
// paxbank operates the program by a description: a file that says what to type, and how to read the output. A set that
// is marked as Worked shows for certain that the description is right. A passed set suggests it, and so does a mere
// timeout under a description that has worked before. These two do not count if the description has failed a trial set
// (descriptionIsUnfit).
func (s *consoleSource) isHopeless(failure error) bool {
	if s.failures < maxFailureStreak {
		return false
	}

	result := s.results.result
	worked := func(set record.Set) bool { return set.Console != nil && set.Console.Worked }
	if slices.ContainsFunc(result.Run.Sets, worked) {
		return false
	}

	anyPassed := slices.ContainsFunc(result.Verdicts, func(v judge.SetVerdict) bool { return v.Verdict == judge.Pass })
	merelySlow := isError[*operator.TimeoutError](failure) && descriptionIsProven(s.operator)
	seemsToWork := anyPassed || merelySlow
	return descriptionIsUnfit(s.operator) || !seemsToWork
}
