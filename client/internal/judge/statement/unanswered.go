package statement

import (
	"cmp"
	"slices"

	"paxbank/internal/topology"
)

// This file infers from the final balances what became of the transfers that got no answer.
//
// Say item 1 starts at 10 and has one unanswered debit of 3. If the item ends at 7, the transfer counts as committed,
// and its receiver must then have the credit. If the item ends at 10, the transfer counts as failed.

// cannotCommit is the reason why a transfer without a majority counts as not applied.
const cannotCommit = "it cannot commit"

// inferAllOutcomes decides the undecided transfers of some accounts, as far as the final balances show their outcomes.
func (l *Ledger) inferAllOutcomes(accounts []*account) {
	// The sender's cluster decides a transfer, so its balance is asked first. The last pass uses what the second has
	// decided.
	for _, debitsOnly := range []bool{true, false, false} {
		for _, a := range accounts {
			l.inferOutcomes(a, debitsOnly)
		}
	}
}

// inferOutcomes counts an undecided transfer of an item as committed if the final balance can only be reached with it,
// and as failed if only without it. debitsOnly limits that to the transfers that the item sends. It does nothing for an
// item that is left locked, or has more than maxOptional undecided transfers.
func (l *Ledger) inferOutcomes(a *account, debitsOnly bool) {
	cluster, _ := l.index.OwnerAtEnd(a.item)
	final := a.finalBalance(l.trustedNodes[cluster])
	if final == nil || a.lock != nil {
		return
	}
	want, optional := a.expected(final)
	if len(optional) > maxOptional {
		return
	}

	if isFirstPass := debitsOnly; isFirstPass && optional != nil {
		a.differenceByAnswers = a.difference(final)
	}

	unexplained := final.value - want
	for i, side := range optional {
		leftToLaterPass := debitsOnly && side.transfer.command.From != a.item
		if leftToLaterPass || side.mayWait || !side.transfer.inSet() {
			continue
		}

		// Can the other undecided transfers make up the final balance without this one, and can they with it?
		sumsOfOthers := subsetSums(slices.Concat(optional[:i], optional[i+1:]))
		fitsWithout := slices.Contains(sumsOfOthers, unexplained)
		fitsWith := slices.Contains(sumsOfOthers, unexplained-side.change)
		if fitsWith && !fitsWithout {
			side.transfer.decide(once, l.words.item(a.item)+" shows that it was applied")
		} else if fitsWithout && !fitsWith {
			side.transfer.decide(never, l.words.item(a.item)+" shows that it was not applied")
		}
	}
}

// trustedNodes returns, by cluster, the node whose balances decide the unanswered transfers: the first node that is not
// among wrongNodes. It has "" for a cluster in which no node or every node is wrong. Most nodes then decide.
func trustedNodes(bank *topology.Topology, wrongNodes []string) []string {
	trusted := make([]string, len(bank.Clusters))
	for i, cluster := range bank.Clusters {
		others := slices.DeleteFunc(topology.IDs(cluster.Nodes), func(id string) bool {
			return slices.Contains(wrongNodes, id)
		})
		if len(others) < len(cluster.Nodes) {
			trusted[i] = cmp.Or(others...)
		}
	}
	return trusted
}
