package oracle

import (
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/input/owners"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/internal/topology"
)

// follow finds out where the items are, from what the moves of the set must come to. A plan can be
// any, so PrintReshard may move every item.
func (e *Expectation) follow(combinations [][]variant) {
	if e.opt.Ran {
		return // the record says it
	}
	for k, batch := range e.batches {
		for i := batch.begin; i < batch.end; i++ {
			c := &e.set.Commands[i]
			to := e.topology.ClusterIndex(c.Cluster)
			if c.Kind != testset.Move || to < 0 {
				continue
			}
			may := outcomes(0)
			for _, variants := range combinations {
				may |= e.moveOutcomes(i, k+1, variants)
			}
			switch {
			case may == committed:
				e.owners.Move(i, c.Item, to)
			case may&committed != 0:
				e.owners.MayMove(i, c.Item, to)
			}
		}
		if at := batch.end; at < len(e.set.Commands) && e.set.Commands[at].Kind == testset.Reshard {
			e.owners.Scatter(at)
		}
	}
}

// moveOutcomes returns the possible outcomes of the move at position i, in the k-th batch. It is
// the transfer of an item instead of money.
func (e *Expectation) moveOutcomes(i, k int, variants []variant) (may outcomes) {
	c := &e.set.Commands[i]
	return e.moveBetween(e.places(i, k, c.Item), e.topology.ClusterIndex(c.Cluster), k, variants)
}

// moveBetween is moveOutcomes for an item that is in one of some clusters.
func (e *Expectation) moveBetween(own []int, to, k int, variants []variant) (may outcomes) {
	if to < 0 || len(own) == 0 {
		return invalid
	}
	for _, from := range own {
		q := variants[from].quorums[k]
		if q != hasQuorum {
			may |= unavailable
		}
		if q == noQuorum {
			continue
		}
		other, _ := e.joint(variants, from, to, k)
		if other != noQuorum {
			may |= committed
		}
		if other != hasQuorum {
			may |= aborted
		}
	}
	return may
}

// places returns all clusters that may have an item when the command at position i, in the k-th
// batch, is executed.
func (e *Expectation) places(i, k int, item int64) []int {
	if batch := e.batches[k-1]; e.opt.Order == setting.Free {
		return e.owners.Possible(item, batch.begin, batch.end)
	}
	return e.owners.Possible(item, i, i)
}

// move predicts the move at position i.
func (e *Expectation) move(i, k int, variants []variant, locked bool) {
	c, f := &e.set.Commands[i], &e.found[i]
	f.addOutcomes(e.moveOutcomes(i, k, variants))
	if locked {
		f.addOutcomes(aborted)
	}
	if e.opt.Open[i] {
		f.addOutcomes(committed | aborted | unavailable | bit(outcome.Unknown))
	}
	if own, ok := e.owners.At(c.Item, i); ok {
		f.cluster, f.other = own, e.topology.ClusterIndex(c.Cluster)
	}
}

// elsewhere adds to the rule of the command at position i what may come of it if its items are in
// other clusters than its rule was made for.
func (e *Expectation) elsewhere(r *rule, f *prediction, i, k int, variants []variant, b *bank) {
	c := r.command
	items := c.Items()
	item, to := items[0], items[len(items)-1]
	own, others := e.places(i, k, item), e.places(i, k, to)
	if len(own) <= 1 && len(others) <= 1 || r.always&invalid != 0 {
		return
	}
	for _, at := range own {
		q := variants[at].quorums[k]
		if q != hasQuorum {
			r.always |= unavailable
		}
		if r.read && q != hasQuorum && e.opt.Semantics == setting.Lenient {
			stale(f, c.Item, variants[at].liveStates[k], b)
		}
		r.executes = r.executes || q != noQuorum
		if r.read || q == noQuorum {
			continue
		}
		for _, other := range others {
			e.fund(r, f, variants, at, other, k)
		}
	}
}

// absent reports whether an item that has moved may not be on a node with state h at the end: it
// may be in another cluster, or arrived there after the node had failed.
func (e *Expectation) absent(item int64, cluster int, h replicaState) bool {
	last, moved := e.owners.Last(item)
	if !moved {
		return false
	}
	if places := e.owners.AtEnd(item); len(places) != 1 || places[0] != cluster {
		return true
	}
	return last > owners.Before && h.lo < e.batchAfter(last)
}

// batchAfter returns the first batch whose end is behind the command at a position.
func (e *Expectation) batchAfter(at int) int {
	k := 1
	for i := range e.set.Commands[:at+1] {
		if e.set.Commands[i].Marker() {
			k++
		}
	}
	return k
}

// Cluster returns the cluster that has an item at the end, and false if there is no such item or
// it may be in several.
func (e *Expectation) Cluster(item int64) (cluster int, ok bool) {
	if places := e.owners.AtEnd(item); len(places) == 1 {
		return places[0], true
	}
	return 0, false
}

// anywhere returns the possible balances of an item at the end, if every cluster that may have it
// then shows them on all live nodes.
func (e *Expectation) anywhere(item int64) (v Values, ok bool) {
	for _, c := range e.owners.AtEnd(item) {
		if !e.alwaysQuorum(c, e.last) || slices.ContainsFunc(e.topology.Clusters[c].Nodes, func(n topology.Node) bool { return e.Behind(n.ID) }) {
			return v, false
		}
	}
	return e.atEnd(item), true
}

// atEnd returns the possible balances of an item at the end.
func (e *Expectation) atEnd(item int64) Values {
	v := e.runs[0].bank.values(item)
	for _, r := range e.runs[1:] {
		v = v.union(r.bank.values(item))
	}
	return v
}

// scattered reports whether an item of the command at position i may be in several clusters.
func (e *Expectation) scattered(i int) bool {
	c := &e.set.Commands[i]
	return slices.ContainsFunc([]int64{c.From, c.To, c.Item}, func(item int64) bool { return len(e.places(i, e.found[i].batch, item)) > 1 })
}

// Reshard returns the possible outcomes of a move that the PrintReshard at a position makes between
// two clusters.
func (e *Expectation) Reshard(at, from, to int) *Expected {
	may, k := outcomes(0), e.batchAfter(at)-1
	for _, r := range e.runs {
		may |= e.moveBetween([]int{from}, to, k, r.variants)
	}
	return &Expected{Outcomes: may.list()}
}
