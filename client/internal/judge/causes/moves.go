package causes

import (
	"cmp"
	"math"
	"slices"

	"paxbank/client/internal/judge/sentence"
	"paxbank/client/outcome"
	"paxbank/client/record"
)

// arrival is a wrong balance with which an item has come to another cluster.
type arrival struct {
	of       *diagnosis
	after    int // commands before it that are no barriers
	item, by int64
}

// moveMistakes has the mistakes by the rule of the kind of finding that shows them.
var moveMistakes = map[string]*mistake{
	sentence.RuleOneOwner: inTwoClusters, sentence.RulePlan: impossiblePlan, sentence.RuleWorth: worsePlan, sentence.RuleEven: unevenPlan,
	sentence.RuleShards: noShards, sentence.RuleMoves: notMoved,
}

// moves explains checks of moved items and plans, and items that changed their balance when they
// moved.
func (s *causeSearch) moves() {
	for _, i := range s.open {
		c := &s.findings[i]
		m := moveMistakes[c.Kind.Rule]
		if m == nil {
			continue
		}
		f := s.of(m)
		f.checks = append(f.checks, i)
		for _, id := range c.Nodes {
			f.addNode(id)
		}
		f.tell("%s", sentence.Clip(c.Message.String()))
		if f.line == 0 && len(c.Lines) > 0 {
			f.line = c.Lines[0]
		}
	}
	s.changed()
}

// changed finds items whose balance is not the one that they had before their last move: they have
// their initial balance again, or nothing, and what has happened to them since.
func (s *causeSearch) changed() {
	w := s.replay(nil)
	z := s.off(w)
	byClarity := func(a, b int64) int { return rankOf(s.statements, a) - rankOf(s.statements, b) }
	for _, item := range slices.SortedStableFunc(slices.Values(s.Owners.Moved()), byClarity) {
		last, _ := s.Owners.Last(item)
		by := z.off[item]
		if by == 0 || !z.known(item) || last < 0 {
			continue
		}
		after := 0
		for after < len(s.CommandOfCall) && s.CommandOfCall[after] <= last {
			after++
		}
		had := w.balanceAfter(item, after)
		if had+by != 0 && had+by != s.Topology.Balance(item) {
			continue
		}
		f := s.of(lostOnMove)
		c := &s.Set.Set.Commands[last]
		to, _ := s.OwnerAtEnd(item)
		f.tell("%s; it had %d before it moved to %s", s.mismatch(item, w.balance(item)+by, w.balance(item)), had, s.Topology.Clusters[to].ID)
		f.line = cmp.Or(f.line, c.Line)
		f.addItems([]int64{item})
		s.arrivals = append(s.arrivals, arrival{f, after, item, by})
	}
}

// arrive changes the balances of items that arrive after a number of commands.
func (w *world) arrive(commands int, kept func(*diagnosis) bool) {
	for _, a := range w.arrivals {
		if a.after == commands && (kept == nil || kept(a.of)) {
			w.change(commands, a.item, a.by)
		}
	}
}

// immobile names the mistake behind a move that should have been committed; nil if something else
// kept the clusters from it.
func (s *causeSearch) immobile(i int) *mistake {
	switch c := &s.Set.Calls[i]; {
	case c.Reason == outcome.NotImplemented:
		return noShards
	case s.TimedOut(&s.Set.Calls[i]) || c.Outcome == outcome.Unavailable:
		return nil
	}
	return notMoved
}

// relocate changes the balances of nodes as if the moves of a repaired set had come out as they do
// there.
func (s *causeSearch) relocate(set *record.Set, now *world) {
	after := set.Owners()
	for _, item := range after.Moved() {
		was, _ := s.OwnerAtEnd(item)
		is, _ := after.End(item)
		if was == is {
			continue
		}
		for i := range set.Nodes {
			n := &set.Nodes[i]
			c, known := s.ClusterOfNode[n.ID]
			if !known || !n.Complete() || c != was && c != is {
				continue
			}
			if delete(n.Balances, item); c == is {
				n.Balances[item] = now.balanceAfter(item, math.MaxInt)
			}
			n.Log, n.Checksum = nil, 0
		}
	}
}

// explained reports whether a check follows from a mistake that kept does not allow, as the check
// itself says.
func (s *causeSearch) explained(check int, kept func(*diagnosis) bool) bool {
	return slices.ContainsFunc(s.found, func(f *diagnosis) bool { return !kept(f) && slices.Contains(f.checks, check) })
}
