package harness

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"paxbank/client/internal/consoles/operator"
	"paxbank/client/internal/consoles/operator/trust"
	"paxbank/client/internal/judge"
	"paxbank/client/internal/support/format"
	"paxbank/client/internal/support/load"
	"paxbank/client/plan"
	"paxbank/client/record"
	"paxbank/client/runner"
	"paxbank/client/transcript"
)

// consoleSource is the source for a project that is operated through its own client program, its console.
//
// paxbank knows a console only from its description, which may be wrong. That must not cost points. So after each set
// the operator decides whether the output can be trusted. It may first run a calibration, and ask for the set again.
type consoleSource struct {
	plan         *plan.Plan
	options      *Options
	setJudge     *setJudge
	results      *resultStore
	keptBalances *keptBalances
	output       *userOutput

	operator *operator.Operator // starts the program, and learns how far its description can be trusted
	program  *consoleProgram    // the copy of the project on which sets run in their turn
	observer *consoleObserver   // runs sets on that copy
	bank     *consoleBank       // what that copy has shown in earlier sets
	load     *loadMonitor       // tells whether that copy was held up
	ahead    *consoleAhead      // runs later sets on further copies
	machine  Machine

	// ranAhead is the current set if it has already run on a further copy, and otherwise nil.
	ranAhead *aheadSet
	// stopErr is the error from stopping the program for a calibration. It is returned with the next set.
	stopErr  error
	failures failureStreak
}

// newConsoleSource returns a source that runs sets through the student's own client program, which the options
// describe. It starts nothing yet.
func newConsoleSource(parts *sharedParts) *consoleSource {
	machine := parts.options.Machine
	if machine == nil {
		machine = unsharedMachine{load.NewGate()}
	}

	copies := newConsoleCopies(parts, machine)
	ahead := newConsoleAhead(parts, copies)
	observer := copies.newFirstCopy(ahead.hasRunSince)
	s := &consoleSource{
		plan:         parts.plan,
		options:      parts.options,
		setJudge:     parts.setJudge,
		results:      parts.results,
		keptBalances: parts.keptBalances,
		output:       parts.output,
		program:      observer.program,
		observer:     observer,
		bank:         observer.bank,
		load:         observer.load,
		ahead:        ahead,
		machine:      machine,
	}

	s.operator = s.newOperator(copies.countLaunch)
	s.program.operator = s.operator
	return s
}

// newOperator returns the object that starts a student's client program, types into it, and learns how to read its
// output, set up from the run's plan and options. That object calls countLaunch whenever it starts the processes of a
// copy.
func (s *consoleSource) newOperator(countLaunch func() (ended func())) *operator.Operator {
	session := ConsoleOptions(s.plan, s.options.Console, s.options.Scratch)
	session.Project = s.options.WorkDir
	session.Sandbox = s.options.Sandbox
	session.Host = s.options.ConsoleHost
	session.StartDeadline = s.options.StartDeadline
	session.Follow = s.load.watch.Follow
	session.Progress = s.program.progress.showDetail

	return operator.New(session, operator.Setting{
		Kept:       keepsBalancesAcrossSets(s.plan),
		Copies:     isolationOfCopies(s.plan, s.options),
		CrossShard: operator.HasCrossShard(s.plan),
		Memory:     s.options.Memory,
		Step:       s.program.progress.beginStep,
		Notice:     s.output.notice,
		Launched:   countLaunch,
		Calibration: func() (*transcript.Calibration, error) {
			return transcript.NewCalibration(s.plan.File, session.TestSet, session.Topology, s.plan.KeepState)
		},
		Stop:   func() { s.stopErr = errors.Join(s.stopErr, s.program.stop()) },
		HeldUp: func(since time.Time) bool { return s.load.interferenceSince(since, load.LongDelay) == wasHeldUp },
		Alone:  func(ctx context.Context) (done func()) { return s.beginRepetition(ctx, true) },
	})
}

// keepsBalancesAcrossSets reports whether some set of a plan continues with the balances of an earlier one.
func keepsBalancesAcrossSets(p *plan.Plan) bool { return p.KeepState && len(p.Sets) > 1 }

// canExecute reports whether a student's own client program can read a set. It cannot if the set has commands such as
// Start, Hold or Kill.
func (s *consoleSource) canExecute(set *plan.Set) bool { return !set.Midflight() }

// executeAndJudge runs the set at a position through the student's client program, which it starts if necessary, and
// returns the record with its verdict. It returns an error if the program does not start, or ctx has ended.
func (s *consoleSource) executeAndJudge(ctx context.Context, position int) (*attempt, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	if err := s.prepareBank(ctx, position); err != nil {
		return nil, err
	}
	return s.attemptOnce(ctx, position), nil
}

