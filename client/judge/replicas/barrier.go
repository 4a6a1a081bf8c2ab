package replicas

import (
	"slices"

	"paxbank/client/input/faults"
	"paxbank/client/judge/states"
	"paxbank/internal/topology"
)

// This file says what is known of the nodes at a barrier: a point at which the runner, which sends the requests of a
// test set, has waited until the bank was idle. It does so before each ordinary fault command and at the end of the
// set. The requests between two barriers are a batch.
//
// For example, five transfers have been sent, and n3 was cut off after the third. At the next barrier, n1 and n2 must
// have all five: their lower and upper bounds rise to 5. The bounds of n3 stay at 3.

// passBarrier ends a batch: it notes which of its transfers are finished, and for each node how many transfers it
// must and can have applied by now.
func (p *Progression) passBarrier() {
	views := p.views()
	p.raiseUpperBounds(views)
	hasCommitted := p.settleBatch(views)
	p.raiseLowerBounds(views, hasCommitted)

	p.batchStart = len(p.Transfers)
	p.midflightFault = false
}

// views returns, by cluster, which nodes reach each other now.
func (p *Progression) views() (views []faults.View) {
	for cluster := range p.index.Topology.Clusters {
		views = append(views, p.state.View(&p.index.Topology.Clusters[cluster]))
	}
	return views
}

// raiseUpperBounds notes what each node can have by now. A node in contact with a majority can have all that was sent.
// The other live nodes execute nothing new, but may learn from each other.
func (p *Progression) raiseUpperBounds(views []faults.View) {
	sent := len(p.Transfers)
	for cluster, view := range views {
		var cutOff []*bounds
		furthestCutOff := 0
		for i, node := range topology.IDs(p.index.Topology.Clusters[cluster].Nodes) {
			switch b := p.bounds[node]; {
			case view.Roles[i] != faults.Apart: // some path of links leads to a node that reaches a majority
				b.canHave = sent
				p.lastMajority[cluster] = sent
			case p.state.Live(node):
				cutOff = append(cutOff, b)
				furthestCutOff = max(furthestCutOff, b.canHave)
			}
		}

		for _, b := range cutOff {
			b.canHave = furthestCutOff
		}
	}
}

// raiseLowerBounds notes which nodes must have all finished transfers at a barrier. hasCommitted says, by cluster,
// whether the cluster has committed a transfer in the batch.
func (p *Progression) raiseLowerBounds(views []faults.View, hasCommitted []bool) {
	for cluster, view := range views {
		for i, node := range p.index.Topology.Clusters[cluster].Nodes {
			// If n3 is cut off from n1 and n2, the split is clean, and n1 and n2 hear from any leader. If only the link
			// between n1 and n3 is cut, the split is not clean, and nothing is demanded of any node.
			isCleanSplit := view.Whole
			hearsEveryLeader := view.Roles[i] == faults.Member
			wasReached := !p.midflightFault && isCleanSplit && hearsEveryLeader

			// A node that has missed entries may notice that only with the next transfer of its cluster.
			b := p.bounds[node.ID]
			stillAwaitsTransfer := b.missedEntries && !hasCommitted[cluster]

			hasCaughtUp := wasReached && !stillAwaitsTransfer
			b.missedEntries = !hasCaughtUp
			if hasCaughtUp {
				b.mustHave = len(p.Transfers)
				b.mayShowEarlierSet = false
			}
		}
	}
}

// settleBatch marks as settled the transfers of the present batch that both sides have certainly finished, and notes
// commits that had no majority. It returns, by cluster, whether the cluster has committed a transfer after which its
// lagging nodes had to catch up.
func (p *Progression) settleBatch(views []faults.View) (hasCommitted []bool) {
	set := p.index.Set
	hasCommitted = make([]bool, len(views))
	undisturbed := !p.midflightFault && p.state.Cuts.None() && len(set.Problems) == 0

	for i := p.batchStart; i < len(p.Transfers); i++ {
		transfer := &p.Transfers[i]
		// An outcome that is unknown, or was found out only by asking later, says nothing about this barrier.
		if transfer.Fate == states.Open || p.Call(i).Resolved {
			continue
		}

		sender, receiver := p.Clusters(i)
		bothHaveQuorum := len(views[sender].Hubs) > 0 && len(views[receiver].Hubs) > 0 // a hub reaches a majority
		decisionDelivered := undisturbed && bothHaveQuorum
		if decisionDelivered || !transfer.Cross {
			transfer.Settled = len(p.Transfers)
		}
		if transfer.Fate != states.Committed {
			continue
		}

		if sentAfterLastMajority := i >= min(p.lastMajority[sender], p.lastMajority[receiver]); sentAfterLastMajority {
			p.CommittedWithoutMajority = append(p.CommittedWithoutMajority, p.Call(i))
		}
		// The runner waits for lagging nodes only after a transfer that no fault has hindered while it was under way.
		call := i - len(p.carried)
		if isUnhindered := set.Midflight == nil || slices.Contains(set.Midflight.Due, call); isUnhindered {
			hasCommitted[sender] = true
			hasCommitted[receiver] = true
		}
	}
	return hasCommitted
}
