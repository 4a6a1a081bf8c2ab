package harness

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"paxbank/client/console/operator"
	"paxbank/client/console/transcript"
	"paxbank/client/input/plan"
	"paxbank/client/nodes/runner"
	"paxbank/client/record/events"
	"paxbank/client/support/load"
)

// consoleSource executes sets on a student's project that does not serve paxbank's gRPC calls. paxbank types into the
// project's own client program, its console, and reads what that prints. It implements the interface source.
//
// A set goes through three steps:
//
//  1. prepareBank starts the program if necessary. To save time, it also starts later sets on further copies of the
//     project.
//  2. executeUntilTrusted runs the set, or takes its result from the copy that has run it already. It runs the set
//     again if paxbank turns out to have operated the program in the wrong way (console_trust.go).
//  3. judge gives the set its verdict.
//
// console_repeat.go handles a set that load has spoiled, and a program that breaks down.
type consoleSource struct {
	plan         *plan.Plan
	options      *Options
	setJudge     *setJudge
	results      *resultStore
	keptBalances *keptBalances
	output       *userOutput

	operator *operator.Operator // starts the program, types into it, and learns how to read its output
	program  *consoleProgram    // the copy of the project on which sets run in their turn
	observer *consoleObserver   // runs sets on that copy
	bank     *consoleBank       // what that copy has shown in earlier sets
	load     *loadMonitor       // tells whether other sets or runs took the processors of that copy
	copies   *consoleCopies
	machine  Machine

	// pool runs later sets on further copies, in the way that the operator knew at poolVersion. It is nil while none are to
	// run ahead. lastDropped is when an earlier pool was closed.
	pool        atomic.Pointer[pool[consoleResult]]
	poolVersion int
	lastDropped time.Time

	// ranAhead is the current set if it has already run on a further copy, and otherwise nil.
	ranAhead *consoleResult
	// calibrationStopErr is the error from stopping the program for a calibration, a small trial set that tests how
	// paxbank operates it. The error is reported with the next set that ends.
	calibrationStopErr error
	failures           failureStreak
}

// newConsoleSource starts nothing yet.
func newConsoleSource(parts *sharedParts) *consoleSource {
	machine := parts.options.Machine
	if machine == nil {
		machine = unsharedMachine{load.NewGate()}
	}

	s := &consoleSource{
		plan:         parts.plan,
		options:      parts.options,
		setJudge:     parts.setJudge,
		results:      parts.results,
		keptBalances: parts.keptBalances,
		output:       parts.output,
		copies:       &consoleCopies{parts: parts, machine: machine},
		machine:      machine,
	}

	sink := func(e events.Event) {
		s.pool.Load().hear(0, e)
		s.output.show(e)
	}
	s.observer = s.copies.newCopy(0, firstBankDirs(parts.options.Scratch), sink, s.otherSetsRanSince)
	s.program, s.bank, s.load = s.observer.program, s.observer.bank, s.observer.load
	s.operator = s.newOperator()
	s.program.operator = s.operator
	return s
}

