package harness

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"paxbank/client/console/operator"
	"paxbank/client/console/trust"
	"paxbank/client/record"
	"paxbank/client/support/exit"
)

// This file decides after each set whether paxbank has operated a student's client program correctly. paxbank types and
// reads by a description of the program, and that may be wrong: if it names the wrong command to run a set, no balance
// changes, and a right bank seems to fail. That must not cost the student points. So after a doubtful set, s.operator
// runs a calibration, a small set with known results, to test the description.

// executeUntilTrusted runs the set at a position through the student's client program, and returns the last execution.
// Whenever the output shows that paxbank must start or read the program in another way, it stores that execution as one
// that does not count, restarts the program, and runs the set again.
func (s *consoleSource) executeUntilTrusted(ctx context.Context, position int, purpose executionPurpose) *consoleSet {
	for {
		set := s.observeOrAdopt(ctx, position, purpose)
		if isError[*operator.UntypedError](set.failure) {
			s.passOverUntypedSet(set)
			return set
		}

		decision := s.askOperator(ctx, set)
		if decision != trust.RunAgain {
			s.completeRecord(ctx, set, decision)
			set.failure = errors.Join(set.failure, s.takeCalibrationStopErr())
			return set
		}

		s.storeUncounted(set, discardedBeforeCalibration)
		if err := s.restartFor(ctx, position); err != nil {
			set.record.Console.Doubt, set.record.Console.DoubtKind = err.Error(), "" // why the output must not be judged
			set.record.Console.DoubtExit = exit.Of(err)
			set.failure = err
			return set
		}
	}
}

// passOverUntypedSet lets the run go on after a set that needs a command which the description lacks. Nothing of the
// set was typed, so the bank is as it was, and can take the next set.
func (s *consoleSource) passOverUntypedSet(set *consoleSet) {
	s.keptBalances.noteDeviation(fmt.Sprintf("set %d was not run", set.planned.Number))
	set.failure = nil
	set.ignoreLoad() // a repetition could not be typed either
}

// takeCalibrationStopErr returns any error from stopping the program for a calibration, and forgets that error.
func (s *consoleSource) takeCalibrationStopErr() error {
	err := s.calibrationStopErr
	s.calibrationStopErr = nil
	return err
}

// restartFor stops the program, and prepares a new one for the set at a position. It returns the first error.
func (s *consoleSource) restartFor(ctx context.Context, position int) error {
	stopErr := s.program.stop()
	startErr := s.prepareBank(ctx, position)
	return cmp.Or(stopErr, startErr)
}

// ignoreLoad prevents a repetition of the set. A set may be repeated if other sets or runs have taken its processors
// (wasHeldUp), so ignoreLoad marks it as one that they did not slow down.
func (s *consoleSet) ignoreLoad() { s.interference = ranUnhindered }

// observeOrAdopt runs the set at a position, and returns that execution. If the set has already run before its turn, on
// another copy of the project (s.ranAhead), it takes over that execution instead.
func (s *consoleSource) observeOrAdopt(ctx context.Context, position int, purpose executionPurpose) *consoleSet {
	ranAhead := s.ranAhead
	if ranAhead == nil {
		return s.observer.observe(ctx, position, purpose)
	}

	s.ranAhead = nil
	return s.observer.adopt(ranAhead.set, ranAhead.logDir)
}

// askOperator decides from a set's output whether paxbank has operated the student's program correctly, and may run a
// calibration to find out. It returns:
//   - Accept if the result counts, and also after an interrupt;
//   - RunAgain if the set must be run in another way;
//   - Withhold if the set gets no verdict, because the calibration has failed too.
func (s *consoleSource) askOperator(ctx context.Context, set *consoleSet) trust.Action {
	if ctx.Err() != nil {
		return trust.Accept
	}

	// A pattern such as "n1: 10" is known to show balances once its numbers have changed as the transfers demand.
	provenPatterns := set.reading.Proves()
	s.operator.Prove(provenPatterns) // the operator trusts them from now on

	isFirstAfterStart := set.position == s.program.firstPosition
	return s.operator.Weigh(ctx, set.run.Session, set.summaryForOperator(isFirstAfterStart))
}

