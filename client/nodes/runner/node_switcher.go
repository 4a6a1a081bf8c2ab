package runner

import (
	"context"
	"strings"

	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/nodes/rpc"
	"paxbank/client/support/load"
)

// nodeSwitcher takes nodes out of the bank for F and LF, and puts them back for R. There are three ways to fail a node:
//
//	pause      SetLive(false): the node keeps running, but must refuse everything
//	kill       its process is killed and restarted, and stays disconnected
//	partition  the proxy cuts all its links to other nodes, but clients still reach it
type nodeSwitcher struct {
	// fault is setting.Pause, setting.Kill or setting.Partition.
	fault string

	nodes        *nodeStates
	proxy        *proxy
	control      *nodeControl
	record       *recorder
	prompter     *electionPrompter
	timer        *failoverTimer
	tracer       *tracer
	restarter    *restarter
	disconnected *disconnectChecker
}

// fail fails some nodes, all at the same time. If it does so by cutting links, it returns the leader that each cluster
// had before. Otherwise it returns nil.
func (s *nodeSwitcher) fail(ctx context.Context, command testset.Command, ids []string) (leadersBeforeCut []string) {
	switch s.fault {
	case setting.Partition:
		return s.cutOff(ctx, command, ids)
	case setting.Kill:
		s.killAndRestart(ctx, command, ids)
	default:
		s.pause(ctx, command, ids)
	}
	return nil
}

// pause fails nodes with SetLive(false), blocks their messages in the proxy, and checks that the nodes obey.
func (s *nodeSwitcher) pause(ctx context.Context, command testset.Command, ids []string) {
	s.proxy.blockMessagesOf(ids)
	err := s.control.disconnect(ctx, ids...)

	s.record.noteExecuted(command, ids, strings.Join(ids, " ")+" disconnected")
	s.recordError(command, ids, err)
	s.prompter.promptAfterLeaderLoss(ctx, s.markFailedAndTimeFailover(command, ids))

	if err == nil {
		s.disconnected.checkAfterSetLive(ctx, command, ids)
	}
}

// killAndRestart fails nodes by killing their processes. It restarts them at once but leaves them disconnected, so that
// the balances on their disks can be read at the end of the set.
func (s *nodeSwitcher) killAndRestart(ctx context.Context, command testset.Command, ids []string) {
	s.proxy.blockMessagesOf(ids)
	var lostLeader []int
	killErr := s.restarter.kill(ctx, ids, func() {
		s.record.noteExecuted(command, ids, strings.Join(ids, " ")+" killed")
		lostLeader = s.markFailedAndTimeFailover(command, ids)
	})
	allSucceeded := killErr == nil
	s.recordError(command, ids, killErr)
	s.prompter.promptAfterLeaderLoss(ctx, lostLeader)

	// A restart takes processor time, so it waits while the commands of a set on other nodes are being timed.
	endTurn := load.BeginHeavyWork(ctx)
	defer endTurn()

	for _, id := range ids {
		restartErr := s.restartDisconnected(ctx, id)
		s.recordError(command, []string{id}, restartErr)
		allSucceeded = allSucceeded && restartErr == nil
	}
	s.tracer.startRecordingEvents(ctx, ids)

	if allSucceeded {
		s.disconnected.checkAfterRestart(ctx, command, ids)
	}
}

// restartDisconnected starts the process of a killed node again, and configures it. The node stays disconnected.
func (s *nodeSwitcher) restartDisconnected(ctx context.Context, id string) error {
	if err := s.restarter.restart(ctx, id); err != nil {
		return err
	}
	return rpc.Readable(s.control.configureAgain(ctx, id))
}

// markFailedAndTimeFailover marks nodes that were just paused or killed as not live, and renews the connections to
// them. If one of them may have led, it starts to time the failover. It returns the clusters of such nodes.
func (s *nodeSwitcher) markFailedAndTimeFailover(command testset.Command, ids []string) (lostLeader []int) {
	for _, id := range ids {
		s.control.markLive(id, false)
		s.renewConnection(command, id)
	}

	// The failover begins now, and not after the checks and the restart that follow.
	return s.timer.startTimingAfterFault(command.Line)
}

// renewConnection replaces the connection to a node that was just failed or recovered, so that the next request finds
// the node's new state at once. No request is in flight during a fault command.
func (s *nodeSwitcher) renewConnection(command testset.Command, id string) {
	const sameAddress = ""
	err := s.control.connections.Renew(id, sameAddress)
	s.recordError(command, []string{id}, err)
}

// cutOff fails nodes by cutting their links to all other nodes, and returns the leader that each cluster had before.
// The only node of a cluster is disconnected instead. Without a proxy it records a problem and returns nil.
func (s *nodeSwitcher) cutOff(ctx context.Context, command testset.Command, ids []string) (leadersBeforeCut []string) {
	s.proxy.someNodeWasDownInSet = true
	if err := s.proxy.checkCanCut(); err != nil {
		s.record.addNotExecuted(command, ids, err)
		return nil
	}

	leadersBeforeCut = s.control.currentLeaders(ctx)
	for _, id := range ids {
		isAloneInCluster := len(s.nodes.membersOf(s.nodes.clusterOf[id])) == 1
		if isAloneInCluster {
			// It needs no other node to go on, so cutting its links would not fail it.
			s.recordError(command, []string{id}, s.control.disconnect(ctx, id))
		} else {
			s.cutAllLinksOf(id)
		}
		s.control.markLive(id, false)
	}

	s.record.noteExecuted(command, ids, strings.Join(ids, " ")+" cut off from the other nodes")
	return leadersBeforeCut
}

// cutAllLinksOf cuts the links between one node and all others, in both directions.
func (s *nodeSwitcher) cutAllLinksOf(id string) {
	allLinks := linkSelection{from: []string{id}, to: s.nodes.ids, bothWays: true}
	reason := id // so that R heals only the cuts of this node
	for _, link := range allLinks.links() {
		s.proxy.links.Cut(link.from, link.to, reason)
	}
	s.nodes.markCutOff(id)
}

// reconnect makes the node of an R command live again, in whichever way it was failed.
func (s *nodeSwitcher) reconnect(ctx context.Context, command testset.Command) error {
	id := command.Node
	// Only the mid-flight command Kill leaves a node without a process. F has restarted any node that it killed.
	if err := s.restarter.restartIfKilled(ctx, id); err != nil {
		return err
	}

	if s.nodes.cutOff[id] {
		s.healLinksOf(id)
	} else {
		if err := s.control.connect(ctx, id); err != nil {
			return err
		}
		s.renewConnection(command, id)
	}

	s.record.noteExecuted(command, []string{id}, id+" connected")
	s.control.markLive(id, true)
	return nil
}

// healLinksOf heals the links that F has cut at a node. Links that P has cut stay cut.
func (s *nodeSwitcher) healLinksOf(id string) {
	reason := id // as cutAllLinksOf has stored it
	s.proxy.links.Heal(reason)
	s.nodes.forgetCutOff(id)
}

// recordError records a problem if a step of a fault command has ended with an error on some nodes. err may be nil.
func (s *nodeSwitcher) recordError(command testset.Command, ids []string, err error) {
	if err != nil {
		s.record.addNotExecuted(command, ids, err)
	}
}
