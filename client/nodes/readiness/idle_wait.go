package readiness

import (
	"fmt"

	pb "paxbank/proto/paxbank/v1"
)

// This file has conditions on the status of nodes, for which the commands run, bench and doctor all wait.

// CaughtUp reports whether a node knows its leader, and has applied all that any node of its cluster has committed.
// cluster has the statuses of all these nodes.
func CaughtUp(node, leader *pb.StatusReply, cluster []*pb.StatusReply) bool {
	// The leader's index alone is not enough, because a node that comes back may still take itself for the leader.
	var committed uint64
	for _, member := range cluster {
		committed = max(committed, member.GetCommitIndex())
	}

	knowsLeader := node.GetLeader() == leader.GetNodeId() || node.GetReady() // a ready node is the leader itself
	return knowsLeader && node.GetAppliedIndex() >= committed
}

// Behind compares two nodes of a cluster. It returns "" if they have applied the same entries, and the first has
// applied all that it knows to be committed. Otherwise it names the node that is behind, in words that complete
// "waiting for".
func Behind(cluster string, node, other *pb.StatusReply) string {
	if node.GetAppliedIndex() == other.GetAppliedIndex() && node.GetAppliedIndex() == node.GetCommitIndex() {
		return ""
	}

	behind := node
	ahead := other
	if node.GetAppliedIndex() > other.GetAppliedIndex() {
		behind = other
		ahead = node
	}

	return fmt.Sprintf("node %s to apply all entries of %s (applied %d, committed %d; %s applied %d)",
		behind.GetNodeId(), cluster, behind.GetAppliedIndex(), behind.GetCommitIndex(),
		ahead.GetNodeId(), ahead.GetAppliedIndex())
}

// SteppedDown reports whether a node has noticed that its cluster has no majority. From then on it refuses requests at
// once.
func SteppedDown(node *pb.StatusReply) bool {
	// A node that does not fill the optional field "quorum" reports false for it, and passes that part of the test.
	return !node.GetReady() && node.GetLeader() == "" && !node.GetQuorum()
}
