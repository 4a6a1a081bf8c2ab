package record

import (
	"slices"
	"strconv"

	"paxbank/client/input/outcome"
	"paxbank/client/input/owners"
	"paxbank/client/input/testset"
	"paxbank/internal/topology"
)

// Reshard is what a PrintReshard did.
type Reshard struct {
	// Earlier are the valid transfers since the last PrintReshard that do not belong to the set's
	// commands, but to earlier sets (--keep-state).
	Earlier []Transferred `json:"earlier,omitzero"`
	// Node answered with a plan. Message is why it moves as much as it does, or why there is no
	// plan if Failed. Refused: nodes do not offer one, or do not accept a valid request.
	Node    string `json:"node,omitzero"`
	Message string `json:"message,omitzero"`
	Failed  bool   `json:"failed,omitzero"`
	Refused bool   `json:"refused,omitzero"`
	// Planned are the moves that the node named, as it named them.
	Planned []PlannedMove `json:"planned,omitzero"`
	// Moves are the calls that were made for them.
	Moves []Call `json:"-"`
}

// Transferred is a transfer of a history: sender, receiver and amount.
type Transferred [3]int64

// PlannedMove is an item that a node wants to move.
type PlannedMove struct {
	Item int64  `json:"item"`
	From string `json:"from"`
	To   string `json:"to"`
}

// MaxHistory is how many transfers a plan is made from, the latest ones. A request of this size has
// less than the 4 MiB that nodes accept.
const MaxHistory = 250_000

// History returns the transfers that the plan at a position among the commands is made from: the
// valid ones since the last PrintReshard. earlier are those before the set.
func History(t *topology.Topology, commands []testset.Command, at int, earlier []Transferred) []Transferred {
	first := at
	for first > 0 && commands[first-1].Kind != testset.Reshard {
		first--
	}
	var list []Transferred
	if first == 0 {
		list = slices.Clone(earlier)
	}
	for i := range commands[first:at] {
		c := &commands[first+i]
		if c.ValidTransfer(t) {
			if len(list) == 2*MaxHistory { // only the latest count
				list = slices.Delete(list, 0, MaxHistory)
			}
			list = append(list, Transferred{c.From, c.To, c.Amount})
		}
	}
	return list[max(len(list)-MaxHistory, 0):]
}

// Owners returns the clusters of all items at every point of the set, as its moves came out. A
// move with an unknown outcome may have happened.
func (s *Set) Owners() *owners.Map {
	m := owners.New(s.Topology)
	number := map[string]int{}
	for c := range s.Topology.Clusters {
		number[s.Topology.Clusters[c].ID] = c
	}
	for item, id := range s.StartOwners {
		if c, ok := number[id]; ok {
			m.Move(owners.Before, item, c)
		}
	}
	add := func(at int, c *Call) {
		to, ok := number[c.Command.Cluster]
		switch {
		case !ok:
		case c.Outcome == outcome.Committed:
			m.Move(at, c.Command.Item, to)
		case !c.Outcome.Definite():
			m.MayMove(at, c.Command.Item, to)
		}
	}
	for i := range s.Carried {
		if open := &s.Carried[i]; !open.Outcome.Definite() { // add ignores a transfer, which names no cluster
			add(owners.Before, open)
		}
	}
	calls, reshards := 0, 0
	for i := range s.Set.Commands {
		switch c := &s.Set.Commands[i]; {
		case c.Kind == testset.Reshard && reshards < len(s.Reshards):
			for k := range s.Reshards[reshards].Moves {
				add(i, &s.Reshards[reshards].Moves[k])
			}
			reshards++
		case !c.Marker() && calls < len(s.Calls):
			if c.Kind == testset.Move {
				add(i, &s.Calls[calls])
			}
			calls++
		}
	}
	return m
}

// Moved counts the items that have moved.
func (r *Reshard) Moved() (n int) {
	for i := range r.Moves {
		if r.Moves[i].Outcome == outcome.Committed {
			n++
		}
	}
	return n
}

// summary says how many items have moved.
func (r *Reshard) summary() string {
	n := r.Moved()
	switch {
	case r.Failed:
		return "no plan: " + r.Message
	case n == 0:
		return "no item has moved"
	case n == 1:
		return "1 item has moved"
	}
	return strconv.Itoa(n) + " items have moved"
}
