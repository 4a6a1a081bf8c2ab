package waiting

import (
	"fmt"

	pb "paxbank/proto/paxbank/v1"
)

// CaughtUp reports whether a node knows its leader, and has applied what any node of its cluster has committed.
// The leader alone does not tell: a node that comes back may still take itself for the leader.
func CaughtUp(node, leader *pb.StatusReply, cluster []*pb.StatusReply) bool {
	var committed uint64
	for _, other := range cluster {
		committed = max(committed, other.GetCommitIndex())
	}
	follows := node.GetLeader() == leader.GetNodeId() || node.GetReady()
	return follows && node.GetAppliedIndex() >= committed
}

// Behind names what a node of a cluster has yet to apply, or returns "" if both have applied all that is committed.
func Behind(cluster string, node, other *pb.StatusReply) string {
	if node.GetAppliedIndex() == other.GetAppliedIndex() && node.GetAppliedIndex() == node.GetCommitIndex() {
		return ""
	}
	if node.GetAppliedIndex() > other.GetAppliedIndex() {
		node, other = other, node
	}
	return fmt.Sprintf("node %s to apply all entries of %s (applied %d, committed %d; %s applied %d)", node.GetNodeId(), cluster,
		node.GetAppliedIndex(), node.GetCommitIndex(), other.GetNodeId(), other.GetAppliedIndex())
}

// SteppedDown reports whether a node has noticed that its cluster has no majority. From then on it refuses requests without
// a delay. A node that does not implement Status.quorum reports false for it.
func SteppedDown(node *pb.StatusReply) bool {
	return !node.GetReady() && node.GetLeader() == "" && !node.GetQuorum()
}
