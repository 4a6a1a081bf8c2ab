package causes

import (
	"maps"
	"slices"
	"time"

	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onnodes"
	"paxbank/client/outcome"
	"paxbank/client/record"
)

// With several transfers on few items, different mistakes give the same numbers. This file collects all explanations
// of wrong balances, for a cluster and for a single node. A cause names only what they agree on.

const (
	// maxChoices bounds the explanations that are collected for one pattern.
	maxChoices = 24
	// manyRivals is the size of a set from which one explanation for each pattern has to do.
	manyRivals = 500
	// fewItems are changed by one transfer. If many more fit an explanation, that is hardly a coincidence.
	fewItems = 2
)

// puzzle is a difference between balances and the model.
type puzzle struct {
	off   change
	known func(item int64) bool
	// before: only the calls before this position can explain it.
	before int
}

// trial is one explanation: some transfers follow a pattern, and some without an outcome have the other one.
type trial struct {
	p              *pattern
	calls, flipped []int   // ascending; a call that went wrong several times is repeated
	items          []int64 // that it explains, ascending
	odd            []int   // the calls whose answers are wrong if it holds
}

// term is a change that an explanation may contain.
type term struct {
	call   int
	flip   bool // of an unknown outcome
	change change
}

// term returns the change of the known items by multiples of a transfer's amount.
func (s *causeSearch) term(z *puzzle, call int, sender, receiver int64) term {
	c := &s.Set.Calls[call]
	d := changeOf(c, sender, receiver, change{c.Command.From: 0, c.Command.To: 0})
	maps.DeleteFunc(d, func(item, _ int64) bool { return !z.known(item) })
	return term{call: call, change: d}
}

// flips returns the changes by which transfers without an outcome may differ from the model.
func (s *causeSearch) flips(z *puzzle) (terms []term) {
	for i := range s.Set.Calls[:z.before] {
		if c := &s.Set.Calls[i]; c.Kind == "read" || c.Outcome.Definite() || len(s.effects[i]) > 0 {
			continue
		}
		t := s.term(z, i, -1, 1)
		if s.happened[i] {
			t = s.term(z, i, 1, -1)
		}
		t.flip = true
		terms = append(terms, t)
	}
	return terms
}

// harmless reports whether unknown outcomes alone may explain a puzzle.
func (s *causeSearch) harmless(z *puzzle) bool {
	return len(z.off) == 0 || mayAddUp(changesOf(s.flips(z)), z.off)
}

func changesOf(terms []term) (changes []change) {
	for _, t := range terms {
		changes = append(changes, t.change)
	}
	return changes
}

// mayFollow reports whether a transfer can have followed a pattern. For one without an outcome the logs may tell.
func (s *causeSearch) mayFollow(p *pattern, c *record.Call) bool {
	if c.Kind == "read" || c.Outcome.Definite() {
		return p.Fits(c)
	}
	if p.mistake == lost || p.mistake == doneAnyway { // no answer is contradicted
		return false
	}
	decided := s.logsCommit(c, c.Command.From)
	return p.Committed == decided || !decided && !s.logsCommit(c, c.Command.To)
}

// logsCommit reports whether a log of an item's cluster shows that it committed its side of a transfer.
func (s *causeSearch) logsCommit(c *record.Call, item int64) bool {
	home, ok := s.OwnerAtEnd(item)
	return ok && slices.ContainsFunc(s.NodesOfCluster[home], func(n *record.Node) bool {
		t := onnodes.LoggedChanges(n, item)[indexed.RequestOf(c)]
		return t != nil && t.Row.Phase == "P" && !t.Prepared
	})
}

