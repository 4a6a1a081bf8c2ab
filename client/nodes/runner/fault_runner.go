package runner

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"paxbank/client/input/faults"
	"paxbank/client/input/testset"
	"paxbank/client/nodes/progress"
	"paxbank/client/nodes/session"
	"paxbank/client/support/lists"
)

// cutByPartition is the reason that the proxy stores for a link that P has cut. With --fault partition, F cuts links
// too, and their reason is the id of the failed node. So H and R each heal only their own cuts.
const cutByPartition = "P"

var errUnknownFault = errors.New("paxbank cannot execute this kind of command")

// faultRunner executes the commands between two batches, and waits until the bank has reacted to them.
//
//	F(n3)           fails a node
//	R(n3)           recovers it
//	LF              fails the leader of each cluster
//	P(n1 | n2, n3)  cuts the links between groups of nodes
//	H               heals these links
//	PrintReshard    moves items between clusters, by the bank's own plan
//
// The flag --fault says how F and LF fail a node. With --fault partition, they cut all links of the node.
type faultRunner struct {
	traits     *bankTraits
	nodes      *nodeStates
	proxy      *proxy
	control    *nodeControl
	session    *session.Session
	record     *recorder
	limits     *waitLimits
	exits      *exitMonitor
	responsive *responsiveNodes
	liveList   *liveListSender
	prompter   *electionPrompter
	timer      *failoverTimer
	latency    *failoverLatency

	leaderWaiter *leaderWaiter
	idleWaiter   *idleWaiter
	catchUp      *catchUpWaiter
	resolver     *resolver
	switcher     *nodeSwitcher
	resharder    *resharder
}

// execute executes the fault command or PrintReshard at a position of the set. The caller has waited for all earlier
// commands to end. A command that would change nothing, such as F for a node that is down, is only recorded.
//
// After a fault, execute waits until the nodes of a cluster that has lost its majority have noticed the loss. It also
// waits for new leaders, if the bank is allowed to put off its election until a request arrives.
func (f *faultRunner) execute(ctx context.Context, position int) {
	command := f.record.set.Set.Commands[position]

	// If the next command has to wait for an election, that time counts as a part of its latency.
	f.latency.startLatencyOfNextCommand()

	if command.Kind == testset.Reshard {
		f.resharder.reshard(ctx, position)
		return
	}
	if reason := f.whyWithoutEffect(command); reason != "" {
		f.record.noteExecuted(command, nil, reason)
		return
	}

	leadersBeforeCut := f.apply(ctx, command) // nil unless the command has cut links
	f.timeFailoversAndSendLiveList(ctx, command.Line)
	f.record.addProblems(f.leaderWaiter.waitForStepDown(ctx))

	// Under the strict rules, a bank must elect a leader by itself, so the next command is sent at once. Under the
	// lenient rules (Options.Lenient), the bank may wait for a request, so the runner triggers the election and waits for
	// the leader. The same goes for a bank that has been seen to elect only when a transfer arrives.
	electsOnRequest := f.traits.lenientRules || f.control.bank.ElectsOnlyOnTransfer
	if electsOnRequest {
		f.record.addProblems(f.leaderWaiter.waitForLeadersAfterFault(ctx))
	}

	f.sendClientsToDeposedLeaders(leadersBeforeCut)
}

// whyWithoutEffect returns the reason if a command fails a node that is down, or recovers one that is live. Otherwise
// it returns "".
func (f *faultRunner) whyWithoutEffect(command testset.Command) string {
	isLive := f.nodes.live[command.Node]
	if command.Kind == testset.Fail && !isLive {
		return "no effect, the node was already disconnected"
	}
	if command.Kind == testset.Recover && isLive {
		return "no effect, the node was already live"
	}
	return ""
}

// apply does to the nodes what F, R, LF, P or H says. If the command cuts links, apply returns the leader that each
// cluster had before. Otherwise it returns nil.
func (f *faultRunner) apply(ctx context.Context, command testset.Command) (leadersBeforeCut []string) {
	switch command.Kind {
	case testset.Fail:
		return f.switcher.fail(ctx, command, []string{command.Node})
	case testset.LeaderFail:
		return f.failLeaders(ctx, command)
	case testset.Partition:
		return f.cutLinks(ctx, command)
	case testset.Recover:
		f.recoverNode(ctx, command)
	case testset.Heal:
		f.healLinks(ctx, command)
	default:
		f.record.addNotExecuted(command, nil, errUnknownFault)
	}
	return nil
}

// timeFailoversAndSendLiveList follows up on the fault command in a line of the test set. It starts to time the
// failovers, sends reads to trigger elections where that is allowed, and sends the live list to a bank that has asked for
// it. It is safe to repeat: a cluster whose state has not changed starts no new failover.
func (f *faultRunner) timeFailoversAndSendLiveList(ctx context.Context, line int) {
	lostLeader := f.timer.startTimingAfterFault(line)
	f.prompter.promptAfterLeaderLoss(ctx, lostLeader)
	f.liveList.sendAfterFault(ctx, line)
}

