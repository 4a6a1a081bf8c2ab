package record

import (
	"cmp"
	"time"

	"paxbank/client/record/blocking"
)

// freeItem says that no transfer held the lock of an item at some time.
type freeItem struct {
	Item int64    `json:"item"`
	At   Duration `json:"at_us"`
	// Lender has sent 1 to the item and got it back. It is 0 if the bank's own list of locks has shown that.
	Lender int64 `json:"lender,omitzero"`
}

// AddFreeItem appends to FreeItems.
func (s *Set) AddFreeItem(item, lender int64, at time.Duration) {
	s.FreeItems = append(s.FreeItems, freeItem{Item: item, Lender: lender, At: Duration(at)})
}

// Between returns a transfer or a move as an entry for the account of locks. The clusters are given by their positions.
func (c *Call) Between(coordinator, participant int) blocking.Transfer {
	return blocking.Transfer{
		Sender: cmp.Or(c.Command.From, c.Command.Item), Receiver: cmp.Or(c.Command.To, c.Command.Item),
		Coordinator: coordinator, Participant: participant,
		Client: c.ClientID, Timestamp: c.Timestamp, Outcome: c.Outcome, Decided: c.Decided, Sends: c.Attempts,
	}
}

// Span returns the time from the first send of a call to its answer.
func (c *Call) Span() blocking.Span { return blocking.Span{Start: c.Start, End: c.End} }

// Revise writes into an entry of the account of locks what the call now says of its outcome. It reports whether the
// entry is that of this call, and leaves any other as it is.
func (c *Call) Revise(entry *blocking.Transfer) bool {
	if entry.Client != c.ClientID || entry.Timestamp != c.Timestamp {
		return false
	}

	entry.Outcome = c.Outcome
	entry.Decided = entry.Decided || c.Decided
	entry.Sends = max(entry.Sends, c.Attempts)
	return true
}
