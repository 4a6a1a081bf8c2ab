package onconsole

import (
	"slices"

	"paxbank/client/record"
)

// This file chooses the balance with which an item starts the next set, if a console keeps its balances. The nodes that
// must be up to date vote with what they have printed. So a wrong balance that they all show fails one set, and is the
// start of the next.
//
// For example, n1 and n2 print 7 for item 1, and n3 prints 9. The next set starts from 7. If no such node has printed
// the item, the balance is taken from the witness.

// finalBalance returns the balance that an item has in its cluster after a set. It prefers what up-to-date nodes have
// printed, then what the witness gives, then what the oracle predicts.
func finalBalance(ended *endedSet, item int64, votes balanceVotes) (balance int64, known bool) {
	solution := ended.solution
	inWitness, hasWitness := solution.finalBalances[item]
	reachable := ended.rangeOf(item)

	switch {
	case hasWitness && votes.byBalance[inWitness] > 0: // a correct balance wins even against a majority
		return inWitness, true
	case len(ended.prepared[item]) > 0: // what the nodes show beyond it may still be undone
		return inWitness, true
	case len(votes.byBalance) > 0:
		return votes.winner, true
	case ended.asPrinted.UnknownStart[item]:
		return 0, false
	case isExact(reachable): // no transfer can have changed it
		return reachable[lowest], true
	case ended.cutShort:
		return 0, false
	case solution.explainsAll() && solution.comparedBalances > 0: // the witness rests on some printed balances
		_, isAmbiguous := ended.ambiguous[item]
		return inWitness, hasWitness && !isAmbiguous
	}

	balance, known = ended.predicted[item]
	return balance, known
}

// balanceVotes says which balances the up-to-date nodes have printed for an item.
type balanceVotes struct {
	byBalance map[int64]int // how many nodes show each balance
	winner    int64         // the balance that most of them show
	unanimous bool          // every node of the cluster shows it
	disagree  bool          // some nodes show different balances, or one still shows its old error
}

// countVotes counts the balances that the up-to-date nodes have printed for an item. A node that is still off by its
// error from an earlier set has no vote.
func countVotes(ended *endedSet, item int64) balanceVotes {
	ev, hypothesis := ended.asPrinted, ended.solution.Hypothesis
	votes := balanceVotes{byBalance: map[int64]int{}}

	for _, replica := range ended.upToDateReplicas() {
		printed := ev.Printed[item][replica.ID]
		if printed == nil || !certainlyHoldsItem(ev, &replica, item) {
			continue
		}
		if showsOldError(ev, printed) {
			votes.disagree = true
			continue
		}

		votes.add(printed.Balance, ev.StartBalance(item))
		if clusterSize := len(hypothesis.scenarios[replica.Cluster].Replicas); votes.forWinner() == clusterSize {
			votes.unanimous = true
		}
	}

	votes.disagree = votes.disagree || len(votes.byBalance) > 1
	return votes
}

// forWinner returns the number of votes for the balance that has most.
func (v *balanceVotes) forWinner() int { return v.byBalance[v.winner] }

// add counts one vote for a balance. In a tie, the item's balance at the start of the set loses, because its nodes are
// more likely to lag.
func (v *balanceVotes) add(balance, atStart int64) {
	toBeat := v.forWinner()
	v.byBalance[balance]++

	winsTie := v.byBalance[balance] == toBeat && v.winner == atStart
	if v.byBalance[balance] > toBeat || winsTie {
		v.winner = balance
	}
}

// showsOldError reports whether a printed balance is off by its node's error from an earlier set. Such a balance was
// corrected before the set was judged, so it differs from the one in ev.Set.
func showsOldError(ev *Evidence, printed *record.Printed) bool {
	if _, hadError := ev.Set.Deviations[printed.Node][printed.Item]; !hadError {
		return false
	}

	judged := ev.Set.Console.Balances
	position := slices.IndexFunc(judged, func(p record.Printed) bool {
		return p.Node == printed.Node && p.Item == printed.Item
	})
	return position >= 0 && judged[position].Balance != printed.Balance
}
