// Package blocking has the one rule for what a transfer across clusters may leave open. It is pure.
//
// Two-phase commit has to wait in one place only: a participant that has voted yes cannot finish without the
// coordinator's decision. A coordinator never has to wait for a vote, because it can always abort.
//
// Take (1, 3001, 5), from c1 to c2, while the two clusters cannot work together:
//
//   - c2 has lost its majority. c1 must abort, and item 1 gets its 5 back.
//   - c1 has lost its majority after it asked c2 to prepare. c2 may keep item 3001 locked, with the 5 added or not.
//
// The rule reads what the set did and what the bank answered. It needs none of the counts in a node's Status, which are
// optional. The runner asks the rule what it must wait for, and the judge asks it what a node may still hold. Both
// follow the transfers of a run in an Account.
package blocking

import (
	"slices"

	"paxbank/client/input/outcome"
)

// Transfer is a transfer across clusters, or the move of an item to another cluster. A move has its item as the sender
// and as the receiver. Clusters are given by their position in the topology. The JSON names are those of a history.
type Transfer struct {
	Sender      int64 `json:"from"`
	Receiver    int64 `json:"to"`
	Coordinator int   `json:"coordinator"`
	Participant int   `json:"participant"`

	// Client and Timestamp name the request.
	Client    outcome.ClientID `json:"client,omitzero"`
	Timestamp uint64           `json:"timestamp,omitzero"`
	// Outcome is what the bank has answered. The zero value means that no answer is known.
	Outcome outcome.Outcome `json:"outcome,omitzero"`
	// Decided: the coordinator has told no outcome, but is taken to have decided.
	Decided bool `json:"decided,omitzero"`
	// Sends is how often the request was sent. Each send can begin a two-phase commit of its own.
	Sends int `json:"attempts,omitzero"`

	// WasBlocked: the bank has been idle while the two clusters could not work together.
	WasBlocked bool `json:"was_blocked,omitzero"`
	// Overdue: the bank has been idle while they could. Only a lock that it does not report may be left.
	Overdue bool `json:"overdue,omitzero"`
	// SenderFree and ReceiverFree: a later transfer from that item has committed, so this one holds no lock on it.
	SenderFree   bool `json:"sender_free,omitzero"`
	ReceiverFree bool `json:"receiver_free,omitzero"`
}

func (t *Transfer) isMove() bool { return t.Sender == t.Receiver }

func (t *Transfer) items() []int64 { return slices.Compact([]int64{t.Sender, t.Receiver}) }

// IsFree reports whether the transfer has been shown to hold no lock on one of its items.
func (t *Transfer) IsFree(item int64) bool {
	return item == t.Sender && t.SenderFree || item == t.Receiver && t.ReceiverFree
}

// Situation is the state of the bank at one moment, and the rules by which the bank is judged.
type Situation struct {
	// Reaches reports whether a cluster can work with another one: the other cluster has a majority, and no link
	// between the two is cut.
	Reaches func(cluster, other int) bool
	// Lenient is true under the lenient rules.
	Lenient bool
	// CoordinatorMayBlock is true if the course lets a coordinator wait for a vote without a time limit.
	CoordinatorMayBlock bool
}

// Allowance says what one cluster may keep of one transfer. The zero value allows nothing.
type Allowance struct {
	// Item is the cluster's own item: the sender for the coordinator, and the receiver for the participant.
	Item int64
	// Lock: the item may stay locked, with its undo record.
	Lock bool
	// Prepared: the transfer may stay undecided.
	Prepared bool
	// Balance: the item's balance may include the transfer, although the transfer has not committed.
	Balance bool
	// Decision: the cluster may keep a decision that the participant has not acknowledged.
	Decision bool
	// MustDecide: the cluster coordinates the transfer and has told no outcome. It has to abort by itself.
	MustDecide bool
}

// Allowed returns what a cluster may still hold of a cross-shard transfer because it cannot reach the transfer's other
// cluster: a lock, a prepared entry, a changed balance or an unacknowledged decision. It allows nothing if the other
// cluster is reachable. The cluster itself must have a majority.
func (s Situation) Allowed(cluster int, t Transfer) Allowance {
	allowed := s.allowedByRole(cluster, t)
	allowed.Lock = allowed.Lock && !t.IsFree(allowed.Item)
	if t.Overdue {
		return Allowance{Item: allowed.Item, Lock: allowed.Lock}
	}
	return allowed
}

