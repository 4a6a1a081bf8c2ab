package oracle

import (
	"encoding/binary"
	"math"
	"slices"
)

// bank has the possible balances of all items at one moment of one run. The balance of
// an item is either exact (the usual case), or part of a joint whose balances are known
// together, or an interval of its own.
type bank struct {
	limits    limits
	start     func(item int64) Values
	exact     map[int64]int64
	joints    map[int64]*joint
	intervals map[int64]*interval
	// current has the balances that occurred during the current batch, by item.
	current map[int64]bounds
	// past has the changes of earlier batches, ascending by batch.
	past map[int64][]change
	// recent has the decided balances since the current batch began, by changed item, if
	// remembers is set.
	recent    map[int64]Values
	remembers bool
}

// joint is a set of possible combinations of balances of some items.
type joint struct {
	items  []int64
	worlds [][]int64 // each has a balance for every item
}

// interval is the range lo..hi of an item's balance. In addition, commands that reached
// their deadline may take away up to down or add up to up, now or later.
type interval struct{ lo, hi, down, up int64 }

func (l *interval) min() int64 { return max(add(l.lo, -l.down), 0) }
func (l *interval) max() int64 { return add(l.hi, l.up) }

// bounds are the lowest and highest balance at any moment of a batch.
type bounds struct{ lo, hi int64 }

// change is the effect of a batch on an item: its balance after the batch and during it, and
// its decided balances, if the bank remembers them.
type change struct {
	batch   int
	after   Values
	during  bounds
	decided Values
}

// newBank returns a bank whose items have the balances of start. Only the items in open
// may have more than one.
func newBank(start func(int64) Values, open []int64, l limits) *bank {
	b := &bank{limits: l, start: start, exact: map[int64]int64{}, joints: map[int64]*joint{}, intervals: map[int64]*interval{},
		current: map[int64]bounds{}, past: map[int64][]change{}, recent: map[int64]Values{}}
	for _, item := range open {
		switch v := start(item); {
		case v.List == nil:
			b.intervals[item] = &interval{lo: v.Lo, hi: v.Hi}
		case len(v.List) > 1:
			j := &joint{items: []int64{item}}
			for _, balance := range v.List {
				j.worlds = append(j.worlds, []int64{balance})
			}
			b.joints[item] = j
		}
	}
	return b
}

// balance returns the balance of an item if it is exact.
func (b *bank) balance(item int64) (v int64, certain bool) {
	if v, ok := b.exact[item]; ok {
		return v, true
	}
	if b.joints[item] != nil || b.intervals[item] != nil {
		return 0, false
	}
	return b.start(item).Lo, true
}

// values returns all possible balances of an item.
func (b *bank) values(item int64) Values {
	if l := b.intervals[item]; l != nil {
		return span(l.min(), l.max())
	}
	if j := b.joints[item]; j != nil {
		at := slices.Index(j.items, item)
		list := make([]int64, len(j.worlds))
		for i, w := range j.worlds {
			list[i] = w[at]
		}
		return listed(list)
	}
	v, _ := b.balance(item)
	return one(v)
}

// observe records that item may have a balance of lo to hi at some moment of this batch.
func (b *bank) observe(item, lo, hi int64) {
	lo = max(lo, 0)
	if n, ok := b.current[item]; ok {
		lo, hi = min(lo, n.lo), max(hi, n.hi)
	}
	b.current[item] = bounds{lo, hi}
}

// observeNow records the current balances of item. A transfer that is undone later may
// have removed heldBack from them or added extra for a while.
func (b *bank) observeNow(item, heldBack, extra int64) {
	v := b.values(item)
	b.observe(item, add(v.Lo, -heldBack), add(v.Hi, extra))
}

// endBatch stores the changes of the k-th batch.
func (b *bank) endBatch(k int) {
	for item, during := range b.current {
		after := b.values(item)
		during.lo, during.hi = min(during.lo, after.Lo), max(during.hi, after.Hi)
		decided := after
		if recent, changed := b.recent[item]; changed {
			decided = after.union(recent)
		}
		b.past[item] = append(b.past[item], change{k, after, during, decided})
	}
	clear(b.current)
	clear(b.recent)
}

// at returns the possible balances of item on a node with state h. Batches with open
// commands, which may take effect later, are stored as ranges, so the result is
// complete.
func (b *bank) at(item int64, h replicaState) Values {
	return b.history(item, h, func(c *change) Values { return span(c.during.lo, c.during.hi) })
}

