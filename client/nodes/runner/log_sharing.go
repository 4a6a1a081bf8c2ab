package runner

import (
	"slices"

	"paxbank/client/record"
)

// shareEqualLogs saves memory in a long set, by letting the nodes of a cluster share one copy of a log on which they
// agree. They may have made checkpoints at different indexes, so one log may be only the end of another.
func shareEqualLogs(nodes []record.Node) {
	for i := range nodes {
		node := &nodes[i]
		for j := range nodes {
			other := &nodes[j]
			arePeers := i != j && node.Cluster == other.Cluster
			if arePeers && len(node.Log) > maxCommandsOfShortSet {
				node.Log = shareEnd(other.Log, node.Log)
				node.Statuses = shareEnd(other.Statuses, node.Statuses)
			}
		}
	}
}

// shareEnd returns a slice that is equal to rows. If longer ends with the same rows, the result uses longer's memory.
func shareEnd[Row comparable](longer, rows []Row) []Row {
	if len(rows) == 0 || len(rows) > len(longer) {
		return rows
	}

	end := longer[len(longer)-len(rows):]
	if !slices.Equal(end, rows) {
		return rows
	}
	return slices.Clip(end)
}
