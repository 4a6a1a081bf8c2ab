package statement

import (
	"cmp"
	"slices"
	"time"

	"paxbank/client/support/lists"
)

// This file has the account of one item: its debits and credits, and the balances that nodes and reads have shown of
// it. wrong_balances.go compares the two.

// seenBalance is a balance that nodes have reported, or that a read has returned.
type seenBalance struct {
	value int64
	// The value must include the transfers that were due before from, and may include those that were sent by until.
	from, until time.Duration
	nodes       []string
	read        *request // nil for the state of nodes
	// inFailedCheck means that a check which covers this balance, perhaps among others, has failed. Only such a
	// balance is explained. In any other balance, the rules of the set may excuse a difference.
	inFailedCheck bool
	// wrong means that the transfers do not give the value. flagWrongBalances sets it.
	wrong bool
}

// seenAtEnd returns a balance that was seen at the end of the set, without any nodes yet.
// inFailedCheck says whether a check of it has failed.
func seenAtEnd(balance int64, inFailedCheck bool) seenBalance {
	return seenBalance{value: balance, from: atEnd, until: atEnd, inFailedCheck: inFailedCheck}
}

// failedAtEnd returns a balance at the end of the set that a failed check covers, without any nodes yet.
func failedAtEnd(balance int64) seenBalance {
	return seenBalance{value: balance, from: atEnd, until: atEnd, inFailedCheck: true}
}

// precedes reports whether a request was sent too late to be part of the balance: after the read had returned, or after
// the node had stopped.
func (seen *seenBalance) precedes(r *request) bool { return r.start > seen.until }

// firstNode returns the first node that shows the balance, or "" if a console names none.
func (seen *seenBalance) firstNode() string { return cmp.Or(seen.nodes...) }

// account has what happened to one item, and the balances that were seen of it.
type account struct {
	item         int64
	start        int64          // the balance with which the set should begin
	sides        []transferSide // its debits and credits, by the time at which they were sent
	reads, moves []*request
	seenBalances []*seenBalance // by their time "from"
	lock         *lock          // nil unless the item is left locked

	// mayLag means that a node which shows the item may rightly lack some transfers.
	mayLag bool
	// replicasDiffer means that the nodes do not all have the same balance.
	replicasDiffer bool
	// finalDifferences remembers the results of finalDifference, by node.
	finalDifferences map[string]difference
}

// addNodeBalance notes that a node shows some balance of the account's item. Nodes with the same value and times share
// one seenBalance. More than one means that the replicas differ.
// REQUIRES: no read was added yet.
func (a *account) addNodeBalance(node string, seen seenBalance) {
	at := slices.IndexFunc(a.seenBalances, func(s *seenBalance) bool {
		return s.value == seen.value && s.from == seen.from && s.until == seen.until
	})
	if at < 0 {
		at = len(a.seenBalances)
		a.seenBalances = append(a.seenBalances, &seen)
	}
	a.replicasDiffer = len(a.seenBalances) > 1

	shared := a.seenBalances[at]
	shared.inFailedCheck = shared.inFailedCheck || seen.inFailedCheck
	if node != "" {
		shared.nodes = lists.Including(shared.nodes, node)
	}
}

// addReadValue adds the balance that a read has returned. inFailedCheck says whether a check of the read has failed.
func (a *account) addReadValue(read *request, inFailedCheck bool) {
	seen := &seenBalance{
		value: read.call.Value, from: read.start, until: read.end, read: read, inFailedCheck: inFailedCheck,
	}
	if read.call.Node != "" {
		seen.nodes = []string{read.call.Node}
	}
	a.seenBalances = append(a.seenBalances, seen)
}

// balanceOn returns the item's balance in the state that a node has reported, or nil. Reads do not count. For a console
// that prints balances without naming nodes, ask for the node "".
func (a *account) balanceOn(node string) *seenBalance {
	for _, seen := range a.seenBalances {
		isOfNode := slices.Contains(seen.nodes, node) || seen.firstNode() == node
		if seen.read == nil && isOfNode {
			return seen
		}
	}
	return nil
}

// finalBalance returns the balance that a node has at the end of the set. If that was not seen, it returns the one that
// most nodes have, or else nil.
func (a *account) finalBalance(node string) *seenBalance {
	var commonest *seenBalance
	for _, seen := range a.seenBalances {
		if seen.read != nil || seen.from != atEnd {
			continue
		}
		if slices.Contains(seen.nodes, node) {
			return seen
		}
		if commonest == nil || len(seen.nodes) > len(commonest.nodes) {
			commonest = seen
		}
	}
	return commonest
}

// otherItem returns the item of a transfer that is not the item of this account.
func (a *account) otherItem(transfer *request) int64 {
	return transfer.command.From + transfer.command.To - a.item
}
