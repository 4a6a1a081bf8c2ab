package harness

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"paxbank/client/input/plan"
	"paxbank/client/nodes/runner"
	"paxbank/client/nodes/running"
	"paxbank/client/record"
	"paxbank/client/record/events"
)

// nodeSource executes and judges sets, one at a time, on nodes that serve paxbank's gRPC contract, by themselves or
// through an adapter (a program in front of each node that translates the calls). It uses the same nodes for as long as
// the topology stays the same and they can be reset.
//
// Sets are named by their position in the plan.
type nodeSource struct {
	plan         *plan.Plan
	options      *Options
	setJudge     *setJudge
	mergedLog    *mergedLog
	keptBalances *keptBalances
	userOutput   *userOutput
	launcher     *bankLauncher

	bank     *bank // nil while no nodes are running
	failures failureStreak
	// hasStarted says that some nodes have started, and owesReset that the last ones have got no reset after their set.
	hasStarted, owesReset bool

	// Other goroutines read these: where the events of the nodes go, and the latest nodes that have started.
	sink     atomic.Pointer[events.Sink]
	measured atomic.Pointer[running.Bank]
}

// newNodeSource starts no node: the source does that when a set needs them.
func newNodeSource(parts *sharedParts, dirs bankDirs) *nodeSource {
	s := &nodeSource{
		plan:         parts.plan,
		options:      parts.options,
		setJudge:     parts.setJudge,
		mergedLog:    parts.mergedLog,
		keptBalances: parts.keptBalances,
		userOutput:   parts.output,
	}
	s.sendTo(parts.output.show)
	s.launcher = newBankLauncher(parts, dirs, func(e events.Event) { s.sink.Load().Send(e) })
	return s
}

// sendTo chooses where the events of the nodes go from now on.
func (s *nodeSource) sendTo(sink events.Sink) { s.sink.Store(&sink) }

// canExecute returns true, since nodes support every command.
func (s *nodeSource) canExecute(*plan.Set) bool { return true }

// executeAndJudge runs the set at a position, on nodes that it starts if necessary, and returns the record with its
// verdict. It returns an error if the nodes cannot be started, or ctx has ended before the set begins.
//
// Each function on the way to the runner adds one thing:
//
//	executeAndJudge           starts the nodes
//	attemptOrRetryOnNewNodes  replaces nodes that the set before has damaged
//	attemptOnce               judges the record
//	execute                   notes the condition of the nodes afterwards
//	runWithoutRepeatingLogs   keeps the records small if balances are kept
//	runWithinTimeLimit        cancels the set at its time limit
func (s *nodeSource) executeAndJudge(ctx context.Context, position int) (*attempt, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	if err := s.prepareBank(ctx, position); err != nil {
		return nil, err
	}
	return s.attemptOrRetryOnNewNodes(ctx, position)
}

// attemptOrRetryOnNewNodes executes and judges the set at a position on the running nodes. If the set cannot even
// begin, because the set before has damaged the nodes, it is executed on new nodes instead.
func (s *nodeSource) attemptOrRetryOnNewNodes(ctx context.Context, position int) (*attempt, error) {
	defer s.userOutput.clearProgress()

	a := s.attemptOnce(ctx, position)
	couldBegin := !isError[*earlierDamageError](a.failure)
	if couldBegin || ctx.Err() != nil {
		return a, nil
	}

	s.userOutput.noteEarlierDamage(a.record.Set.Number)
	s.stopBank()
	if err := s.startBank(ctx, position); err != nil {
		return nil, err
	}
	return s.attemptOnce(ctx, position), nil
}

// attemptOnce executes the set at a position on the running nodes, judges it, and adds it to the merged log.
func (s *nodeSource) attemptOnce(ctx context.Context, position int) *attempt {
	set, failure := s.execute(ctx, position)

	s.setJudge.markIfInterrupted(ctx, &set)
	if delay, requested := requestedDelay(s.plan, s.options); requested {
		set.Delay = delay.String()
		set.Undelayed = s.bank.whyNotDelayed(&set) // "" if the messages had that delay
	}

	a := s.setJudge.judgeExecuted(position, &set, failure)
	s.mergedLog.addSet(s.bank.nodeLogs, &set, &a.verdict)
	return a
}

// execute has the runner run the set at a position, and returns its record. The error says why the nodes cannot take
// the next set as they are.
func (s *nodeSource) execute(ctx context.Context, position int) (record.Set, error) {
	if s.options.ProcessIDs != nil && s.bank.startedByPaxbank() {
		s.userOutput.clearProgress()
		s.options.ProcessIDs(s.bank.listProcessIDs())
	}

	set, failure := s.runWithoutRepeatingLogs(ctx, position)
	set.Unfinished = cmp.Or(set.Unfinished, whyUnfinished(&set, failure))

	// If the set before has damaged the nodes and they cannot be reset, this set is not to blame. The caller then tries
	// it on new nodes, unless balances are kept, which new nodes would lack.
	couldNotBegin := isError[*runner.NodesError](failure)
	if couldNotBegin && s.bank.damaged && !s.plan.KeepState {
		return set, &earlierDamageError{failure}
	}

	s.bank.noteConditionAfter(&set)
	s.addStacks(ctx, position, &set)
	return set, failure
}

