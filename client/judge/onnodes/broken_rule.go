package onnodes

import (
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/record"
)

// This file names the rule that a wrong answer breaks, for the message of the failure. For example, a bank that commits
// a transfer of 50 from a balance of 10 is told that a transfer needs the money.

// brokenRule returns the rule of the protocol that a call's outcome breaks, given the outcomes that were allowed. It
// returns "" if no single rule says it.
func brokenRule(call *record.Call, allowed []outcome.Outcome) string {
	switch actual := call.Outcome; {
	case actual == outcome.Committed && slices.Contains(allowed, outcome.InsufficientFunds):
		return "a transfer is committed only if the sender has the money at its place in the log"
	case actual == outcome.Committed && slices.Contains(allowed, outcome.Invalid):
		return "an invalid command is never executed"
	case actual == outcome.Value && slices.Contains(allowed, outcome.Value):
		return ruleOfLevel[call.Command.Level]
	case actual == outcome.Aborted && slices.Contains(allowed, outcome.Committed):
		return "two-phase commit aborts only if the receiver's cluster is unreachable or a lock is not granted in time"
	case actual == outcome.Unavailable && call.Command.Level == testset.Eventual:
		return "any live node answers an eventual read, also without a majority"
	}
	return ruleOfOutcome[call.Outcome]
}

// ruleOfOutcome says when a bank may give each outcome.
var ruleOfOutcome = map[outcome.Outcome]string{
	outcome.Committed: "a transfer commits only with a majority in every cluster involved",
	outcome.Value:     "a read is answered only by a leader that is in contact with a quorum",
	outcome.InsufficientFunds: "insufficient_funds requires that the balance is too low at the " +
		"transfer's place in the log",
	outcome.Failed:      "a transfer fails only if the sender lacks the money or a cluster has no majority",
	outcome.Unavailable: "unavailable is returned only if a cluster has no leader with a majority",
	outcome.Invalid:     "invalid is returned only for invalid commands",
}
