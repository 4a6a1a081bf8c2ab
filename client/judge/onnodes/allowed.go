package onnodes

import (
	"paxbank/client/input/outcome"
	"paxbank/client/judge/oracle"
	"paxbank/client/record"
)

// This file says whether the bank's answer to one command is acceptable. The oracle predicts, from the commands of a
// test set alone, which results a correct bank may give. For example, if item 1 has 10, it allows only "committed" for
// the transfer (1, 2, 5). But if the cluster of that item has no quorum, the bank need not answer.
//
// A command is given by its position in the set. It must have a call, which is the record of the bank's answer.

// Allows reports whether a prediction allows the outcome of a command, and for a read also its value.
func (ev *Evidence) Allows(predicted *oracle.Expectation, command int) bool {
	call := ev.Index.CallOfCommand[command]

	// What an eventual read may return depends on the node that has answered.
	onNode, dependsOnNode := predicted.At(command, call.Node)
	if dependsOnNode && call.Outcome == outcome.Value && !onNode.Contains(call.Value) {
		return false
	}
	return hasExpectedOutcome(ev, call, &predicted.Commands[command])
}

// hasExpectedOutcome reports whether a call has ended in one of the expected ways. Under the lenient rules, a bank
// may answer "aborted" for any transfer without effect.
func hasExpectedOutcome(ev *Evidence, call *record.Call, expected *oracle.Expected) bool {
	actual := ev.OutcomeOf(call)
	if expected.Allows(actual, call.Value) {
		return true
	}
	return ev.Index.Lenient() && actual == outcome.Aborted && expected.Allows(outcome.Failed, 0)
}

// wasLate reports whether the outcome of a command may be due to its deadline, or to waiting for a lock that a transfer
// may keep because its two clusters cannot reach each other.
func wasLate(ev *Evidence, command int) bool {
	call := ev.Index.CallOfCommand[command]
	if ev.MayHaveMetLock(call) {
		return true
	}
	if !ev.Index.TimedOut(call) {
		return false
	}

	// Slowness does not explain a commit that no correct bank can make, for example because a quorum never came back.
	isImpossibleCommit := call.Outcome == outcome.Committed && !ev.PredictedWithoutTimeouts.MayCommit(command)
	return !isImpossibleCommit
}

// NoBankCouldFinish reports whether no bank could have finished a command in time. The command needed a cluster
// without a quorum, or an item that a blocked two-phase commit keeps locked. "Unknown" is then an honest answer.
func (ev *Evidence) NoBankCouldFinish(command int) bool {
	call := ev.Index.CallOfCommand[command]

	answeredLate := call.Resolved && wasLate(ev, command) // Resolved: the client learned the outcome by asking again
	missedDeadline := !call.Outcome.Definite() || answeredLate
	if missedDeadline && ev.PredictedWithoutTimeouts.LacksQuorum(command) {
		return true
	}
	return ev.MayHaveMetLock(call) || receiverMayKeepCredit(ev, call)
}