// allowedByRole is Allowed for a transfer of which nothing but its outcome is known.
func (s Situation) allowedByRole(cluster int, t Transfer) Allowance {
	switch {
	case t.Coordinator == t.Participant, t.Outcome == outcome.Invalid:
		return Allowance{}
	case cluster == t.Participant && !s.Reaches(cluster, t.Coordinator):
		// Even an answer such as "aborted" says only what the coordinator has decided. The participant may not know it.
		// "unavailable" promises that the transfer has had no effect at all.
		return Allowance{Item: t.Receiver, Lock: true, Prepared: true, Balance: t.Outcome != outcome.Unavailable}
	case cluster == t.Coordinator && !s.Reaches(cluster, t.Participant):
		return s.ofCoordinator(t)
	}
	return Allowance{}
}

// ofCoordinator returns what a coordinator may hold while it cannot reach the participant:
//   - In any case, it may keep an unacknowledged decision.
//   - If it has told no outcome, it must abort, unless the course lets it wait with the sender locked and debited.
//   - If it has told an outcome, only the lenient rules let the sender stay locked.
func (s Situation) ofCoordinator(t Transfer) Allowance {
	decided := t.Outcome.Definite() || t.Decided || t.Overdue
	switch {
	case t.isMove(), !decided && s.CoordinatorMayBlock: // the contract does not say when a move is given up
		return Allowance{Item: t.Sender, Lock: true, Prepared: true, Balance: true, Decision: true}
	case !decided:
		// It may have aborted without telling its client, so it may have a decision to deliver.
		return Allowance{Item: t.Sender, MustDecide: true, Decision: true}
	}

	// Many banks unlock the sender only when the participant has acknowledged the decision. The reference server does
	// not wait for that. A refusal for lack of money is no decision that needs an acknowledgement.
	awaitsAcknowledgement := s.Lenient && t.Outcome != outcome.InsufficientFunds
	return Allowance{Item: t.Sender, Lock: awaitsAcknowledgement, Decision: true}
}

// CanFinish reports whether both clusters of a transfer can finish it now.
func (s Situation) CanFinish(t Transfer) bool {
	if t.Coordinator == t.Participant {
		return true // there is no two-phase commit
	}
	return s.Reaches(t.Coordinator, t.Participant) && s.Reaches(t.Participant, t.Coordinator)
}

// ReachesAll reports whether a cluster can work with all others. clusters is the number of clusters in the bank.
func (s Situation) ReachesAll(cluster, clusters int) bool {
	for other := range clusters {
		if other != cluster && !s.Reaches(cluster, other) {
			return false
		}
	}
	return true
}

// Limits are the highest counts that a node of one cluster may report in its Status.
type Limits struct {
	Prepared, UndoRecords, Decided int
	// Locked has the items that may be locked.
	Locked map[int64]bool
}

// Limits returns which items a cluster may keep locked for some transfers, and at most how many undo records, prepared
// transfers and unacknowledged decisions it may keep. A transfer counts once for each time that it was sent.
func (s Situation) Limits(cluster int, transfers []Transfer) Limits {
	limits := Limits{Locked: map[int64]bool{}}
	for _, t := range transfers {
		allowed := s.Allowed(cluster, t)
		attempts := max(t.Sends, 1)
		if allowed.Lock {
			limits.Locked[allowed.Item] = true
			limits.UndoRecords += attempts
		}
		if allowed.Prepared {
			limits.Prepared += attempts
		}
		if allowed.Decision {
			limits.Decided += attempts
		}
	}
	return limits
}

// MayLock reports whether another command may find an item locked by a transfer, for longer than its own deadline.
func (s Situation) MayLock(t Transfer, item int64) bool {
	ofCoordinator := s.Allowed(t.Coordinator, t)
	// Under the lenient rules, the timeout after which a coordinator aborts may be longer than that deadline.
	awaitsLongTimeout := ofCoordinator.MustDecide && s.Lenient

	locksSender := item == t.Sender && (ofCoordinator.Lock || awaitsLongTimeout)
	locksReceiver := item == t.Receiver && s.Allowed(t.Participant, t).Lock
	return locksSender || locksReceiver
}
