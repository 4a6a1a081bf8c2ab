package causes

import (
	"cmp"

	"paxbank/client/outcome"
)

// This file explains a bank that executes nothing at all, such as one whose handlers are still empty. If all 20
// commands of a set are refused, the report shows one mistake, and not a guess for each command.

func init() { register(rule{name: "idle_bank", rank: rankIdleBank, find: findIdleBank}) }

// findIdleBank blames all wrong answers of an idle bank on one mistake. It returns nil if the bank is not idle, or if
// the known mistakes, which earlier rules have found, give a better reason.
func findIdleBank(e *evidence, known *theory) (found []explanation) {
	hasBetterReason := known.has(brokenAnswer) || known.has(nodeExits)
	if e.hasMidflightFaults() || hasBetterReason || !isIdle(e, known.replay) {
		return nil
	}

	// If the nodes have said that a call is not implemented, that is why they do nothing.
	m := cmp.Or(known.firstFoundOf(notImplemented), nothingExecuted)
	if e.refutedByOtherSets[m] { // the bank has committed a transfer in another set
		return nil
	}

	for call := range e.set.Calls {
		if recordedAnswer(e.call(call)) != known.replay.rightAnswer(call) {
			found = append(found, answerExplanation(m, call))
		}
	}
	return found
}

// isIdle reports whether no call was executed, although a replay of the set lets a call succeed before the first fault
// command. A bank that fails only after a fault may just be unable to cope with that fault.
func isIdle(e *evidence, replay *model) bool {
	const batchBeforeFaults = 1

	shouldHaveBegun := false
	for call := range e.set.Calls {
		switch e.nodes.OutcomeOf(e.call(call)) {
		case outcome.Committed, outcome.Value, outcome.InsufficientFunds:
			return false
		}
		if e.index.BatchOfCall(call) == batchBeforeFaults && replay.rightAnswer(call).outcome.Succeeded() {
			shouldHaveBegun = true
		}
	}
	return shouldHaveBegun
}