// newOperator returns the object that starts a student's client program, types into it, and learns how to read its
// output, set up from the run's plan and options.
func (s *consoleSource) newOperator() *operator.Operator {
	startOptions := operator.OptionsFor(s.plan, s.options.Console)
	startOptions.Dir, startOptions.Logs = BankDirs(s.options.Scratch)
	startOptions.Project = s.options.WorkDir
	startOptions.Sandbox = s.options.Sandbox
	startOptions.Host = s.options.Host.Consoles()
	startOptions.StartDeadline = s.options.StartDeadline
	startOptions.Follow = s.load.watch.Follow // measures whether the started processes have to wait for a processor
	startOptions.Launched = s.program.noteLaunch
	startOptions.Progress = s.program.progress.showDetail

	return operator.New(startOptions, operator.Setting{
		Kept:       keepsBalancesAcrossSets(s.plan),
		Copies:     isolationOfCopies(s.plan, s.options), // how copies that run at the same time are kept apart
		CrossShard: operator.HasCrossShard(s.plan),
		Memory:     s.options.Memory, // the results of calibrations in other runs
		Step:       s.program.progress.beginStep,
		Notice:     s.output.notice,
		Calibration: func() (*transcript.Calibration, error) {
			return transcript.NewCalibration(s.plan.File, startOptions.TestSet, startOptions.Topology, s.plan.KeepState)
		},

		// A calibration needs the program stopped. It is repeated, alone, if the load of others may have spoiled it.
		Stop:   func() { s.calibrationStopErr = errors.Join(s.calibrationStopErr, s.program.stop()) },
		HeldUp: func(since time.Time) bool { return s.load.interferenceSince(since, load.LongDelay) == wasHeldUp },
		Alone: func(ctx context.Context) (done func()) {
			const alone = true
			return s.beginRepetition(ctx, alone)
		},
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

// prepareBank makes sure that the set at a position can be executed, in the first of these ways that works:
//   - The running program goes on with the set.
//   - Another copy of the project has begun the set. prepareBank waits for the result, and puts it in s.ranAhead.
//   - The program is started anew.
//
// In the last two cases, it also starts later sets on other copies. It returns an error if the program cannot be
// stopped or started, or cannot keep balances although the plan needs that.
func (s *consoleSource) prepareBank(ctx context.Context, position int) error {
	whyBalancesCannotBeKept := operator.CannotKeep(s.options.Console)
	if whyBalancesCannotBeKept != nil && keepsBalancesAcrossSets(s.plan) {
		return &NodesError{whyBalancesCannotBeKept}
	}

	if s.program.canContinueWith(position) {
		return nil
	}
	if err := s.program.stop(); err != nil {
		return err
	}

	// Prepare runs a calibration if one is due. Later sets start first, so that they run meanwhile. If the calibration
	// changes how the program is operated, the second call discards them and starts them anew.
	s.runLaterSetsAhead(ctx, position)
	s.operator.Prepare(ctx)
	s.runLaterSetsAhead(ctx, position)

	s.program.chooseSetsFrom(position)
	if ranAhead := s.pool.Load().take(); ranAhead != nil && ranAhead.result.set != nil {
		s.ranAhead = &ranAhead.result
		return nil
	}
	if err := s.program.start(ctx); err != nil {
		return &NodesError{err}
	}
	return nil
}

// attemptOnce runs the set at a position through the student's client program, and returns the record with its verdict.
// The program must be ready for that set, or another copy must have run it already.
func (s *consoleSource) attemptOnce(ctx context.Context, position int) *attempt {
	defer s.output.clearProgress()

	set := s.executeUntilTrusted(ctx, position, forVerdict)
	s.setJudge.markIfInterrupted(ctx, &set.record)
	return s.judge(set)
}

// replay executes and judges the set at a position only to rebuild its balances.
func (s *consoleSource) replay(ctx context.Context, position int) *attempt {
	return s.judge(s.executeUntilTrusted(ctx, position, forReplay))
}

// judge returns the record of a set that ran through a student's client program, with its verdict and with whether
// other sets have slowed it. It does not change set.record. If a network delay was requested, the result notes that
// none was applied.
func (s *consoleSource) judge(set *consoleSet) *attempt {
	raw := set.record
	raw.Console = new(*raw.Console) // cloned, because the caller may still add to the original
	if set.isReplay {               // what it has printed last is of later sets
		raw.Console.Before = s.keptBalances.ends[set.planned.Number].before
	}
	if delay, requested := requestedDelay(s.plan, s.options); requested {
		raw.Delay = delay.String()
		raw.Undelayed = "a console connects its own nodes" // why there was no delay
	}

	a := s.setJudge.judgeExecuted(set.position, &raw, set.failure)
	a.interference = set.interference
	return a
}

// storeUncounted judges an executed set, and stores it as a result that does not count. It does nothing for a set that
// was only rerun to rebuild balances, because that set already has a verdict.
func (s *consoleSource) storeUncounted(set *consoleSet, reason discardReason) {
	if !set.isReplay {
		s.results.discard(s.judge(set), reason, noMeasuredLoad)
	}
}

// storeAheadUncounted judges a set that has run on a further copy of the project, and stores it as a result that does
// not count. It moves that copy's output to the run's logs.
func (s *consoleSource) storeAheadUncounted(ranAhead consoleResult, reason discardReason) {
	s.storeUncounted(s.observer.adopt(ranAhead.set, ranAhead.logDir), reason)
}

// waitForOtherSets does nothing, because a set that runs through a student's client program can be repeated while other
// sets go on.
func (s *consoleSource) waitForOtherSets() {}

// runnerForHooks returns nil. The caller's callbacks cannot query the nodes behind a console, because these do not
// serve paxbank's contract.
func (s *consoleSource) runnerForHooks() *runner.Runner { return nil }

// abandonRemainingSets does nothing. The sets that were started before their turn end when the source is closed.
func (s *consoleSource) abandonRemainingSets() {}

// close stops all copies of the project. Sets that have finished before their turn and were never reported are stored
// as results that do not count. Of sets that were still running, only the output is kept.
func (s *consoleSource) close() error {
	leftOver := s.pool.Load().close()
	stopErr := s.program.stop()
	return errors.Join(stopErr, s.keepLeftOverSets(leftOver))
}