// history returns the balance of item after the batches that a node with state h has applied,
// and what during returns for those that it may have applied in part.
func (b *bank) history(item int64, h replicaState, during func(*change) Values) Values {
	v := b.start(item)
	changes := b.past[item]
	for len(changes) > 0 && changes[0].batch <= h.lo {
		v, changes = changes[0].after, changes[1:]
	}
	for i := range changes {
		if changes[i].batch > h.hi {
			break
		}
		v = v.union(during(&changes[i]))
	}
	return v
}

// join merges the joints of the items into one. It returns nil if that would have too
// many combinations, or if one of the items has an interval.
func (b *bank) join(items []int64) *joint {
	out := &joint{worlds: [][]int64{nil}}
	for _, item := range items {
		if slices.Contains(out.items, item) {
			continue
		}
		part := b.joints[item]
		if b.intervals[item] != nil {
			return nil
		}
		if part == nil {
			v, _ := b.balance(item)
			part = &joint{items: []int64{item}, worlds: [][]int64{{v}}}
		}
		if len(out.worlds)*len(part.worlds) > b.limits.worlds {
			return nil
		}
		worlds := make([][]int64, 0, len(out.worlds)*len(part.worlds))
		for _, w := range out.worlds {
			for _, p := range part.worlds {
				worlds = append(worlds, slices.Concat(w, p))
			}
		}
		out.items, out.worlds = append(out.items, part.items...), worlds
	}
	return out
}

// store replaces the balances of the items of a joint. Items with the same balance in
// all combinations become exact.
func (b *bank) store(j *joint) {
	keep := 0
	for at, item := range j.items {
		delete(b.joints, item)
		delete(b.exact, item)
		v := j.worlds[0][at]
		if !slices.ContainsFunc(j.worlds, func(w []int64) bool { return w[at] != v }) {
			b.exact[item] = v
			continue
		}
		for _, w := range j.worlds {
			w[keep] = w[at]
		}
		j.items[keep] = item
		keep++
	}
	j.items = j.items[:keep]
	if keep == 0 {
		return
	}
	for i := range j.worlds {
		j.worlds[i] = j.worlds[i][:keep]
	}
	j.worlds = distinct(j.worlds)
	for _, item := range j.items {
		b.joints[item] = j
	}
}

// distinct removes duplicate combinations and keeps the first of each.
func distinct(worlds [][]int64) [][]int64 {
	seen := make(map[string]bool, len(worlds))
	var key []byte
	return slices.DeleteFunc(worlds, func(w []int64) bool {
		key = encode(key[:0], w)
		if seen[string(key)] {
			return true
		}
		seen[string(key)] = true
		return false
	})
}

func encode(to []byte, world []int64) []byte {
	for _, v := range world {
		to = binary.LittleEndian.AppendUint64(to, uint64(v))
	}
	return to
}

// widen replaces the balances of an item by an interval and drops its dependencies on
// other items.
func (b *bank) widen(item int64) *interval {
	if l := b.intervals[item]; l != nil {
		return l
	}
	v := b.values(item)
	if j := b.joints[item]; j != nil {
		at := slices.Index(j.items, item)
		without := func(list []int64) []int64 { return slices.Concat(list[:at], list[at+1:]) }
		rest := &joint{items: without(j.items), worlds: make([][]int64, len(j.worlds))}
		for i, w := range j.worlds {
			rest.worlds[i] = without(w)
		}
		delete(b.joints, item)
		if len(rest.items) > 0 {
			b.store(rest)
		}
	}
	delete(b.exact, item)
	l := &interval{lo: v.Lo, hi: v.Hi}
	b.intervals[item] = l
	return l
}

// narrow makes an item exact again if its interval has one value and nothing is pending.
func (b *bank) narrow(item int64) {
	if l := b.intervals[item]; l != nil && l.down == 0 && l.up == 0 && l.lo == l.hi {
		delete(b.intervals, item)
		b.exact[item] = l.lo
	}
}

// addPending records that a transfer that reached its deadline may take down from the
// item, or add up to it, at any later time.
func (l *interval) addPending(down, up int64) {
	l.down, l.up = min(add(l.down, down), math.MaxInt64), add(l.up, up)
}
