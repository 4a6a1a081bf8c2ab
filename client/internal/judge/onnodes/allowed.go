package onnodes

import (
	"paxbank/client/internal/judge/onboth"
	"paxbank/client/oracle"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// This file compares single calls with a prediction. A command is a request as the test set writes it, and its call is
// the record of the bank's answer. A command is given by its position, and must have a call. The oracle predicts, from
// the commands of a test set alone, which results a correct bank may give. ev.PredictedWithoutTimeouts is the
// prediction for a run in which every command ends before its deadline.
//
// An outcome is definite if the client has learned it. A transfer is blocked if it is stuck in two-phase commit because
// its clusters cannot work together. It may then keep an item (an account) locked, so that a later command on that item
// times out through no fault of the bank.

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

// wasLate reports whether the outcome of a command may be due to its deadline, or to the lock of a blocked transfer.
// A commit is never due to these if the clusters had no quorum from then on.
func wasLate(ev *Evidence, command int) bool {
	call := ev.Index.CallOfCommand[command]
	if ev.MayHaveMetLock(call) {
		return true
	}
	if !ev.Index.TimedOut(call) {
		return false
	}
	return call.Outcome != outcome.Committed || ev.PredictedWithoutTimeouts.MayCommit(command)
}

// NoBankCouldFinish reports whether no bank could have finished a command in time. It needed a cluster without a
// quorum, or an item that a blocked transfer keeps locked. "Unknown" is then an honest answer, and passes.
func (ev *Evidence) NoBankCouldFinish(command int) bool {
	call := ev.Index.CallOfCommand[command]

	answeredLate := call.Resolved && wasLate(ev, command) // Resolved: the client learned the outcome by asking again
	missedDeadline := !call.Outcome.Definite() || answeredLate
	if missedDeadline && ev.PredictedWithoutTimeouts.LacksQuorum(command) {
		return true
	}
	return ev.MayHaveMetLock(call) || receiverMayKeepCredit(ev, call)
}

// Contention returns three counts of the transfers that had a majority: how many committed, how many were given up and
// may have met a lock, and how many of the given-up ones certainly had the money. All are 0 without a prediction.
func (ev *Evidence) Contention() (counts onboth.Contention) {
	if ev.Predicted == nil {
		return counts
	}

	for command, call := range ev.Index.Calls {
		switch {
		case call.Command.Kind != testset.Transfer || ev.PredictedWithoutTimeouts.LacksQuorum(command):
		case call.Outcome == outcome.Committed:
			counts.Committed++
		case call.Outcome.GivenUp() && ev.PredictedWithoutTimeouts.MayBeLocked(command):
			counts.Locked++
			if mayLackMoney := ev.PredictedWithoutTimeouts.Commands[command].Allows(outcome.InsufficientFunds, 0); !mayLackMoney {
				counts.CertainlyLocked++
			}
		}
	}
	return counts
}