// completeRecord finishes the record of a set that will not run again. It notes there if the set gets no verdict
// (decision is Withhold), if the program may have ignored the set, or if numbers may have been misread as balances. It
// also tells the user about timeouts, and remembers the final balances.
func (s *consoleSource) completeRecord(ctx context.Context, set *consoleSet, decision trust.Action) {
	if decision == trust.Withhold {
		s.withholdVerdict(set)
	} else if s.mayNotHaveRun(set) {
		s.recordNoEffect(set)
	}

	if ctx.Err() == nil {
		set.verifySuspectBalances(ctx)
	}

	// A grader must know whether a failure can be the fault of the description.
	set.record.Console.Worked = s.options.Graded && set.showsThatDescriptionWorks()

	if !set.isReplay {
		s.tellAboutTimeouts(set)
	}
	s.bank.noteEndOf(set)
}

// withholdVerdict notes in the record of a set that it must not be judged, because the calibration has failed. The
// set is then not repeated, even if load has slowed it down.
func (s *consoleSource) withholdVerdict(set *consoleSet) {
	whyFailed := s.operator.Defect()
	set.record.Console.Doubt = "not judged, since the description fails its calibration; " + whyFailed.String()
	set.record.Console.DoubtExit = whyFailed.Exit
	set.record.Console.DoubtKind = ""
	if set.interference == wasHeldUp {
		set.ignoreLoad() // a repetition would not be judged either
	}
}

// mayNotHaveRun reports whether the student's program may have ignored the command that should have run a set: no
// balance has changed so far, and no calibration has shown whether that command works. It is false for a set that the
// program runs by itself when it starts.
func (s *consoleSource) mayNotHaveRun(set *consoleSet) bool {
	calibrationPassed := s.operator.Known().Calibration() == trust.Works
	commandWasTested := calibrationPassed || descriptionIsUnfit(s.operator)
	ranWithoutCommand := s.options.Console.RunsFirst && set.position <= s.program.firstPosition
	return !commandWasTested && !ranWithoutCommand && s.bank.reader.Unchanged(&set.record)
}

// recordNoEffect notes in the record of a set what was typed to run it and what the program answered, since no balance
// has changed.
func (s *consoleSource) recordNoEffect(set *consoleSet) {
	s.bank.firstSetWithoutEffect = cmp.Or(s.bank.firstSetWithoutEffect, set.record.Set.Number) // an earlier one stays

	description := s.options.Console
	firstOutput := set.run.Log[:min(1, len(set.run.Log))]
	set.record.Console.NoEffect = &record.NoEffect{
		Typed:  description.Next, // the command that runs the next set
		Answer: description.Answer(firstOutput),
		Since:  s.bank.firstSetWithoutEffect,
	}
}

// tellAboutTimeouts gives the user a notice if a set took longer than its deadline, or had to be ended by force.
func (s *consoleSource) tellAboutTimeouts(set *consoleSet) {
	number := set.record.Set.Number
	if deadline := set.record.Console.Outlasted; deadline > 0 {
		s.output.notice(fmt.Sprintf("set %d took longer than `deadline` (%s): "+
			"if it is only slow, raise that field of the description", number, deadline))
	}
	if set.run.TimedOut() && !set.passesSoFar() {
		s.output.notice(fmt.Sprintf("set %d did not end, so `on_timeout` was typed: "+
			"what the program then skipped counts as not executed", number))
	}
}

// descriptionIsUnfit reports whether a calibration has shown that the description does not work.
func descriptionIsUnfit(op *operator.Operator) bool { return op.Known().Standing() == trust.Unfit }

// descriptionIsProven reports whether a calibration or a real set has shown that the description works.
func descriptionIsProven(op *operator.Operator) bool { return op.Known().Standing() == trust.Proven }
