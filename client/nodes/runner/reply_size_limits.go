package runner

import (
	"paxbank/client/input/testset"
	"paxbank/client/nodes/session"
)

// The bytes of memory that a node's answers about its state may use after a set. They are generous: a log entry takes
// about 500 bytes, and the reference server has two entries and a status row for a transfer across clusters. Other
// banks may log more for each attempt, and may list items that have not changed.
const (
	bytesPerNode    = 256 << 10
	bytesPerCommand = 4 << 10
	bytesPerItem    = 64

	// maxCountedItems is the most items of one cluster that add to the limit. A node should list only changed items.
	maxCountedItems = 100_000
	// maxBytesOfAllNodes limits the sum of bytesPerNode in a bank with very many nodes.
	maxBytesOfAllNodes = 64 << 20
)

// replySizeLimits limits the size of each node's answers about its state, so that a faulty node cannot use up paxbank's
// memory. The limit grows with the number of commands that the node's cluster has had to log.
type replySizeLimits struct {
	// keepsLogs says that there is no reset between sets, so the logs also have the commands of earlier sets.
	keepsLogs   bool
	connections *session.Nodes
	nodes       *nodeStates

	// loggedCommands counts, by cluster, the commands that the logs may hold.
	loggedCommands map[int]int64
}

// allowRepliesFor sets, for every node, how many bytes paxbank accepts in its replies. The limit is a base amount, plus
// an amount for each item of the node's cluster and for each command that its log may hold after the given commands.
func (l *replySizeLimits) allowRepliesFor(commands []testset.Command, items *itemLocations) {
	if !l.keepsLogs || l.loggedCommands == nil {
		l.loggedCommands = map[int]int64{}
	}
	itemsMove := len(items.movedItems()) > 0 || movesItems(commands)
	l.countCommands(commands, itemsMove)

	itemCounts := l.nodes.topology.ClusterSizes()
	perNode := min(bytesPerNode, maxBytesOfAllNodes/int64(len(l.nodes.ids)))

	for _, id := range l.nodes.ids {
		cluster := l.nodes.clusterOf[id]
		forCommands := l.loggedCommands[cluster] * bytesPerCommand
		forItems := min(itemCounts[cluster], maxCountedItems) * bytesPerItem
		l.connections.Grant(id, perNode+forCommands+forItems)
	}
}

// countCommands adds to each cluster's count of commands that its log may hold, which sets the size limit for its
// replies. A command counts in each cluster that has one of its items at the start. If items move, any cluster may get
// any command, so every cluster also counts all commands twice.
func (l *replySizeLimits) countCommands(commands []testset.Command, itemsMove bool) {
	if itemsMove {
		for cluster := range l.nodes.topology.Clusters {
			l.loggedCommands[cluster] += int64(2 * len(commands))
		}
	}

	for i := range commands {
		countedCluster := -1 // a transfer within one cluster counts once
		for _, item := range commands[i].Items() {
			cluster, exists := l.nodes.topology.Items.Cluster(item)
			if exists && cluster != countedCluster {
				l.loggedCommands[cluster]++
				countedCluster = cluster
			}
		}
	}
}
