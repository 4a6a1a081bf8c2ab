package oracle

import (
	"math"
	"slices"

	"paxbank/client/input/owners"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
)

// Reads of the levels session and eventual are answered by any live node.
//
// An eventual read returns a balance that was decided on that node: since the last fault
// command in a cluster with a quorum, since all its nodes had everything then; or whatever a
// node may have that is cut off or whose cluster has no quorum.
//
// All commands of a set are sent by one client, so a session read has to return the current
// balance, as a linearisable one. But a node that has it may answer without a quorum.

// place is a node: its cluster, and its position in that, -1 for any node of it.
type place struct{ cluster, node int }

// localRead adds to the rule of such a read what a cluster answers that may have its item.
func (e *Expectation) localRead(r *rule, f *prediction, v variant, cluster, k int, b *bank) {
	quorum, states, item := v.quorums[k], v.liveStates[k], r.command.Item
	if v.deserted[k] || r.command.Level == testset.Session && quorum != hasQuorum {
		r.always |= unavailable
	}
	if r.command.Level == testset.Session {
		r.executes = r.executes || len(states) > 0
		return
	}
	if f.byNode == nil {
		f.byNode = map[place]Values{}
	}
	arrived := e.arrival(item, cluster)
	for _, h := range states {
		at := place{cluster, h.node}
		if h.lo < arrived && quorum != hasQuorum {
			r.always |= unavailable // it may not have the item
		}
		if h.hi < arrived {
			continue
		}
		h.lo = max(h.lo, arrived-1)
		v := b.held(item, h.replicaState)
		if h.any {
			v = span(0, math.MaxInt64)
		}
		f.addValues(v)
		f.addAt(at, v)
		if h.hi == k && quorum != noQuorum { // it learns what is committed in this batch
			r.learning = append(r.learning, at)
		}
	}
	r.executes = len(r.learning) > 0
}

// arrival returns the first batch in which an item may have moved to a cluster, or 0 if the cluster
// had it at the start.
func (e *Expectation) arrival(item int64, cluster int) int {
	if at := e.owners.Since(item, cluster); at > owners.Before {
		return e.batchAfter(at)
	}
	return 0
}

// addAt adds values that a node may return.
func (f *prediction) addAt(at place, v Values) {
	if before, known := f.byNode[at]; known {
		v = v.union(before)
	}
	f.byNode[at] = v
}

// At returns the values that a node may return for command i, an eventual read. known is false
// if that does not depend on the node, or is not known.
func (e *Expectation) At(i int, node string) (v Values, known bool) {
	f := &e.found[i]
	at, cluster, ok := e.node(node)
	if _, any := f.byNode[place{cluster, -1}]; any || e.opt.Order == setting.Free || e.opt.Open[i] || !ok {
		return v, false
	}
	v, known = f.byNode[place{cluster, at}]
	return v, known
}

// readInOrder executes a read at its place in the order.
func (b *bank) readInOrder(r *rule, f *prediction) {
	v := b.read(r.command)
	f.addValues(v)
	for _, at := range r.learning {
		f.addAt(at, v)
	}
}

// read returns the balances that a read may return when it is executed at its place in the
// order.
func (b *bank) read(c *testset.Command) Values {
	v := b.values(c.Item)
	if recent, changed := b.recent[c.Item]; changed && c.Level == testset.Eventual {
		v = v.union(recent)
	}
	return v
}

// settle records the decided balances of the items of a command that was executed.
func (b *bank) settle(r *rule) {
	if !b.remembers || r.read {
		return
	}
	for _, item := range r.items() {
		v := b.values(item)
		if before, changed := b.recent[item]; changed {
			v = v.union(before)
		}
		b.recent[item] = v
	}
}

// held returns the decided balances of item on a node with state h.
func (b *bank) held(item int64, h replicaState) Values {
	return b.history(item, h, func(c *change) Values { return c.decided })
}

// MayLag reports whether a node that may answer command i, a session or eventual read, may lack
// what was committed before the last fault command.
func (e *Expectation) MayLag(i int) bool {
	f := &e.found[i]
	for _, at := range e.places(i, f.batch, e.set.Commands[i].Item) {
		for _, v := range e.clusters[at].variants {
			if slices.ContainsFunc(v.liveStates[f.batch], func(h nodeState) bool { return h.lo < f.batch }) {
				return true
			}
		}
	}
	return false
}

// deserted reports whether a cluster may have no live node in a batch.
func (e *Expectation) deserted(cluster, batch int) bool {
	return slices.ContainsFunc(e.clusters[cluster].variants, func(v variant) bool { return v.deserted[batch] })
}
