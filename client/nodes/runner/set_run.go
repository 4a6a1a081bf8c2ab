package runner

import (
	"context"

	"paxbank/client/input/outcome"
	"paxbank/client/nodes/rpc"
	"paxbank/client/record"
	"paxbank/client/record/speed"
	"paxbank/client/support/load"
)

// setRun has the steps of one set, and the parts that carry them out. RunSet calls the steps in this order:
// starter.startSet, prepareAndRunCommands, waitUntilIdleAndAudit, collectResults.
type setRun struct {
	isFirstSet bool

	record   *recorder
	display  *progressDisplay
	stalls   *stallWatcher
	loss     *setLoss
	limits   *waitLimits
	traits   *bankTraits
	nodes    *nodeStates
	proxy    *proxy
	exits    *exitMonitor
	liveList *liveListSender
	tracer   *tracer

	failoverTimer *failoverTimer
	stuckChecker  *stuckChecker
	finalChecker  *finalStuckChecker
	resolver      *resolver
	idleWaiter    *idleWaiter
	lockChecker   *lockChecker
	obstacles     *obstacleFinder

	starter   *starter
	ordinary  *ordinaryRunner
	midflight *midflightRunner
	auditor   *auditor
	collector *collector
}

// prepareAndRunCommands runs the commands of a set that has just started. Before that, it checks that the bank has ever
// had a leader, starts the nodes' traces, and directs clients to the nodes that the set wants asked first.
func (s *setRun) prepareAndRunCommands(ctx context.Context) {
	s.obstacles.checkThatLeadersExist(ctx)
	s.tracer.startRecordingEvents(ctx, s.nodes.ids) // for the diagram in the report

	// The test set may name the node of each cluster that clients ask first.
	s.liveList.sendClientsToContactNodes()

	s.runCommands(ctx)
}

// runCommands runs the commands that the record lists, and records the calls that the nodes turn out not to implement.
func (s *setRun) runCommands(ctx context.Context) {
	if s.record.set.Set.Midflight() {
		s.midflight.runCommands(ctx)
	} else {
		s.ordinary.runCommands(ctx)
	}
	s.obstacles.recordUnimplementedCalls()
}

// waitUntilIdleAndAudit lets the bank finish its work after the last command, reads the items of the set back, and
// checks for nodes that no longer answer. It does nothing after an interrupt, if the rest of the set is left out, or if
// the run only had to show that the bank gets stuck and has done so.
func (s *setRun) waitUntilIdleAndAudit(ctx context.Context) {
	// While a failing set is being shrunk, it only matters whether the smaller set still gets the bank stuck.
	shrinkingHasAnswer := s.limits.settings.Shrinking && s.limits.history().MidflightSetIsStuck()
	interrupted := ctx.Err() != nil
	if interrupted || s.obstacles.skipsRestOfSet() || shrinkingHasAnswer {
		return
	}

	s.display.show("waiting until the nodes are idle")
	s.finishOpenWork(ctx)
	s.tracer.stopRecordingEvents(ctx, s.nodes.ids)
	if !s.loss.endsSet() {
		s.lockChecker.checkExcusedLocks(ctx)
	}
	s.auditor.readBalancesBack(ctx) // also in a lost set, where it shows which items are locked

	// A node that gave no status in time is stuck or slow. If it answers after all, wait until it is idle too.
	s.record.addProblems(s.finalChecker.checkUnresponsiveNode(ctx))
	if !s.loss.endsSet() && s.idleWaiter.retryUnresponsiveNodes(ctx) {
		s.record.addProblems(s.idleWaiter.waitUntilIdle(ctx, atEndOfSet))
	}
}

// finishOpenWork learns the outcomes that are still unknown, and waits until the nodes are idle.
func (s *setRun) finishOpenWork(ctx context.Context) {
	s.resolver.resolveAll(ctx)
	s.record.addProblems(s.idleWaiter.waitUntilIdle(ctx, atEndOfSet))

	s.record.addProblems(s.finalChecker.checkUnknownOutcome(ctx))
}

// collectResults completes the record: failovers, what the proxy has seen, the state of every node, and the trace. It
// also works after an interrupt, so that the results so far are kept. started says that the set got past its start.
func (s *setRun) collectResults(ctx context.Context, started bool) {
	set := s.record.set
	if ctx.Err() != nil {
		s.record.addProblem(record.Problem{Kind: record.Stopped, Text: "interrupted"})
	}
	s.record.addProblems(s.finalChecker.reportHungNode())
	s.exits.recordCrashes()
	s.stalls.recordIn(set, ctx.Err() != nil)
	s.failoverTimer.stopAndRecord()

	// Collecting takes processor time, so it waits while another copy of the bank is being timed.
	endTurn := load.BeginHeavyWork(ctx)
	defer endTurn()

	s.proxy.recordObservations(set, s.isFirstSet && started && ctx.Err() == nil && !s.loss.isLost())
	set.IdleReported = s.traits.nodesReportIdleness // whether the nodes can say by themselves that they are idle
	s.record.recordLiveNodes()

	collectCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), collectTimeout)
	defer cancel()
	collectCtx, release := endAfter(collectCtx, ctx, collectAfterInterrupt)
	defer release()

	s.display.show("collecting the state of the nodes")
	s.collector.collectNodeStates(collectCtx)
	if started && ctx.Err() == nil {
		s.obstacles.checkRequiredCalls(ctx)
	}
	s.collector.recordFaultyAnswers()
	s.exits.recordCrashes() // a node may have ended at these calls

	// The throughput divides by the time in which commands were in flight. A mid-flight set begins with transfers
	// that only warm the bank up, and these do not count.
	callsWithoutWarmUp := set.OwnCalls()
	set.Busy = speed.Busy(callsWithoutWarmUp)
	set.Ended = s.record.clock.now()
	s.tracer.storeTrace(collectCtx)
}

// recordFailedStart records why the set could not start, and returns the error for the caller of RunSet.
func (s *setRun) recordFailedStart(startErr error) *NodesError {
	err := &NodesError{s.exits.withCrashedNode(startErr)}

	problem := record.Problem{Kind: record.Stopped, Text: err.Error()}
	if rpc.LacksCall(startErr) {
		problem.Reason = outcome.NotImplemented
	}
	s.record.addProblem(problem)
	return err
}
