package replicas

import (
	"slices"

	"paxbank/client/input/faults"
	"paxbank/client/judge/indexed"
	"paxbank/client/judge/states"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// If balances are kept from one test set to the next, a transfer may be unfinished when its set ends. This file works
// out what the next set has to know of such transfers. There are two kinds:
//   - (1, 3001, 5) was answered as committed, and then the link between its clusters was cut. The receiver's cluster
//     may still have the transfer as only prepared.
//   - (1, 2, 3) got no answer, but item 1 has gone from 10 to 7. The balances prove that it has committed.

// possiblyUndecided returns the cross-shard transfers that have an outcome, and may still be only prepared in one of
// their clusters. A fault that comes while the bank is idle leaves no such transfer behind, unless it cuts links.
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

// provedByBalances returns which transfers of unknown outcome must have committed, because no execution without them
// gives the up-to-date nodes their balances. For a bank that does not offer the call Resolve, there is no other proof.
func provedByBalances(p *Progression) map[indexed.Request]bool {
	var current []states.Node
	for i := range p.index.Set.Nodes {
		if node := &p.index.Set.Nodes[i]; mustBeCurrent(p, node) {
			current = append(current, p.ChangesOf(node, demandsUnderAnyRules(p, node)).ItemGroups...)
		}
	}

	proved := map[indexed.Request]bool{}
	// Only a transfer that commits in one execution can be needed in all, so those are the candidates.
	for _, transfer := range lists.First(p.Explain(current).Committed, maxProofs) {
		proved[indexed.RequestOf(p.Call(transfer))] = isImpossibleWithout(p, transfer, current)
	}
	return proved
}
