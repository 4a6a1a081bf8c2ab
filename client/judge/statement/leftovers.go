package statement

import (
	"cmp"
	"slices"

	"paxbank/client/judge/result"
	"paxbank/client/record"
)

// This file finds the leftovers of a node: the balances that it still has from an earlier set if its reset has failed.
//
// Say set 1 leaves item 1 at 7, and set 2 should begin with 10. If item 1 ends set 2 too low by 3, the leftover fits.

// maxCopies is how many sets back a node's previous set can lie, if sets ran on several copies of the bank at once.
const maxCopies = 8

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
			return listed && slices.Contains(s.OffBy, balance-set.StartBalance(s.Item))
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
	for _, earlierSet := range slices.Backward(earlier[max(len(earlier)-maxCopies, 0):]) {
		for _, node := range set.Nodes {
			for _, peer := range earlierSet.Nodes {
				if peer.Cluster == node.Cluster && peer.Complete() {
					left := oldState{effect: NotReset, set: earlierSet.Set.Number, balances: peer.Balances}
					states[node.ID] = append(states[node.ID], left)
				}
			}
		}

		ranOnSameNodes := !earlierSet.Skipped && !earlierSet.Overlapped && !set.Overlapped
		if ranOnSameNodes {
			break
		}
	}
	return states
}

// printedLeftovers returns, by node, the last balance that a console has printed for each item in earlier sets.
func printedLeftovers(earlier []record.Set) map[string][]oldState {
	states := map[string][]oldState{}
	for _, earlierSet := range earlier {
		if earlierSet.Console == nil {
			continue
		}
		for _, b := range earlierSet.Console.Balances {
			if states[b.Node] == nil {
				states[b.Node] = []oldState{{effect: NotReset, balances: map[int64]int64{}}}
			}
			states[b.Node][0].balances[b.Item] = b.Balance
		}
	}
	return states
}

// endConfirmsStart reports whether a node ends the set as if it had begun with some balances. They must explain most of
// its wrong items, and more items than speak against them.
//
// Say set 1 left items 1 and 2 at 7 and 13. If the node ends set 2 with item 1 off by -3 and item 2 off by +3, that
// confirms the start. If item 2 is right, the reset has worked there, and item 1 is a coincidence.
func (l *Ledger) endConfirmsStart(node string, began map[int64]int64) bool {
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
