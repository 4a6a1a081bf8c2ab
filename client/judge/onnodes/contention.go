package onnodes

import (
	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/judge/finding"
)

// Under the lenient rules, a bank may give up a transfer because another transfer has locked one of its items. This
// file counts how often that may have happened, for the check that a bank does not give up too much. The oracle's
// prediction, which is made from the commands of the test set alone, says which transfers can meet a lock.

// Contention counts how many transfers have committed, and how many the bank has given up, possibly because an item was
// locked. It leaves out transfers without a quorum. All counts are 0 for a set without a prediction.
func (ev *Evidence) Contention() (counts finding.Contention) {
	if ev.Predicted == nil {
		return counts
	}

	predicted := ev.PredictedWithoutTimeouts
	for command, call := range ev.Index.Calls {
		if call.Command.Kind != testset.Transfer || predicted.LacksQuorum(command) {
			continue
		}

		switch {
		case call.Outcome == outcome.Committed:
			counts.Committed++
		case call.Outcome.GivenUp() && predicted.MayBeLocked(command):
			counts.Locked++

			// If the sender certainly had the money, a lock is the only reason that is left.
			mayLackMoney := predicted.Commands[command].Allows(outcome.InsufficientFunds, 0)
			if !mayLackMoney {
				counts.CertainlyLocked++
			}
		}
	}
	return counts
}
