package mistake

import (
	"maps"

	"paxbank/client/outcome"
	"paxbank/client/record"
)

// Change is an amount by item.
type Change = map[int64]int64

// ChangeOf returns multiples of a transfer's amount for its sender and receiver, as far as they are in among.
func ChangeOf(c *record.Call, sender, receiver int64, among Change) Change {
	d := Change{c.Command.From: sender * c.Command.Amount}
	d[c.Command.To] += receiver * c.Command.Amount
	maps.DeleteFunc(d, func(item, by int64) bool {
		_, counts := among[item]
		return !counts || by == 0
	})
	return d
}

// Subtract takes one change out of another.
func Subtract(from, d Change) {
	for item, by := range d {
		from[item] -= by
	}
}

// Pattern is a way in which transfers change balances wrongly.
type Pattern struct {
	Mistake *Mistake
	// Sender and receiver are the errors in the balances of both sides, as multiples of the
	// amount. A transfer that was applied twice gives -1 and +1.
	Sender, Receiver int64
	// Committed: the transfers were answered as committed; otherwise as failed.
	Committed bool
}

// Patterns in the order in which they are preferred.
var Patterns = []Pattern{
	{NotPaidBack, -1, 0, false},
	{CreditedAnyway, 0, 1, false},
	{DoneAnyway, -1, 1, false},
	{Twice, -1, 1, true},
	{Lost, 1, -1, true},
	{Swapped, 2, -2, true},
	{NotCredited, 0, -1, true},
	{NotDebited, 1, 0, true},
	{DebitedTwice, -1, 0, true},
	{CreditedTwice, 0, 1, true},
	{UndoneTwice, 1, 0, false},
	{UndoneTwice, 0, -1, false},
	{wrongSign, 0, -2, true},
	{wrongSign, 2, 0, true},
}

// Fits reports whether a call is a transfer with the kind of answer that the pattern is about.
func (p *Pattern) Fits(c *record.Call) bool {
	return c.Kind != "read" && c.Command.From != c.Command.To && c.Outcome.Definite() && p.Committed == (c.Outcome == outcome.Committed)
}

// Whole reports whether the pattern changes both sides alike.
func (p *Pattern) Whole() bool { return p.Sender == -p.Receiver }

// Repeats reports whether the pattern executes something once more.
func (p *Pattern) Repeats() bool { return p.Committed && p.Sender <= 0 && p.Receiver >= 0 }
