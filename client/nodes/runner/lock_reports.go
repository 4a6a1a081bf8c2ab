package runner

import (
	"context"
	"slices"
	"time"

	"paxbank/client/nodes/readiness"
	"paxbank/client/support/lists"
	pb "paxbank/proto/paxbank/v1"
)

// This file asks the bank for its locks. Both ways to show them are optional: the call Locks, and a count in Status.

// lockTables has, by cluster, the items that its leader lists as locked.
type lockTables map[int][]int64

// lockTables asks the leaders of some clusters for their locks. A cluster gets no entry if it has no leader, or does
// not offer the call.
func (c *nodeControl) lockTables(ctx context.Context, clusters []int) lockTables {
	tables := lockTables{}
	if c.connections.Support("Locks", c.nodes.ids).Unimplemented != nil {
		return tables
	}

	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()

	for _, cluster := range clusters {
		leader := c.leaderOf(ctx, cluster)
		if leader == "" {
			continue
		}
		if reply, err := c.connections.Inspect(leader).Locks(ctx, &pb.LocksRequest{}); err == nil {
			tables[cluster] = lists.Map(reply.GetLocks(), (*pb.LocksReply_Lock).GetItem)
		}
	}
	return tables
}

// mayList reports whether an item is listed as locked, or its cluster has no table.
func (t lockTables) mayList(items *itemLocations, item int64) bool {
	cluster, _ := items.clusterOf(item)
	locked, hasTable := t[cluster]
	return !hasTable || slices.Contains(locked, item)
}

// countsNoLock reports whether the bank is known to count its locks, and the nodes of some clusters count none now.
func (c *nodeControl) countsNoLock(ctx context.Context, clusters []int) bool {
	isFree := func(status *pb.StatusReply) bool { return status != nil && status.GetLocks() == 0 }
	return c.bank.CountsLocks.Load() && lists.All(c.statuses(ctx, c.nodes.nodesWithMajority(clusters...)), isFree)
}

// firstLockPoll is short, since a transfer may hold its lock for only a millisecond.
const firstLockPoll = 250 * time.Microsecond

// watchForLock polls a cluster at growing intervals, until the bank has counted a lock or the context ends. A count of
// 0 looks like a missing one, so only a poll during a transfer shows whether the bank counts.
func (c *nodeControl) watchForLock(ctx context.Context, cluster int) {
	for pause := firstLockPoll; !c.bank.CountsLocks.Load() && readiness.Pause(ctx, pause); pause *= 2 {
		nodes, leader := c.nodes.nodesWithMajority(cluster), c.session.Leader(cluster)

		// Followers are spared if possible. One that passes the poll on to its leader would seem to replicate the transfer.
		leaderHasAnswered := slices.Contains(nodes, leader) && c.statuses(ctx, []string{leader})[0].GetReady()
		if !leaderHasAnswered {
			c.statuses(ctx, nodes)
		}
	}
}
