package transcript

import (
	"iter"
	"maps"
	"slices"

	"paxbank/client/input/faults"
	"paxbank/client/judge"
	"paxbank/client/judge/onconsole"
	"paxbank/client/judge/oracle"
	"paxbank/client/judge/result"
	"paxbank/client/judge/witness"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file searches for the nodes of lines without names. Each answer may have another order, and the balances of a
// node must still fit together. For example, n3 failed before (1, 2, 5), and n4 after it. Either may have 5 for item 1,
// but only the one that has 15 for item 2.
//
// So the search gives one item after the other an order, and goes back when no execution explains the items so far.

// maxEntriesProbed limits the search. Each probe counts with the commands and balances of its set. It takes a few
// seconds to reach, and is no time, so that an output has the same verdict on every machine.
const maxEntriesProbed = 100_000

// orderSearch looks for an order of each item's lines, so that one execution explains them all.
type orderSearch struct {
	probe      func(balances []record.Printed) witness.Verdict
	probesLeft int

	// likeliest has the lines of each item in the order that fits best by itself, with the nodes that are down last.
	likeliest map[int64][]record.Printed
	// obstacle is the last item for which no order has fitted. It is tried first, which soon shows whether going back
	// has removed the cause.
	obstacle int64
}

// inFittingOrder reads a set again, with its differing unnamed lines on nodes that can have them. The set fails only if
// no order fits.
func (b *Bank) inFittingOrder(r *Reading, read func(Shown) *Reading) *Reading {
	shown, set := r.shown, &r.Record
	others := lists.Filtered(shown.Balances, func(p record.Printed) bool { return shown.differing[p.Item] == nil })
	byItem := r.likeliestOrders()
	items := slices.Sorted(maps.Keys(byItem))
	balances := slices.Clone(others)
	for _, item := range items {
		balances = append(balances, byItem[item]...)
	}

	search := &orderSearch{
		probe: b.prober(set, len(balances)), probesLeft: maxEntriesProbed / (len(set.Set.Commands) + len(balances)), likeliest: byItem,
	}
	verdict := search.probe(balances)
	if verdict == witness.Refuted && !slices.ContainsFunc(balances, r.fitsNoNode) {
		var found []record.Printed
		if found, verdict = search.extend(others, items); found != nil {
			balances = found
		}
	}

	slices.SortFunc(balances, func(a, b record.Printed) int { return a.Compare(&b) })
	shown.Balances = withoutErrorValues(balances, &set.Set)
	reading := read(shown)
	if verdict == witness.OutOfSteps && judge.Read(&reading.Record, nil).Verdict == result.Fail {
		console := reading.Record.Console
		console.DoubtKind = record.TooManyOrders
		console.Doubt = "its lines name no nodes, and there are too many ways to give them to the nodes; print each node's name"
	}
	return reading
}

// fitsNoNode reports whether a line is wrong in any order, which saves the search.
func (r *Reading) fitsNoNode(line record.Printed) bool {
	mayBeEarlierError := r.Record.Deviations != nil
	isImpossibleOn := func(node string) bool {
		line.Node = node
		return !r.possible(&line, false)
	}
	return !mayBeEarlierError && !mayBeErrorValue(line) && lists.All(nodesOf(r.Record.Topology, line.Item), isImpossibleOn)
}

// mayBeErrorValue reports whether a balance may stand for no answer, if its node is down. See withoutErrorValues.
func mayBeErrorValue(line record.Printed) bool { return line.Balance <= 0 }

// prober returns a function that says whether an execution explains a set with some of its lines.
func (b *Bank) prober(set *record.Set, allLines int) func([]record.Printed) witness.Verdict {
	named, atEnd := b.namedItems(&set.Set), faults.Ordered(&set.Set)
	mayBeNoAnswer := func(p record.Printed) bool { return p.ByPosition && !atEnd.Live(p.Node) && mayBeErrorValue(p) }

	return func(lines []record.Printed) witness.Verdict {
		shown := Shown{Balances: withoutErrorValues(slices.Clone(lines), &set.Set)}
		if len(lines) < allLines { // only all lines of a node tell whether it has answered
			shown.Balances = slices.DeleteFunc(shown.Balances, mayBeNoAnswer)
		}
		console, other := *set.Console, *set
		console.Balances, _ = b.worthKeeping(&shown, named, set.Topology)
		console.NeverHad, other.Console = nil, &console

		// Most orders fail without the slow search through the earlier sets.
		verdict := onconsole.Probe(&other)
		if verdict == witness.Refuted {
			return verdict
		}
		if b.carry.Begin(&other); console.NeverHad == nil {
			return verdict
		}
		return onconsole.Probe(&other)
	}
}

// extend adds the lines of some items to the balances so far. The result is nil unless it has the lines of all items.
func (s *orderSearch) extend(balances []record.Printed, items []int64) ([]record.Printed, witness.Verdict) {
	if s.probesLeft--; s.probesLeft < 0 {
		return nil, witness.OutOfSteps
	}
	switch verdict := s.probe(balances); {
	case verdict == witness.Refuted:
		return nil, verdict
	case len(items) == 0:
		return balances, verdict
	}

	next := max(slices.Index(items, s.obstacle), 0)
	item, later := items[next], slices.Delete(slices.Clone(items), next, next+1)
	for lines := range orders(s.likeliest[item]) {
		if all, verdict := s.extend(slices.Concat(balances, lines), later); verdict != witness.Refuted {
			return all, verdict
		}
	}
	if hasDeeperObstacle := slices.Contains(later, s.obstacle); !hasDeeperObstacle {
		s.obstacle = item
	}
	return nil, witness.Refuted
}

// orders yields each way to give the balances of some lines to their nodes once. It begins with the given one, and
// changes the last nodes first.
func orders(lines []record.Printed) iter.Seq[[]record.Printed] {
	return func(yield func([]record.Printed) bool) {
		if len(lines) <= 1 {
			yield(lines)
			return
		}
		tried := map[int64]bool{}
		for i := range lines {
			if tried[lines[i].Balance] {
				continue
			}
			tried[lines[i].Balance] = true
			changed := exchanged(lines, 0, i)
			for rest := range orders(changed[1:]) {
				if !yield(slices.Concat(changed[:1], rest)) {
					return
				}
			}
		}
	}
}

// exchanged returns a copy of some lines in which two have changed places. The nodes stay in their places.
func exchanged(lines []record.Printed, i, k int) []record.Printed {
	other := slices.Clone(lines)
	other[i], other[k] = lines[k], lines[i]
	other[i].Node, other[k].Node = lines[i].Node, lines[k].Node
	return other
}

// likeliestOrders returns orderSearch.likeliest.
func (r *Reading) likeliestOrders() map[int64][]record.Printed {
	likeliest := map[int64][]record.Printed{}
	for item, lines := range r.shown.differing {
		// If LF leaves open which node is down, one choice is as good as another, as long as all items share it.
		owner, _ := r.Record.Topology.Items.Cluster(item)
		isLive := map[string]bool{}
		for _, replica := range r.predicted.Scenarios(owner)[0].Replicas {
			isLive[replica.ID] = replica.Live
		}

		best := bestOrder(lines, isLive, r.predicted)
		onLiveNodes := lists.Filtered(best, func(p record.Printed) bool { return isLive[p.Node] })
		onOthers := lists.Filtered(best, func(p record.Printed) bool { return !isLive[p.Node] })
		likeliest[item] = slices.Concat(onLiveNodes, onOthers)
	}
	return likeliest
}

// bestOrder exchanges the nodes of two of an item's balances for as long as they then fit better.
func bestOrder(lines []record.Printed, isLive map[string]bool, predicted *oracle.Expectation) []record.Printed {
	now := misfit(lines, isLive, predicted)
	for i := range lines {
		for k := range i {
			if other := exchanged(lines, i, k); misfit(other, isLive, predicted) < now {
				return bestOrder(other, isLive, predicted)
			}
		}
	}
	return lines
}

// misfit says how badly the balances of an item fit their nodes. One that its node cannot have weighs more than all
// differences between live nodes, which may only lag.
func misfit(lines []record.Printed, isLive map[string]bool, predicted *oracle.Expectation) int {
	impossible, onLiveNodes := 0, map[int64]bool{}
	for _, b := range lines {
		allowed, known := predicted.Balance(b.Node, b.Item)
		mayBeNoAnswer := !isLive[b.Node] && mayBeErrorValue(b)
		if known && !allowed.Contains(b.Balance) && !mayBeNoAnswer {
			impossible++
		}
		if isLive[b.Node] {
			onLiveNodes[b.Balance] = true
		}
	}
	return impossible*len(lines) + len(onLiveNodes)
}
