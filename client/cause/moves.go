package cause

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"paxbank/client/check"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// home returns the cluster that has an item at the end of the set.
func (s *search) home(item int64) (int, bool) { return s.owners.End(item) }

// at returns the cluster that had an item when a call was made.
func (s *search) at(item int64, call int) (int, bool) { return s.owners.At(item, s.command[call]) }

// itemsOf returns the items that a call names.
func itemsOf(c *record.Call) []int64 {
	if c.Command.Kind == testset.Transfer {
		return []int64{c.Command.From, c.Command.To}
	}
	return []int64{c.Command.Item}
}

// arrival is a wrong balance with which an item has come to another cluster.
type arrival struct {
	of       *finding
	after    int // commands before it that are no barriers
	item, by int64
}

// moveMistakes are the mistakes that break a rule of package check.
var moveMistakes = map[string]*mistake{
	check.RuleOneOwner: inTwoClusters, check.RulePlan: impossiblePlan, check.RuleWorth: worsePlan, check.RuleEven: unevenPlan,
	check.RuleShards: noShards, check.RuleMoves: notMoved,
}

// moves explains checks of moved items and plans, and items that changed their balance when they
// moved.
func (s *search) moves() {
	for _, i := range s.open {
		c := &s.verdict.Checks[i]
		m := moveMistakes[c.Rule]
		if c.Check != "moves" || m == nil {
			continue
		}
		f := s.of(m)
		f.checks = append(f.checks, i)
		for _, id := range c.Nodes {
			f.addNode(id)
		}
		f.tell("%s", clip(strings.TrimSuffix(cmp.Or(c.Message, c.FirstDifference), ": "+c.Rule))) // the cause has the rule
		if f.line == 0 && len(c.Lines) > 0 {
			f.line = c.Lines[0]
		}
	}
	s.changed()
}

// changed finds items whose balance is not the one that they had before their last move: they have
// their initial balance again, or nothing, and what has happened to them since.
func (s *search) changed() {
	w := s.replay(nil)
	off, known := s.off(w)
	for _, item := range s.owners.Moved() {
		last, _ := s.owners.Last(item)
		by := off[item]
		if by == 0 || !known(item) || last < 0 {
			continue
		}
		after := 0
		for after < len(s.command) && s.command[after] <= last {
			after++
		}
		had := w.balanceAfter(item, after)
		if had+by != 0 && had+by != s.top.Balance(item) {
			continue
		}
		f := s.of(lostOnMove)
		c := &s.set.Set.Commands[last]
		to, _ := s.home(item)
		f.tell("item %d had %d, and %d when it came to %s", item, had, had+by, s.top.Clusters[to].ID)
		if f.line == 0 {
			f.line = c.Line
		}
		f.addItems([]int64{item})
		s.arrivals = append(s.arrivals, arrival{f, after, item, by})
	}
}

// arrive changes the balances of items that arrive after a number of commands.
func (w *world) arrive(commands int, kept func(*finding) bool) {
	for _, a := range w.arrivals {
		if a.after == commands && (kept == nil || kept(a.of)) {
			w.change(commands, a.item, a.by)
		}
	}
}

// immobile names the mistake behind a move that should have been committed; nil if something else
// kept the clusters from it.
func (s *search) immobile(i int) *mistake {
	switch c := &s.set.Calls[i]; {
	case c.Reason == outcome.NotImplemented:
		return noShards
	case s.late(i) || c.Outcome == outcome.Unavailable:
		return nil
	}
	return notMoved
}

// relocate changes the balances of nodes as if the moves of a repaired set had come out as they do
// there.
func (s *search) relocate(set *record.Set, now *world) {
	after := set.Owners()
	for _, item := range after.Moved() {
		was, _ := s.home(item)
		is, _ := after.End(item)
		if was == is {
			continue
		}
		for i := range set.Nodes {
			n := &set.Nodes[i]
			c, known := s.cluster[n.ID]
			if !known || !usable(n) || c != was && c != is {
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
func (s *search) explained(check int, kept func(*finding) bool) bool {
	return slices.ContainsFunc(s.found, func(f *finding) bool { return !kept(f) && slices.Contains(f.checks, check) })
}

// whereMoved shows the command that moved an item, or made a plan.
func (s *search) whereMoved(out *check.Cause, f *finding) {
	if out.Line != 0 || f.line == 0 {
		return
	}
	if i := slices.IndexFunc(s.set.Set.Commands, func(c testset.Command) bool { return c.Line == f.line }); i >= 0 {
		out.Line, out.Command = f.line, s.set.Set.Commands[i].Text
		out.Evidence = strings.TrimPrefix(out.Evidence, fmt.Sprintf("line %d %s: ", out.Line, out.Command))
	}
}
