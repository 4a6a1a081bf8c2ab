package oracle

import (
	"fmt"
	"maps"
	"slices"

	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/internal/topology"
)

// This file enumerates all executions of small sets that the protocol permits, as simply as
// possible, and compares the results with the prediction of the oracle.

// world is one possible state of the bank after the commands so far.
type world struct {
	live    []bool          // by node of the bank
	leader  []int           // by cluster: a node, -1 none, -2 undetermined
	money   []map[int64]int // by cluster: what is committed
	holds   []map[int64]int // by node
	used    []bool
	away    []bool   // by node: it was not live, and has not caught up since
	results []string // by command: outcome, or "value N"
	pending []int    // transfers that reached their deadline and may still take effect
}

func (w *world) clone() *world {
	c := &world{live: slices.Clone(w.live), leader: slices.Clone(w.leader), used: slices.Clone(w.used), away: slices.Clone(w.away),
		results: slices.Clone(w.results), pending: slices.Clone(w.pending)}
	for _, m := range w.money {
		c.money = append(c.money, maps.Clone(m))
	}
	for _, h := range w.holds {
		c.holds = append(c.holds, maps.Clone(h))
	}
	return c
}

// key is different for worlds with different results or a different possible future.
func (w *world) key() string {
	return fmt.Sprint(w.live, w.leader, w.used, w.away, w.money, w.holds, w.results)
}

type brute struct {
	t      *topology.Topology
	set    *testset.Set
	opt    Options
	worlds []*world
	node   map[string]int
	of     []int // cluster of a node
	cut    map[[2]int]bool
}

// linked reports whether two live nodes of a world can call each other.
func (b *brute) linked(w *world, m, n int) bool {
	return w.live[m] && w.live[n] && !b.cut[[2]int{m, n}] && !b.cut[[2]int{n, m}]
}

// hubs returns the live nodes of a cluster with links to a majority.
func (b *brute) hubs(w *world, c int) (hubs []int) {
	for n, of := range b.of {
		links, all := 0, 0
		for m, other := range b.of {
			if of == c && other == c {
				all++
				if b.linked(w, m, n) {
					links++
				}
			}
		}
		if 2*links > all {
			hubs = append(hubs, n)
		}
	}
	return hubs
}

// leaders returns the nodes that may lead a cluster.
func (b *brute) leaders(w *world, c int) []int {
	if n := w.leader[c]; n >= 0 {
		return []int{n}
	}
	return b.hubs(w, c)
}

func (b *brute) cluster(item int64) int {
	c, _ := b.t.Items.Cluster(item)
	return c
}

func (b *brute) quorum(w *world, c int) bool { return len(b.hubs(w, c)) > 0 }

func playAll(set *testset.Set, top *topology.Topology, opt Options) *brute {
	b := &brute{t: top, set: set, opt: opt, node: map[string]int{}, cut: map[[2]int]bool{}}
	first := &world{results: make([]string, len(set.Commands))}
	for c, cl := range top.Clusters {
		first.money = append(first.money, map[int64]int{})
		first.leader = append(first.leader, -1)
		first.used = append(first.used, false)
		for _, n := range cl.Nodes {
			b.node[n.ID] = len(b.of)
			b.of = append(b.of, c)
			first.live = append(first.live, set.Live == nil || slices.Contains(set.Live, n.ID))
			first.away = append(first.away, !first.live[b.node[n.ID]])
			first.holds = append(first.holds, map[int64]int{})
		}
	}
	for _, r := range top.Items.Ranges {
		for item := r.First; item <= r.Last; item++ {
			first.money[r.Cluster][item] = int(top.Balance(item))
		}
	}
	for n, c := range b.of {
		first.holds[n] = maps.Clone(first.money[c])
		if b.quorum(first, c) && first.live[n] && first.leader[c] < 0 {
			first.leader[c] = n
		}
	}
	b.worlds = []*world{first}
	begin := 0
	for i := range set.Commands {
		if set.Commands[i].Marker() {
			b.each(func(w *world) []*world { return b.batch(w, begin, i) })
			b.changeLinks(&set.Commands[i])
			b.each(func(w *world) []*world { return b.faultCommand(w, &set.Commands[i]) })
			begin = i + 1
		}
	}
	b.each(func(w *world) []*world { return b.batch(w, begin, len(set.Commands)) })
	return b
}

func (b *brute) each(next func(*world) []*world) {
	seen := map[string]bool{}
	var out []*world
	for _, w := range b.worlds {
		for _, n := range next(w) {
			if k := n.key(); !seen[k] {
				seen[k] = true
				out = append(out, n)
			}
		}
	}
	b.worlds = out
}

