package transcript

import (
	"maps"
	"slices"

	"paxbank/client/judge/oracle"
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
// print them as the answers arrive. So if that order fails the set, the lines go to the nodes that can have them.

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

// rearranged returns what was read, with the differing unnamed replicas on the nodes that they fit best.
func (r *Reading) rearranged() Shown {
	shown, bank := r.shown, r.Record.Topology
	balances := lists.Filtered(shown.Balances, func(b record.Printed) bool { return shown.differing[b.Item] == nil })
	for _, item := range slices.Sorted(maps.Keys(shown.differing)) {
		// If LF leaves open which node is down, one choice is as good as another, as long as all items share it.
		owner, _ := bank.Items.Cluster(item)
		isLive := map[string]bool{}
		for _, replica := range r.predicted.Scenarios(owner)[0].Replicas {
			isLive[replica.ID] = replica.Live
		}
		balances = append(balances, bestOrder(shown.differing[item], isLive, r.predicted)...)
	}

	slices.SortFunc(balances, func(a, b record.Printed) int { return a.Compare(&b) })
	shown.Balances = withoutErrorValues(balances, &r.Record.Set)
	return shown
}

// bestOrder exchanges the nodes of two of an item's balances for as long as they then fit better.
func bestOrder(lines []record.Printed, isLive map[string]bool, predicted *oracle.Expectation) []record.Printed {
	now := misfit(lines, isLive, predicted)
	for i := range lines {
		for k := range i {
			other := slices.Clone(lines)
			other[i].Node, other[k].Node = lines[k].Node, lines[i].Node
			if misfit(other, isLive, predicted) < now {
				return bestOrder(other, isLive, predicted)
			}
		}
	}
	return lines
}

// misfit says how badly the balances of an item fit their nodes. One that its node cannot have weighs more than all
// differences between live nodes, which may only lag.
func misfit(lines []record.Printed, isLive map[string]bool, predicted *oracle.Expectation) int {
	impossible, onLiveNodes := 0, map[int64]bool{}
	for _, b := range lines {
		allowed, known := predicted.Balance(b.Node, b.Item)
		mayBeNoAnswer := !isLive[b.Node] && b.Balance <= 0 // see withoutErrorValues
		if known && !allowed.Contains(b.Balance) && !mayBeNoAnswer {
			impossible++
		}
		if isLive[b.Node] {
			onLiveNodes[b.Balance] = true
		}
	}
	return impossible*len(lines) + len(onLiveNodes)
}
