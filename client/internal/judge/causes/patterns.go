package causes

import (
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// pattern is a way in which transfers change balances wrongly.
type pattern struct {
	mistake *mistake
	// sender and receiver are the errors in the two balances, as multiples of the amount. A transfer that was applied
	// twice has -1 and +1.
	sender, receiver int64
	// ofCommitted says whether the pattern is about transfers that have committed, or about transfers that have failed.
	ofCommitted bool
}

// clusterPatterns are the ways in which all replicas apply transfers wrongly, in the order in which they are preferred.
var clusterPatterns = []pattern{
	{mistake: notPaidBack, sender: -1},
	{mistake: creditedAlthoughFailed, receiver: 1},
	{mistake: executedAlthoughFailed, sender: -1, receiver: 1},
	{mistake: appliedTwice, sender: -1, receiver: 1, ofCommitted: true},
	{mistake: commitLost, sender: 1, receiver: -1, ofCommitted: true},
	{mistake: swapped, sender: 2, receiver: -2, ofCommitted: true},
	{mistake: notCredited, receiver: -1, ofCommitted: true},
	{mistake: notDebited, sender: 1, ofCommitted: true},
	{mistake: debitedTwice, sender: -1, ofCommitted: true},
	{mistake: creditedTwice, receiver: 1, ofCommitted: true},
	{mistake: undoneTwice, sender: 1},
	{mistake: undoneTwice, receiver: -1},
	{mistake: wrongSign, receiver: -2, ofCommitted: true},
	{mistake: wrongSign, sender: 2, ofCommitted: true},
}

// replicaPatterns are the ways in which one replica applies transfers wrongly. A replica has only its own side of a
// transfer between clusters, so several patterns may give the same balances. Then the first counts.
var replicaPatterns = []pattern{
	{mistake: replicaLeftOut, sender: 1, receiver: -1, ofCommitted: true},
	{mistake: replicaLeftOut, receiver: -1, ofCommitted: true},
	{mistake: replicaLeftOut, sender: 1, ofCommitted: true},
	{mistake: keepsAbortedDebit, sender: -1},
	{mistake: creditedAlthoughFailed, receiver: 1},
	{mistake: executesUncommitted, sender: -1, receiver: 1},
	{mistake: appliedTwice, sender: -1, receiver: 1, ofCommitted: true},
	{mistake: debitedTwice, sender: -1, ofCommitted: true},
	{mistake: creditedTwice, receiver: 1, ofCommitted: true},
}

// missedTransferPatterns has the one pattern of a replica that lacks whole transfers.
var missedTransferPatterns = replicaPatterns[:1]

// matchesAnswer reports whether a call is a transfer between two different items that has a definite answer:
// "committed" if the pattern is about committed transfers, and any other if it is about failed ones.
func (p *pattern) matchesAnswer(c *record.Call) bool {
	isTransfer := c.Kind != "read" && c.Command.From != c.Command.To
	return isTransfer && c.Outcome.Definite() && p.ofCommitted == (c.Outcome == outcome.Committed)
}

// keepsTotal reports whether the pattern changes both sides alike, so that no money appears or vanishes.
func (p *pattern) keepsTotal() bool { return p.sender == -p.receiver }

// repeats reports whether the pattern executes a committed transfer, or one side of it, once more.
func (p *pattern) repeats() bool { return p.ofCommitted && p.sender <= 0 && p.receiver >= 0 }

// contradictsAnswerOnly reports whether the pattern is that a committed transfer has changed nothing, or that a failed
// one was executed in full. For a transfer without an answer, neither is a mistake.
func (p *pattern) contradictsAnswerOnly() bool {
	return p.mistake == commitLost || p.mistake == executedAlthoughFailed
}

// errorsIn returns by how much the items of a transfer are off, if it follows the pattern.
func (p *pattern) errorsIn(transfer *testset.Command) change {
	return changeOf(transfer, p.sender, p.receiver)
}
