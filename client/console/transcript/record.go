package transcript

import (
	"maps"
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/judge/examine"
	"paxbank/client/judge/onconsole"
	"paxbank/client/judge/oracle"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/internal/topology"
)

// Bank makes the records of the sets that a program ran, one after another.
type Bank struct {
	Order, Semantics string // as in a record.Set
	// Keep: balances are kept from set to set.
	Keep  bool
	Rules outcome.Rules
	// Wanted are further items whose balances a record keeps also if they have not changed.
	Wanted []int64

	last *topology.Topology
	// changed: a balance has differed from the initial one.
	changed bool
	missed  map[string]int // as record.Console.Missed
	carry   onconsole.Carry
}

// Record returns the record of a set from what was printed. It can be called again when there is more.
func (b *Bank) Record(c *Console, set *testset.Set, t *topology.Topology, parts []Part) record.Set {
	return b.Read(c, set, t, parts).Record
}

// Read is Record with the line patterns of the balances. The result is valid until Ended is called.
func (b *Bank) Read(c *Console, set *testset.Set, t *topology.Topology, parts []Part) *Reading {
	if !b.Keep || b.last != t { // another topology is another bank
		b.carry, b.last, b.missed = onconsole.Carry{}, t, map[string]int{}
	}
	read := func(shown Shown) *Reading { return b.reading(c, set, t, parts, shown) }
	reading := read(c.readSet(parts, set, t, b.carry.Balances()))
	mayHaveOtherOrder := len(reading.shown.differing) > 0 && reading.predicted != nil
	if mayHaveOtherOrder && judge.Read(&reading.Record, nil).Verdict != result.Pass {
		return b.inFittingOrder(reading, read)
	}
	return reading
}

// reading makes the record of a set from the balances and views that were found in its parts.
func (b *Bank) reading(c *Console, set *testset.Set, t *topology.Topology, parts []Part, shown Shown) *Reading {
	printed := &record.Console{
		OneReplica: c.OneReplica, End: shown.End, Performance: c.selfReported(parts),
		NodesMatched: len(shown.differing) > 0,
		NewProcesses: c.RestartEachSet && !b.Keep,
		ReadPattern:  c.reads != nil && (c.Type == nil || c.Type[testset.Read] != nil),
	}
	printed.Said, printed.SaidOfEqual = saidOfAll(parts, set, c.names(t))
	printed.Answers, printed.Unattributed = c.answers(parts, set, t)
	named := b.namedItems(set)
	printed.Balances, printed.Unread = b.worthKeeping(&shown, named, t)

	// The judge misses only balances of the named items, so it would overlook this one.
	start := b.carry.Balances()
	isStrayChange := func(p record.Printed) bool {
		before, isKept := start[p.Item]
		isOld := p.Balance == t.Balance(p.Item) || isKept && p.Balance == before
		return !named[p.Item] && !isOld
	}
	if slices.ContainsFunc(shown.mixing.ownerless, isStrayChange) {
		printed.Doubt = MixedTables + ", and one shows a change of an item that the set does not name"
	}

	r := record.Set{
		Set: *set, Topology: t, Order: b.Order, Semantics: b.Semantics, Rules: b.Rules,
		Views: shown.Views, NoViews: !c.ShowsViews(), Console: printed,
	}
	b.carry.Begin(&r)
	printed.Read = len(shown.Balances)
	if len(b.missed) > 0 {
		printed.Missed = maps.Clone(b.missed)
	}

	predicted := examine.Predict(&r)
	addNodes(&r, predicted)
	again := func(d *Console) *Reading { return b.Read(d, set, t, parts) }
	return &Reading{Record: r, console: c, shown: shown, predicted: predicted, again: again}
}

// namedItems returns those of a set and of the pending transfers, and the wanted ones.
func (b *Bank) namedItems(set *testset.Set) map[int64]bool {
	named := map[int64]bool{}
	for _, c := range slices.Concat(set.Commands, b.Pending()) {
		named[c.From], named[c.To], named[c.Item] = true, true, true
	}
	for _, item := range b.Wanted {
		named[item] = true
	}
	return named
}

// worthKeeping leaves out the initial balances of items that nothing has named. Some consoles print the whole bank.
func (b *Bank) worthKeeping(shown *Shown, named map[int64]bool, t *topology.Topology) (balances, unread []record.Printed) {
	for _, p := range shown.Balances {
		if b.carry.Follows(p.Item) || named[p.Item] || p.Balance != t.Balance(p.Item) {
			balances = append(balances, p)
		}
	}
	for _, p := range shown.Unread {
		if named[p.Item] {
			unread = append(unread, p)
		}
	}
	return balances, unread
}

// addNodes gives a record its nodes with their printed balances. A console does not show which are live, so that is
// taken from the set and from its prediction, which may be nil.
func addNodes(r *record.Set, predicted *oracle.Expectation) {
	for _, cluster := range r.Topology.Clusters {
		for _, id := range topology.IDs(cluster.Nodes) {
			live := r.Set.StartsLive(id)
			if live {
				r.Live = append(r.Live, id)
			}
			if predicted != nil {
				if atEnd, certain := predicted.Live(id); certain {
					live = atEnd
				}
			}
			if live {
				r.LiveAtEnd = append(r.LiveAtEnd, id)
			}

			balances := map[int64]int64{}
			for _, p := range r.Console.Balances {
				if p.Node == id {
					balances[p.Item] = p.Balance
				}
			}
			r.Nodes = append(r.Nodes, record.Node{
				ID: id, Cluster: cluster.ID, Live: live, Reachable: len(balances) > 0, Err: onlyPrinted, Balances: balances,
			})
		}
	}
}

// Pending returns the transfers of earlier sets that may still commit. Their items are to be asked for too.
func (b *Bank) Pending() []testset.Command { return b.carry.Pending() }

// onlyPrinted is record.Node.Err: what the console did not print is not known.
const onlyPrinted = "only what the console printed is known"

// Ended goes on to the next set. What was read of the last one is its start: a wrong balance
// counts once.
func (b *Bank) Ended(r *record.Set) {
	b.changed = b.changed || changed(r)
	if b.Keep {
		b.miss(r)
		b.carry.End(r)
	}
}

// Unchanged reports whether balances were read, and all of this set and of those before were the initial
// ones.
func (b *Bank) Unchanged(r *record.Set) bool { return r.Console.Read > 0 && !b.changed && !changed(r) }

func changed(r *record.Set) bool {
	return slices.ContainsFunc(r.Console.Balances, func(p record.Printed) bool { return p.Balance != r.Topology.Balance(p.Item) })
}

// miss notes which nodes have missed transfers of their cluster.
func (b *Bank) miss(r *record.Set) {
	for i, cl := range r.Topology.Clusters {
		used := slices.ContainsFunc(r.Set.Commands, func(c testset.Command) bool {
			from, _ := r.Topology.Items.Cluster(c.From)
			to, _ := r.Topology.Items.Cluster(c.To)
			return c.Kind == testset.Transfer && (from == i || to == i)
		})
		for _, n := range cl.Nodes {
			switch live := slices.Contains(r.LiveAtEnd, n.ID); {
			case used && live:
				delete(b.missed, n.ID)
			case used:
				b.missed[n.ID] = r.Set.Number
			}
		}
	}
}
