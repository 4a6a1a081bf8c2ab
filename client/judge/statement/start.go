package statement

import (
	"fmt"

	"paxbank/client/input/faults"
	"paxbank/client/record"
)

// This file asks whether a balance was wrong before the set began. A node can begin a set with wrong balances in three
// ways:
//   - NotReset: the reset has left it the balances of an earlier set (leftovers.go);
//   - NotCaughtUp: the set keeps the balances of earlier sets, and the node has missed some of their transfers;
//   - WrongBefore: the set keeps the balances of earlier sets, and one of them has made the node wrong.
//
// Each can look exactly like a transfer of this set that was doubled or lost. Say item 1 should start at 10, has a
// debit of 3, and is seen with 4. That fits a doubled debit, but also a 7 that the set before has left.

// oldState has balances with which a node may have begun the set, instead of the right ones.
type oldState struct {
	effect   string // NotReset, NotCaughtUp or WrongBefore
	set      int    // for NotReset, the number of the set that has left the balances
	balances map[int64]int64
	// likely means that the balances at the end of the set confirm it, or that the record says so.
	likely bool
}

// wrongStart is the balance with which a node may have begun the set for one item, instead of the right one.
type wrongStart struct {
	state   oldState
	balance int64
	// explains means that this start accounts for the whole difference of the wrong balance.
	explains bool
	// needsMissedTransfers means that this start explains the balance only together with the transfers of this set for
	// which the node was down.
	needsMissedTransfers bool
}

// findOldStates returns, by node, the old balances that it may have begun the set with. If the set keeps the balances
// of the one before, its record names them. Otherwise they are what the earlier sets have left, in case the reset has
// failed, and count as likely if the node's final balances fit them.
func (l *Ledger) findOldStates(earlier []record.Set) map[string][]oldState {
	if l.set.StartBalances != nil {
		return keptStates(l.set)
	}

	states := leftovers(l.set, earlier)
	for node, candidates := range states {
		for i := range candidates {
			candidates[i].likely = l.endConfirmsStart(node, candidates[i].balances)
		}
	}
	return states
}

// keptStates returns, by node, the balances with which it began a set that has no reset, where they differ from the
// right ones: because it had not caught up, or because they were wrong already. All count as likely.
func keptStates(set *record.Set) map[string][]oldState {
	states := map[string][]oldState{}
	for node, balances := range set.Outdated {
		states[node] = append(states[node], oldState{effect: NotCaughtUp, balances: balances, likely: true})
	}
	for node, balances := range set.Deviations {
		states[node] = append(states[node], oldState{effect: WrongBefore, balances: balances, likely: true})
	}
	return states
}

// wrongStartOf returns the wrong start that an item has or may have had on the first node that shows a wrong balance.
// The best start explains that balance and is likely. If no start does either, it returns nil.
func (l *Ledger) wrongStartOf(a *account, wrong *seenBalance) *wrongStart {
	diff := a.difference(wrong)
	var best *wrongStart
	bestRank := 0
	for _, state := range l.oldStates[wrong.firstNode()] {
		balance, listed := state.balances[a.item]
		if !listed || balance == a.start {
			continue
		}

		startError := balance - a.start
		start := &wrongStart{state: state, balance: balance, explains: diff.explainedBy(startError)}
		if state.effect == NotCaughtUp && !start.explains {
			start.needsMissedTransfers = diff.explainedBy(startError - l.changeWhileDown(a, wrong.firstNode()))
			start.explains = start.needsMissedTransfers
		}

		if rank := start.rank(); rank > bestRank {
			best = start
			bestRank = rank
		}
	}
	return best
}

// rank returns how much speaks for a wrong start, from 0 to 3. Explaining the balance outweighs being likely.
func (start *wrongStart) rank() (rank int) {
	if start.explains {
		rank += 2
	}
	if start.state.likely {
		rank++
	}
	return rank
}

// changeWhileDown returns by how much the committed transfers of the set have changed an account while a node was down.
func (l *Ledger) changeWhileDown(a *account, node string) (sum int64) {
	downAt := make([]bool, len(l.set.Set.Commands))
	down := !l.set.Set.StartsLive(node)
	for position, c := range l.set.Set.Commands {
		if c.Node == node && faults.Does(c.Kind, faults.Switches) {
			down = faults.Does(c.Kind, faults.Stops)
		}
		downAt[position] = down
	}

	for _, side := range a.sides {
		if side.transfer.inSet() && downAt[side.transfer.position] {
			sum += side.rightChange()
		}
	}
	return sum
}

// describe returns the sentence that says why some nodes had an old balance. who names the item and the nodes.
func (start *wrongStart) describe(who string) string {
	switch {
	case start.needsMissedTransfers:
		return fmt.Sprintf("%s began the set with %d, and has not caught up on what it missed in this and earlier sets",
			who, start.balance)
	case start.state.effect == NotCaughtUp:
		return fmt.Sprintf("%s began the set with %d, and has not caught up on what it missed in earlier sets",
			who, start.balance)
	case start.state.effect == WrongBefore:
		return fmt.Sprintf("%s began the set with %d, which was already wrong in an earlier set", who, start.balance)
	case start.state.set > 0:
		return fmt.Sprintf("the reset has not restored %s: it began with the %d that set %d had left",
			who, start.balance, start.state.set)
	}
	return fmt.Sprintf("the reset has not restored %s: it began with the %d that an earlier set had left",
		who, start.balance)
}
