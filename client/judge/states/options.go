package states

import (
	"slices"
)

// This file prepares the search for an execution. For each node, it sorts the transfers into those that the node must
// have, those that it cannot have, and options, which the search has to decide.
//
// For example, five transfers have committed, and a node has come at least as far as the second, and at most as far as
// the fourth. It must have the first two, and cannot have the fifth. The third and the fourth are options.

// addNode sets up the search for one node. It applies the transfers that the node must have, and adds an option for
// each transfer that the node may have, as committed or as only prepared.
func (s *search) addNode(node *Node) {
	r := &replica{node: node, items: map[int64]*account{}, taken: map[int]bool{}}
	r.total.reached.position = node.AtLeast
	for item, change := range changesThatMatter(s.transfers, node) {
		r.items[item] = &account{unexplained: change}
		r.total.unexplained += change
	}
	if !node.Current {
		r.turn = 1 + len(s.replicas)
	}

	var buffer [maxEffects]effect // most transfers become no option, so they need no memory of their own
	for position := range s.transfers[:node.AtMost] {
		transfer := &s.transfers[position]
		o := option{replica: r, transfer: position, effects: r.appendEffects(buffer[:0], transfer)}
		if touchesNoItem := len(o.effects) == 1; touchesNoItem { // the only effect is the one on the total
			continue
		}

		if s.mustHave(node, position) {
			s.apply(&o)
		} else if transfer.Fate != Refused {
			s.addOption(o)
		}
		if s.mayBePrepared(node, position) {
			o.asPrepared = true
			s.addOption(o)
		}
	}
	s.replicas = append(s.replicas, r)
}

// changesThatMatter returns the changes of a node without the items that are unchanged and that no transfer names.
// Every execution explains those, and with kept balances they are nearly all.
func changesThatMatter(transfers []Transfer, node *Node) map[int64]int64 {
	if fewItems := len(node.Changes) <= 2*len(transfers); fewItems {
		return node.Changes
	}
	changes := map[int64]int64{}
	for item, change := range node.Changes {
		if change != 0 {
			changes[item] = change
		}
	}
	for i := range transfers {
		for _, item := range [...]int64{transfers[i].From, transfers[i].To} {
			if change, isOfNode := node.Changes[item]; isOfNode {
				changes[item] = change
			}
		}
	}
	return changes
}

// appendEffects appends what a transfer does to the node's items, and then what it does to the node's total.
func (r *replica) appendEffects(effects []effect, transfer *Transfer) []effect {
	onTotal := effect{account: &r.total}
	debit, credit := effect{r.items[transfer.From], -transfer.Amount}, effect{r.items[transfer.To], transfer.Amount}
	for _, onItem := range [...]effect{debit, credit} {
		if onItem.account != nil {
			effects = append(effects, onItem)
			onTotal.change += onItem.change
		}
	}
	return append(effects, onTotal)
}

// isKnownToHave reports whether the caller has said that a node has the transfer at a position.
func isKnownToHave(node *Node, position int) bool {
	return node.KnownToHave != nil && node.KnownToHave(position)
}

// mayBePrepared reports whether a node may have prepared the transfer at a position, and not know its outcome.
func (s *search) mayBePrepared(node *Node, position int) bool {
	transfer := &s.transfers[position]
	if !transfer.Cross || transfer.Settled <= node.AtLeast {
		return false
	}

	// A node that has committed the transfer can have it prepared as well only if the transfer was attempted twice.
	committedForGood := isKnownToHave(node, position) && !node.MayBeSecondAttempt(position)
	return !committedForGood && node.MayBePrepared(position)
}

// knowsOutcome reports whether a node must have learned the outcome of the transfer at a position. It then has the
// transfer exactly if the transfer has committed.
func (s *search) knowsOutcome(node *Node, position int) bool {
	if s.transfers[position].Settled <= node.AtLeast {
		return true
	}
	return node.Current && !s.mayBePrepared(node, position)
}

// mustHave reports whether a node has the transfer at a position in every execution.
func (s *search) mustHave(node *Node, position int) bool {
	knowsOfCommit := s.transfers[position].Fate == Committed && s.knowsOutcome(node, position)
	return knowsOfCommit || isKnownToHave(node, position)
}

// addOption appends a transfer that a node may or may not have to the decisions of the search. It widens the range of
// changes that the node's affected balances can still get.
func (s *search) addOption(o option) {
	o.effects = slices.Clone(o.effects)
	o.addToBounds(+1)
	s.options = append(s.options, o)
}
