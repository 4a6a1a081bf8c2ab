package runner

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/record"
)

// midflightRunner runs a set with mid-flight commands. Such a set steers the bank into one situation in the middle of a
// transfer, and fails a node there:
//
//	Hold(c2 > c1)        the proxy holds back all messages from c2 to c1
//	Start(1, 51, 5)      sends a transfer, and does not wait for the answer
//	Wait(held c2 > c1)   waits until c2's vote is held
//	Kill(c1.leader)      kills the coordinator before it has heard the vote
//	Wait(idle)           ends all holds, and waits until the bank has finished its work
//
// The commands run one after the other. Only the requests that Start has sent go on in the background.
//
// There are three kinds of command:
//
//	requests     transfers and reads, with or without Start                     runRequest
//	steps        Hold, Kill, Wait(held …), Resend and the like; they act at once  runStep
//	phase ends   Wait(idle), a move, and ordinary faults such as F(n1)           endPhaseAndExecute
//
// A phase is the commands from one phase end to the next. Its holds and freezes end with it.
type midflightRunner struct {
	// skipsMissedSteps says that the set has a wait with its own time limit ("within"). Such a set goes on after a step
	// that does not find its situation. Any other set leaves out all its further faults.
	skipsMissedSteps bool

	traits    *bankTraits
	nodes     *nodeStates
	proxy     *proxy
	record    *recorder
	limits    *waitLimits
	display   *progressDisplay
	exits     *exitMonitor
	liveList  *liveListSender
	timer     *failoverTimer
	latency   *failoverLatency
	checker   *stuckChecker
	obstacles *obstacleFinder
	loss      *setLoss

	resolver       *resolver
	leaderWaiter   *leaderWaiter
	idleWaiter     *idleWaiter
	batches        *batchRunner
	ordinaryFaults *faultRunner

	phase    *midflightPhase
	holds    *heldLinks
	roles    *roleSelector
	injector *faultInjector
	waiter   *midflightWaiter
	sender   *midflightSender
	resender *resender
	warmUp   *warmUp

	// leavesOutFaults says that the situation of the set cannot be reached any more.
	leavesOutFaults bool
}

// midflightPhase is what the parts of a mid-flight set know about the present phase. It is cleared when the phase ends.
type midflightPhase struct {
	// hasFaults says that the phase has had a fault, a Start or a Resend. The bank may refuse requests from then on.
	hasFaults bool
	// roles says which nodes names such as c1.leader stand for. It is nil until the first command of the phase needs
	// it.
	roles *testset.Roles
	// latestSend is the last Start or Resend, or nil.
	latestSend *send
}

// isMidflightCommand reports whether a command is one of those that set up a fault while a transfer is under way:
// Start, Resend, Wait, Hold, Kill and the like.
func isMidflightCommand(command testset.Command) bool { return command.Step != nil }

// runCommands runs the commands of a set that injects faults while transfers are under way. Before the first command
// such as Start or Hold, it inserts a few transfers that make the clusters connect to each other. After an interrupt it
// skips the faults. It always ends by releasing all held messages and frozen nodes.
func (m *midflightRunner) runCommands(ctx context.Context) {
	set := m.record.set
	set.Midflight = &record.Midflight{}
	forgetOutcomes := m.sender.clients.keepOutcomesOfMainClient()
	defer forgetOutcomes()

	// The warm-up inserts commands into the record's list, which moves the later ones. This loop goes over the list as
	// it was before.
	for position, command := range set.Set.Commands {
		m.exits.recordCrashes()
		if m.obstacles.skipsRestOfSet() {
			break
		}
		if m.loss.endsSet() {
			m.record.leaveOutFrom(position + m.warmUp.addedCommands)
			break
		}
		m.display.show("%s", command.Text)

		// Before the first mid-flight command, the clusters get a few transfers with which to find each other.
		if isMidflightCommand(command) && !m.checker.midflightFaultsBegun {
			m.checker.midflightFaultsBegun = true
			m.warmUp.run(ctx, position)
			m.sender.window.open() // from here on, a slow bank gets fewer generated requests at a time
		}

		positionInRecord := position + m.warmUp.addedCommands
		m.runCommand(ctx, command, positionInRecord)
	}

	m.endPhase(ctx)
	m.checkThatHoldsHadEffect()
	set.Midflight.Lagging = slices.Sorted(maps.Keys(m.nodes.mayBeBehind))
	m.obstacles.checkRequiredCalls(ctx)
}

// runCommand runs one request, fault or wait, which stands at the given position in the record's list of commands.
// After an interrupt it skips all but requests.
func (m *midflightRunner) runCommand(ctx context.Context, command testset.Command, position int) {
	m.leavesOutFaults = m.leavesOutFaults || m.limits.history().MidflightSetIsStuck()

	switch {
	case !isRequest(command) && ctx.Err() != nil:
		// After an interrupt, only the requests are still recorded.
	case command.EndsFaults(): // Wait(idle), a move, or an ordinary fault such as F(n1)
		m.endPhaseAndExecute(ctx, command, position)
	case isRequest(command):
		m.runRequest(ctx, command)
	default:
		m.runStep(ctx, command)
	}

	// The time that a mid-flight step takes is wanted by the set, so it does not count as a delay of the next request.
	if isMidflightCommand(command) && !isRequest(command) {
		m.latency.startLatencyOfNextCommand()
	}
}