// batch executes the commands begin to end in every permitted order. Live nodes of
// clusters with a quorum then apply the result.
func (b *brute) batch(w *world, begin, end int) []*world {
	var out []*world
	var rec func(w *world, left []int)
	rec = func(w *world, left []int) {
		for k, i := range w.pending {
			c := &b.set.Commands[i]
			if from := w.money[b.cluster(c.From)]; from[c.From] >= int(c.Amount) {
				late := w.clone()
				late.pending = slices.Delete(late.pending, k, k+1)
				late.money[b.cluster(c.From)][c.From] -= int(c.Amount)
				late.money[b.cluster(c.To)][c.To] += int(c.Amount)
				rec(late, left)
			}
		}
		if len(left) == 0 {
			out = append(out, b.replicate(w.clone(), begin, end)...)
			return
		}
		for k, i := range left {
			if !b.mayBeNext(left[:k], i) {
				continue
			}
			rest := slices.Delete(slices.Clone(left), k, k+1)
			for _, next := range b.command(w, i, begin, end) {
				rec(next, rest)
			}
		}
	}
	var left []int
	for i := begin; i < end; i++ {
		left = append(left, i)
	}
	w = w.clone()
	for _, i := range left {
		for _, item := range b.items(i) {
			w.used[b.cluster(item)] = true
		}
	}
	rec(w, left)
	return out
}

// replicate lets the nodes apply what their cluster has committed. Those that a leader may be
// unable to reach do so or not, and so do, with Lenient semantics, those that came back if their cluster
// has committed nothing since.
func (b *brute) replicate(w *world, begin, end int) []*world {
	out := []*world{w}
	for n, c := range b.of {
		hubs := b.hubs(w, c)
		if !w.live[n] || len(hubs) == 0 {
			continue
		}
		near := []int{n} // reached over links that work in one direction at least
		for i := 0; i < len(near); i++ {
			for m, of := range b.of {
				if of == c && w.live[m] && !slices.Contains(near, m) && !(b.cut[[2]int{m, near[i]}] && b.cut[[2]int{near[i], m}]) {
					near = append(near, m)
				}
			}
		}
		if !slices.Contains(near, hubs[0]) {
			continue
		}
		if !slices.ContainsFunc(hubs, func(h int) bool { return !b.linked(w, n, h) }) {
			if b.opt.Semantics == setting.Lenient && w.away[n] && !b.committed(w, c, begin, end) {
				for _, o := range out {
					out = append(out, o.clone())
				}
				for _, o := range out[len(out)/2:] {
					o.holds[n], o.away[n] = maps.Clone(w.money[c]), false
				}
				continue
			}
			for _, o := range out {
				o.holds[n], o.away[n] = maps.Clone(w.money[c]), false
			}
			continue
		}
		for _, o := range slices.Clone(out) {
			late := o.clone()
			late.holds[n] = maps.Clone(w.money[c])
			out = append(out, late)
		}
	}
	return out
}

// committed reports whether a command of a batch changed a cluster.
func (b *brute) committed(w *world, c, begin, end int) bool {
	for i := begin; i < end; i++ {
		if w.results[i] == "committed" && slices.ContainsFunc(b.items(i), func(item int64) bool { return b.cluster(item) == c }) {
			return true
		}
	}
	return false
}

// outdated returns the nodes that have other balances than their cluster, with these.
func (b *brute) outdated(w *world) map[string]map[int64]int64 {
	nodes := map[string]map[int64]int64{}
	for id, n := range b.node {
		for item, balance := range w.holds[n] {
			if balance == w.money[b.of[n]][item] {
				continue
			}
			if nodes[id] == nil {
				nodes[id] = map[int64]int64{}
			}
			nodes[id][item] = int64(balance)
		}
	}
	return nodes
}

func (b *brute) items(i int) []int64 {
	c := &b.set.Commands[i]
	if c.Kind == testset.Read {
		return []int64{c.Item}
	}
	return []int64{c.From, c.To}
}

func (b *brute) share(i, j int) bool {
	return slices.ContainsFunc(b.items(i), func(item int64) bool { return slices.Contains(b.items(j), item) })
}

// mayBeNext: with conflict order, a command waits for earlier ones that share an item;
// with serial order, for all earlier ones.
func (b *brute) mayBeNext(before []int, i int) bool {
	switch b.opt.Order {
	case setting.Serial:
		return len(before) == 0
	case setting.Free:
		return true
	}
	return !slices.ContainsFunc(before, func(j int) bool { return b.share(i, j) })
}

