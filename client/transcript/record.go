package transcript

import (
	"maps"
	"slices"

	"paxbank/client/internal/judge"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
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
	carry   judge.Carry
}

// Record returns the record of a set from what was printed. It can be called again when there is more.
func (b *Bank) Record(c *Console, set *testset.Set, t *topology.Topology, parts []Part) record.Set {
	return b.Read(c, set, t, parts).Record
}

// Read is Record with the forms of the balances. The result is valid until Ended is called.
func (b *Bank) Read(c *Console, set *testset.Set, t *topology.Topology, parts []Part) *Reading {
	if !b.Keep || b.last != t { // another topology is another bank
		b.carry, b.last, b.missed = judge.Carry{}, t, map[string]int{}
	}
	shown := c.readSet(parts, set, t, b.carry.Balances())
	r := record.Set{
		Set: *set, Topology: t, Order: b.Order, Semantics: b.Semantics, Rules: b.Rules, Views: shown.Views, NoViews: !c.ShowsViews(),
		Console: &record.Console{OneReplica: c.OneReplica, End: shown.End, Performance: c.selfReported(parts)},
	}
	r.Console.NewProcesses = c.RestartEachSet && !b.Keep
	r.Console.Said, r.Console.SaidOfEqual = saidOfAll(parts, set, c.names(t))
	r.Console.Answers, r.Console.Unattributed = c.answers(parts, set, t)
	r.Console.ReadPattern = c.reads != nil && (c.Type == nil || c.Type[testset.Read] != nil)
	named := map[int64]bool{}
	for _, cmd := range slices.Concat(set.Commands, b.Pending()) {
		named[cmd.From], named[cmd.To], named[cmd.Item] = true, true, true
	}
	for _, item := range b.Wanted {
		named[item] = true
	}
	for _, p := range shown.Balances {
		// Some consoles print all items of the bank.
		if b.carry.Follows(p.Item) || named[p.Item] || p.Balance != t.Balance(p.Item) {
			r.Console.Balances = append(r.Console.Balances, p)
		}
	}
	for _, p := range shown.Unread {
		if named[p.Item] {
			r.Console.Unread = append(r.Console.Unread, p)
		}
	}
	b.carry.Begin(&r)
	r.Console.Read = len(shown.Balances)
	if len(b.missed) > 0 {
		r.Console.Missed = maps.Clone(b.missed)
	}
	e := judge.Predict(&r)
	for _, cl := range t.Clusters {
		for _, n := range cl.Nodes {
			if set.StartsLive(n.ID) {
				r.Live = append(r.Live, n.ID)
			}
			live := slices.Contains(r.Live, n.ID)
			if e != nil {
				if now, certain := e.Live(n.ID); certain {
					live = now
				}
			}
			if live {
				r.LiveAtEnd = append(r.LiveAtEnd, n.ID)
			}
			balances := map[int64]int64{}
			for _, p := range r.Console.Balances {
				if p.Node == n.ID {
					balances[p.Item] = p.Balance
				}
			}
			r.Nodes = append(r.Nodes, record.Node{ID: n.ID, Cluster: cl.ID, Live: live, Reachable: len(balances) > 0, Err: onlyPrinted, Balances: balances})
		}
	}
	again := func(d *Console) *Reading { return b.Read(d, set, t, parts) }
	return &Reading{Record: r, console: c, shown: shown, predicted: e, again: again}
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

// Run is what a program ran.
type Run struct {
	Sets             []*testset.Set
	On               []*topology.Topology // the bank of each set
	Order, Semantics string               // as in a record.Set
	Keep             bool                 // balances are kept from set to set
	Rules            outcome.Rules
	// Only are the numbers of the sets that are wanted; nil: all. An output may have just these, or all Sets.
	Only []int
}

// Read returns the records of the wanted sets, from a saved output.
func (r *Run) Read(c *Console, text string) (records []record.Set) {
	if len(r.Sets) == 0 {
		return nil
	}
	ran := make([]int, len(r.Sets))
	for i, set := range r.Sets {
		ran[i] = set.Number
	}
	parts := c.Split(text, ran, r.On[0])
	if r.Only != nil && r.hasOnlyWanted(parts, c.typedSets(text, ran, r.On[0])) {
		ran, parts = r.Only, c.Split(text, r.Only, r.On[0])
	}
	var proven provenPlaces
	suspected := false
	records = r.records(c, ran, parts, func(reading *Reading) record.Set {
		proven.add(reading)
		suspected = suspected || reading.Suspects() != nil
		return reading.Record
	})
	if !suspected {
		return records
	}
	return r.records(c.WithForms(proven.forms), ran, parts, proven.doubt)
}

// records reads the sets that ran, and returns what accept makes of the wanted ones.
func (r *Run) records(c *Console, ran []int, parts map[int][]Part, accept func(*Reading) record.Set) (records []record.Set) {
	bank := Bank{Order: r.Order, Semantics: r.Semantics, Keep: r.Keep, Rules: r.Rules}
	for i, set := range r.Sets {
		if !slices.Contains(ran, set.Number) {
			continue
		}
		shown := accept(bank.Read(c, set, r.On[i], parts[set.Number]))
		bank.Ended(&shown)
		if r.Only == nil || slices.Contains(r.Only, set.Number) {
			records = append(records, shown)
		}
	}
	return records
}

// hasOnlyWanted reports whether an output is that of a program that was given just the wanted sets. typed:
// its parts were counted, and not named by the program.
func (r *Run) hasOnlyWanted(parts map[int][]Part, typed bool) bool {
	if typed {
		return len(parts) <= len(r.Only)
	}
	for number := range parts {
		if !slices.Contains(r.Only, number) {
			return false
		}
	}
	return true
}

// names reports whether a set names an item.
func (r *Run) names(item int64) bool {
	return item != 0 && slices.ContainsFunc(r.Sets, func(s *testset.Set) bool {
		return slices.ContainsFunc(s.Commands, func(c testset.Command) bool { return c.From == item || c.To == item || c.Item == item })
	})
}