// prepareBank makes sure that the set at a position can be executed. Unless the running program can go on with it, it
// stops the program and starts later sets on other copies. It then waits for the set's result if another copy has begun
// it, and otherwise starts the program anew.
func (s *consoleSource) prepareBank(ctx context.Context, position int) error {
	if err := operator.CannotKeep(s.options.Console); err != nil && keepsBalancesAcrossSets(s.plan) {
		return &NodesError{err}
	}
	if s.program.canContinueWith(position) {
		return nil
	}
	if err := s.program.stop(); err != nil {
		return err
	}

	// Later sets can already start during a calibration. If it changes how sets are run, they start anew.
	s.runLaterSetsAhead(ctx, position)
	s.operator.Prepare(ctx)
	s.runLaterSetsAhead(ctx, position)

	s.program.chooseSetsFrom(position)
	s.ranAhead = s.ahead.queue.take(position, s.output.progress)
	if s.ranAhead != nil {
		return nil
	}

	if consoleMeasuresSpeed(s.plan, s.options.Console, position) {
		resume := s.ahead.queue.pause(ctx)
		s.program.afterStop = resume
	}
	if err := s.program.start(ctx); err != nil {
		return &NodesError{err}
	}
	return nil
}

// runLaterSetsAhead starts the sets after a position on further copies of the project, unless the current set must run
// alone or copies are not possible. It first discards the sets that were started before paxbank's latest discovery
// about how to operate the program.
func (s *consoleSource) runLaterSetsAhead(ctx context.Context, position int) {
	if s.ahead.isOutdated(s.operator) {
		s.ahead.dropOutdatedSets(s.discardAhead)
	}
	if s.load.mode != repeatingAlone {
		s.ahead.startAfter(ctx, position, s.operator)
	}
}

// attemptOnce runs the set at a position through the student's client program, and returns the record with its verdict.
// The program must be ready for that set, or another copy must have run it already.
func (s *consoleSource) attemptOnce(ctx context.Context, position int) *attempt {
	defer s.output.clearProgress()

	set := s.executeUntilTrusted(ctx, position, false)
	s.setJudge.markIfInterrupted(ctx, &set.record)
	return s.judge(set)
}

// replay executes the set at a position only to rebuild its balances. The error says why the program cannot go on.
func (s *consoleSource) replay(ctx context.Context, position int) error {
	return s.executeUntilTrusted(ctx, position, true).failure
}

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

	s.operator.Prove(set.reading.Proves()) // the patterns that this set has shown to be balances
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

// judge judges a copy of the record of a set that ran through a student's client program. It returns that copy with its
// verdict, and with whether other sets have slowed it. If a network delay was requested, the copy notes that none was
// applied.
func (s *consoleSource) judge(set *consoleSet) *attempt {
	raw := set.record
	raw.Console = new(*raw.Console) // a copy, because the caller may still add to the original
	if delay, requested := requestedDelay(s.plan, s.options); requested {
		raw.Delay = delay.String()
		raw.Undelayed = "a console connects its own nodes"
	}

	a := s.setJudge.judgeExecuted(set.position, &raw, set.failure)
	a.interference = set.interference
	return a
}

// discard judges an executed set, and stores it as a result that does not count. It does nothing for a set that was
// only rerun to rebuild balances, because that set already has a verdict.
func (s *consoleSource) discard(set *consoleSet, reason discardReason) {
	if !set.isReplay {
		s.results.discard(s.judge(set), reason, 0)
	}
}

// discardAhead judges a set that has run on an additional copy of the project, and stores it as a result that does not
// count. It moves that copy's output to the run's logs.
func (s *consoleSource) discardAhead(ranAhead *aheadSet, reason discardReason) {
	s.discard(s.observer.adopt(ranAhead.set, ranAhead.logDir), reason)
}

// waitForOtherSets does nothing, because a set that runs through a student's client program can be repeated while other
// sets go on.
func (s *consoleSource) waitForOtherSets() {}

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

// noteCounted keeps track of how many sets in a row the program has not survived.
func (s *consoleSource) noteCounted(a *attempt) { s.failures.update(a) }

// runnerForHooks returns nil, because the nodes behind a console do not serve paxbank's contract.
func (s *consoleSource) runnerForHooks() *runner.Runner { return nil }

// recoverFrom stops a program that has failed in the set at a position, so that the next set starts a new one. It
// returns an error if the remaining sets cannot run, or are not worth the time.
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
// row, and nothing shows that paxbank can operate it at all. A passed set shows that, and so does a mere timeout of a
// program that has worked before. failure is why it stopped in the last set.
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

// abandonRemainingSets does nothing. The sets that were started before their turn end when the source is closed.
func (s *consoleSource) abandonRemainingSets() {}

// close stops all copies of the project. Sets that have finished before their turn and were never reported are stored
// as results that do not count. Of sets that were still running, only the output is kept.
func (s *consoleSource) close() error {
	leftOver := s.ahead.queue.stop()
	stopErr := s.program.stop()
	return errors.Join(stopErr, s.ahead.keepLeftOverSets(leftOver, s.discardAhead))
}

// descriptionIsUnfit reports whether a small trial set has shown that the configuration for a student's program, which
// says what to type and how to read the output, does not work.
func descriptionIsUnfit(op *operator.Operator) bool { return op.Known().Standing() == trust.Unfit }

// descriptionIsProven reports whether a small trial set or a real set has shown that the configuration for a student's
// program, which says what to type and how to read the output, works.
func descriptionIsProven(op *operator.Operator) bool { return op.Known().Standing() == trust.Proven }
