package runner

import (
	"slices"

	"paxbank/client/input/faults"
	"paxbank/client/support/lists"
	"paxbank/internal/topology"
)

// This file says what a cluster can still do, given its live nodes and its cut links.
//
// Without cut links it is simple: a cluster works if more than half of its nodes are live. With cut links, a node "has
// a majority" if its links to more than half of the nodes work in both directions, itself included. Any such node may
// become the leader. So a node is sure to hear what is committed only if all of them reach it.
//
// A cluster is partly cut if its nodes do not simply fall into groups without links between them. Textbook Multi-Paxos
// and Raft promise no progress then.
//
// P(a | b) cuts the links between a and b, and P(a > b) only keeps a from calling b. Take the live cluster n1, n2, n3:
//
//	cut               nodes with a majority   reached by all of these   partly cut
//	none              n1 n2 n3                n1 n2 n3                  no
//	P(n1 | n2, n3)    n2 n3                   n2 n3                     no: it is as if n1 had failed
//	P(n1 | n2)        n1 n2 n3                n3                        yes: if n1 leads, n2 hears nothing
//	P(n1 | n2 | n3)   none                    none                      no
//	P(n2, n3 > n1)    n2 n3                   n2 n3                     yes: n1 can still call, and may go on leading

// connectivityOf returns the nodes of a cluster, and which of them reach a majority over the links that are
// not cut. Only the nodes for which works is true take part. The result names each node by its position in members.
func (s *nodeStates) connectivityOf(
	cluster int, works func(id string) bool,
) (members []string, connectivity faults.View) {
	members = s.membersOf(cluster)
	connectivity = s.cuts.Look(members, func(position int) bool { return works(members[position]) })
	return members, connectivity
}

// nodesWithMajority returns the live nodes of some clusters that have working links to a majority of their own cluster,
// themselves included.
func (s *nodeStates) nodesWithMajority(clusters ...int) (ids []string) {
	for _, cluster := range clusters {
		members, connectivity := s.connectivityOf(cluster, s.isLive)
		withMajority := connectivity.Hubs
		for _, position := range withMajority {
			ids = append(ids, members[position])
		}
	}
	return ids
}

// hasMajority reports whether some live node of a cluster reaches a majority of the cluster's nodes.
func (s *nodeStates) hasMajority(cluster int) bool {
	return len(s.nodesWithMajority(cluster)) > 0
}

// clustersWithMajority returns the positions of the clusters that have a majority.
func (s *nodeStates) clustersWithMajority() []int { return s.clustersWhere(s.hasMajority) }

func (s *nodeStates) allHaveMajority() bool {
	return len(s.clustersWithMajority()) == len(s.topology.Clusters)
}

// isPartlyCut reports whether some node of a cluster reaches only some of the nodes that work together, or reaches
// them in only one direction.
func (s *nodeStates) isPartlyCut(cluster int) bool {
	_, connectivity := s.connectivityOf(cluster, s.isLive)
	fallsIntoSeparateGroups := connectivity.Whole
	return !fallsIntoSeparateGroups
}

// mustMakeProgress reports whether a cluster has a majority, and is not partly cut.
func (s *nodeStates) mustMakeProgress(cluster int) bool {
	return s.hasMajority(cluster) && !s.isPartlyCut(cluster)
}

// nodesInReachOfLeader returns the live nodes of a cluster that every node with a majority reaches. A node reaches
// itself. Each of them has to apply what the cluster commits.
func (s *nodeStates) nodesInReachOfLeader(cluster int) []string {
	members, connectivity := s.connectivityOf(cluster, s.isLive)
	return lists.Filtered(members, func(id string) bool {
		isReachedByAllLeaders := connectivity.Roles[slices.Index(members, id)] == faults.Member
		return s.live[id] && isReachedByAllLeaders
	})
}

// isInReachOfLeader reports whether a node is live, and has to apply what its cluster commits.
func (s *nodeStates) isInReachOfLeader(id string) bool {
	return slices.Contains(s.nodesInReachOfLeader(s.clusterOf[id]), id)
}

// isLiveButOutOfReach reports whether a node is live, but may not hear what its cluster commits.
func (s *nodeStates) isLiveButOutOfReach(id string) bool {
	return s.live[id] && !s.isInReachOfLeader(id)
}

// possibleLeaders returns the nodes that may lead a cluster, or nil if the cluster has no majority.
//
// After P(n2, n3 > n1), n2 and n3 cannot call n1. But n1 can call them and gets their answers. So n1 may stay the
// leader, although its links do not work in both directions.
func (s *nodeStates) possibleLeaders(cluster int) []string {
	withMajority := s.nodesWithMajority(cluster)
	if withMajority == nil || s.cuts.None() {
		return withMajority
	}

	live := s.liveIn(cluster)
	half := len(s.membersOf(cluster)) / 2
	return lists.Filtered(live, func(leader string) bool {
		reached := lists.Filtered(live, func(peer string) bool { return s.canSend(leader, peer) })
		return len(reached) > half
	})
}

// canSend reports whether a node's messages get to a peer. That can be so even if the node cannot call the peer: it may
// send on a stream that the peer has opened.
func (s *nodeStates) canSend(node, peer string) bool {
	if !s.cuts.Cut(node, peer) {
		return true
	}

	// Some banks use one stream in both directions for each pair of nodes. If a node has never called its peer, assume
	// that it sends on the stream that the peer has opened.
	peerCanCall := !s.cuts.Cut(peer, node)
	return peerCanCall && s.neverCallsPeer(node, peer)
}

// areApart reports whether a link is cut between a possible leader of one cluster and a possible leader of the other.
// Cuts at other nodes do not count.
func (s *nodeStates) areApart(cluster, other int) bool {
	if s.cuts.None() {
		return false
	}

	possibleLeadersOf := func(cluster int) *topology.Cluster {
		leaders := s.possibleLeaders(cluster)
		mayLead := func(node topology.Node) bool { return slices.Contains(leaders, node.ID) }
		return &topology.Cluster{Nodes: lists.Filtered(s.topology.Clusters[cluster].Nodes, mayLead)}
	}
	return s.cuts.Apart(possibleLeadersOf(cluster), possibleLeadersOf(other))
}

// nodesThatClientsShouldAsk returns the live nodes that clients should ask: all but those that cut links separate from
// the majority.
func (s *nodeStates) nodesThatClientsShouldAsk() []string {
	if s.cuts.None() {
		return s.where(s.isLive) // the session finds out by itself whether they are a majority
	}

	return s.where(func(id string) bool {
		members, connectivity := s.connectivityOf(s.clusterOf[id], s.isLive)
		isCutOff := connectivity.Roles[slices.Index(members, id)] == faults.Apart
		return s.live[id] && !isCutOff
	})
}

// canExecute reports whether all clusters on a command's route have a majority, and these majorities reach each other.
func (s *nodeStates) canExecute(r route) bool {
	lacksMajority := func(cluster int) bool { return !s.hasMajority(cluster) }
	if !r.exists || slices.ContainsFunc(r.clusters, lacksMajority) {
		return false
	}
	return !s.areApart(r.first(), r.last())
}

// mustExecute reports whether a correct bank has to execute a command that needs the clusters of r. It has to if each
// of them has a majority, these majorities reach each other, and none is partly cut.
func (s *nodeStates) mustExecute(r route) bool {
	return s.canExecute(r) && !slices.ContainsFunc(r.clusters, s.isPartlyCut)
}
