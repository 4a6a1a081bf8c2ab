package form

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"paxbank/client/input/faults"
	"paxbank/client/input/testset"
	"paxbank/internal/topology"
)

const (
	// The length of a set lets a node fail, return and be needed. A longer one takes too long to reduce.
	minCommands, maxCommands = 6, 16
	// itemsPerCluster is small, so that later transfers depend on earlier ones.
	itemsPerCluster = 4
	rangesPerSet    = 2
	// maxProposals ends a set for which the course allows nothing further.
	maxProposals = 500
	// Without a majority, a program only waits for its timeouts. So one set in majorityOdds may lose it, for at most
	// maxStalled requests.
	majorityOdds, maxStalled = 3, 2
)

// drawing is a set while it is drawn.
type drawing struct {
	*Form
	rng *rand.Rand
	set testset.Set
	// The course's commands are models for the kinds and amounts of new ones.
	requests, faults []testset.Command
	items            []int64
	nodes            []string // of the clusters of the items
	stalls           int      // requests that may still lack a majority
}

// Draw returns count random sets, from the one with the number first. Each depends only on the course's file,
// the seed and its number.
func (f *Form) Draw(seed uint64, first, count int) ([]testset.Set, error) {
	var sets []testset.Set
	for number := first; number < first+count; number++ {
		d := &drawing{Form: f, rng: rand.New(rand.NewPCG(seed, uint64(number)))}
		if d.rng.IntN(majorityOdds) == 0 {
			d.stalls = maxStalled
		}
		d.collectModels()
		d.chooseItems()
		if len(d.requests) > 0 && len(d.items) > 1 {
			d.chooseLive()
			d.addCommands()
		}
		if len(d.set.Commands) == 0 {
			return nil, fmt.Errorf("%s has no valid transfer that a generated set could begin with", f.course.Path)
		}
		sets = append(sets, d.set)
	}
	return sets, nil
}

func pick[T any](d *drawing, from []T) T { return from[d.rng.IntN(len(from))] }

func (d *drawing) collectModels() {
	for i := range d.course.Sets {
		for _, c := range d.course.Sets[i].Commands {
			switch {
			case c.Marker():
				d.faults = append(d.faults, c)
			case c.Kind != testset.Transfer || c.Amount > 0:
				d.requests = append(d.requests, c)
			}
		}
	}
}

// chooseItems takes a few neighbours from each of two ranges, so that the faults concern the transfers.
func (d *drawing) chooseItems() {
	ranges := d.bank.Items.Ranges
	for _, i := range d.rng.Perm(len(ranges))[:min(rangesPerSet, len(ranges))] {
		r := ranges[i]
		count := min(itemsPerCluster, r.Last-r.First+1)
		first := r.First + d.rng.Int64N(r.Last-r.First+2-count)
		for k := range count {
			d.items = append(d.items, first+k)
		}
		d.nodes = append(d.nodes, topology.IDs(d.bank.Clusters[r.Cluster].Nodes)...)
	}
}

func (d *drawing) chooseLive() {
	d.set.Live = append(d.set.Live, topology.IDs(d.bank.Nodes())...)
	for range d.rng.IntN(4) {
		fewer, down := d.set, pick(d, d.nodes)
		fewer.Live = slices.DeleteFunc(slices.Clone(fewer.Live), func(id string) bool { return id == down })
		if len(fewer.Live) > 0 && d.dialect.ListsNodes() && d.admits(&fewer) {
			d.set = fewer
		}
	}
}

// addCommands proposes requests, some after a fault, and keeps those that the course allows.
func (d *drawing) addCommands() {
	length := minCommands + d.rng.IntN(maxCommands-minCommands)
	effects := newEffects(d.items)
	for range maxProposals {
		longer := d.set
		if len(d.faults) > 0 && d.rng.IntN(2) == 0 {
			longer.Commands = append(longer.Commands, d.fault(&longer))
			if d.needsMajorityBack(&longer) {
				longer.Commands = append(longer.Commands, d.fault(&longer))
			}
		}
		request := d.request()
		longer.Commands = append(longer.Commands, request)
		if longer.Commands[0].Kind == testset.Transfer && !effects.undoneBy(&request) && d.admits(&longer) {
			d.set = longer
			effects.add(&request)
			if endsStalled(&d.set, d.bank) {
				d.stalls--
			}
		}
		if len(d.set.Commands) >= length {
			return
		}
	}
}

// needsMajorityBack reports whether a set has lost a majority, and only a further fault command can follow, as in a
// course that restarts its one node and sends nothing meanwhile.
func (d *drawing) needsMajorityBack(set *testset.Set) bool {
	return d.traits[faultsInARow] && !d.traits[stalledRequest] && endsStalled(set, d.bank)
}

func (d *drawing) admits(set *testset.Set) bool {
	return d.Allows(set) && (d.stalls > 0 || !endsStalled(set, d.bank))
}

func (d *drawing) request() testset.Command {
	model, order := pick(d, d.requests), d.rng.Perm(len(d.items))
	from, to := d.items[order[0]], d.items[order[1]]
	switch name := d.bank.ItemName(from); model.Kind {
	case testset.Read:
		return testset.Command{Kind: testset.Read, Item: from, Level: model.Level, Text: testset.ReadText(name, model.Level)}
	case testset.Move:
		cluster := pick(d, d.bank.Clusters).ID
		return testset.Command{Kind: testset.Move, Item: from, Cluster: cluster, Text: testset.MoveText(name, cluster)}
	}
	return testset.NewTransfer(d.bank, from, to, model.Amount)
}

// fault returns a command to follow a set, which changes the state of a node or is one of the course.
func (d *drawing) fault(set *testset.Set) testset.Command {
	model := pick(d, d.faults)
	if !model.Kind.SwitchesNode() {
		return model
	}
	state := faults.Ordered(set)
	down := slices.DeleteFunc(slices.Clone(d.nodes), state.Live)
	node := pick(d, d.nodes)
	if len(down) > 0 && faults.Does(model.Kind, faults.Starts) {
		node = pick(d, down)
	}
	return faults.Switch(node, !state.Live(node))
}
