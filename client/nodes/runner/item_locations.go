package runner

import (
	"maps"
	"slices"
	"sync"

	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

// itemLocations knows which cluster has each item. An item begins in the cluster that the topology gives it, and the
// commands M and PrintReshard move it. The methods may be called concurrently.
type itemLocations struct {
	topology *topology.Topology

	mu sync.RWMutex
	// moved has the items that have moved since the last reset.
	moved map[int64]itemLocation
}

// itemLocation is the cluster of an item that has moved. The version begins at 1, and each move adds 1.
type itemLocation struct {
	cluster int
	version uint32
}

// route lists the clusters that a command needs: one, or two for a move or a transfer across clusters.
type route struct {
	clusters []int
	// exists is false if the command names an item or a cluster that the bank does not have.
	exists bool
}

// first returns the cluster that gets the request. For a transfer, that is the cluster of the sender.
func (r route) first() int { return r.clusters[0] }

// last returns the cluster of the receiver. It is the same as the first if the command needs only one cluster.
func (r route) last() int { return r.clusters[len(r.clusters)-1] }

// clusterOf returns the cluster that has an item now. exists is false if the bank has no such item.
func (l *itemLocations) clusterOf(item int64) (cluster int, exists bool) {
	l.mu.RLock()
	defer l.mu.RUnlock()

	if location, hasMoved := l.moved[item]; hasMoved {
		return location.cluster, true
	}
	return l.topology.Items.Cluster(item)
}

// routeOf returns the clusters that a command needs now.
func (l *itemLocations) routeOf(command *testset.Command) route {
	r := route{exists: true}
	add := func(cluster int, exists bool) {
		r.exists = r.exists && exists
		if !slices.Contains(r.clusters, cluster) {
			r.clusters = append(r.clusters, cluster)
		}
	}

	for _, item := range command.Items() {
		add(l.clusterOf(item))
	}
	if command.Kind == testset.Move {
		destination := l.topology.ClusterIndex(command.Cluster)
		add(destination, destination >= 0)
	}
	return r
}

// kindOf returns what the record calls a command.
func (l *itemLocations) kindOf(command *testset.Command) record.CallKind {
	if command.Kind != testset.Transfer {
		return record.CallKind(command.Kind.String())
	}

	from, _ := l.clusterOf(command.From)
	to, _ := l.clusterOf(command.To)
	if from != to {
		return record.CrossCall
	}
	return record.IntraCall
}

// noteCommitted updates the location of an item after the bank has committed a command, if that command is a move.
func (l *itemLocations) noteCommitted(command *testset.Command) {
	if command.Kind != testset.Move {
		return
	}
	r := l.routeOf(command)
	if !r.exists || r.first() == r.last() {
		return
	}

	l.mu.Lock()
	defer l.mu.Unlock()

	if l.moved == nil {
		l.moved = map[int64]itemLocation{}
	}
	version := max(l.moved[command.Item].version, 1)
	l.moved[command.Item] = itemLocation{cluster: r.last(), version: version + 1}
}

// reset puts every item back into its first cluster.
func (l *itemLocations) reset() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.moved = nil
}

// movedItems returns the items that have moved since the last reset, in ascending order, as the call Plan takes them.
func (l *itemLocations) movedItems() (owners []*pb.ItemOwner) {
	l.mu.RLock()
	defer l.mu.RUnlock()

	for _, item := range slices.Sorted(maps.Keys(l.moved)) {
		location := l.moved[item]
		cluster := l.topology.Clusters[location.cluster].ID
		owners = append(owners, &pb.ItemOwner{Item: item, Cluster: cluster, ItemVersion: location.version})
	}
	return owners
}

// itemsAwayFromHome maps each item that is not in its first cluster to the name of the cluster that has it now. It
// returns nil if there are none.
func (l *itemLocations) itemsAwayFromHome() map[int64]string {
	away := map[int64]string{}
	for _, owner := range l.movedItems() {
		home, _ := l.topology.Items.Cluster(owner.Item)
		if owner.Cluster != l.topology.Clusters[home].ID {
			away[owner.Item] = owner.Cluster
		}
	}

	if len(away) == 0 {
		return nil
	}
	return away
}

// namedIn returns, for each cluster, the items that the commands of a set name or that its PrintReshard has moved.
func (l *itemLocations) namedIn(set *record.Set) [][]int64 {
	byCluster := make([][]int64, len(l.topology.Clusters))
	seen := map[int64]bool{}
	add := func(item int64) {
		cluster, exists := l.clusterOf(item)
		if exists && !seen[item] {
			seen[item] = true
			byCluster[cluster] = append(byCluster[cluster], item)
		}
	}

	for _, command := range set.Set.Commands {
		for _, item := range command.Items() {
			add(item)
		}
	}
	for _, reshard := range set.Reshards {
		for _, move := range reshard.Moves {
			add(move.Command.Item)
		}
	}
	return byCluster
}

// countCommandsByItem returns, for each item, how many of the commands name it.
func countCommandsByItem(commands []testset.Command) map[int64]int {
	counts := map[int64]int{}
	for i := range commands {
		for _, item := range commands[i].Items() {
			counts[item]++
		}
	}
	return counts
}

// movesItems reports whether one of the commands is M or PrintReshard.
func movesItems(commands []testset.Command) bool {
	return slices.ContainsFunc(commands, func(c testset.Command) bool { return c.Kind.MovesItems() })
}
