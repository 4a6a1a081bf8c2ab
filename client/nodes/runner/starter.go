package runner

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"paxbank/client/nodes/progress"
	"paxbank/client/nodes/rpc"
	"paxbank/client/nodes/session"
	"paxbank/client/support/lists"
)

// maxExtraResets is how often a bank is reset again because some cluster is not led by its first live node. A bank that
// needs more resets chooses its leaders at random.
const maxExtraResets = 2

// starter brings the bank into the state in which a set begins: the right balances, the live nodes of the set
// connected, and a leader in every cluster that has a majority.
type starter struct {
	// continuesPreviousSet says that the set keeps the balances of the set before it, so there is no reset.
	continuesPreviousSet bool

	traits   *bankTraits
	nodes    *nodeStates
	items    *itemLocations
	proxy    *proxy
	control  *nodeControl
	session  *session.Session
	record   *recorder
	limits   *waitLimits
	display  *progressDisplay
	liveList *liveListSender
	prompter *electionPrompter
	timer    *failoverTimer

	resetter     *resetter
	restarter    *restarter
	leaderWaiter *leaderWaiter
	idleWaiter   *idleWaiter
	resolver     *resolver

	unknown      *unknownCalls
	keptBalances *keptBalances
	lockHolds    *lockHolds
	locks        *lockAccount
	exits        *exitMonitor
	stalls       *stallWatcher
	loss         *setLoss
}

// startSet prepares the bank for the first command of the set. It returns an error if the nodes cannot be reached or
// configured. A wait that times out is no error, but a problem in the record.
func (s *starter) startSet(ctx context.Context) error {
	s.healAllLinks()

	if err := s.startWithResetOrKeptBalances(ctx); err != nil {
		return err
	}
	s.record.addProblems(s.leaderWaiter.waitForStepDown(ctx))

	// A command such as F(c1.leader) names a role. Now that the leaders are known, the role becomes the id of a node.
	set := s.record.set
	set.Set.Commands = set.Set.CommandsUnder(s.nodes.topology, set.Leaders)
	return nil
}

// startWithResetOrKeptBalances gives the bank the balances with which the set begins, connects the live nodes, and
// waits for leaders.
func (s *starter) startWithResetOrKeptBalances(ctx context.Context) error {
	if s.continuesPreviousSet {
		return s.startWithKeptBalances(ctx)
	}
	return s.startWithReset(ctx)
}

// healAllLinks undoes all cuts that the previous set has left.
func (s *starter) healAllLinks() {
	if s.proxy.links != nil {
		const cutForAnyReason = ""
		s.proxy.links.Heal(cutForAnyReason)
	}
	s.nodes.healAllLinks()

	for cluster := range s.nodes.topology.Clusters {
		s.session.AskFirst(cluster, noNode) // reads no longer go first to a leader that was cut off
	}
}

// startWithReset resets the bank and waits for its leaders. Most test sets assume that the first live node of each
// cluster leads. If another node does, it resets the bank again, up to two times. If that does not help, later sets
// accept any leader at once.
func (s *starter) startWithReset(ctx context.Context) error {
	set := s.record.set
	s.proxy.unblockMessagesOf(s.nodes.ids...)

	// A long set measures speed, so its nodes talk to each other directly and not through the proxy.
	addressesChanged := s.proxy.decideUse(len(set.Set.Commands))
	if addressesChanged {
		s.control.sendTopologyWithNextReset()
	}
	s.proxy.startRecordingMessages(s.record.clock.started.Add(set.Started))

	for extraResets := 0; ; extraResets++ {
		unexpectedLeaders, err := s.resetAndElect(ctx)
		if err != nil || len(unexpectedLeaders) == 0 || ctx.Err() != nil || s.loss.isLost() {
			return err
		}

		message := "another node than the first live one leads: " + strings.Join(unexpectedLeaders, ", ")
		if s.traits.electsAnyNode || extraResets == maxExtraResets {
			s.traits.noteElectsAnyNode()
			s.record.note(set.Set.Line, "%s", message)
			return nil
		}
		s.record.note(set.Set.Line, "%s; resetting again", message)
	}
}

