package harness

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"paxbank/client/internal/consoles/operator"
	"paxbank/client/internal/consoles/operator/trust"
	"paxbank/client/internal/judge"
	"paxbank/client/record"
)

// This file decides after each set whether paxbank has operated a student's client program (a console) correctly, so
// that the set's result can count. A mistake of paxbank must not cost the student points.
//
//   - The description is a file that says what to type into the program, and how to read the balances. It may be wrong.
//   - The operator (s.operator) types and reads by the description, and tracks how far it can be trusted.
//   - A calibration is a small set with known results. The operator runs it to test the description if the output of a
//     real set is doubtful.

// executeUntilTrusted runs the set at a position through the student's client program. Whenever the result shows that
// paxbank must start or read the program in another way, it stores the result as one that does not count, restarts the
// program, and runs the set again. It returns the last execution. isReplay says that the set only runs to rebuild
// balances.
func (s *consoleSource) executeUntilTrusted(ctx context.Context, position int, isReplay bool) *consoleSet {
	for {
		set := s.observeOrAdopt(ctx, position, isReplay)

		// If the description lacks a command that this set needs, the bank is as it was, and can take the next set.
		nothingWasTyped := isError[*operator.UntypedError](set.failure)
		if nothingWasTyped {
			s.keptBalances.noteDeviation(fmt.Sprintf("set %d was not run", set.planned.Number))
			set.failure = nil
			set.ignoreLoad() // a repetition could not be typed either
			return set
		}

		decision := s.askOperator(ctx, set)
		if decision != trust.RunAgain {
			s.completeRecord(ctx, set, decision)

			// To run a calibration, the operator stops the program. An error from that is reported with this set.
			set.failure = errors.Join(set.failure, s.calibrationStopErr)
			s.calibrationStopErr = nil
			return set
		}

		s.storeUncounted(set, discardedBeforeCalibration)
		stopErr := s.program.stop()
		startErr := s.prepareBank(ctx, position)
		if err := cmp.Or(stopErr, startErr); err != nil {
			set.record.Console.Doubt = err.Error() // why the output must not be judged
			set.failure = err
			return set
		}
	}
}

// ignoreLoad prevents a repetition of the set. A set may be repeated if other sets or runs have taken its processors
// (wasHeldUp), so ignoreLoad marks it as one that they did not slow down.
func (s *consoleSet) ignoreLoad() { s.interference = ranUnhindered }

// observeOrAdopt runs the set at a position, and returns that execution. If the set has already run before its turn, on
// another copy of the project (s.ranAhead), it takes over that execution instead.
func (s *consoleSource) observeOrAdopt(ctx context.Context, position int, isReplay bool) *consoleSet {
	ranAhead := s.ranAhead
	if ranAhead == nil {
		return s.observer.observe(ctx, position, isReplay)
	}

	s.ranAhead = nil
	return s.observer.adopt(ranAhead.set, ranAhead.logDir)
}

// askOperator decides from a set's output whether paxbank has operated the student's program correctly. It returns
// Accept if the result counts, RunAgain if the set must be run in another way, and Withhold if it gets no verdict
// because the calibration has failed too. After an interrupt it returns Accept.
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
		whyFailed := s.operator.Fault().String()
		set.record.Console.Doubt = "not judged, since the description fails its calibration; " + whyFailed
		if set.interference == wasHeldUp {
			set.ignoreLoad() // a repetition would not be judged either
		}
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
	s.bank.unchangedSince = cmp.Or(s.bank.unchangedSince, set.record.Set.Number)

	description := s.options.Console
	firstOutput := set.run.Log[:min(1, len(set.run.Log))]
	set.record.Console.NoEffect = &record.NoEffect{
		Typed:  description.Next, // the command that runs the next set
		Answer: description.Answer(firstOutput),
		Since:  s.bank.unchangedSince, // the number of the first set that changed nothing
	}
}

// tellAboutTimeouts gives the user a notice if a set took longer than its deadline, or had to be ended by force.
func (s *consoleSource) tellAboutTimeouts(set *consoleSet) {
	number := set.record.Set.Number
	if deadline := set.record.Console.Outlasted; deadline > 0 {
		s.output.notice(fmt.Sprintf("set %d took longer than `deadline` (%s): "+
			"if it is only slow, raise that field of the description", number, deadline))
	}
	if set.run.TimedOut() && set.assessment().Verdict != judge.Pass {
		s.output.notice(fmt.Sprintf("set %d did not end, so `on_timeout` was typed: "+
			"what the program then skipped counts as not executed", number))
	}
}

// descriptionIsUnfit reports whether a calibration has shown that the description does not work.
func descriptionIsUnfit(op *operator.Operator) bool { return op.Known().Standing() == trust.Unfit }

// descriptionIsProven reports whether a calibration or a real set has shown that the description works.
func descriptionIsProven(op *operator.Operator) bool { return op.Known().Standing() == trust.Proven }
