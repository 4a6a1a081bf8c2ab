package runner

import (
	"context"
	"slices"

	"paxbank/client/internal/nodes/timeouts"
	pb "paxbank/proto/paxbank/v1"
)

// leaderlessClusters finds the clusters for which waiting is a waste of time. All of this holds for such a cluster:
//
//   - The bank has already failed another set, so no verdict depends on a longer wait.
//   - The cluster has a majority, but has elected no leader during a whole wait.
//   - It has executed no command since, and still has no leader.
//
// Waits and requests that need such a cluster are cut short. They get their full time again as soon as it has a leader.
// The methods may be called concurrently.
type leaderlessClusters struct {
	nodes   *nodeStates  // which nodes are live, and which clusters have a majority
	control *nodeControl // configures, connects and queries the nodes
	limits  *waitLimits  // how long waits may last, given how earlier ones have ended
}

// includeAny reports whether paxbank has given up on the election in one of the given clusters. That is so if the bank
// has already failed another set, and the cluster has a majority, has let a wait for its leader time out, and still has
// no leader when its nodes are asked now.
func (l *leaderlessClusters) includeAny(ctx context.Context, clusters ...int) bool {
	return slices.ContainsFunc(clusters, func(cluster int) bool {
		if !l.limits.current().GivesUpOnElection(cluster) || !l.nodes.hasMajority(cluster) {
			return false
		}

		ctx, cancel := context.WithTimeout(ctx, timeouts.ShortWait)
		defer cancel()

		statuses := l.control.statuses(ctx, l.nodes.liveIn(cluster))
		return !slices.ContainsFunc(statuses, isReadyLeader)
	})
}

// exist reports whether paxbank has given up on the election in any cluster. That is so if the bank has already failed
// another set, and a cluster with a majority has let a wait for its leader time out, and still has no leader when its
// nodes are asked now.
func (l *leaderlessClusters) exist(ctx context.Context) bool {
	return l.includeAny(ctx, l.nodes.clustersWithMajority()...)
}

// isReadyLeader reports whether a node says that it leads its cluster and takes requests. status may be nil.
func isReadyLeader(status *pb.StatusReply) bool { return status.GetReady() }