// explanations returns the trials that solve a puzzle, or else parts of it. They are not reliable if the search has
// given up, and a rival is likely.
func (s *causeSearch) explanations(z *puzzle, list []pattern) (trials []trial, reliable bool) {
	complete := true
	if len(s.Set.Calls) <= manyRivals {
		trials, complete = s.solutions(z, list, 1)
	}
	if s.interrupted() {
		if trials == nil && complete { // what is sent again and again can go wrong more than once
			return s.solutions(z, list, 2)
		}
		return trials, complete
	}
	if complete && trials != nil {
		return trials, true
	}
	for k := range list {
		p := &list[k]
		if calls, items := s.solve(p, z.off, z.known, func(i int) bool { return i < z.before }); items != nil {
			trials = append(trials, trial{p: p, calls: calls, items: items})
		}
	}
	return trials, complete || len(z.off) > fewItems
}

// solutions returns all trials that explain a whole puzzle. A transfer may follow its pattern so many times.
func (s *causeSearch) solutions(z *puzzle, list []pattern, times int) (trials []trial, complete bool) {
	flips, complete := s.flips(z), true
	for k := range list {
		p, terms := &list[k], slices.Clone(flips)
		if times > 1 && !p.Repeats() {
			continue
		}
		for i := range s.Set.Calls[:z.before] {
			if s.mayFollow(p, &s.Set.Calls[i]) {
				terms = append(terms, slices.Repeat([]term{s.term(z, i, p.Sender, p.Receiver)}, times)...)
			}
		}
		terms = slices.Concat(connected(terms, z.off)...)
		choices, all := lists.ChooseAll(changesOf(terms), maps.Clone(z.off), maxSteps, maxChoices)
		for _, chosen := range choices {
			if t := trialOf(p, terms, chosen); s.consistent(&t) {
				t.items = slices.Sorted(maps.Keys(z.off))
				trials = append(trials, t)
			}
		}
		complete = complete && all
	}
	return trials, complete
}

// connected groups the terms that shared items link to a wrong one. Each group goes item by item: in this order a
// search soon notices a wrong choice.
func connected(terms []term, off change) (groups [][]term) {
	byItem, taken := map[int64][]int{}, make([]bool, len(terms))
	for k, t := range terms {
		for item := range t.change {
			byItem[item] = append(byItem[item], k)
		}
	}
	for _, first := range slices.Sorted(maps.Keys(off)) {
		var group []term
		for queue := []int64{first}; len(queue) > 0; queue = queue[1:] {
			for _, k := range byItem[queue[0]] {
				if !taken[k] {
					taken[k], group = true, append(group, terms[k])
					queue = slices.AppendSeq(queue, maps.Keys(terms[k].change)) // one of its two items is done
				}
			}
			delete(byItem, queue[0])
		}
		if group != nil {
			groups = append(groups, group)
		}
	}
	return groups
}

func trialOf(p *pattern, terms []term, chosen []bool) trial {
	t := trial{p: p}
	for k, x := range terms {
		if chosen[k] && x.flip {
			t.flipped = append(t.flipped, x.call)
		} else if chosen[k] {
			t.calls = append(t.calls, x.call)
		}
	}
	slices.Sort(t.calls)
	return t
}

// consistent reports whether a trial has transfers, and gives each the outcome that its pattern needs.
func (s *causeSearch) consistent(t *trial) bool {
	return len(t.calls) > 0 && !slices.ContainsFunc(t.calls, func(i int) bool {
		committed := s.Set.Calls[i].Outcome == outcome.Committed || s.happened[i] != slices.Contains(t.flipped, i)
		return committed != t.p.Committed
	})
}

// agreed returns the mistakes of some trials, and the calls that all of them blame.
func agreed(trials []trial) (mistakes []*mistake, calls []int) {
	for k, t := range trials {
		mistakes = lists.Including(mistakes, t.p.mistake)
		if k == 0 {
			calls = lists.Merged(nil, t.calls)
		}
		calls = lists.Intersection(calls, t.calls)
	}
	return mistakes, calls
}