// resetAndElect resets the bank, connects the live nodes, and waits for leaders. If the proxy may have prevented the
// election, it removes the proxy and begins again. It returns a description of each cluster that is not led by its
// first live node, such as "c1 (n2, not n1)".
func (s *starter) resetAndElect(ctx context.Context) (unexpectedLeaders []string, err error) {
	if err := s.resetter.resetAndSetUpProxy(ctx); err != nil {
		return nil, err
	}
	if err := s.connectLiveNodes(ctx); err != nil {
		return nil, err
	}

	election, unexpectedLeaders := s.waitForElectionAfterReset(ctx)
	if election.timedOut() && ctx.Err() == nil && !s.loss.isLost() && s.proxyMayPreventElections() && s.allLiveNodesAnswer(ctx) {
		s.proxy.keepFailedElection()
		s.resetter.removeProxy("they elected no leader in time, so paxbank rules out its own proxy by a try without it")
		return s.resetAndElect(ctx)
	}

	s.proxy.provedToWork = s.proxy.provedToWork || s.proxy.inUse
	s.record.addProblems(election.problems)
	return unexpectedLeaders, nil
}

// waitForElectionAfterReset waits for the first leaders, and waits once more if a slow election is allowed extra time.
// It also describes each cluster that is not led by its first live node, unless the bank has needed the extra time.
func (s *starter) waitForElectionAfterReset(ctx context.Context) (result electionResult, unexpectedLeaders []string) {
	election := s.waitForFirstLeaders(ctx, progress.Election)

	extraTime := s.limits.current().ExtraTimeForFirstElection()
	if election.timedOut() && extraTime > 0 && !s.loss.endsSet() {
		return s.waitForFirstLeaders(ctx, extraTime), nil // a slow bank is not reset again to get other leaders
	}
	return election, s.describeUnexpectedLeaders()
}

// allLiveNodesAnswer reports whether they give their status. That does not pass the proxy, so a node that gives none
// hangs by itself, and could not be reset for another try.
func (s *starter) allLiveNodesAnswer(ctx context.Context) bool {
	live := s.nodes.where(func(id string) bool { return s.nodes.live[id] })
	return !slices.Contains(s.control.statuses(ctx, live), nil)
}

// proxyMayPreventElections reports whether the proxy could be the reason for a failed election, and can be removed.
func (s *starter) proxyMayPreventElections() bool {
	canBeRemoved := s.proxy.isUsedButUnproven() && !s.proxy.required
	return canBeRemoved && s.proxy.mayHinderNodes() && !s.someClusterHasVoted()
}

// someClusterHasVoted reports whether a cluster of several nodes has elected a leader, which takes messages between
// them.
func (s *starter) someClusterHasVoted() bool {
	neededVotes := func(leader string) bool { return len(s.nodes.membersOf(s.nodes.clusterOf[leader])) > 1 }
	return slices.ContainsFunc(s.record.set.Leaders, neededVotes)
}

// waitForFirstLeaders waits until every cluster with a majority has a leader. It writes the leaders into the record,
// and tells the session about them.
func (s *starter) waitForFirstLeaders(ctx context.Context, timeout time.Duration) electionResult {
	s.display.show("waiting for leaders")
	election := s.leaderWaiter.waitForLeaders(ctx, s.nodes.clustersWithMajority(), timeout, noPurpose)

	s.record.set.Leaders = election.leaderIDs(s.nodes)
	for _, leader := range s.record.set.Leaders {
		s.session.SetLeader(s.nodes.clusterOf[leader], leader)
	}
	return election
}

// describeUnexpectedLeaders describes each cluster whose recorded leader is not its first live node.
func (s *starter) describeUnexpectedLeaders() (descriptions []string) {
	for _, leader := range s.record.set.Leaders {
		cluster := s.nodes.clusterOf[leader]
		firstLive := s.nodes.liveIn(cluster)[0]
		if leader != firstLive {
			description := fmt.Sprintf("%s (%s, not %s)", s.nodes.clusterID(cluster), leader, firstLive)
			descriptions = append(descriptions, description)
		}
	}
	return descriptions
}