// runRequest sends a transfer or a read, and notes what is needed to tell how failovers have delayed it. It waits for
// the answer, unless the command is a Start, which also marks the beginning of faults.
func (m *midflightRunner) runRequest(ctx context.Context, command testset.Command) {
	isStart := isMidflightCommand(command)
	if isStart {
		m.phase.hasFaults = true
		m.sender.start(ctx, command, m.receiverOf(ctx, command))
	} else {
		m.sender.sendAndWait(ctx, command)
	}

	latest := len(m.record.set.Calls) - 1
	m.latency.recordForSingleCall(&m.record.set.Calls[latest])
	m.timer.noteSentCalls(latest)
}

// receiverOf returns the nodes after "at" in a command such as "Start(1, 2, 5) at c1.leader". It returns nil if the
// command names none or the set has given up its faults, so that the request goes to the leader. If the nodes cannot be
// found or do not fit, the set may give up its further faults.
func (m *midflightRunner) receiverOf(ctx context.Context, start testset.Command) []string {
	if m.leavesOutFaults {
		return nil
	}

	receivers, err := m.roles.nodesFor(ctx, start.Step.Nodes)
	if err == nil {
		err = m.sender.checkReceiver(&start, receivers)
	}
	if err != nil && !m.skipsOnlyThisStep(err) {
		m.leaveOutFurtherFaults(start, err)
	}
	return receivers
}

// endPhaseAndExecute releases all held messages and frozen nodes, and waits for the open requests. Unless a node has
// crashed, it also waits until the bank is idle. It then executes the command, which is Wait(idle), a move, or a fault
// command such as F or R.
func (m *midflightRunner) endPhaseAndExecute(ctx context.Context, command testset.Command, position int) {
	m.endPhase(ctx)

	if !m.record.hasCrashes() { // after a crash the set has failed, and these waits would only time out
		m.resolver.resolveAll(ctx)
		m.resender.resendUnknownTraffic(ctx) // in generated sets, for a bank that does not tell outcomes otherwise
		m.record.addProblems(m.idleWaiter.waitUntilIdle(ctx, betweenCommands))
		m.waiter.waitForRejoin(ctx, m.injector.takeRestartedNodes(), rejoinTimeout)
	}

	switch command.Kind {
	case testset.Wait:
		m.record.noteExecuted(command, nil, "the wait has ended")
	case testset.Move:
		m.batches.run(ctx, m.sender.batchNumber, []testset.Command{command})
	default:
		m.sender.batchNumber++
		m.ordinaryFaults.execute(ctx, position)
	}
}

// endPhase releases all held links, thaws all frozen nodes, and waits for all requests to end and records their
// outcomes, even after an interrupt. After faults it also waits for leaders, if the bank may elect only on a request.
// Killed nodes stay down.
func (m *midflightRunner) endPhase(ctx context.Context) {
	m.holds.releaseAll()
	m.timer.startTimingAfterMidflightFault(m.record.set.Set.Line, m.holds.reachesMajority)
	m.resender.finishRequests(ctx)

	canGoOn := ctx.Err() == nil && !m.loss.endsSet() && !m.limits.history().MidflightSetIsStuck()
	if m.phase.hasFaults && m.traits.lenientRules && canGoOn {
		m.record.addProblems(m.leaderWaiter.waitForLeadersAfterFault(ctx))
	}
	*m.phase = midflightPhase{}
}

// checkThatHoldsHadEffect records a problem if the set has a Hold command that could hold no message, because the nodes
// talk to each other directly and not through paxbank's proxy. The problem then replaces the record's note that a step
// has missed its situation.
func (m *midflightRunner) checkThatHoldsHadEffect() {
	set := m.record.set
	firstHold := slices.IndexFunc(set.Set.Commands, func(c testset.Command) bool { return c.Kind == testset.Hold })
	if firstHold < 0 || !m.proxy.inUse || len(m.nodes.ids) == 1 {
		return
	}

	problem := record.Problem{Kind: record.NotExecuted}
	why := ""
	if !m.proxy.hasCarriedMessages() {
		why = proxyBypassed
		problem.Reason = outcome.LinksBypassed
	} else if m.waiter.waitedOnUnusedLink && m.proxy.describeBypasses != nil {
		// Other connections alone prove nothing, because they may belong to another program.
		why, _ = m.proxy.describeBypasses()
	}
	if why == "" {
		return
	}

	hold := set.Set.Commands[firstHold]
	problem.Text = fmt.Sprintf("line %d: %s: %v", hold.Line, hold.Text, cannotHoldError(why))
	m.record.addProblem(problem)

	// If a wait has missed its situation, that was only a consequence.
	set.Midflight.Missed = ""
	set.Midflight.MissedLine = 0
}
