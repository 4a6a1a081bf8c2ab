package replicas

import (
	"maps"
	"slices"

	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/states"
	"paxbank/client/internal/reading/faults"
	"paxbank/client/record"
)

// A run consists of test sets, and may keep the balances of the items (accounts) from one set to the next. This file
// takes the results of a finished set over into the History, from which the next set starts.
//
// Normally the next set starts from what the committed transfers give. But a mistake should fail only one set. Suppose
// that item 1 should end with 7, and all three nodes show 4. The next set then starts from 4. The nodes whose balances
// are adopted in this way are called voters. If only n3 shows 4, the next set starts from 7, and remembers that n3 has
// the item wrong.
//
// A node is current if it has to have all that its cluster has decided. Progression.ChangesOf describes a node's
// balances, given a Demands, which says what is demanded of the node. Progression.Possible says whether this set's
// transfers can give them, and Progression.AsStateOfEarlierSet whether they are a state of an earlier set.

// takeOver advances the history to the end of a set: it adds the set's commits, and notes the state of each node.
func (h *History) takeOver(set *record.Set) {
	p := Follow(indexed.New(set))

	h.balances = map[int64]int64{}
	for _, item := range p.items() {
		if _, exists := p.index.OwnerAtEnd(item); exists {
			h.balances[item] = set.StartBalance(item)
		}
	}
	addCommits(set, h.balances, set.Carried, +1)
	addCommits(set, h.balances, set.Calls, +1)

	h.undecided = possiblyUndecided(p)
	h.provedCommitted = provedByBalances(p)
	h.past.add(p)

	before := h.nodes
	h.nodes = map[string]*nodeAfterSet{}
	for cluster, nodes := range p.index.NodesOfCluster {
		mistaken, voters := findMistakes(p, cluster)
		if voters != nil {
			h.adoptBalances(p.index, cluster, voters)
		}
		for _, node := range nodes {
			h.nodes[node.ID] = h.describeNode(p, node, before[node.ID], slices.Contains(mistaken, node))
		}
	}
}

// findMistakes returns as mistaken the nodes of a cluster whose balances no execution gives, or that have lost a
// commit. If most nodes are wrong, or an acknowledged commit is gone from all, voters are the nodes whose balances the
// next set starts from.
func findMistakes(p *Progression, cluster int) (mistaken, voters []*record.Node) {
	mistaken = lists.Filtered(p.index.NodesOfCluster[cluster], func(node *record.Node) bool {
		standing := standingByFaults(p, node)
		return node.Complete() && p.AsStateOfEarlierSet(node, standing) == states.Impossible && !p.Possible(p.ChangesOf(node, standing))
	})
	voters = votersIfClusterIsWrong(p, cluster, mistaken)

	if loss := p.FindLostCommit(cluster); loss != nil {
		mistaken = lists.Including(mistaken, loss.Nodes[0])
		if voters == nil && loss.Reason == Acknowledged { // no node has the commit any more
			voters = loss.Nodes[:1]
		}
	}
	return mistaken, voters
}

// votersIfClusterIsWrong returns the nodes from which the next set takes a cluster's balances, if most of its nodes are
// mistaken and no current node is right. It returns the current nodes, or the mistaken ones if none is current. For any
// other cluster it returns nil.
func votersIfClusterIsWrong(p *Progression, cluster int, mistaken []*record.Node) []*record.Node {
	nodes := p.index.NodesOfCluster[cluster]
	current := lists.Filtered(nodes, func(node *record.Node) bool { return mustBeCurrent(p, node) })

	mostAreMistaken := 2*len(mistaken) > lists.Count(nodes, (*record.Node).Complete)
	allCurrentAreMistaken := len(lists.Intersection(current, mistaken)) == len(current)
	if !mostAreMistaken || !allCurrentAreMistaken {
		return nil
	}

	voters := current
	if len(current) == 0 {
		voters = mistaken
	}

	mayOnlyBeSlow := func(node *record.Node) bool {
		return !hadEnoughTime(p.index.Set) && p.Possible(p.ChangesOf(node, Demands{Undecided: anyTransfer}))
	}
	if slices.ContainsFunc(voters, mayOnlyBeSlow) {
		return nil
	}
	return voters
}

// adoptBalances replaces the balances of a cluster's items by what some of its nodes show.
func (h *History) adoptBalances(index *indexed.Index, cluster int, voters []*record.Node) {
	h.past.unexplained = lists.Including(h.past.unexplained, cluster)
	for item, right := range h.balances {
		if owner, _ := index.OwnerAtEnd(item); owner == cluster {
			h.balances[item] = electBalance(index, voters, item, right)
		}
	}
}

// electBalance returns the right balance of an item if one of the nodes has it, and otherwise the balance that most
// have.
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