// runWithoutRepeatingLogs has the runner run the set at a position. With kept balances the logs of the nodes only grow,
// so the record leaves out the log entries that earlier records have, unless a table of this set may need them.
func (s *nodeSource) runWithoutRepeatingLogs(ctx context.Context, position int) (record.Set, error) {
	planned := &s.plan.Sets[position]
	needsWholeLogs := !s.keptBalances.mayOmitEarlierData(position)
	if needsWholeLogs {
		s.bank.runner.OmitLogs(nil) // omit nothing
		return s.runWithinTimeLimit(ctx, planned)
	}

	// OmitLogs holds until its next call. So this set omits what the set before has named here, and it names for the
	// next set the entries that can no longer change.
	set, failure := s.runWithinTimeLimit(ctx, planned)
	s.bank.runner.OmitLogs(set.SettledLogs())
	return set, failure
}

// runWithinTimeLimit has the runner run a set, and cancels the set when Options.SetLimit has passed.
func (s *nodeSource) runWithinTimeLimit(ctx context.Context, planned *plan.Set) (record.Set, error) {
	if s.options.SetLimit == nil {
		return s.bank.runner.RunSet(ctx, planned.Set)
	}

	limit := s.options.SetLimit(planned)
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()

	set, failure := s.bank.runner.RunSet(ctx, planned.Set)
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		set.EndAtLimit(fmt.Sprintf("its own time limit of %s", limit.Round(time.Second)))
	}
	return set, failure
}

// whyUnfinished returns the message of the runner's error if that error has cut a set short and the record does not
// say so already. Otherwise it returns "".
func whyUnfinished(set *record.Set, failure error) string {
	if failure == nil {
		return ""
	}

	// An obstacle is something that keeps every set from passing, such as a call that no node implements.
	if obstacle, ok := errors.AsType[*runner.ObstacleError](failure); ok {
		ranToItsEnd := !obstacle.Cut // Cut means that the runner left out the rest of the set
		alreadyRecorded := set.Obstacle != ""
		if ranToItsEnd || alreadyRecorded {
			return ""
		}
	}
	return failure.Error()
}

// earlierDamageError reports that a set could not begin because of what the set before has left behind, such as a disk
// from which a node cannot start. That is not held against the set.
type earlierDamageError struct{ cause error }

// Error returns the message of the runner's error.
func (e *earlierDamageError) Error() string { return e.cause.Error() }

// Unwrap returns the runner's error.
func (e *earlierDamageError) Unwrap() error { return e.cause }

// waitForOtherSets returns at once, since this source runs one set at a time.
func (s *nodeSource) waitForOtherSets() {}

// repeat executes and judges a set again, from the same starting state.
func (s *nodeSource) repeat(ctx context.Context, r repetition) (*attempt, error) {
	if err := s.startOver(ctx, r.last); err != nil {
		return nil, err
	}

	// This starts new nodes if none run, and replays the earlier sets if balances are kept.
	earlierSets := replay{plan: s.plan, source: s, kept: s.keptBalances, output: s.userOutput, position: r.position}
	if err := earlierSets.restoreStartingState(ctx); err != nil {
		return nil, err
	}
	return s.attemptOrRetryOnNewNodes(ctx, r.position)
}

// startOver stops the nodes, unless they can begin anew after an attempt. It never fails.
func (s *nodeSource) startOver(ctx context.Context, last *attempt) error {
	if !s.prepareForRepetition(ctx, last) {
		s.stopBank()
	}
	return nil
}

// replay executes and judges the set at a position only to rebuild its balances.
func (s *nodeSource) replay(ctx context.Context, position int) *attempt {
	set, failure := s.execute(ctx, position)
	return s.setJudge.judgeExecuted(position, &set, failure)
}

// noteCounted takes the attempt that gives a set its verdict, and keeps track of how many sets in a row have left the
// nodes unusable.
func (s *nodeSource) noteCounted(a *attempt) { s.failures.update(a) }

// runnerForHooks returns the runner through which the caller's callbacks can query the nodes, or nil if none are
// running.
func (s *nodeSource) runnerForHooks() *runner.Runner {
	if s.bank == nil {
		return nil
	}

	realRunner, _ := s.bank.runner.(*runner.Runner) // nil if a test has put a fake runner here
	return realRunner
}

// abandonRemainingSets does nothing, since this source begins no set before its turn.
func (s *nodeSource) abandonRemainingSets() {}

// close stops the nodes. It never fails.
func (s *nodeSource) close() error {
	s.stopBank()
	return nil
}
