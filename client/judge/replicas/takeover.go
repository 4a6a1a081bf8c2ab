package replicas

import (
	"maps"
	"slices"

	"paxbank/client/judge/indexed"
	"paxbank/client/judge/states"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// A run consists of test sets, and may keep the balances of the items from one set to the next. This file takes the
// results of a finished set over into the History, from which the next set starts.
//
// Normally the next set starts from what the committed transfers give. But a mistake should fail only one set. Suppose
// that item 1 should end with 7, and all three nodes show 4. The next set then starts from 4. If only n3 shows 4,
// the next set starts from 7, and remembers that n3 has the item wrong.

// takeOver advances the history to the end of a set: it adds the set's commits, and notes the state of each node.
// gaveUp is true if a search has run out of steps, so that a commit or a mistake may have been overlooked.
func (h *History) takeOver(set *record.Set) (gaveUp bool) {
	p := Follow(indexed.New(set))

	h.balances = map[int64]int64{}
	for _, item := range p.items() {
		if _, exists := p.index.OwnerAtEnd(item); exists {
			h.balances[item] = set.StartBalance(item)
		}
	}
	addCommits(set, h.balances, set.Carried)
	addCommits(set, h.balances, set.Calls)

	h.undecided = possiblyUndecided(p)
	h.provedCommitted = provedByBalances(p)
	h.past.add(p)

	previous := h.nodes
	h.nodes = map[string]*nodeAfterSet{}
	for cluster, nodes := range p.index.NodesOfCluster {
		mistaken, sources := findMistakes(p, cluster)
		if sources != nil {
			h.adoptBalances(p.index, cluster, sources)
		}
		for _, node := range nodes {
			h.nodes[node.ID] = h.describeNode(p, node, previous[node.ID], slices.Contains(mistaken, node))
		}
	}
	return p.SearchGaveUp()
}

// findMistakes returns two lists of a cluster's nodes:
//   - mistaken has the nodes whose balances no execution gives, or that have lost a commit.
//   - sources has the nodes whose balances the next set starts from. It is nil unless the cluster as a whole is wrong.
func findMistakes(p *Progression, cluster int) (mistaken, sources []*record.Node) {
	mistaken = lists.Filtered(p.index.NodesOfCluster[cluster], func(node *record.Node) bool {
		return node.Complete() && hasImpossibleState(p, node)
	})
	sources = sourcesIfClusterIsWrong(p, cluster, mistaken)

	if loss := p.FindLostCommit(cluster); loss != nil {
		mistaken = lists.Including(mistaken, loss.Nodes[0])
		if sources == nil && loss.Reason == Acknowledged { // no node has the commit any more
			sources = loss.Nodes[:1]
		}
	}
	return mistaken, sources
}

// hasImpossibleState reports whether neither this set nor an earlier one can explain the final balances of a node.
func hasImpossibleState(p *Progression, node *record.Node) bool {
	demands := demandsUnderAnyRules(p, node)
	mayBeFromEarlierSet := p.AsStateOfEarlierSet(node, demands) != states.Impossible
	return !mayBeFromEarlierSet && !p.CanExplain(p.ChangesOf(node, demands))
}

// sourcesIfClusterIsWrong returns the nodes from which the next set takes the balances of a cluster that is wrong as a
// whole. That is so if most of its nodes are mistaken, including all current nodes, which had to be up to date. It
// returns nil for any other cluster.
func sourcesIfClusterIsWrong(p *Progression, cluster int, mistaken []*record.Node) []*record.Node {
	nodes := p.index.NodesOfCluster[cluster]
	current := lists.Filtered(nodes, func(node *record.Node) bool { return mustBeCurrent(p, node) })

	mostAreMistaken := 2*len(mistaken) > lists.Count(nodes, (*record.Node).Complete)
	allCurrentAreMistaken := len(lists.Intersection(current, mistaken)) == len(current)
	if !mostAreMistaken || !allCurrentAreMistaken {
		return nil
	}

	sources := current
	if len(current) == 0 {
		sources = mistaken
	}

	// After a wait that was cut short, balances that are merely behind are no mistake of the cluster.
	mayOnlyBeSlow := func(node *record.Node) bool {
		return !hadEnoughTime(p.index.Set) && p.CanExplain(p.ChangesOf(node, Demands{MayBePrepared: anyTransfer}))
	}
	if slices.ContainsFunc(sources, mayOnlyBeSlow) {
		return nil
	}
	return sources
}

// adoptBalances replaces the balances of a cluster's items by what some of its nodes show.
func (h *History) adoptBalances(index *indexed.Index, cluster int, sources []*record.Node) {
	h.past.unexplained = lists.Including(h.past.unexplained, cluster)
	for item, right := range h.balances {
		if owner, _ := index.OwnerAtEnd(item); owner == cluster {
			h.balances[item] = electBalance(index, sources, item, right)
		}
	}
}

// electBalance returns the right balance of an item if one of the nodes has that balance. Otherwise it returns the
// balance that most of them have.
func electBalance(index *indexed.Index, nodes []*record.Node, item, right int64) int64 {
	votes := map[int64]int{}
	winner := right
	for _, node := range nodes {
		balance := index.Balance(node, item)
		if balance == right {
			return right
		}

		votes[balance]++
		if votes[balance] > votes[winner] {
			winner = balance
		}
	}
	return winner
}

// describeNode returns what the next set needs to know of a node. previous is what was known after the set before, or
// nil. If the node is mistaken, every balance in which it differs from its cluster counts as wrong.
func (h *History) describeNode(
	p *Progression, node *record.Node, previous *nodeAfterSet, isMistaken bool,
) *nodeAfterSet {
	set := p.index.Set
	oldErrors := set.Deviations[node.ID]
	if !node.Complete() {
		return &nodeAfterSet{wrong: slices.Sorted(maps.Keys(oldErrors))}
	}

	described := &nodeAfterSet{
		balances: map[int64]int64{}, live: p.state.Live(node.ID), current: mustBeCurrent(p, node),
	}
	maps.Copy(described.balances, node.Balances)

	// If the node has made no mistake in this set, a difference is only lag, unless the node still has an old error.
	differing := slices.Sorted(maps.Keys(h.differingBalances(p.index, node.ID, node.Balances)))
	described.wrong = lists.Filtered(differing, func(item int64) bool {
		_, hadError := oldErrors[item]
		stillHasError := hadError && !described.current
		return isMistaken || stillHasError
	})

	switch {
	case described.current && hadEnoughTime(set):
		described.earliestSet = len(h.past.sets) // it has caught up, so it can show no past set
	case previous != nil && !previous.mayRebuildIn(p, node.ID):
		described.earliestSet = previous.earliestSet
	default: // it may rebuild its state from the beginning of its log
		described.earliestSet = 0
	}
	return described
}
