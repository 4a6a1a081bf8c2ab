package causes

import (
	"slices"
	"sort"

	"paxbank/client/internal/judge/indexed"
	"paxbank/client/oracle"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// answer is what a command returned.
type answer struct {
	outcome outcome.Outcome
	value   int64
}

// world is the model of the bank after all commands of a set.
type world struct {
	*causeSearch
	past    map[int64][]point // by item, in order
	answers []answer          // by call
	odd     []int             // calls with an answer that a correct bank does not give in this state
}

// point is the balance of an item after a number of commands.
type point struct {
	after   int
	balance int64
}

// replay runs the commands of the set on the model. Mistakes happen as they did if kept
// allows them, and answers that follow from others become what they would have been. kept
// is nil for the set as it was recorded.
func (s *causeSearch) replay(kept func(*diagnosis) bool) *world {
	w := &world{causeSearch: s, past: map[int64][]point{}, answers: make([]answer, len(s.Set.Calls))}
	for item, list := range s.start {
		for _, x := range list {
			if kept == nil || kept(x.of) {
				w.change(0, item, x.sender)
			}
		}
	}
	for i := range s.Set.Calls {
		w.arrive(i, kept)
		c := &s.Set.Calls[i]
		a := answer{c.Outcome, c.Value}
		f := s.blamed[i]
		switch {
		case kept == nil:
			if !w.allows(i, a) {
				w.odd = append(w.odd, i)
			}
		case f != nil && !kept(f), f == nil && !w.allows(i, a):
			a = w.proper(i)
		}
		w.answers[i] = a
		if c.Kind == "read" {
			continue
		}
		if a.outcome == outcome.Committed || !a.outcome.Definite() && s.happened[i] {
			w.change(i+1, c.Command.From, -c.Command.Amount)
			w.change(i+1, c.Command.To, c.Command.Amount)
		}
		for _, x := range s.effects[i] {
			if kept == nil || kept(x.of) {
				w.change(i+1, c.Command.From, x.sender)
				w.change(i+1, c.Command.To, x.receiver)
			}
		}
	}
	w.arrive(len(s.Set.Calls), kept)
	return w
}

func (w *world) change(after int, item, by int64) {
	if by != 0 {
		w.past[item] = append(w.past[item], point{after, w.balance(item) + by})
	}
}

// balance returns the current balance of an item.
func (w *world) balance(item int64) int64 {
	if past := w.past[item]; len(past) > 0 {
		return past[len(past)-1].balance
	}
	return w.Set.StartBalance(item)
}

// balanceAfter returns the balance of an item after a number of commands.
func (w *world) balanceAfter(item int64, commands int) int64 {
	past := w.past[item]
	i := sort.Search(len(past), func(i int) bool { return past[i].after > commands })
	if i == 0 {
		return w.Set.StartBalance(item)
	}
	return past[i-1].balance
}

// hadDuring reports whether an item had a balance after some number of commands in a span.
func (w *world) hadDuring(item, balance int64, sp indexed.Span) bool {
	return w.balanceAfter(item, sp.From) == balance || slices.ContainsFunc(w.past[item], func(p point) bool {
		return sp.From < p.after && p.after <= sp.To && w.balanceAfter(item, p.after) == balance
	})
}

// parties describes a transfer or read at its place in the set.
type parties struct {
	valid      bool
	own, other bool // the clusters of the sender, or of the item, and of the receiver have a majority
}

func (s *causeSearch) parties(i int) parties {
	c := &s.Set.Calls[i]
	quorum := s.time.Quorum[s.BatchOfCall(i)]
	has := func(item int64) (known, majority bool) {
		at, ok := s.OwnerAtCall(item, i)
		return ok, ok && quorum[at]
	}
	if c.Kind == "read" {
		known, own := has(c.Command.Item)
		return parties{known, own, own}
	}
	if c.Command.Kind == testset.Move {
		known, own := has(c.Command.Item)
		to := s.Topology.ClusterIndex(c.Command.Cluster)
		return parties{known && to >= 0, own, to >= 0 && quorum[to]}
	}
	_, own := has(c.Command.From)
	_, other := has(c.Command.To)
	return parties{c.Command.ValidTransfer(s.Topology), own, other}
}

// allows reports whether a correct bank may give this answer to a call in the current
// state.
func (w *world) allows(i int, a answer) bool {
	if w.interrupted() { // see interruptedReplies
		return true
	}
	c, p, x := &w.Set.Calls[i], w.parties(i), &w.want.Commands[w.CommandOfCall[i]]
	if w.TimedOut(&w.Set.Calls[i]) {
		x = &oracle.Expected{} // the prediction allows everything then
	}
	free := w.anyOrder && x.Allows(a.outcome, a.value)
	switch a.outcome {
	case outcome.Value:
		if c.Command.Level.Local() {
			return w.allowsLocal(i, a.value)
		}
		if !p.own {
			return x.Allows(a.outcome, a.value)
		}
		return a.value == w.balance(c.Command.Item) || free
	case outcome.Committed:
		return free || p.valid && p.own && p.other && w.balance(c.Command.From) >= c.Command.Amount
	case outcome.InsufficientFunds:
		return free || p.valid && p.own && w.balance(c.Command.From) < c.Command.Amount
	case outcome.Unknown, "":
		if c.Command.Level == testset.Eventual {
			return w.want.Commands[w.CommandOfCall[i]].Allows(outcome.Unavailable, 0)
		}
		return !p.own || !p.other // nobody could answer in time
	}
	if x.Allows(a.outcome, 0) {
		return true
	}
	if c.Kind == "read" {
		return false
	}
	proper := w.proper(i)
	anyReason := a.outcome == outcome.Failed || a.outcome == outcome.Aborted && w.Set.Semantics == oracle.Course
	return a == proper || anyReason && proper.outcome.WithoutEffect()
}

// proper returns the answer of a correct bank to a call in the current state.
func (w *world) proper(i int) answer {
	return w.served(i, properAnswer(&w.Set.Calls[i], w.parties(i), w.balance), w.balance)
}

// properAt is proper in the state before the call.
func (w *world) properAt(i int) answer {
	balance := func(item int64) int64 { return w.balanceAfter(item, i) }
	return w.served(i, properAnswer(&w.Set.Calls[i], w.parties(i), balance), balance)
}

func properAnswer(c *record.Call, p parties, balance func(int64) int64) answer {
	switch {
	case !p.valid:
		return answer{outcome: outcome.Invalid}
	case !p.own:
		return answer{outcome: outcome.Unavailable}
	case c.Kind == "read":
		return answer{outcome.Value, balance(c.Command.Item)}
	case balance(c.Command.From) < c.Command.Amount:
		return answer{outcome: outcome.InsufficientFunds}
	case !p.other:
		return answer{outcome: outcome.Aborted}
	}
	return answer{outcome: outcome.Committed}
}
