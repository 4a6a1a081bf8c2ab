package runner

import (
	"context"
	"slices"

	"paxbank/client/internal/judge/lists"
	pb "paxbank/proto/paxbank/v1"
)

// lockTables has, by cluster, the items that its leader lists as locked.
type lockTables map[int][]int64

// lockTables asks the leaders of some clusters for their locks. A cluster gets no entry if it has no leader, or does
// not offer the optional call Locks.
func (c *nodeControl) lockTables(ctx context.Context, clusters []int) lockTables {
	tables := lockTables{}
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

// reportsLock reports whether one of some nodes counts a lock in its status now.
func (c *nodeControl) reportsLock(ctx context.Context, ids []string) bool {
	return slices.ContainsFunc(c.statuses(ctx, ids), func(status *pb.StatusReply) bool { return status.GetLocks() > 0 })
}