// failLeaders executes LF. If a cluster is electing, it first waits for the leader. It skips clusters without a
// majority. With --fault partition, failLeaders returns the leader that each cluster had, and otherwise nil.
func (f *faultRunner) failLeaders(ctx context.Context, command testset.Command) (leadersBeforeCut []string) {
	f.exits.recordCrashes()
	clusters := f.nodes.clustersWhere(func(cluster int) bool {
		return command.Concerns(f.nodes.clusterID(cluster)) && f.responsive.formMajorityIn(cluster)
	})

	purpose := fmt.Sprintf(", which LF in line %d is to fail", command.Line)
	election := f.leaderWaiter.waitForLeaders(ctx, clusters, findLeaderTimeout, purpose)
	f.record.addProblems(election.problems)

	leaders := election.leaderIDs(f.nodes)
	if len(leaders) == 0 {
		f.record.noteExecuted(command, nil, "no cluster has a leader")
		return nil
	}
	return f.switcher.fail(ctx, command, leaders)
}

// recoverNode executes R: it connects the node again, and waits until the node has caught up. It then lets the bank
// finish the transfers that were blocked while the node was away.
func (f *faultRunner) recoverNode(ctx context.Context, command testset.Command) {
	if err := f.switcher.reconnect(ctx, command); err != nil {
		f.record.addNotExecuted(command, []string{command.Node}, err)
		return
	}

	f.timeFailoversAndSendLiveList(ctx, command.Line) // the cluster may have its majority again

	// Ask the nodes again that had stopped answering, since waits ignore them. One of them may be the leader with which
	// the recovered node must catch up.
	f.idleWaiter.retryUnresponsiveNodes(ctx)

	f.waitForReturnedNode(ctx, command.Node)
	f.finishBlockedWork(ctx)
}

// cutLinks executes P. It returns the leader that each cluster had before.
func (f *faultRunner) cutLinks(ctx context.Context, command testset.Command) (leadersBeforeCut []string) {
	if err := f.proxy.checkCanCut(); err != nil {
		f.record.addNotExecuted(command, nil, err)
		return nil
	}

	leadersBeforeCut = f.control.currentLeaders(ctx)
	for _, link := range faults.Links(&command) {
		f.proxy.links.Cut(link.From, link.To, cutByPartition)
	}
	f.noteChangedCuts(command)

	f.record.noteExecuted(command, slices.Concat(command.Groups...), "links cut")
	return leadersBeforeCut
}

// healLinks executes H: it heals the links that P has cut, at one node or at all. It then waits until the nodes behind
// them have caught up, and the transfers that were held up have ended. Without a proxy it only records a problem.
func (f *faultRunner) healLinks(ctx context.Context, command testset.Command) {
	if err := f.proxy.checkCanCut(); err != nil {
		f.record.addNotExecuted(command, nil, err)
		return
	}

	var onlyAt []string // H(n1) heals the links of one node, and H heals all links
	if command.Node != "" {
		onlyAt = []string{command.Node}
	}

	wereOutOfReach := f.nodes.where(f.nodes.isLiveButOutOfReach)
	f.proxy.links.Heal(cutByPartition, onlyAt...)
	f.noteChangedCuts(command)

	f.timeFailoversAndSendLiveList(ctx, command.Line)
	f.record.noteExecuted(command, onlyAt, "links healed")

	for _, id := range lists.Filtered(wereOutOfReach, f.nodes.isInReachOfLeader) {
		f.waitForReturnedNode(ctx, id)
	}
	f.finishBlockedWork(ctx)
}

// noteChangedCuts updates the cut links after P or H, and tells the session which nodes it can ask now.
func (f *faultRunner) noteChangedCuts(command testset.Command) {
	f.nodes.changeCuts(&command)
	f.session.SetLive(f.nodes.nodesThatClientsShouldAsk())
}

// waitForReturnedNode notes that a node is within reach of its cluster again, and waits until the node has caught up.
func (f *faultRunner) waitForReturnedNode(ctx context.Context, id string) {
	cluster := f.nodes.clusterOf[id]
	f.session.AskFirst(cluster, noNode)                   // reads no longer go first to a leader that was cut off
	f.limits.addToHistory(progress.NodeReturned, cluster) // an election that has timed out gets another chance
	f.nodes.markBehind(id)

	f.record.addProblems(f.catchUp.waitForCatchUp(ctx, id))
}

// finishBlockedWork asks for the outcomes that are still unknown, and waits until the nodes are idle. It follows every
// R and H, because these may give a cluster its majority back. If the wait fails, it records the problems.
func (f *faultRunner) finishBlockedWork(ctx context.Context) {
	f.resolver.resolveAll(ctx)
	f.record.addProblems(f.idleWaiter.waitUntilIdle(ctx, betweenCommands))
}

// sendClientsToDeposedLeaders makes the next requests go first to each leader that a cut has just separated from its
// majority. Such a leader cannot know what the others commit, so a correct bank must not let it answer.
func (f *faultRunner) sendClientsToDeposedLeaders(leadersBeforeCut []string) {
	f.timer.askingDeposedLeader = nil

	for cluster, leader := range leadersBeforeCut {
		possibleLeaders := f.nodes.possibleLeaders(cluster)
		isDeposed := leader != "" && len(possibleLeaders) > 0 && !slices.Contains(possibleLeaders, leader)
		if !isDeposed {
			continue
		}

		f.session.SetLeader(cluster, leader) // for the next request, until an answer names another leader
		f.session.AskFirst(cluster, leader)  // for all reads, as long as this node answers them with a balance
		f.timer.askingDeposedLeader = append(f.timer.askingDeposedLeader, cluster)
		f.record.note(noLine, "clients ask %s first, which led %s", leader, f.nodes.clusterID(cluster))
	}
}
