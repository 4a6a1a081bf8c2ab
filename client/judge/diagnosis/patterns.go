package diagnosis

import (
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/judge/statement"
	"paxbank/client/record"
)

// This file lists the patterns: the known ways to misapply a transfer. A pattern gives the errors of the two balances,
// compared with what the answer implies. Say a committed transfer of 3 leaves its sender at 4 instead of 7, and its
// receiver at 16 instead of 13. The errors are -1 and +1 times the amount, which is the pattern of "applied twice".

// pattern is a way in which transfers change balances wrongly.
type pattern struct {
	mistake *mistake
	// senderFactor and receiverFactor are the errors in the two balances, as multiples of the amount. A transfer that
	// was applied twice has -1 and +1.
	senderFactor, receiverFactor int64
	// ofCommitted says whether the pattern is about transfers that have committed, or about transfers that have failed.
	ofCommitted bool
	// ofUndo says that the pattern is a mistake in undoing a prepared transfer. Only a transfer between clusters is
	// prepared, and only if its sender has the money.
	ofUndo bool
}

// clusterPatterns are the ways in which all replicas apply transfers wrongly, in the order in which they are preferred.
var clusterPatterns = []pattern{
	{mistake: notPaidBack, senderFactor: -1},
	{mistake: creditedAlthoughFailed, receiverFactor: 1},
	{mistake: executedAlthoughFailed, senderFactor: -1, receiverFactor: 1},
	{mistake: appliedTwice, senderFactor: -1, receiverFactor: 1, ofCommitted: true},
	{mistake: commitLost, senderFactor: 1, receiverFactor: -1, ofCommitted: true},
	{mistake: swapped, senderFactor: 2, receiverFactor: -2, ofCommitted: true},
	{mistake: notCredited, receiverFactor: -1, ofCommitted: true},
	{mistake: notDebited, senderFactor: 1, ofCommitted: true},
	{mistake: debitedTwice, senderFactor: -1, ofCommitted: true},
	{mistake: creditedTwice, receiverFactor: 1, ofCommitted: true},
	{mistake: undoneTwice, senderFactor: 1},
	{mistake: undoneTwice, receiverFactor: -1},
	{mistake: wrongSign, receiverFactor: -2, ofCommitted: true},
	{mistake: wrongSign, senderFactor: 2, ofCommitted: true},
	// An abort repeats the change of the prepare, where it should take it back.
	{mistake: wrongSign, receiverFactor: 2, ofUndo: true},
	{mistake: wrongSign, senderFactor: -2, ofUndo: true},
}

// replicaPatterns are the ways in which one replica applies transfers wrongly. A replica has only its own side of a
// transfer between clusters, so several patterns may give the same balances. Then the first counts.
var replicaPatterns = []pattern{
	{mistake: replicaLeftOut, senderFactor: 1, receiverFactor: -1, ofCommitted: true},
	{mistake: replicaLeftOut, receiverFactor: -1, ofCommitted: true},
	{mistake: replicaLeftOut, senderFactor: 1, ofCommitted: true},
	{mistake: keepsAbortedDebit, senderFactor: -1},
	{mistake: creditedAlthoughFailed, receiverFactor: 1},
	{mistake: executesUncommitted, senderFactor: -1, receiverFactor: 1},
	{mistake: appliedTwice, senderFactor: -1, receiverFactor: 1, ofCommitted: true},
	{mistake: debitedTwice, senderFactor: -1, ofCommitted: true},
	{mistake: creditedTwice, receiverFactor: 1, ofCommitted: true},
}

// missedTransferPatterns has the one pattern of a replica that lacks whole transfers.
var missedTransferPatterns = replicaPatterns[:1]

// These say only that a node lacks whole transfers, or has them once too often, whatever the reason.
var (
	lacking = &pattern{senderFactor: 1, receiverFactor: -1}
	surplus = &pattern{senderFactor: -1, receiverFactor: 1}
)

// matchesAnswer reports whether the answer to a call allows the pattern. A pattern of committed transfers needs the
// answer "committed", and a pattern of failed transfers needs any other definite answer. Reads and transfers from an
// item to itself never match.
func (p *pattern) matchesAnswer(c *record.Call) bool {
	isTransfer := c.Kind != record.ReadCall && c.Command.From != c.Command.To
	mayHaveBeenPrepared := c.Kind == record.CrossCall && c.Outcome != outcome.InsufficientFunds
	if p.ofUndo && !mayHaveBeenPrepared {
		return false
	}
	return isTransfer && c.Outcome.Definite() && p.ofCommitted == (c.Outcome == outcome.Committed)
}

// keepsTotal reports whether the pattern changes both sides alike, so that no money appears or vanishes.
func (p *pattern) keepsTotal() bool { return p.senderFactor == -p.receiverFactor }

// repeats reports whether the pattern executes a committed transfer, or one side of it, once more.
func (p *pattern) repeats() bool {
	return p.ofCommitted && p.senderFactor <= 0 && p.receiverFactor >= 0
}

// isOppositeOutcome reports whether the pattern is simply the other outcome: a committed transfer has changed nothing,
// or a failed transfer was executed in full. For a transfer without an answer, neither is a mistake.
func (p *pattern) isOppositeOutcome() bool {
	return p.mistake == commitLost || p.mistake == executedAlthoughFailed
}

// misapplying returns the fit in which the transfers at some positions of the set follow the pattern.
func (p *pattern) misapplying(positions []int) statement.Fit {
	ascending := slices.Sorted(slices.Values(positions))
	return statement.Fit{Transfers: ascending, ExtraDebits: -p.senderFactor, ExtraCredits: p.receiverFactor}
}

// errorsIn returns by how much the items of a transfer are off, if it follows the pattern.
func (p *pattern) errorsIn(transfer *testset.Command) amountByItem {
	return scaledEffectOf(transfer, p.senderFactor, p.receiverFactor)
}