// describeNode returns what the next set needs to know of a node: its balances, whether it is live and up to date,
// which items it has wrong, and the earliest set whose state it may still show. before is the same for the previous
// set, or nil. With isMistaken, every balance that differs from its cluster counts as wrong.
func (h *History) describeNode(p *Progression, node *record.Node, before *nodeAfterSet, isMistaken bool) *nodeAfterSet {
	set := p.index.Set
	oldErrors := set.Deviations[node.ID]
	if !node.Complete() {
		return &nodeAfterSet{wrong: slices.Sorted(maps.Keys(oldErrors))}
	}

	after := &nodeAfterSet{balances: map[int64]int64{}, live: p.state.Live(node.ID), current: mustBeCurrent(p, node)}
	maps.Copy(after.balances, node.Balances)

	// If the node has made no mistake in this set, a difference is only lag, unless the node still has an old error.
	differing := slices.Sorted(maps.Keys(h.differingBalances(p.index, node.ID, node.Balances)))
	after.wrong = lists.Filtered(differing, func(item int64) bool {
		_, hadError := oldErrors[item]
		stillHasError := hadError && !after.current
		return isMistaken || stillHasError
	})

	switch {
	case after.current && hadEnoughTime(set):
		after.earliestSet = len(h.past.sets) // it has caught up, so it can show no past set
	case before != nil && !before.mayRebuildIn(p, node.ID):
		after.earliestSet = before.earliestSet
	}
	return after
}

// standingByFaults returns what a node's final balances must meet under any rules: whether it must be up to date, had
// the time to catch up, and may have a transfer as only prepared.
func standingByFaults(p *Progression, node *record.Node) Demands {
	current := mustBeCurrent(p, node)
	return Demands{
		FaultsWereExecuted: p.FaultsExecuted(),
		HadTimeToCatchUp:   current || hadEnoughTime(p.index.Set),
		Current:            current,
		Undecided:          func(transfer int) bool { return !current || node.Prepared > 0 || !canFinishAtEnd(p, transfer) },
	}
}

// mustBeCurrent reports whether a node has reported its state, and had to have all that its cluster has decided.
func mustBeCurrent(p *Progression, node *record.Node) bool {
	set := p.index.Set

	mayLag := p.bounds[node.ID].missedEntries
	if set.Midflight != nil { // faults came while requests were under way, and the runner has noted who may lag
		_, laggedAtStart := set.Outdated[node.ID]
		neverCaughtUp := mayLag && laggedAtStart
		mayLag = neverCaughtUp || slices.Contains(set.Midflight.Lagging, node.ID)
	}

	isInMajority := p.index.LiveAndConnected(node.ID) && slices.Contains(set.QuorumAtEnd, node.Cluster)
	return node.Complete() && isInMajority && !mayLag
}

// hadEnoughTime reports whether no problem of a run has cut short the time in which the nodes could apply their logs.
func hadEnoughTime(set *record.Set) bool {
	return lists.All(set.Problems, func(problem record.Problem) bool { return problem.Kind == record.NoStepDown })
}

// canFinishAtEnd reports whether the two clusters of the transfer at a position can work together at the end of the
// set.
func canFinishAtEnd(p *Progression, transfer int) bool {
	from, to := p.Clusters(transfer)
	sender, receiver := &p.index.Topology.Clusters[from], &p.index.Topology.Clusters[to]
	withQuorum := p.index.Set.QuorumAtEnd
	return slices.Contains(withQuorum, sender.ID) && slices.Contains(withQuorum, receiver.ID) &&
		!p.index.Cuts.Apart(sender, receiver)
}

// possiblyUndecided returns the cross-shard transfers that have an outcome, and may still be only prepared in one of
// their clusters. A fault between two batches leaves no such transfer behind, unless it cuts links.
func possiblyUndecided(p *Progression) (calls []record.Call) {
	set := p.index.Set
	faultsMayInterrupt := faults.Cuts.In(&set.Set) || set.Midflight != nil
	someNodeHasPrepared := slices.ContainsFunc(set.Nodes, func(node record.Node) bool { return node.Prepared > 0 })

	for i, transfer := range p.Transfers {
		seenToFinish := transfer.Settled != states.Never
		if !transfer.Cross || transfer.Fate == states.Open || seenToFinish {
			continue
		}

		mayBeInterrupted := faultsMayInterrupt || i < len(p.carried)
		mayBeBlocked := mayBeInterrupted && !canFinishAtEnd(p, i)
		if someNodeHasPrepared || mayBeBlocked {
			calls = append(calls, *p.Call(i))
		}
	}
	return calls
}

// maxProofs limits the transfers that provedByBalances examines, since each takes a search. Further ones stay unknown.
const maxProofs = 50

// provedByBalances returns the transfers of unknown outcome without which no execution gives the current nodes their
// balances. A bank that does not offer the call Resolve tells their outcome in no other way.
func provedByBalances(p *Progression) map[indexed.Request]bool {
	var current []states.Node
	for i := range p.index.Set.Nodes {
		if node := &p.index.Set.Nodes[i]; mustBeCurrent(p, node) {
			current = append(current, p.ChangesOf(node, standingByFaults(p, node)).Parts...)
		}
	}

	proved := map[indexed.Request]bool{}
	// Only a transfer that commits in one execution can be needed in all, so those are the candidates.
	for _, transfer := range lists.First(states.Explain(p.Transfers, current).Committed, maxProofs) {
		proved[indexed.RequestOf(p.Call(transfer))] = isImpossibleWithout(p, transfer, current)
	}
	return proved
}
