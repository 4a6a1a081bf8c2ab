package oracle

import (
	"encoding/binary"
	"iter"
	"maps"
	"slices"

	"paxbank/internal/disjoint"
)

// part is a group of commands of a batch that can observe each other with Free order,
// and their items.
type part struct {
	rules []*rule
	found []*prediction
	items []int64
}

// anyOrder executes a batch whose commands take effect in any order. budget is the
// remaining number of steps for all searches of the set.
func (b *bank) anyOrder(batch iter.Seq2[*rule, *prediction], budget *int) {
	var rules []*rule
	var founds []*prediction
	for r, f := range batch {
		rules, founds = append(rules, r), append(founds, f)
	}
	for _, p := range b.parts(rules, founds) {
		if len(p.rules) == 1 {
			b.inOrder(p.rules[0], p.found[0])
			b.settle(p.rules[0])
			continue
		}
		if !b.search(p, budget) {
			b.estimate(p)
		}
		for _, item := range p.items {
			if during, changed := b.current[item]; b.remembers && changed {
				b.recent[item] = span(during.lo, during.hi)
			}
		}
	}
}

// parts divides a batch into groups that are connected by items or joints.
func (b *bank) parts(rules []*rule, founds []*prediction) []*part {
	groups := disjoint.Sets{}
	for _, r := range rules {
		items := r.items()
		for _, item := range items {
			groups.Union(item, items[0])
			if j := b.joints[item]; j != nil {
				for _, other := range j.items {
					groups.Union(other, items[0])
				}
			}
		}
	}
	at := map[int64]*part{}
	var out []*part
	listed := map[int64]bool{}
	for i, r := range rules {
		items := r.items()
		top := groups.Find(items[0])
		p := at[top]
		if p == nil {
			p = &part{}
			at[top] = p
			out = append(out, p)
		}
		p.rules, p.found = append(p.rules, r), append(p.found, founds[i])
		for _, item := range items {
			if !listed[item] {
				listed[item] = true
				p.items = append(p.items, item)
			}
		}
	}
	return out
}

func (r *rule) items() []int64 {
	if r.read {
		return []int64{r.command.Item}
	}
	if r.always&invalid != 0 { // has no effect, and its receiver may not exist
		return []int64{r.command.From}
	}
	return []int64{r.command.From, r.command.To}
}

// search simulates every order of a small group. It returns false if there are too many,
// or if the order does not matter, since estimate is exact then.
func (b *bank) search(p *part, budget *int) bool {
	if len(p.rules) > maxOrdered || slices.ContainsFunc(p.rules, func(r *rule) bool { return r.open }) || b.orderIndependent(p) {
		return false
	}
	j := b.join(p.items)
	if j == nil {
		return false
	}
	at := make([][2]int, len(p.rules))
	for i, r := range p.rules {
		for k, item := range r.items() {
			at[i][k] = slices.Index(j.items, item)
		}
	}
	s := &orderSearch{p: p, at: at, found: make([]prediction, len(p.rules)), reads: make([][]int64, len(p.rules)), balances: make([][]int64, len(p.rules)),
		lo: slices.Clone(j.worlds[0]), hi: slices.Clone(j.worlds[0]), remaining: min(b.limits.states, *budget)}
	before := s.remaining
	defer func() { *budget -= before - s.remaining }()
	layer := map[string][]int64{}
	for _, w := range j.worlds {
		layer[stateKey(0, w)] = w
	}
	for range p.rules {
		if layer = s.step(layer); layer == nil {
			return false
		}
	}
	if len(layer) > b.limits.worlds {
		return false
	}
	var worlds [][]int64
	for _, key := range slices.Sorted(maps.Keys(layer)) {
		worlds = append(worlds, layer[key])
	}
	for i, f := range p.found {
		f.outcomes |= s.found[i].outcomes
		if len(s.reads[i]) > 0 {
			f.addValues(listed(s.reads[i]))
		}
		if len(s.balances[i]) > 0 {
			f.addBalance(listed(s.balances[i]))
		}
	}
	for k, item := range j.items {
		if slices.Contains(p.items, item) { // the others only depend on these, and do not change
			b.observe(item, s.lo[k], s.hi[k])
		}
	}
	b.store(&joint{items: j.items, worlds: worlds})
	return true
}

// orderSearch is a search through the orders of a group. A state is the set of executed
// commands and the balances of the items.
type orderSearch struct {
	p               *part
	at              [][2]int
	found           []prediction
	reads, balances [][]int64
	lo, hi          []int64
	remaining       int
}

func stateKey(done uint32, world []int64) string {
	return string(encode(binary.LittleEndian.AppendUint32(nil, done), world))
}

// step executes one more command in every possible way. It returns nil if there are too
// many states.
func (s *orderSearch) step(layer map[string][]int64) map[string][]int64 {
	next := map[string][]int64{}
	for key, w := range layer {
		done := binary.LittleEndian.Uint32([]byte(key[:4]))
		for i, r := range s.p.rules {
			if done&(1<<i) != 0 {
				continue
			}
			if s.remaining--; s.remaining < 0 {
				return nil
			}
			after := done | 1<<i
			if r.read {
				s.found[i].addOutcomes(r.always)
				if r.executes {
					s.reads[i] = appendNew(s.reads[i], w[s.at[i][0]])
				}
				next[stateKey(after, w)] = w
				continue
			}
			from, to, amount := s.at[i][0], s.at[i][1], r.command.Amount
			idle, commit := r.result(w[from])
			s.found[i].addOutcomes(idle)
			if r.executes {
				s.balances[i] = appendNew(s.balances[i], w[from])
			}
			if idle != 0 {
				next[stateKey(after, w)] = w
				if idle&aborted != 0 && w[from] >= amount {
					s.observe(from, w[from]-amount)
					s.observe(to, add(w[to], amount))
				}
			}
			if commit {
				s.found[i].addOutcomes(committed)
				moved := slices.Clone(w)
				moved[from], moved[to] = w[from]-amount, add(w[to], amount)
				s.observe(from, moved[from])
				s.observe(to, moved[to])
				next[stateKey(after, moved)] = moved
			}
		}
	}
	return next
}

func (s *orderSearch) observe(at int, v int64) {
	s.lo[at], s.hi[at] = min(s.lo[at], v), max(s.hi[at], v)
}

// appendNew appends v unless the list contains it.
func appendNew(list []int64, v int64) []int64 {
	if slices.Contains(list, v) {
		return list
	}
	return append(list, v)
}
