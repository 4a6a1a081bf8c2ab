package runner

import (
	"slices"

	"paxbank/client/support/lists"
)

// responsiveNodes knows which live nodes are worth waiting for. A node is not, if its process has ended or if it has
// given no status during a whole wait. Both are in the record already, and every further wait would only time out.
type responsiveNodes struct {
	nodes  *nodeStates
	limits *waitLimits
}

// includes reports whether a node is live, and can be expected to answer.
func (r *responsiveNodes) includes(id string) bool {
	isUnresponsive := slices.Contains(r.limits.history().UnresponsiveNodes(), id)
	return r.nodes.live[id] && !r.nodes.exited[id] && !isUnresponsive
}

// inCluster returns the live nodes of a cluster that can be expected to answer.
func (r *responsiveNodes) inCluster(cluster int) []string {
	return lists.Filtered(r.nodes.membersOf(cluster), r.includes)
}

// notFrozen returns the live nodes of all clusters that can be expected to answer, without those that Freeze has
// stopped.
func (r *responsiveNodes) notFrozen() []string {
	return r.nodes.where(func(id string) bool { return r.includes(id) && !r.nodes.frozen[id] })
}

// formMajorityIn reports whether a cluster has a majority if only the nodes count that can be expected to answer.
func (r *responsiveNodes) formMajorityIn(cluster int) bool {
	_, connectivity := r.nodes.connectivityOf(cluster, r.includes)
	nodesWithMajority := connectivity.Hubs
	return len(nodesWithMajority) > 0
}