// unapplied reports whether the nodes that have the wrong items also have entries that they have yet to apply. A ready
// leader knows which of its entries are committed.
func (s *causeSearch) unapplied(off change) bool {
	for item := range off {
		c, _ := s.OwnerAtEnd(item)
		if !lists.All(s.speakers(c), func(n *record.Node) bool {
			pending := n.CommitIndex > n.AppliedIndex || !n.Ready && n.LastIndex > n.AppliedIndex
			return pending && len(s.Set.Calls) <= manyRivals && s.facts().HasPastState(n)
		}) {
			return false
		}
	}
	return true
}

// overwritten reports whether a trial divides a transfer within a cluster while another one used its items. Both sides
// are one entry of the log, so the other transfer may be the one that is wrong.
func (s *causeSearch) overwritten(t *trial) bool {
	return !t.p.Whole() && slices.ContainsFunc(t.calls, func(i int) bool {
		return s.Set.Calls[i].Kind == "intra" && s.contended(i)
	})
}

// contended reports whether another transfer used an item of one while it was under way.
func (s *causeSearch) contended(call int) bool {
	c := &s.Set.Calls[call]
	return slices.ContainsFunc(s.TransfersOf(lists.Merged(nil, c.Command.Items()), 0), func(k int) bool {
		return k != call && s.Set.Calls[k].Start < c.End && c.Start < s.Set.Calls[k].End
	})
}

// rollbacks returns the mistakes that can have set all wrong items back to earlier balances. At the end of a set, that
// looks as if the transfers in between had never changed them.
func (s *causeSearch) rollbacks(off change) (mistakes []*mistake) {
	items := slices.Sorted(maps.Keys(off))
	if lists.All(items, func(item int64) bool { return s.undoneByAbort(item, off[item]) }) {
		mistakes = append(mistakes, undoesOthers)
	}
	if lists.All(items, func(item int64) bool { return s.undoneByRestart(item, off[item]) }) {
		mistakes = append(mistakes, memoryLost)
	}
	return mistakes
}

func (s *causeSearch) undoneByAbort(item, off int64) bool {
	return slices.ContainsFunc(transferCalls(s.Set), func(c *record.Call) bool {
		aborted := c.Kind == "cross" && c.Outcome.GivenUp()
		return aborted && indexed.NamesItem(&c.Command, item) && (s.lacksLatest(item, off, c.Start) || s.lacksLatest(item, off, c.End))
	})
}

// undoneByRestart needs a restart of every node that shows the wrong balance.
func (s *causeSearch) undoneByRestart(item, off int64) bool {
	cluster, _ := s.OwnerAtEnd(item)
	return lists.All(s.speakers(cluster), func(n *record.Node) bool {
		return slices.ContainsFunc(s.Set.Events, func(e record.Event) bool {
			return restarts(&e) && slices.Contains(e.Nodes, n.ID) && s.lacksLatest(item, off, e.At)
		})
	})
}

// lacksLatest reports whether an item is off by exactly the last few commits that can have reached it by some time.
func (s *causeSearch) lacksLatest(item, off int64, by time.Duration) bool {
	left := change{item: off}
	cluster, _ := s.OwnerAtEnd(item)
	for _, c := range slices.Backward(transferCalls(s.Set)) {
		decisionHeld := s.interrupted() && slices.ContainsFunc(s.Set.Midflight.Holds, func(h record.Hold) bool {
			toReceiver := c.Kind == "cross" && c.Command.To == item && h.From == c.Node && s.ClusterOfNode[h.To] == cluster
			afterHold := func(e record.Event) bool { return time.Duration(h.End) <= e.At && e.At < by } // a restart itself ends it
			return toReceiver && time.Duration(h.Start) <= c.End && !slices.ContainsFunc(s.Set.Events, afterHold)
		})
		if c.Outcome == outcome.Committed && c.End <= by && !decisionHeld && left[item] != 0 {
			subtract(left, changeOf(c, 1, -1, left))
		}
	}
	return left[item] == 0
}
