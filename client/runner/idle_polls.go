package runner

import (
	"cmp"
	"context"
	"slices"
	"time"

	"paxbank/client/internal/nodes/control"
	"paxbank/client/internal/nodes/timeouts"
	"paxbank/client/internal/nodes/waiting"
	"paxbank/client/outcome"
	"paxbank/client/rpc"
	pb "paxbank/proto/paxbank/v1"
)

// promptsBeforeGivingUp is the number of reads after which a recovered node that has applied nothing is no longer
// waited for. Such a node catches up only with the next transfer, which is allowed for a bank that acts only on
// requests (the lenient rules).
const promptsBeforeGivingUp = 2

// idlePolls makes the polls of one wait for idle nodes, and remembers what they have seen. The nodes are idle if, in
// each cluster with a majority:
//
//   - there is a leader;
//   - the live nodes have applied the same log entries, and have no more work;
//   - every two-phase commit has ended, unless it has to wait for a cluster without a majority.
//
// Some banks elect a leader, or bring a recovered node up to date, only when a request arrives. So the polls may send
// reads, which are called prompts.
type idlePolls struct {
	// moment says whether the set has ended, and after how long without a change a two-phase commit counts as blocked.
	moment idleMoment
	// roundTrip is the longest time for which the proxy delays a message and its answer.
	roundTrip time.Duration
	// allowance is how many locks and two-phase commits each cluster may keep open, because another cluster has no
	// majority.
	allowance openAllowance

	traits     *bankTraits       // what is known about the kind of bank
	nodes      *nodeStates       // which nodes are live, and which clusters have a majority
	control    *nodeControl      // configures, connects and queries the nodes
	limits     *waitLimits       // how long waits may last, given how earlier ones have ended
	exits      *exitMonitor      // notices crashed nodes
	responsive *responsiveNodes  // the live nodes that have not crashed, and still answer
	prompter   *electionPrompter // sends the reads that make some banks elect a leader

	// logs knows for how long the log and the open transactions of each node have stayed the same.
	logs control.IdleTracker
	// appliedIndex has the last index that each node has reported as applied.
	appliedIndex map[string]uint64
	// unresponsiveNode is a node that has missed a poll and has not answered since, or "".
	unresponsiveNode string
	// reason is outcome.OpenTransactions if only two-phase commits keep the nodes from being idle, and otherwise "".
	reason outcome.Reason

	promptSchedule *control.PromptSchedule
	promptsSent    int

	latest idleObservation
}

// idleObservation is what one poll has seen of all clusters.
type idleObservation struct {
	// busyClusters lack a leader, or have nodes that are still at work. missing describes the first of them, or is "".
	busyClusters []int
	missing      string
	// mayNeedRequest are the clusters that a read may help, because they lack a leader or a node lacks entries.
	mayNeedRequest []int
	lacksLeader    bool

	// openTransactions describes the first node that has unfinished two-phase commits, or is "".
	openTransactions string
	// exceedsAllowance says that some of these commits could finish, so they have to be waited for.
	exceedsAllowance bool
}

// poll asks the nodes for their status once, and reports whether they are idle. If not, missing says what is left to
// do, and a read may be sent to trigger an election or a catch-up. Two-phase commits that are rightly blocked by a
// missing majority count as idle after a while.
func (p *idlePolls) poll(ctx context.Context) (done bool, missing string) {
	p.observeAllClusters(ctx)
	seen := &p.latest

	isBusy := seen.missing != "" || seen.openTransactions != ""
	if isBusy && p.deservesOnlyShortWait() {
		waiting.Shorten(ctx, timeouts.ShortWait)
	}

	if seen.missing != "" {
		// A poll that got no answer says nothing new, so it keeps the reason of the poll before.
		waitIsEnding := rpc.CutShort(ctx)
		if p.unresponsiveNode == "" && !waitIsEnding {
			p.reason = ""
		}
		p.promptIfDue(ctx)
		return false, seen.missing
	}

	// All nodes can look idle while the proxy still delays a message that will give one of them work.
	unchangedFor := p.logs.UnchangedFor()
	if seen.openTransactions == "" {
		return unchangedFor >= p.roundTrip, "the delayed messages to arrive"
	}

	// The open transactions need not end if the cluster that they wait for has no majority.
	mayStayOpen := !seen.exceedsAllowance && unchangedFor >= p.moment.blockedAfter+p.roundTrip
	if mayStayOpen {
		return true, ""
	}
	p.reason = outcome.OpenTransactions
	return false, seen.openTransactions
}

// deservesOnlyShortWait reports whether this wait for idle nodes should end after 1 s without progress instead of 10 s,
// because the bank is known to be stuck or the previous such wait has timed out. It is false if a node has not
// answered. The end of the set, a missing leader and open two-phase commits can also keep the full time.
func (p *idlePolls) deservesOnlyShortWait() bool {
	return p.unresponsiveNode == "" && p.limits.current().ShortensIdleWait(timeouts.IdleWait{
		AtEndOfSet:          p.moment.isEndOfSet,
		LacksLeader:         p.latest.lacksLeader,
		HasOpenTransactions: p.latest.openTransactions != "",
	})
}

