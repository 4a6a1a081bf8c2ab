package oracle

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	"paxbank/client/input/faults"
	"paxbank/client/input/outcome"
	"paxbank/client/input/owners"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/internal/topology"
)

// Expected has the possible outcomes of one command; none for a fault command. Values
// are the possible values of a read that is answered.
type Expected struct {
	Outcomes []outcome.Outcome
	Values   Values
}

// Must returns the outcome of a command that has only one possible outcome.
func (e *Expected) Must() (o outcome.Outcome, ok bool) {
	if len(e.Outcomes) != 1 {
		return "", false
	}
	return e.Outcomes[0], true
}

// Allows reports whether a command may have outcome o and, for a read, return value. Failed
// is allowed wherever another outcome without effect is.
func (e *Expected) Allows(o outcome.Outcome, value int64) bool {
	if o == outcome.Failed && slices.ContainsFunc(e.Outcomes, outcome.Outcome.WithoutEffect) {
		return true
	}
	return slices.Contains(e.Outcomes, o) && (o != outcome.Value || e.Values.Contains(value))
}

// Expectation is the prediction for one set.
type Expectation struct {
	// Commands are in the order of the set's commands, including fault commands.
	Commands []Expected

	set      *testset.Set
	topology *topology.Topology
	opt      Options
	limits   limits
	owners   *owners.Map
	batches  []batchRange
	found    []prediction
	clusters []*liveness
	runs     []run
	last     int                // the last batch
	cuts     []faults.Partition // by batch from 1
	// merged: there were too many combinations of quorums to simulate each of them.
	merged bool
	// lines of the transfers that name an item; Lines builds it on first use.
	lines map[int64][]int
	// others are the predictions for other leaders; see WithAnyLeaders.
	others []*Expectation
}

// run is a simulation of the set with one variant of every cluster.
type run struct {
	bank     *bank
	variants []variant
}

// Expect predicts the results of a set. The set must have been checked against the
// topology (testset.File.Check). An error names an invalid option, or an unknown kind of command.
func Expect(set *testset.Set, t *topology.Topology, opt Options) (*Expectation, error) {
	if set.Midflight() {
		return nil, errors.New("the results of mid-flight commands are not predicted: invariants judge them")
	}
	if err := cmp.Or(opt.check(), faults.CheckEffectsAreKnown(set)); err != nil {
		return nil, err
	}
	return expectWithin(set, t, opt, defaultLimits()), nil
}

func expectWithin(set *testset.Set, t *topology.Topology, opt Options, most limits) *Expectation {
	e := begin(set, t, opt, most)
	e.predict()
	if opt.Semantics == setting.Lenient && opt.Commits == nil && slices.ContainsFunc(e.clusters, func(l *liveness) bool { return l.returned }) {
		opt.Commits = e.Commits()
		e = begin(set, t, opt, most)
		e.predict()
	}
	return e
}

// begin follows the fault commands of a set.
func begin(set *testset.Set, t *topology.Topology, opt Options, most limits) *Expectation {
	e := &Expectation{set: set, topology: t, opt: opt, limits: most, found: make([]prediction, len(set.Commands))}
	if e.owners = opt.Owners; e.owners == nil {
		e.owners = owners.New(t)
	} else if !opt.Ran {
		e.owners = e.owners.Next()
	}
	batches := split(set.Commands)
	e.batches, e.last = batches, len(batches)
	e.cuts = make([]faults.Partition, len(batches)+1)
	for k, batch := range batches {
		if e.cuts[k+1] = e.cuts[k]; k > 0 {
			e.cuts[k+1] = faults.CutsAfter(e.cuts[k], &set.Commands[batch.begin-1])
		}
	}
	for c := range t.Clusters {
		l := newLiveness(set, t, c, &e.opt, most.scenarios)
		for k, batch := range batches {
			l.batch(k+1, e.uses(batch, c))
			if at := batch.end; at < len(set.Commands) {
				l.faultCommand(at, &set.Commands[at])
			}
		}
		l.end()
		e.clusters = append(e.clusters, l)
	}
	return e
}

// predict runs the commands.
func (e *Expectation) predict() {
	combinations := e.combinations()
	e.follow(combinations)
	for _, variants := range combinations {
		e.simulate(e.batches, variants)
	}
	e.listOutcomes()
}

// listOutcomes fills in Commands.
func (e *Expectation) listOutcomes() {
	e.Commands = make([]Expected, len(e.set.Commands))
	var lists [1 << len(outcome.All)][]outcome.Outcome // commands share them
	for i := range e.found {
		f := &e.found[i]
		if lists[f.outcomes] == nil {
			lists[f.outcomes] = f.outcomes.list()
		}
		e.Commands[i].Outcomes = lists[f.outcomes]
		if f.outcomes&value != 0 {
			e.Commands[i].Values = f.values
		}
	}
}

// batchRange is a batch: commands[begin:end], without fault commands.
type batchRange struct{ begin, end int }

// split divides commands at the fault commands. There is a batch, possibly empty, before
// each fault command and after the last one.
func split(commands []testset.Command) []batchRange {
	var out []batchRange
	begin := 0
	for i := range commands {
		if commands[i].Marker() {
			out = append(out, batchRange{begin, i})
			begin = i + 1
		}
	}
	return append(out, batchRange{begin, len(commands)})
}

func (e *Expectation) uses(b batchRange, cluster int) bool {
	return slices.ContainsFunc(e.set.Commands[b.begin:b.end], func(c testset.Command) bool {
		for _, item := range [...]int64{c.From, c.To, c.Item} {
			if at, ok := e.owners.At(item, b.begin); ok && at == cluster {
				return true
			}
		}
		return c.Kind == testset.Move && e.topology.ClusterIndex(c.Cluster) == cluster
	})
}

