package diagnosis

import (
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/judge/indexed"
	"paxbank/client/judge/oracle"
	"paxbank/client/record"
)

// This file says which answers a right bank may give, if it has the balances of the model. The model replays a set with
// the mistakes found so far. So if a doubled debit has left an item with 2 instead of 6, "insufficient funds" is the
// right answer to a transfer of 4, and is not counted as a second mistake.
//
// The model runs the calls in one order, and has no replicas. Where the order or the answering node matters, this file
// asks the prediction instead: the answers that package oracle allows from the test set alone.

// allows reports whether a right bank may give some answer to a call.
// REQUIRES: the model has executed the calls before this one, and no others.
func (m *model) allows(call int, given answer) bool {
	e := m.evidence
	if e.hasMidflightFaults() { // its requests overlap, so a replay in one order cannot tell
		return true
	}

	c := &e.call(call).Command
	conditions := e.preconditionsOf(call)
	predicted := m.predicted(call)
	// After a timeout the prediction allows everything, so it says nothing.
	isPredicted := !e.index.TimedOut(e.call(call)) && predicted.Allows(given.outcome, given.value)
	fitsSomeOrder := e.anyOrder && isPredicted
	mayDecide := conditions.valid && conditions.ownMajority
	isFunded := m.balance(c.From) >= c.Amount

	switch given.outcome {
	case outcome.Value:
		if c.Level.Local() {
			return m.allowsLocalRead(call, given.value)
		}
		if !conditions.ownMajority { // only the prediction knows whether the rules allow a value then
			return isPredicted
		}
		return fitsSomeOrder || given.value == m.balance(c.Item)

	case outcome.Committed:
		mayCommit := mayDecide && conditions.otherMajority && isFunded
		return fitsSomeOrder || mayCommit

	case outcome.InsufficientFunds:
		mayRefuse := mayDecide && !isFunded
		return fitsSomeOrder || mayRefuse

	case outcome.Unknown, "": // no answer, which is excused where no node could have given one
		if c.Level == testset.Eventual { // such a read needs no majority, only a live node
			return predicted.Allows(outcome.Unavailable, 0)
		}
		return !conditions.ownMajority || !conditions.otherMajority
	}
	return isPredicted || m.allowsRefusal(call, given)
}

// allowsRefusal reports whether a right bank may refuse a transfer or move with the given answer. Besides the exact
// refusal, such as "unavailable", a bank may give one that names no reason, such as "failed". It is false for a read.
func (m *model) allowsRefusal(call int, given answer) bool {
	if m.evidence.call(call).Kind == record.ReadCall {
		return false
	}
	right := m.rightAnswer(call)
	standsForAnyReason := givesNoReason(m.evidence, given.outcome) && right.outcome.WithoutEffect()
	return given == right || standsForAnyReason
}

// givesNoReason reports whether an outcome says only that a transfer has failed. Under lenient rules "aborted" does.
func givesNoReason(e *evidence, o outcome.Outcome) bool {
	abortedLeniently := o == outcome.Aborted && e.index.Lenient()
	return o == outcome.Failed || abortedLeniently
}

// allowsLocalRead reports whether a session read or an eventual read may return a value. It may in three cases:
//   - The prediction allows the value for the answering node.
//   - The value is the current balance, and the cluster has a majority.
//   - The read is eventual, and the item has had the value since the last fault command.
func (m *model) allowsLocalRead(call int, value int64) bool {
	e := m.evidence
	c := e.call(call)
	isPredicted := m.predicted(call).Allows(outcome.Value, value)
	if onNode, known := e.prediction.At(e.index.CommandOfCall[call], c.Node); known {
		isPredicted = onNode.Contains(value)
	}

	isCurrent := value == m.balance(c.Command.Item) && e.preconditionsOf(call).ownMajority
	if isPredicted || isCurrent {
		return true
	}
	if c.Command.Level != testset.Eventual {
		return false
	}

	// An eventual read may return any balance since the last fault command.
	firstOfBatch := call
	for firstOfBatch > 0 && e.index.BatchOfCall(firstOfBatch-1) == e.index.BatchOfCall(call) {
		firstOfBatch--
	}
	return m.hadBalanceDuring(c.Command.Item, value, indexed.AppliedRange{AtLeast: firstOfBatch, AtMost: call})
}

// predicted returns what the test set alone allows as the answer to a call.
func (m *model) predicted(call int) *oracle.Expected {
	return &m.evidence.prediction.Commands[m.evidence.index.CommandOfCall[call]]
}

// rightAnswer returns the answer of a right bank to a call, given the balances that the model had before the call.
func (m *model) rightAnswer(call int) answer {
	e := m.evidence
	c := &e.call(call).Command
	conditions := e.preconditionsOf(call)
	switch {
	case !conditions.valid:
		return answer{outcome: outcome.Invalid}
	case c.Level == testset.Eventual && !e.hasMidflightFaults():
		return m.rightEventualRead(call)
	case !conditions.ownMajority:
		return answer{outcome: outcome.Unavailable}
	case c.Kind == testset.Read:
		return answer{outcome.Value, m.balanceAfter(c.Item, call)}
	case !m.isFunded(call):
		return answer{outcome: outcome.InsufficientFunds}
	case !conditions.otherMajority:
		return answer{outcome: outcome.Aborted}
	}
	return answer{outcome: outcome.Committed}
}

// rightEventualRead returns the answer of a right bank to an eventual read. That is the current balance where possible.
// Without a majority, a live node serves the read from what it has, which may be an older balance.
func (m *model) rightEventualRead(call int) answer {
	e := m.evidence
	predicted := m.predicted(call)
	if !slices.Contains(predicted.Outcomes, outcome.Value) {
		return answer{outcome: outcome.Unavailable}
	}

	current := m.balanceAfter(e.call(call).Command.Item, call)
	if e.preconditionsOf(call).ownMajority || predicted.Allows(outcome.Value, current) {
		return answer{outcome.Value, current}
	}
	if onNode, known := e.prediction.At(e.index.CommandOfCall[call], e.call(call).Node); known {
		return answer{outcome.Value, onNode.Lo} // the lowest of the values that are allowed
	}
	return answer{outcome.Value, predicted.Values.Lo}
}