// promptIfDue sends a read to each cluster that lacks a leader or has a lagging node, if the rules allow a bank to
// elect or catch up only on a request. It sends first after 300 ms, and then at growing intervals. After the second
// time, it stops waiting for recovered nodes, as long as they apply nothing further.
func (p *idlePolls) promptIfDue(ctx context.Context) {
	if !p.prompter.promptIfDue(ctx, p.promptSchedule, p.latest.mayNeedRequest) {
		return
	}

	p.promptsSent++
	if p.promptsSent != promptsBeforeGivingUp {
		return
	}

	// These nodes have come back, and their cluster has committed no transfer since. Each is excused at its present
	// index, which matters only if it is behind. If n3 stays at 5 while its leader is at 8, the cluster can now count
	// as idle. If n3 moves on to 6, it is waited for again.
	for id, node := range p.nodes.mayBeBehind {
		index, wasPolled := p.appliedIndex[id]
		if wasPolled && !node.notAwaited {
			p.nodes.mayBeBehind.stopWaitingFor(id, index)
			// A command that the cluster refuses is then tried again.
			p.limits.addToHistory(timeouts.NotSeenReady, p.nodes.clusterOf[id])
		}
	}
}

// observeAllClusters replaces the latest observation by a new one of all clusters that have a majority, without
// counting the live nodes that have crashed or no longer answer.
func (p *idlePolls) observeAllClusters(ctx context.Context) {
	p.latest = idleObservation{}

	for cluster := range p.nodes.topology.Clusters {
		if !p.responsive.formMajorityIn(cluster) {
			continue
		}

		missing := p.observeCluster(ctx, cluster)
		if missing != "" {
			p.latest.busyClusters = append(p.latest.busyClusters, cluster)
			p.latest.missing = cmp.Or(p.latest.missing, missing)
		}
	}
}

// observeCluster asks the nodes of one cluster for their status, and adds it to the latest observation. It returns what
// the cluster has left to do apart from two-phase commits, or "" if its nodes are idle and equal.
func (p *idlePolls) observeCluster(ctx context.Context, cluster int) (missing string) {
	// Without cut links, the nodes in reach of the leader and the possible leaders are both simply the live nodes.
	inReach := p.nodes.nodesInReachOfLeader(cluster)
	relevant := slices.Concat(inReach, p.nodes.possibleLeaders(cluster))
	ids := filter(p.responsive.inCluster(cluster), func(id string) bool { return slices.Contains(relevant, id) })

	statuses, unanswered := p.control.bank.PollForIdleness(ctx, &p.logs, ids)
	if unanswered != "" {
		p.exits.recordCrashes()
		if !rpc.CutShort(ctx) { // otherwise the end of the wait has cut the call off, which is not the node's fault
			p.unresponsiveNode = unanswered
		}
		return statusOfNode + unanswered
	}

	if slices.Contains(ids, p.unresponsiveNode) {
		p.unresponsiveNode = ""
	}
	p.noteStatuses(cluster, statuses)

	if !slices.ContainsFunc(statuses, isReadyLeader) {
		p.latest.lacksLeader = true
		p.latest.mayNeedRequest = append(p.latest.mayNeedRequest, cluster)
		return "a leader in " + p.nodes.clusterID(cluster)
	}

	mustBeEqual := filter(statuses, func(status *pb.StatusReply) bool {
		id := status.GetNodeId()
		hearsLeader := slices.Contains(inReach, id) || isReadyLeader(status)
		return hearsLeader && !p.nodes.mayBeBehind.isNotAwaitedAt(id, status.GetAppliedIndex())
	})
	missing, lacksEntries := p.logs.WhatKeepsBusy(p.nodes.clusterID(cluster), mustBeEqual)
	if lacksEntries {
		p.latest.mayNeedRequest = append(p.latest.mayNeedRequest, cluster)
	}
	return missing
}

// noteStatuses remembers the applied log index of each node of a cluster, and a description of the first open two-phase
// commit. It also notes whether a node reports more locks, undo records, or prepared or decided transactions than the
// transfers that are blocked by a fault can explain.
func (p *idlePolls) noteStatuses(cluster int, statuses []*pb.StatusReply) {
	// Once a node has reported itself as idle, later waits know that this bank fills that optional field of the status.
	p.traits.statusHasQuietField = p.logs.NodesReportIdleness

	for _, status := range statuses {
		p.appliedIndex[status.GetNodeId()] = status.GetAppliedIndex()
		p.latest.openTransactions = cmp.Or(p.latest.openTransactions, control.DescribeOpenTransactions(status))
		p.latest.exceedsAllowance = p.latest.exceedsAllowance || p.allowance.isExceededBy(cluster, status)
	}
}