// combinations returns the combinations of the variants of all clusters. If there are
// too many, each cluster with several variants is represented by one merged variant.
func (e *Expectation) combinations() [][]variant {
	total := 1
	for _, l := range e.clusters {
		total = min(total*len(l.variants), e.limits.runs+1)
	}
	e.merged = total > e.limits.runs
	out := [][]variant{nil}
	for _, l := range e.clusters {
		variants := l.variants
		if e.merged && len(variants) > 1 {
			variants = []variant{l.mergedVariant()}
		}
		var next [][]variant
		for _, before := range out {
			for _, c := range variants {
				next = append(next, append(slices.Clip(before), c))
			}
		}
		out = next
	}
	return out
}

// simulate runs the set with one variant of every cluster and adds the results to found.
func (e *Expectation) simulate(batches []batchRange, variants []variant) {
	b := newBank(e.start, slices.Sorted(maps.Keys(e.opt.May)), e.limits)
	b.remembers = slices.ContainsFunc(e.set.Commands, func(c testset.Command) bool { return c.Level == testset.Eventual })
	budget := e.limits.totalStates
	for k, batch := range batches {
		rules := e.rules(batch, k+1, variants, b)
		if e.opt.Order == setting.Free {
			b.anyOrder(rules, &budget)
		} else {
			for r, f := range rules {
				b.inOrder(r, f)
				b.settle(r)
			}
		}
		b.endBatch(k + 1)
	}
	e.runs = append(e.runs, run{b, variants})
}

// start returns the possible balances of an item at the start of the set.
func (e *Expectation) start(item int64) Values {
	if v, ok := e.opt.May[item]; ok {
		return v
	}
	if v, ok := e.opt.Start[item]; ok {
		return one(v)
	}
	return one(e.topology.Balance(item))
}

// Options returns those that the prediction was made with.
func (e *Expectation) Options() Options { return e.opt }

// Final returns the possible balances of an item in its cluster after the set.
func (e *Expectation) Final(item int64) Values { return e.atEnd(item) }

// After returns the options for a set that continues on the same bank: the possible
// balances at the end of this set, with the same order and semantics. Dependencies
// between items are lost, so the next prediction may allow more than is possible.
func (e *Expectation) After() Options {
	next := Options{Order: e.opt.Order, Semantics: e.opt.Semantics, DiskLags: e.opt.DiskLags, NoLockAborts: e.opt.NoLockAborts, Kept: true, Outdated: e.outdated(), Owners: e.ownersUnderAllLeaders(), Start: map[int64]int64{}, May: map[int64]Values{}}
	if e.opt.Start != nil { // a certain balance stays unless the set names its item
		next.Start = maps.Clone(e.opt.Start)
	}
	items := slices.Concat(e.Items(), slices.Collect(maps.Keys(e.opt.May)))
	for _, other := range e.others {
		maps.Copy(next.Outdated, other.outdated())
	}
	for _, item := range items {
		v, _ := e.underAllLeaders(func(e *Expectation) (Values, bool) { return e.atEnd(item), true })
		if balance, certain := v.Single(); certain {
			next.Start[item] = balance
		} else {
			next.May[item] = v
			delete(next.Start, item)
		}
	}
	return next
}

// Items returns the items that occur in the set and belong to a cluster, ascending.
func (e *Expectation) Items() []int64 {
	named := map[int64]bool{}
	for i := range e.set.Commands {
		for _, item := range e.set.Commands[i].Items() {
			named[item] = true
		}
	}
	return slices.DeleteFunc(slices.Sorted(maps.Keys(named)), func(item int64) bool {
		_, ok := e.topology.Items.Cluster(item)
		return !ok
	})
}

// Balance returns the possible balances of an item on a node of its cluster after the
// set. It returns false if they are unknown, for example for a node that was not live
// and still has the state of an earlier set, or if the item has moved and may be elsewhere.
func (e *Expectation) Balance(node string, item int64) (v Values, known bool) {
	return e.balance(node, item, true)
}

// BalanceSinceStart is Balance for a node that has all of the earlier sets, and all moves that it can have heard of.
func (e *Expectation) BalanceSinceStart(node string, item int64) (v Values, known bool) {
	return e.balance(node, item, false)
}

func (e *Expectation) balance(node string, item int64, mayLag bool) (v Values, known bool) {
	at, cluster, ok := e.node(node)
	if !ok {
		return v, false
	}
	for _, r := range e.runs {
		seen := map[replicaState]bool{}
		for _, life := range r.variants[cluster].scenarios {
			h := life.state[at]
			had, kept := e.opt.Down[node][item]
			kept = kept && h.hi == 0 && !life.live[at] && life.since[at] == 0 // down for the whole set
			reached := h
			if !mayLag {
				reached = replicaState{lo: h.hi}
			}
			if reached.any && !kept || e.absent(item, cluster, reached) {
				return v, false
			}
			if seen[h] {
				continue
			}
			seen[h] = true
			b := r.bank.at(item, h)
			if kept { // or it caught up just before the set began
				b = b.union(one(had))
			}
			if old, differs := e.opt.Outdated[node][item]; differs && h.late && h.lo == 0 {
				b = b.union(one(old))
			}
			if known {
				b = b.union(v)
			}
			v, known = b, true
		}
	}
	return v, known
}

// node returns the position of a node in its cluster, and the position of the cluster.
func (e *Expectation) node(id string) (at, cluster int, ok bool) {
	if _, c, found := e.topology.Lookup(id); found {
		return slices.IndexFunc(e.topology.Clusters[c].Nodes, func(n topology.Node) bool { return n.ID == id }), c, true
	}
	return 0, 0, false
}
