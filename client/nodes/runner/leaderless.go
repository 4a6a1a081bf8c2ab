package runner

import (
	"context"
	"slices"

	"paxbank/client/nodes/progress"
	pb "paxbank/proto/paxbank/v1"
)

// leaderlessClusters finds the clusters on whose election the runner has given up. If a student's election never ends,
// every wait of every later set would otherwise run into its full time limit. The runner gives up on
// a cluster while all of this holds:
//
//   - The bank has already failed another set, so no verdict depends on a longer wait.
//   - The cluster has a majority, but has elected no leader during a whole wait.
//   - The cluster has executed no command since, and still has no leader.
//
// Waits are then cut short, until the cluster has a leader. Commands always get their full deadline.
// The methods may be called concurrently.
type leaderlessClusters struct {
	nodes   *nodeStates
	control *nodeControl
	limits  *waitLimits
}

// anyIsStillLeaderless reports whether some cluster on whose election the runner has given up still has no leader. It
// asks the nodes of such a cluster for their status, because a leader may have appeared meanwhile.
func (l *leaderlessClusters) anyIsStillLeaderless(ctx context.Context) bool {
	return slices.ContainsFunc(l.nodes.clustersWithMajority(), func(cluster int) bool {
		if !l.limits.current().GivesUpOnElection(cluster) {
			return false
		}

		ctx, cancel := context.WithTimeout(ctx, progress.ShortWait)
		defer cancel()

		statuses := l.control.statuses(ctx, l.nodes.liveIn(cluster))
		return !slices.ContainsFunc(statuses, isReadyLeader)
	})
}

// isReadyLeader reports whether a node says that it leads its cluster and takes requests. status may be nil.
func isReadyLeader(status *pb.StatusReply) bool { return status.GetReady() }