// connectLiveNodes connects the nodes that the set lists as live, and disconnects all others. It also starts to time
// any failover that this causes, directs clients to the first live node of each cluster, and sends the list of live
// nodes to a bank that has asked for it.
func (s *starter) connectLiveNodes(ctx context.Context) error {
	set := s.record.set
	s.exits.watch()
	s.stalls.noteFault("", nil) // the bank begins anew
	shouldBeLive := func(id string) bool { return slices.Contains(set.Live, id) }

	s.proxy.blockMessagesOf(s.nodes.where(func(id string) bool { return !shouldBeLive(id) }))
	s.proxy.startWatchingPorts() // if the nodes open another port from now on, the set begins again

	// Those that leave go first. Together with those that come, they could form a majority that neither set has.
	for _, live := range []bool{false, true} {
		toSwitch := s.nodes.where(func(id string) bool { return shouldBeLive(id) == live && s.nodes.live[id] != live })
		if err := s.setLive(ctx, toSwitch, live); err != nil {
			return err
		}
	}

	// With kept balances, the leader of the previous set may be among the nodes that are not live now.
	lostLeader := s.timer.startTimingAfterFault(set.Set.Line)
	s.prompter.promptAfterLeaderLoss(ctx, lostLeader)

	s.control.closeTransferStreams()

	// Until the leaders are known, the session asks the first live node of each cluster.
	for cluster := range s.nodes.topology.Clusters {
		firstLive := firstOrNoNode(s.nodes.liveIn(cluster))
		firstMember := s.nodes.membersOf(cluster)[0]
		s.session.SetLeader(cluster, cmp.Or(firstLive, firstMember))
	}

	s.record.note(set.Set.Line, "live: %s", strings.Join(set.Live, " "))
	return s.liveList.sendAtStartOfSet(ctx)
}

// setLive connects or disconnects some nodes, all at the same time.
func (s *starter) setLive(ctx context.Context, ids []string, live bool) error {
	err := callNodes(ctx, ids, statusTimeout, func(ctx context.Context, _ int, id string) error {
		return s.control.callSetLive(ctx, id, live)
	})
	if err != nil {
		return err
	}

	for _, id := range ids {
		s.control.markLive(id, live)
	}
	return nil
}

// startWithKeptBalances prepares the bank for a set that continues with the balances of the previous set. It lets the
// bank finish what the previous set has left open, and records the balances from which this set starts.
func (s *starter) startWithKeptBalances(ctx context.Context) error {
	set := s.record.set
	s.record.note(set.Set.Line, "the state of the previous set is kept")
	s.lockHolds.beginSet()
	s.proxy.startRecordingMessages(s.record.clock.started.Add(set.Started))

	s.unknown.carryInto(set)
	defer s.recordStartingPoint()

	if err := s.restartEndedNodes(ctx); err != nil {
		return err
	}

	comingBack := lists.Filtered(set.Live, func(id string) bool { return !s.nodes.live[id] })
	s.nodes.markBehind(comingBack...)
	if err := s.connectLiveNodes(ctx); err != nil {
		return err
	}

	election := s.waitForFirstLeaders(ctx, progress.Election)
	s.record.addProblems(election.problems)
	s.record.addProblems(s.idleWaiter.waitUntilIdle(ctx, betweenCommands))

	// Resolve may commit or abort a transfer, which gives the nodes new work.
	unknownBefore := len(s.unknown.calls)
	s.resolver.resolveAll(ctx)
	if len(s.unknown.calls) < unknownBefore {
		s.record.addProblems(s.idleWaiter.waitUntilIdle(ctx, betweenCommands))
	}
	return nil
}

// restartEndedNodes restarts the nodes whose processes have ended, with the balances on their disks. They are not live.
func (s *starter) restartEndedNodes(ctx context.Context) error {
	restarted, err := s.restarter.restartAllEnded(ctx)
	if err != nil {
		return err
	}

	for _, id := range restarted {
		if err := s.control.configureAgain(ctx, id); err != nil {
			return rpc.Readable(err)
		}
		s.nodes.markStartedDisconnected(id)
		s.record.note(s.record.set.Set.Line, "node %s restarted with the state on its disk", id)
	}
	return nil
}

// recordStartingPoint records what a set inherits if it begins without a reset: the balances, the places of moved
// items, and the transfers whose outcome is still unknown or that may hold a lock.
func (s *starter) recordStartingPoint() {
	set := s.record.set
	s.locks.revise(set)
	set.LockHolders = s.locks.holdersFor(set.Set.Commands)

	s.keptBalances.beginSet(set, s.nodes, s.items)
	s.unknown.dropSettled(set)
}
