package onnodes

import (
	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/judge/finding"
	"paxbank/client/record"
)

// One wrong outcome leads to wrong balances, and these lead to further wrong outcomes. This file traces each affected
// item back to the first wrong command.

// FirstWrongLines returns, for each item that a wrong outcome may have affected, the line of the first such command. A
// wrong outcome affects its own items, and spreads to other items along later transfers. ev.Predicted must not be nil.
//
// For example, if (1, 2, 5) on line 3 is wrongly refused, and (2, 4, 1) follows, then items 1, 2 and 4 all map to 3.
func (ev *Evidence) FirstWrongLines() map[int64]int {
	firstWrong := map[int64]int{}
	mark := func(item int64, line int) {
		if _, marked := firstWrong[item]; !marked {
			firstWrong[item] = line
		}
	}

	for position, call := range ev.Index.Calls {
		command := &call.Command
		switch passes := outcomePasses(ev, position); {
		case passes && command.Kind == testset.Transfer:
			// If the sender's balance is wrong, even a refused transfer affects the receiver: it may have had to
			// commit.
			if line, affected := firstWrong[command.From]; affected {
				mark(command.To, line)
			}
			if line, affected := firstWrong[command.To]; affected && call.Outcome == outcome.Committed {
				mark(command.From, line)
			}

		case !passes && call.Kind != record.ReadCall && finding.Fails(unexpectedOutcome(ev, position)):
			for _, item := range command.Items() {
				mark(item, command.Line)
			}
		}
	}
	return firstWrong
}
