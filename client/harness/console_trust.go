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

// paxbank operates a student's client program by a description: a file that says what to type, and how to read the
// balances. This file decides after each set whether the description has worked, so that the set's result can count. If
// the output is doubtful, the operator (package operator) tests the description with a calibration, which is a small
// trial set with known results.

// executeUntilTrusted runs the set at a position through the student's client program. Whenever the result shows that
// paxbank must start or read the program in another way, it discards the result, restarts the program, and runs the set
// again. It returns the last execution. isReplay says that the set only runs to rebuild balances.
func (s *consoleSource) executeUntilTrusted(ctx context.Context, position int, isReplay bool) *consoleSet {
	for {
		set := s.observeOrAdopt(ctx, position, isReplay)

		// If the description lacks a command for this set, nothing was typed, and the bank is as it was.
		if isError[*operator.UntypedError](set.failure) {
			s.keptBalances.noteDeviation(fmt.Sprintf("set %d was not run", set.planned.Number))
			set.failure = nil
			set.interference = ranUnhindered
			return set
		}

		decision := s.askOperator(ctx, set)
		if decision != trust.RunAgain {
			s.completeRecord(ctx, set, decision)
			set.failure = errors.Join(set.failure, s.stopErr)
			s.stopErr = nil
			return set
		}

		s.discard(set, discardedBeforeCalibration)
		stopErr := s.program.stop()
		startErr := s.prepareBank(ctx, position)
		if err := cmp.Or(stopErr, startErr); err != nil {
			set.record.Console.Doubt = err.Error()
			set.failure = err
			return set
		}
	}
}

// observeOrAdopt returns the execution of the set at a position that another copy of the project has already made, or
// else runs the set now.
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
// because a small trial set has failed too. After an interrupt it returns Accept.
func (s *consoleSource) askOperator(ctx context.Context, set *consoleSet) trust.Action {
	if ctx.Err() != nil {
		return trust.Accept
	}

	// A line of output whose numbers have changed as the transfers demand is proved to show balances.
	s.operator.Prove(set.reading.Proves())

	isFirstAfterStart := set.position == s.program.firstPosition
	return s.operator.Weigh(ctx, set.run.Session, set.summaryForOperator(isFirstAfterStart))
}

// completeRecord finishes the record of a set that will not run again. It notes there if the set gets no verdict
// (decision is Withhold), if the program may have ignored the set, or if numbers may have been misread as balances. It
// also tells the user about timeouts, and remembers the final balances.
func (s *consoleSource) completeRecord(ctx context.Context, set *consoleSet, decision trust.Action) {
	if decision == trust.Withhold {
		fault := s.operator.Fault().String()
		set.record.Console.Doubt = "not judged, since the description fails its calibration; " + fault
		if set.interference == wasHeldUp {
			set.interference = ranUnhindered // a repetition would not be judged either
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
// balance has changed so far, and no trial set has shown whether that command works. It is false for a set that the
// program runs by itself when it starts.
func (s *consoleSource) mayNotHaveRun(set *consoleSet) bool {
	calibrated := s.operator.Known().Calibration() == trust.Works || descriptionIsUnfit(s.operator)
	ranWithoutCommand := s.options.Console.RunsFirst && set.position <= s.program.firstPosition
	return !calibrated && !ranWithoutCommand && s.bank.reader.Unchanged(&set.record)
}

// recordNoEffect notes in the record of a set what was typed to run it and what the program answered, since no balance
// has changed.
func (s *consoleSource) recordNoEffect(set *consoleSet) {
	s.bank.unchangedSince = cmp.Or(s.bank.unchangedSince, set.record.Set.Number)

	description := s.options.Console
	firstOutput := set.run.Log[:min(1, len(set.run.Log))]
	set.record.Console.NoEffect = &record.NoEffect{
		Typed:  description.Next,
		Answer: description.Answer(firstOutput),
		Since:  s.bank.unchangedSince,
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

// descriptionIsUnfit reports whether a small trial set has shown that the configuration for a student's program, which
// says what to type and how to read the output, does not work.
func descriptionIsUnfit(op *operator.Operator) bool { return op.Known().Standing() == trust.Unfit }

// descriptionIsProven reports whether a small trial set or a real set has shown that the configuration for a student's
// program, which says what to type and how to read the output, works.
func descriptionIsProven(op *operator.Operator) bool { return op.Known().Standing() == trust.Proven }
