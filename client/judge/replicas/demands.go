package replicas

import (
	"slices"

	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file says what the History may demand of a node after a test set, to tell a mistake from mere lag. For example,
// n3 was down while a transfer committed, and recovered as the last command. It may then still lack that transfer,
// while n1 and n2 must have it.

// demandsUnderAnyRules returns what a node's final balances must meet under both the strict and the lenient rules.
func demandsUnderAnyRules(p *Progression, node *record.Node) Demands {
	current := mustBeCurrent(p, node)
	mayBePrepared := func(transfer int) bool {
		return !current || node.Prepared > 0 || !canFinishAtEnd(p, transfer)
	}

	return Demands{
		FaultsWereExecuted: p.FaultsExecuted(),
		HadTimeToCatchUp:   current || hadEnoughTime(p.index.Set),
		Current:            current,
		MayBePrepared:      mayBePrepared,
	}
}

// mustBeCurrent reports whether a node has reported its state, and had to have all that its cluster has decided.
func mustBeCurrent(p *Progression, node *record.Node) bool {
	set := p.index.Set
	isInMajority := p.index.LiveAndConnected(node.ID) && slices.Contains(set.QuorumAtEnd, node.Cluster)
	return node.Complete() && isInMajority && !mayAwaitTransfer(p, node.ID)
}

// mayAwaitTransfer reports whether a node may have missed log entries, which it need not fetch before the next
// transfer.
func mayAwaitTransfer(p *Progression, node string) bool {
	set := p.index.Set
	missedEntries := p.bounds[node].missedEntries
	if set.Midflight == nil {
		return missedEntries
	}

	// Faults came while requests were under way, and the runner has noted which nodes may lag because of them.
	_, laggedAtStart := set.Outdated[node]
	neverCaughtUp := laggedAtStart && missedEntries
	return neverCaughtUp || slices.Contains(set.Midflight.Lagging, node)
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
