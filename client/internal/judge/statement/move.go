package statement

import (
	"fmt"
	"slices"

	"paxbank/client/internal/judge/lists"
	"paxbank/client/record"
)

// This file asks whether an item has lost its balance when it moved to another cluster. Say item 1 starts at 10, has 7
// when it moves, and no transfer follows. If it is then seen with 10, 0 or 17, the move explains that wrong sighting:
// the new cluster has used the initial balance, no balance, or the sum of both. An item that comes back to a cluster
// may also get the old balance that the cluster has kept of it.

// lastMove is the last time that an item moved to another cluster in a set.
type lastMove struct {
	// request is the command M, or the PrintReshard whose plan had the item.
	request *request
	had     int64 // the balance before the move
	// arrivedWith is the balance after the move that explains a wrong sighting, if explains is set.
	arrivedWith int64
	explains    bool
}

// lastMoveOf returns the last move of an item before a wrong sighting, or nil. The move explains the sighting if the
// item arrived with its initial balance, with nothing, with both its own and its initial balance, or with the balance
// that it had at an earlier move.
func (l *Ledger) lastMoveOf(a *account, wrong *sighting) *lastMove {
	position, moved := l.index.Owners.Last(a.item)
	if !moved || position < 0 {
		return nil
	}

	move := &lastMove{had: a.balanceBefore(position)}
	if at := slices.IndexFunc(a.moves, func(r *request) bool { return r.position == position }); at >= 0 {
		move.request = a.moves[at]
	} else {
		move.request = &request{command: &l.set.Set.Commands[position], call: &record.Call{}, position: position}
	}
	if move.request.start > wrong.until {
		return nil
	}

	initial := l.index.Topology.Balance(a.item)
	atEachMove := lists.Map(a.moves, func(r *request) int64 { return a.balanceBefore(r.position) })
	wrongArrivals := append([]int64{initial, 0, move.had + initial}, atEachMove...)

	off := a.difference(wrong) // it is not 0, so the last move's own balance explains nothing
	for _, balance := range wrongArrivals {
		if off.explainedBy(balance - move.had) {
			move.arrivedWith = balance
			move.explains = true
			break
		}
	}
	return move
}

// balanceBefore returns the balance that the item should have before the command at a position of the set.
func (a *account) balanceBefore(position int) int64 {
	balance := a.start
	for _, e := range a.entries {
		if e.transfer.position < position {
			balance += e.transfer.times * e.change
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
