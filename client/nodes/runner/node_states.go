package runner

import (
	"cmp"
	"maps"
	"slices"

	"paxbank/client/input/faults"
	"paxbank/client/input/testset"
	"paxbank/client/support/lists"
	"paxbank/internal/topology"
)

// noNode takes the place of a node's id where no particular node is meant.
const noNode = ""

// firstOrNoNode returns the first of some ids, or noNode if there are none.
func firstOrNoNode(ids []string) string { return cmp.Or(ids...) }

// nodeStates knows what the runner has done to each node: which ones are live, killed, frozen or cut off. It makes no
// calls. majorities.go derives from it what each cluster can still do.
type nodeStates struct {
	topology *topology.Topology
	// ids are the ids of all nodes, in the order of the topology.
	ids []string
	// clusterOf maps each node to the position of its cluster in the topology.
	clusterOf map[string]int

	// live has the nodes that the set has not failed. A killed node is not live, but a frozen one is.
	live map[string]bool
	// cutOff has the nodes that the command F has failed by cutting all their links (--fault partition). They are not
	// live.
	cutOff map[string]bool
	// killed and frozen have the nodes that the mid-flight commands Kill and Freeze have stopped.
	killed, frozen map[string]bool
	// exited has the nodes whose process is known to have ended: the killed ones, and those that have crashed.
	exited map[string]bool
	// mayBeBehind has the live nodes that may still lack entries, because they were away.
	mayBeBehind nodesBehind

	// cuts are the links between nodes that the command P has cut.
	cuts faults.Partition
	// neverCallsPeer reports whether a node has never called a peer, and talks to it only on a stream that the peer
	// opened. That matters only if a link is cut in one direction.
	neverCallsPeer func(node, peer string) bool
}

// newNodeStates returns the states at the start of a run, when no node is live.
func newNodeStates(t *topology.Topology, neverCallsPeer func(node, peer string) bool) *nodeStates {
	s := &nodeStates{
		topology:       t,
		clusterOf:      map[string]int{},
		live:           map[string]bool{},
		cutOff:         map[string]bool{},
		killed:         map[string]bool{},
		frozen:         map[string]bool{},
		exited:         map[string]bool{},
		mayBeBehind:    nodesBehind{},
		neverCallsPeer: neverCallsPeer,
	}

	for position, cluster := range t.Clusters {
		for _, node := range cluster.Nodes {
			s.ids = append(s.ids, node.ID)
			s.clusterOf[node.ID] = position
		}
	}
	return s
}

// where returns the ids of the nodes that meet a condition, in the order of the topology.
func (s *nodeStates) where(meets func(id string) bool) []string {
	return lists.Filtered(s.ids, meets)
}

// isLive reports whether the set wants a node to take part in the bank at the moment.
func (s *nodeStates) isLive(id string) bool { return s.live[id] }

// membersOf returns the ids of all nodes of a cluster, live or not.
func (s *nodeStates) membersOf(cluster int) []string {
	return topology.IDs(s.topology.Clusters[cluster].Nodes)
}

func (s *nodeStates) liveIn(cluster int) []string {
	return lists.Filtered(s.membersOf(cluster), s.isLive)
}

// clustersWhere returns the positions of the clusters that meet a condition.
func (s *nodeStates) clustersWhere(meets func(cluster int) bool) (clusters []int) {
	for cluster := range s.topology.Clusters {
		if meets(cluster) {
			clusters = append(clusters, cluster)
		}
	}
	return clusters
}

// clusterID returns the name of the cluster at a position, such as "c1" for 0.
func (s *nodeStates) clusterID(cluster int) string { return s.topology.Clusters[cluster].ID }

// clusterIDs returns the names of the clusters at some positions.
func (s *nodeStates) clusterIDs(clusters ...int) (ids []string) {
	for _, cluster := range clusters {
		ids = append(ids, s.clusterID(cluster))
	}
	return ids
}

func (s *nodeStates) addressOf(id string) string {
	return s.topology.Nodes()[slices.Index(s.ids, id)].Address
}

// changeAddress gives a node another address. It replaces the topology by a copy, because the records of earlier sets
// still point to the old one.
func (s *nodeStates) changeAddress(id, address string) {
	changed := *s.topology
	changed.Clusters = slices.Clone(changed.Clusters)

	cluster := &changed.Clusters[s.clusterOf[id]]
	cluster.Nodes = slices.Clone(cluster.Nodes)
	position := slices.Index(topology.IDs(cluster.Nodes), id)
	cluster.Nodes[position].Address = address

	s.topology = &changed
}

// reset makes all nodes not live, as they are after a reset of the bank. None lacks entries then.
func (s *nodeStates) reset() {
	clear(s.live)
	clear(s.mayBeBehind)
}

// markLive notes that a node is now live or not live. Only a live node counts as behind.
func (s *nodeStates) markLive(id string, live bool) {
	s.live[id] = live
	if !live {
		delete(s.mayBeBehind, id)
	}
}

// markStartedDisconnected notes that a node has a new process, which has not been connected yet. If the node was
// behind, it still is.
func (s *nodeStates) markStartedDisconnected(id string) { s.live[id] = false }

func (s *nodeStates) markExited(id string) { s.exited[id] = true }

func (s *nodeStates) markKilled(id string) {
	s.killed[id] = true
	s.markExited(id)
}

// forgetExit undoes markExited and markKilled.
func (s *nodeStates) forgetExit(id string) {
	delete(s.exited, id)
	delete(s.killed, id)
}

func (s *nodeStates) markFrozen(id string) { s.frozen[id] = true }

func (s *nodeStates) markThawed(id string) { delete(s.frozen, id) }

func (s *nodeStates) markCutOff(id string) { s.cutOff[id] = true }

func (s *nodeStates) forgetCutOff(id string) { delete(s.cutOff, id) }

func (s *nodeStates) markBehind(ids ...string) { s.mayBeBehind.add(ids...) }

func (s *nodeStates) giveUpOn(id string, appliedIndex uint64) {
	s.mayBeBehind.giveUpOn(id, appliedIndex)
}

// noteCommitIn notes that some clusters have committed a transfer. Their nodes no longer count as behind.
func (s *nodeStates) noteCommitIn(clusters []int) {
	maps.DeleteFunc(s.mayBeBehind, func(id string, _ nodeBehind) bool {
		return slices.Contains(clusters, s.clusterOf[id])
	})
}

// changeCuts applies a command P or H to the cut links.
func (s *nodeStates) changeCuts(command *testset.Command) { s.cuts = faults.CutsAfter(s.cuts, command) }

// healAllLinks forgets all cuts. The nodes that were cut off are live again, and may lack entries.
func (s *nodeStates) healAllLinks() {
	s.markNodesOutOfReachAsBehind()
	s.cuts = faults.Partition{}

	for id := range s.cutOff {
		s.live[id] = true
		s.mayBeBehind.add(id)
	}
	clear(s.cutOff)
}

// markNodesOutOfReachAsBehind adds the live nodes that cut links may keep from their leader to mayBeBehind. They miss
// entries now, and can come within reach at any time: by the command H, or because another node becomes the leader.
func (s *nodeStates) markNodesOutOfReachAsBehind() {
	if !s.cuts.None() {
		s.mayBeBehind.add(s.where(s.isLiveButOutOfReach)...)
	}
}
