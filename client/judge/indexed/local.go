package indexed

import "paxbank/internal/topology"

// ServerOf returns the server of an item's client, in a course with local execution: the first item belongs to the
// first node, and so on. It returns "" unless the bank has one cluster, with a node for the item.
func ServerOf(bank *topology.Topology, item int64) string {
	_, exists := bank.Items.Cluster(item)
	nodes := bank.Clusters[0].Nodes
	position := item - bank.Items.Ranges[0].First
	if !exists || len(bank.Clusters) != 1 || position >= int64(len(nodes)) {
		return ""
	}
	return nodes[position].ID
}
