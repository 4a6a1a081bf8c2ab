package runner

import (
	"context"
	"slices"
	"sync"
	"time"

	"paxbank/client/input/testset"
	"paxbank/client/nodes/failover"
	"paxbank/client/nodes/readiness"
	"paxbank/client/nodes/session"
	"paxbank/client/support/lists"
	pb "paxbank/proto/paxbank/v1"
)

// electionPrompter makes a bank elect a leader if it does so only when a request arrives, as many students' banks do.
// Without a prompt, the runner and such a bank would wait for each other.
//
// A prompt is a read. The lenient rules let a bank wait for a request, so under them the runner prompts at three kinds
// of moment. The strict rules demand an election without a request, and allow only the third kind, and only if the set
// is about to send a request anyway.
//
//	promptAfterLeaderLoss  once, right after a fault command has taken a cluster's leader
//	promptIfDue            now and then, while the runner waits for a leader or a lagging node (or promptInBackground)
//	promptDuringPause      all the time, while the runner itself holds the next command back
type electionPrompter struct {
	traits   *bankTraits
	nodes    *nodeStates
	items    *itemLocations
	control  *nodeControl
	session  *session.Session
	record   *recorder
	limits   *waitLimits
	probe    *probeReader
	liveList *liveListSender
	stalls   *stallWatcher

	// runningPrompts are the reads of promptAfterLeaderLoss that have not ended.
	runningPrompts sync.WaitGroup
}

// promptAfterLeaderLoss starts a read in each cluster that has just lost its leader, to trigger an election, and does
// not wait for the answers. It does nothing if the bank must elect unasked, or an adapter answers its reads. It skips a
// cluster whose old leader may survive a one-way cut.
func (p *electionPrompter) promptAfterLeaderLoss(ctx context.Context, clusters []int) {
	if !p.traits.lenientRules || p.traits.behindAdapter.Load() {
		return
	}

	for _, cluster := range clusters {
		state := failoverStateOf(p.nodes, cluster)
		if len(state.BehindOneWayCut) > 0 {
			continue // under a one-way cut the old leader may go on, and a read could make another node replace it
		}

		p.session.SetLeader(cluster, state.PossibleLeaders[0])
		p.runningPrompts.Go(func() { p.probe.readIn(ctx, cluster) })
	}
}

// waitForRunningPrompts returns when all reads have ended that were started in the background to trigger an election
// after the loss of a leader.
func (p *electionPrompter) waitForRunningPrompts() { p.runningPrompts.Wait() }

// promptIfDue sends a read to each of some clusters to trigger an election or a catch-up, and reports whether it has
// done so. It sends only if the schedule says that it is time, and the rules allow the bank to wait for a request.
func (p *electionPrompter) promptIfDue(ctx context.Context, schedule *readiness.PromptSchedule, clusters []int) bool {
	return p.traits.lenientRules && schedule.IfDue(func() {
		if p.probe.readIn(ctx, clusters...) {
			p.stalls.noteReadWithoutLeader(clusters)
		}
	})
}

// promptInBackground sends reads to some clusters by a schedule, to trigger elections, until stop is called. It sends
// none if the rules make the bank elect unasked. It is for a wait that must notice its end at once, and so cannot wait
// for the answer to a read.
func (p *electionPrompter) promptInBackground(
	ctx context.Context, schedule *readiness.PromptSchedule, clusters []int,
) (stop func()) {
	return inBackground(ctx, func(ctx context.Context) {
		for p.traits.lenientRules && readiness.Pause(ctx, time.Until(schedule.Next)) {
			p.promptIfDue(ctx, schedule, clusters)
		}
	})
}

// promptDuringPause keeps sending reads in the background to the clusters that have lost their leader, until they have
// a new one or stop is called. It asks only the allowed nodes, and only in clusters where the rules let a read trigger
// the election.
//
// This keeps paxbank's own time out of the measured failover. If a restart takes 3 s, and the bank elects in 0.5 s once
// it is asked, then the failover is 0.5 s and not 3.5 s.
func (p *electionPrompter) promptDuringPause(ctx context.Context, allowed []string) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var readers sync.WaitGroup

	for _, cluster := range p.nodes.clustersWhere(p.mayPromptDuringPause) {
		item, _ := p.probe.itemToRead(cluster)
		request := &pb.ReadRequest{
			Epoch:      p.control.epoch,
			Topology:   p.control.fingerprint,
			Item:       item,
			DeadlineMs: uint32(probeReadTimeout.Milliseconds()),
		}
		readers.Go(func() { p.readUntilLeaderAppears(ctx, cluster, allowed, request) })
	}

	return func() {
		cancel()
		readers.Wait()
	}
}

// mayPromptDuringPause reports whether a cluster has a majority but no leader, and paxbank may send a read to trigger
// its election. It may if the rules let the bank wait for a request, or the set is going to send the cluster one
// anyway. It never may if an adapter answers the reads.
func (p *electionPrompter) mayPromptDuringPause(cluster int) bool {
	if p.candidatesInFailover(cluster) == nil || p.traits.behindAdapter.Load() {
		return false
	}

	// The record has one call for each request that has been sent so far.
	set := p.record.set
	requests := lists.Filtered(set.Set.Commands, isRequest)
	unsentRequests := requests[min(len(set.Calls), len(requests)):]
	needsCluster := func(c testset.Command) bool { return slices.Contains(p.items.routeOf(&c).clusters, cluster) }

	return p.traits.lenientRules || slices.ContainsFunc(unsentRequests, needsCluster)
}

// candidatesInFailover returns the nodes that could become the leader of a cluster that has none. It returns nil if the
// cluster has a leader, or has no majority.
func (p *electionPrompter) candidatesInFailover(cluster int) (candidates []string) {
	p.control.bank.WithFailoverLog(func(log *failover.Log) {
		if log.HasLeaderSince(cluster) == failover.Never {
			candidates, _ = log.NodesToPoll(cluster)
		}
	})
	return candidates
}

// readUntilLeaderAppears sends a read again and again to one of the allowed nodes, until the cluster has a leader.
//
// It asks only one node, so that no two nodes compete in the election. It does not use the session, because the session
// would learn the new leader from it, and the next command would then skip the search that a real client has to make.
func (p *electionPrompter) readUntilLeaderAppears(
	ctx context.Context, cluster int, allowed []string, read *pb.ReadRequest,
) {
	isAllowed := func(id string) bool { return slices.Contains(allowed, id) }

	for readiness.Pause(ctx, failover.Resolution) {
		candidates := lists.Filtered(p.candidatesInFailover(cluster), isAllowed)
		if len(candidates) == 0 {
			return
		}

		readCtx, cancel := context.WithTimeout(ctx, probeReadTimeout)
		_, _ = p.control.connections.Bank(candidates[0]).Read(readCtx, read) // the answer does not matter
		cancel()
	}
}