// mayBeLocked implements course semantics; see setting.Lenient.
func (b *brute) mayBeLocked(i, begin, end int) bool {
	if b.opt.Semantics != setting.Lenient {
		return false
	}
	for j := begin; j < end; j++ {
		c := &b.set.Commands[j]
		if j == i || c.Kind != testset.Transfer || c.From == c.To || !b.share(i, j) {
			continue
		}
		if b.opt.Order == setting.Free || j < i && b.cluster(c.From) != b.cluster(c.To) {
			return true
		}
	}
	return false
}

// command executes one command in every possible way.
func (b *brute) command(w *world, i, begin, end int) []*world {
	c := &b.set.Commands[i]
	var out []*world
	result := func(text string) *world {
		n := w.clone()
		n.results[i] = text
		out = append(out, n)
		return n
	}
	if b.opt.Open[i] {
		n := result("timed out")
		if c.Kind == testset.Transfer && c.From != c.To {
			n.pending = append(n.pending, i)
		}
		return out
	}
	if c.Kind == testset.Read {
		own := b.cluster(c.Item)
		if b.quorum(w, own) {
			result(fmt.Sprintf("value %d", w.money[own][c.Item]))
			return out
		}
		result("unavailable")
		if b.opt.Semantics == setting.Lenient {
			for n, of := range b.of {
				if of == own && w.live[n] {
					result(fmt.Sprintf("value %d", w.holds[n][c.Item]))
				}
			}
		}
		return out
	}
	from, to := b.cluster(c.From), b.cluster(c.To)
	if c.From == c.To {
		result("invalid")
		if !b.quorum(w, from) {
			result("unavailable")
		}
		return out
	}
	if !b.quorum(w, from) {
		result("unavailable")
		return out
	}
	if b.mayBeLocked(i, begin, end) {
		result("aborted")
	}
	commits, aborts := true, false
	if from != to && b.quorum(w, to) {
		commits = false
		for _, x := range b.leaders(w, from) {
			for _, y := range b.leaders(w, to) {
				commits = commits || !b.cut[[2]int{x, y}] || !b.cut[[2]int{y, x}]
				aborts = aborts || !b.linked(w, x, y)
			}
		}
	}
	switch poor := w.money[from][c.From] < int(c.Amount); {
	case poor:
		result("insufficient_funds")
		if !b.quorum(w, to) && b.opt.Semantics == setting.Lenient {
			result("aborted")
		}
	case !b.quorum(w, to) || !commits:
		result("aborted")
	default:
		if aborts {
			result("aborted")
		}
		n := result("committed")
		n.money[from][c.From] -= int(c.Amount)
		n.money[to][c.To] += int(c.Amount)
	}
	return out
}

func (b *brute) faultCommand(w *world, c *testset.Command) []*world {
	w = w.clone()
	switch c.Kind {
	case testset.Fail:
		b.fail(w, b.node[c.Node])
		return []*world{w}
	case testset.Recover:
		b.recover(w, b.node[c.Node])
		return []*world{w}
	case testset.Partition, testset.Heal:
		for c := range b.t.Clusters {
			b.elect(w, c)
		}
		return []*world{w}
	}
	// LF: the leader fails in every cluster concerned that has one.
	out := []*world{w}
	for at, cl := range b.t.Clusters {
		if c.Cluster != "" && c.Cluster != cl.ID || !b.quorum(w, at) {
			continue
		}
		var next []*world
		for _, w := range out {
			if b.opt.Semantics == setting.Lenient && !w.used[at] {
				next = append(next, w)
			}
			for _, n := range b.leaders(w, at) {
				failed := w.clone()
				b.fail(failed, n)
				next = append(next, failed)
			}
		}
		out = next
	}
	return out
}

func (b *brute) fail(w *world, n int) {
	w.live[n], w.away[n] = false, true
	b.elect(w, b.of[n])
}

func (b *brute) recover(w *world, n int) {
	w.live[n] = true
	b.elect(w, b.of[n])
}

// elect updates the leader of a cluster after a change of its nodes or links.
func (b *brute) elect(w *world, c int) {
	switch hubs := b.hubs(w, c); {
	case len(hubs) == 0:
		w.leader[c] = -1
	case !slices.Contains(hubs, w.leader[c]):
		w.leader[c] = -2
	}
}

// changeLinks applies P and H.
func (b *brute) changeLinks(c *testset.Command) {
	if c.Kind == testset.Heal {
		for link := range b.cut {
			if n, ok := b.node[c.Node]; !ok || slices.Contains(link[:], n) {
				delete(b.cut, link)
			}
		}
	}
	for i, group := range c.Groups {
		for k, other := range c.Groups {
			if i == k || c.OneWay && i > k {
				continue
			}
			for _, m := range group {
				for _, n := range other {
					b.cut[[2]int{b.node[m], b.node[n]}] = true
				}
			}
		}
	}
}
