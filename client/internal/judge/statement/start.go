package statement

import (
	"cmp"
	"fmt"
	"slices"

	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/reading/faults"
	"paxbank/client/record"
)

// This file asks whether a balance was wrong before the set began. A node can begin a set with wrong balances in three
// ways:
//   - NotReset: the reset has left it the balances of an earlier set, which are called leftovers;
//   - NotCaughtUp: the set keeps the balances of earlier sets, and the node has missed some of their transfers;
//   - WrongBefore: the set keeps the balances of earlier sets, and one of them has made the node wrong.
//
// Each can look exactly like a transfer of this set that was doubled or lost. Say item 1 should start at 10, has a
// debit of 3, and is seen with 4. That wrong sighting fits a doubled debit, but also a 7 that the set before has left.

// maxCopies is how many sets back a node's previous set can lie, if sets ran on several copies of the bank at once.
const maxCopies = 8

// oldState has balances with which a node may have begun the set, instead of the right ones.
type oldState struct {
	effect   string // NotReset, NotCaughtUp or WrongBefore
	set      int    // for NotReset, the number of the set that has left the balances
	balances map[int64]int64
	// likely means that the balances at the end of the set bear it out, or that the record says so.
	likely bool
}

// oldBalance is the balance of one item in an oldState.
type oldBalance struct {
	state   oldState
	balance int64
	// explains means that it accounts for the whole difference of the wrong sighting.
	explains bool
	// missedMore means that it accounts for the difference only together with the transfers of this set for which the
	// node was down.
	missedMore bool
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
			candidates[i].likely = l.endBearsOut(node, candidates[i].balances)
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

// LeftoversFit reports whether one of a set's wrong items is off by exactly as much as if the reset had not removed the
// balance that an earlier set left on the node. It is false for a set without a reset.
func LeftoversFit(statements []result.Statement, set *record.Set, earlier []record.Set) bool {
	if set.StartBalances != nil || statements == nil {
		return false
	}

	states := leftovers(set, earlier)
	return slices.ContainsFunc(statements, func(s result.Statement) bool {
		return slices.ContainsFunc(states[cmp.Or(s.Nodes...)], func(old oldState) bool {
			balance, listed := old.balances[s.Item]
			return listed && slices.Contains(s.Errors, balance-set.StartBalance(s.Item))
		})
	})
}

// leftovers returns, by node, the balances that it can have had before the reset of a set: the last ones that a
// submission's console has printed in the earlier sets, or else the ones that the nodes of its cluster have reported at
// the end of the latest sets.
func leftovers(set *record.Set, earlier []record.Set) map[string][]oldState {
	switch {
	case set.Console == nil:
		return reportedLeftovers(set, earlier)
	case set.Console.NewProcesses: // they know nothing of earlier sets
		return nil
	}
	return printedLeftovers(earlier)
}

// reportedLeftovers returns, by node, the states that it can have had before the reset of a set: what any node of its
// cluster reported at the end of an earlier set. Its peers count because a node that was killed has reported nothing
// itself.
//
// Usually only the set before matters. But if that was skipped, or sets ran on several copies of the bank at once, the
// nodes may last have run an older one. So it goes back until a set certainly ran on the same nodes, by at most
// maxCopies sets.
func reportedLeftovers(set *record.Set, earlier []record.Set) map[string][]oldState {
	states := map[string][]oldState{}
	for _, before := range slices.Backward(earlier[max(len(earlier)-maxCopies, 0):]) {
		for _, node := range set.Nodes {
			for _, peer := range before.Nodes {
				if peer.Cluster == node.Cluster && peer.Complete() {
					left := oldState{effect: NotReset, set: before.Set.Number, balances: peer.Balances}
					states[node.ID] = append(states[node.ID], left)
				}
			}
		}

		ranOnSameNodes := !before.Skipped && !before.Overlapped && !set.Overlapped
		if ranOnSameNodes {
			break
		}
	}
	return states
}

// printedLeftovers returns, by node, the last balance that a console has printed for each item in earlier sets.
func printedLeftovers(earlier []record.Set) map[string][]oldState {
	states := map[string][]oldState{}
	for _, before := range earlier {
		if before.Console == nil {
			continue
		}
		for _, b := range before.Console.Balances {
			if states[b.Node] == nil {
				states[b.Node] = []oldState{{effect: NotReset, balances: map[int64]int64{}}}
			}
			states[b.Node][0].balances[b.Item] = b.Balance
		}
	}
	return states
}

// endBearsOut reports whether a node ends the set as if it had begun with some balances. They must explain most of its
// wrong items, and more items than speak against them.
//
// Say set 1 left items 1 and 2 at 7 and 13. If the node ends set 2 with item 1 off by -3 and item 2 off by +3, that
// bears them out. If item 2 is right, the reset has worked there, and item 1 is a coincidence.
func (l *Ledger) endBearsOut(node string, began map[int64]int64) bool {
	explained, against := 0, 0
	for item, balance := range began {
		leftover := balance - l.set.StartBalance(item)
		if leftover == 0 {
			continue
		}

		a := l.accounts[item]
		if a == nil || a.balanceOn(node) == nil {
			if l.set.Console == nil { // a node lists every item that it has changed
				against++
			}
			continue
		}
		seen := a.balanceOn(node)
		fits := a.difference(seen).explainedBy(leftover)
		if seen.wrong && fits {
			explained++
		} else if !seen.wrong && !fits {
			against++
		}
	}
	if explained <= against {
		return false
	}

	wrongItems := 0
	for _, a := range l.accounts {
		if seen := a.balanceOn(node); seen != nil && seen.wrong {
			wrongItems++
		}
	}
	return 2*explained > wrongItems
}

// oldStartOf returns the balance of an item with which the first node of a wrong sighting has or may have begun, or
// nil. It prefers one that explains the sighting, and then one that is likely.
func (l *Ledger) oldStartOf(a *account, wrong *sighting) *oldBalance {
	off := a.difference(wrong)
	var best *oldBalance
	bestRank := 0
	for _, state := range l.oldStates[wrong.firstNode()] {
		balance, listed := state.balances[a.item]
		if !listed || balance == a.start {
			continue
		}

		old := &oldBalance{state: state, balance: balance, explains: off.explainedBy(balance - a.start)}
		if state.effect == NotCaughtUp && !old.explains {
			old.missedMore = off.explainedBy(balance - a.start - l.changeWhileDown(a, wrong.firstNode()))
			old.explains = old.missedMore
		}

		rank := 0
		if old.explains { // this outweighs being likely
			rank += 2
		}
		if state.likely {
			rank++
		}
		if rank > bestRank {
			best = old
			bestRank = rank
		}
	}
	return best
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

	for _, e := range a.entries {
		if e.transfer.position >= 0 && downAt[e.transfer.position] {
			sum += e.transfer.times * e.change
		}
	}
	return sum
}

// describe returns the sentence that says why some nodes had an old balance. who names the item and the nodes.
func (old *oldBalance) describe(who string) string {
	switch {
	case old.missedMore:
		return fmt.Sprintf("%s began the set with %d, and has not caught up on what it missed in this and earlier sets",
			who, old.balance)
	case old.state.effect == NotCaughtUp:
		return fmt.Sprintf("%s began the set with %d, and has not caught up on what it missed in earlier sets",
			who, old.balance)
	case old.state.effect == WrongBefore:
		return fmt.Sprintf("%s began the set with %d, which was already wrong in an earlier set", who, old.balance)
	case old.state.set > 0:
		return fmt.Sprintf("the reset has not restored %s: it began with the %d that set %d had left",
			who, old.balance, old.state.set)
	}
	return fmt.Sprintf("the reset has not restored %s: it began with the %d that an earlier set had left",
		who, old.balance)
}
