package transcript

import (
	"slices"

	"paxbank/client/record"
	"paxbank/client/support/lists"
	"paxbank/internal/topology"
)

// This file reads replicas that have no names. A console may print an item once for each node of its cluster:
//
//	21 has balance: 10
//	21 has balance: 6
//	21 has balance: 6
//
// The lines are given to the nodes in their order, and are then judged like those of any console. A console may also
// print them as the answers arrive. So if that order fails the set, read_orders.go looks for another.

// nameReplicas gives the unnamed balances of an item to the nodes of its cluster, if there is one for each node, or for
// each live node. If all were printed several times, the last ones count. With any other number of lines nobody knows
// whose they are, so they count only if they agree.
func (f *findings) nameReplicas() {
	unnamed := map[int64][]*foundBalance{}
	for i := range f.all {
		if b := &f.all[i]; b.printed.Node == "" {
			unnamed[b.printed.Item] = append(unnamed[b.printed.Item], b)
		}
	}

	for item, lines := range unnamed {
		cluster := nodesOf(f.names.bank, item)
		nodes := cluster
		if len(lines)%len(nodes) != 0 {
			nodes = lists.Filtered(cluster, f.names.atEnd.Live)
		}
		oneForEach := len(nodes) >= 2 && len(lines)%len(nodes) == 0

		switch {
		case oneForEach && f.mayBeReplicas(lines[len(lines)-len(nodes):], len(cluster)):
			for i, b := range lines {
				b.printed.Node, b.printed.ByPosition, b.mixed = nodes[i%len(nodes)], true, false
			}
		case len(lines) > 1 && len(lines) < len(cluster) && f.mayBeReplicas(lines, len(cluster)):
			last := lines[len(lines)-1]
			last.mixed = !lists.All(lines, func(b *foundBalance) bool { return b.printed.Balance == last.printed.Balance })
		}
	}
}

// mayBeReplicas reports whether some balances of an item are alike, and of one moment. What a program prints without a
// question may follow the item through the set, so there they have to stand within as many lines as the cluster has
// nodes.
func (f *findings) mayBeReplicas(lines []*foundBalance, clusterSize int) bool {
	first, last := lines[0], lines[len(lines)-1]
	isAnswer := f.part.Asked && !slices.ContainsFunc(f.console.Ask, Command.Unasked)
	standTogether := last.printed.Line-first.printed.Line < clusterSize
	return (isAnswer || standTogether) && lists.All(lines, func(b *foundBalance) bool { return b.linePattern() == first.linePattern() })
}

func nodesOf(bank *topology.Topology, item int64) []string {
	owner, _ := bank.Items.Cluster(item)
	return topology.IDs(bank.Clusters[owner].Nodes)
}

// differingReplicas returns, by item, the balances that were named by their position and are not all equal. They are
// in the order of their nodes.
func (s *sheet) differingReplicas() map[int64][]record.Printed {
	differing := map[int64][]record.Printed{}
	for item := range s.byPosition {
		var lines []record.Printed
		for _, node := range nodesOf(s.names.bank, item) {
			if b, isRead := s.balances[place{node, item}]; isRead {
				lines = append(lines, b)
			}
		}
		if slices.ContainsFunc(lines, func(b record.Printed) bool { return b.Balance != lines[0].Balance }) {
			differing[item] = lines
		}
	}
	return differing
}
