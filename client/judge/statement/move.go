package statement

import (
	"fmt"
	"slices"

	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file asks whether an item has lost its balance when it moved to another cluster.
//
// Say item 1 starts at 10, has 7 when it moves, and no transfer follows. If it is then seen with 10, 0 or 17, the new
// cluster has probably used the initial balance, no balance, or the sum of both.

// lastMove is the last time that an item moved to another cluster in a set.
type lastMove struct {
	// request is the command M, or the PrintReshard whose plan had the item.
	request *request
	had     int64 // the balance before the move
	// arrivedWith is the balance after the move that explains a wrong balance, if explains is set.
	arrivedWith int64
	explains    bool
}

// lastMoveOf returns the last move of an item, and says whether a common mistake in it explains a wrong balance. It
// returns nil if the item has not moved in this set, or if its last move came after that balance was seen.
func (l *Ledger) lastMoveOf(a *account, wrong *seenBalance) *lastMove {
	position, moved := l.index.Owners.Last(a.item)
	if !moved || position < 0 {
		return nil
	}
	move := &lastMove{request: l.moveRequest(a, position), had: a.balanceBefore(position)}
	if wrong.precedes(move.request) {
		return nil
	}

	diff := a.difference(wrong)
	for _, balance := range l.wrongArrivals(a, move.had) {
		if diff.explainedBy(balance - move.had) {
			move.arrivedWith = balance
			move.explains = true
			break
		}
	}
	return move
}

// moveRequest returns the request at a position of the set that has moved an item. A PrintReshard is in no account, so
// it gets a new request without times.
func (l *Ledger) moveRequest(a *account, position int) *request {
	if at := slices.IndexFunc(a.moves, func(r *request) bool { return r.position == position }); at >= 0 {
		return a.moves[at]
	}
	return &request{command: &l.set.Set.Commands[position], call: &record.Call{}, position: position}
}

// wrongArrivals returns the balances with which faulty banks let an item arrive, if it had some balance before.
func (l *Ledger) wrongArrivals(a *account, had int64) []int64 {
	initial := l.index.Topology.Balance(a.item)
	// An item that comes back to a cluster may get the balance with which it once left. The last move adds the right
	// balance to this list, which does no harm: it explains no wrong one.
	atEachMove := lists.Map(a.moves, func(r *request) int64 { return a.balanceBefore(r.position) })
	return append([]int64{initial, 0, had + initial}, atEachMove...)
}

// balanceBefore returns the balance that the item should have before the command at a position of the set.
func (a *account) balanceBefore(position int) int64 {
	balance := a.start
	for _, side := range a.sides {
		if side.transfer.position < position {
			balance += side.rightChange()
		}
	}
	return balance
}

// describe returns the sentence about what the move has or may have done. item is the name of the item.
func (m *lastMove) describe(item string) string {
	c := m.request.command
	if m.explains {
		return fmt.Sprintf("line %d %s has changed the balance: %s had %d before it moved, and arrived with %d",
			c.Line, c.Text, item, m.had, m.arrivedWith)
	}
	return fmt.Sprintf("line %d %s has changed the balance of %s, which had %d before it moved",
		c.Line, c.Text, item, m.had)
}
