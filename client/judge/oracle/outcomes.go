package oracle

import (
	"iter"
	"math"
	"slices"

	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
)

// rules derives the rules of the k-th batch. They depend only on earlier batches of b, so the caller may execute
// each before the next is made.
func (e *Expectation) rules(batch batchRange, k int, variants []variant, b *bank) iter.Seq2[*rule, *prediction] {
	return func(yield func(*rule, *prediction) bool) {
		locked := e.locks(batch)
		for i := batch.begin; i < batch.end; i++ {
			c, f := &e.set.Commands[i], &e.found[i]
			f.batch, f.cluster, f.other = k, -1, -1
			if c.Kind == testset.Move {
				e.move(i, k, variants, locked(i))
				continue
			}
			r := &rule{command: c, read: c.Kind == testset.Read, open: e.opt.Open[i]}
			e.complete(r, i, variants, b, locked)
			if !yield(r, f) {
				return
			}
		}
	}
}

// complete adds to the rule of command i what may come of it.
func (e *Expectation) complete(r *rule, i int, variants []variant, b *bank, locked func(int) bool) {
	c, f := r.command, &e.found[i]
	k := f.batch
	item := c.Items()[0]
	own, known := e.owners.At(item, i)
	if !known {
		r.always = invalid
		return
	}
	f.cluster = own
	if r.read && c.Level.Local() {
		for _, at := range e.places(i, k, c.Item) {
			e.localRead(r, f, variants[at], at, k, b)
		}
		return
	}
	quorumOf := variants[own].quorums[k]
	if quorumOf != hasQuorum {
		r.always |= unavailable
	}
	r.executes = quorumOf != noQuorum
	if r.read {
		if e.opt.Semantics == setting.Lenient && quorumOf != hasQuorum && c.Level == testset.Linearizable {
			stale(f, c.Item, variants[own].liveStates[k], b)
		}
		e.elsewhere(r, f, i, k, variants, b)
		return
	}
	to, known := e.owners.At(c.To, i)
	if !known || c.To == c.From || c.Amount <= 0 {
		r.always, r.executes = r.always|invalid, false
		return
	}
	if f.other = to; r.executes {
		e.fund(r, f, variants, own, to, k)
	}
	e.elsewhere(r, f, i, k, variants, b)
	if f.locked = locked(i); f.locked {
		r.funded, r.unfunded = r.funded|aborted, r.unfunded|aborted
	}
}

// fund adds what may come of a transfer between two clusters, or within one, if it is executed.
func (e *Expectation) fund(r *rule, f *prediction, variants []variant, own, to, k int) {
	other, cutOff := e.joint(variants, own, to, k)
	f.cutOff = f.cutOff || cutOff
	r.unfunded |= insufficient
	if other != noQuorum {
		r.funded |= committed
	}
	if other != hasQuorum {
		r.funded |= aborted
		if e.opt.Semantics == setting.Lenient {
			r.unfunded |= aborted
		}
	}
}

// joint reports whether a cluster with a quorum can commit in a batch together with another one,
// which may be the same. cutOff: that depends on links between them that are cut.
func (e *Expectation) joint(variants []variant, own, to, k int) (q quorum, cutOff bool) {
	if to == own {
		return hasQuorum, false
	}
	if q = variants[to].quorums[k]; q != noQuorum {
		if reach := e.reach(variants, own, to, k); reach != hasQuorum {
			return reach, true
		}
	}
	return q, false
}

// reach reports whether the leaders of two clusters can call each other in a batch: hasQuorum
// if all nodes that may lead can, noQuorum if none can. Where only one leader can call the
// other, it depends on which of them opens the connections.
func (e *Expectation) reach(variants []variant, own, to, batch int) quorum {
	cuts := e.cuts[batch]
	yes, no := false, false
	for _, a := range variants[own].leaders[batch] {
		for _, b := range variants[to].leaders[batch] {
			from, other := e.topology.Clusters[own].Nodes[a].ID, e.topology.Clusters[to].Nodes[b].ID
			yes = yes || !cuts.Severed(from, other)
			no = no || !cuts.Intact(from, other)
		}
	}
	switch {
	case !no:
		return hasQuorum
	case !yes:
		return noQuorum
	}
	return maybeQuorum
}

// stale adds the values that live nodes of a cluster without a quorum may return from
// their own state.
func stale(f *prediction, item int64, reach []nodeState, b *bank) {
	for _, h := range reach {
		if h.any {
			f.addValues(span(0, math.MaxInt64))
		}
		f.addValues(b.at(item, h.replicaState))
	}
}

// locks returns a function that reports whether a transfer of the batch may find a
// locked item under Lenient semantics. With Free order this is any transfer that shares
// an item with another one. Otherwise it is a transfer that shares an item with an
// earlier cross-shard transfer, whose locks may remain after its answer.
func (e *Expectation) locks(batch batchRange) func(i int) bool {
	if e.opt.Semantics != setting.Lenient || e.opt.NoLockAborts {
		return func(int) bool { return false }
	}
	by := map[int64][]int{} // item → transfers that may lock it
	for i := batch.begin; i < batch.end; i++ {
		c := &e.set.Commands[i]
		if c.Kind == testset.Move {
			by[c.Item] = append(by[c.Item], i)
		}
		if c.Kind != testset.Transfer || c.From == c.To {
			continue
		}
		own, _ := e.owners.At(c.From, i)
		to, _ := e.owners.At(c.To, i)
		if e.opt.Order == setting.Free || own != to {
			by[c.From], by[c.To] = append(by[c.From], i), append(by[c.To], i)
		}
	}
	return func(i int) bool {
		return slices.ContainsFunc(e.set.Commands[i].Items(), func(item int64) bool {
			list := by[item]
			return len(list) > 0 && (list[0] < i || list[len(list)-1] > i && e.opt.Order == setting.Free)
		})
	}
}
