package causes

import (
	"paxbank/client/outcome"
	"paxbank/client/record"
)

// pattern is a way in which transfers change balances wrongly.
type pattern struct {
	mistake *mistake
	// Sender and receiver are the errors in the balances of both sides, as multiples of the
	// amount. A transfer that was applied twice gives -1 and +1.
	Sender, Receiver int64
	// Committed: the transfers were answered as committed; otherwise as failed.
	Committed bool
}

// patterns in the order in which they are preferred.
var patterns = []pattern{
	{notPaidBack, -1, 0, false},
	{creditedAnyway, 0, 1, false},
	{doneAnyway, -1, 1, false},
	{twice, -1, 1, true},
	{lost, 1, -1, true},
	{swapped, 2, -2, true},
	{notCredited, 0, -1, true},
	{notDebited, 1, 0, true},
	{debitedTwice, -1, 0, true},
	{creditedTwice, 0, 1, true},
	{undoneTwice, 1, 0, false},
	{undoneTwice, 0, -1, false},
	{wrongSign, 0, -2, true},
	{wrongSign, 2, 0, true},
}

// Fits reports whether a call is a transfer with the kind of answer that the pattern is about.
func (p *pattern) Fits(c *record.Call) bool {
	return c.Kind != "read" && c.Command.From != c.Command.To && c.Outcome.Definite() && p.Committed == (c.Outcome == outcome.Committed)
}

// Whole reports whether the pattern changes both sides alike.
func (p *pattern) Whole() bool { return p.Sender == -p.Receiver }

// Repeats reports whether the pattern executes something once more.
func (p *pattern) Repeats() bool { return p.Committed && p.Sender <= 0 && p.Receiver >= 0 }
