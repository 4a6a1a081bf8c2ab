package reshard

import (
	"cmp"
	"container/heap"
	"math/rand/v2"
	"slices"
)

// caps bound the clusters.
type caps struct {
	idle  []int // items of every cluster that are not in the history, and stay
	items int
	load  int
}

// newCaps allows 5 % more items than the average, and 20 % more accesses, or what the
// largest and the busiest cluster have now. In a small history accesses say nothing.
func newCaps(p *Problem, g *graph, balanced bool) *caps {
	c := &caps{idle: slices.Clone(p.Items)}
	total, accesses := 0, make([]int, g.clusters)
	for _, n := range p.Items {
		total += n
		c.items = max(c.items, n)
	}
	for v, home := range g.home {
		c.idle[home]--
		accesses[home] += int(g.load[v])
		c.load += int(g.load[v])
	}
	c.items = max(c.items, (total*105+100*g.clusters-1)/(100*g.clusters), total/g.clusters+1)
	if balanced {
		c.load = max(c.load*12/(10*g.clusters), slices.Max(accesses))
	}
	return c
}

// placement assigns nodes to clusters.
type placement struct {
	*graph
	caps  *caps
	price int
	at    []int32
	items []int // of every cluster
	loads []int
	conn  []int // scratch: weight of a node's edges to every cluster
}

func newPlacement(g *graph, c *caps, price int, at []int32) *placement {
	p := &placement{graph: g, caps: c, price: price, at: at, items: slices.Clone(c.idle),
		loads: make([]int, g.clusters), conn: make([]int, g.clusters)}
	for v, to := range at {
		if to >= 0 {
			p.items[to] += int(g.size[v])
			p.loads[to] += int(g.load[v])
		}
	}
	return p
}

func (p *placement) fits(v, to int32) bool {
	return p.items[to]+int(p.size[v]) <= p.caps.items && p.loads[to]+int(p.load[v]) <= p.caps.load
}

func (p *placement) put(v, to int32) {
	if from := p.at[v]; from >= 0 {
		p.items[from] -= int(p.size[v])
		p.loads[from] -= int(p.load[v])
	}
	p.at[v] = to
	p.items[to] += int(p.size[v])
	p.loads[to] += int(p.load[v])
}

// valid reports whether all clusters are within their bounds.
func (p *placement) valid() bool {
	return slices.Max(p.items) <= p.caps.items && slices.Max(p.loads) <= p.caps.load
}

// cost is in halves of a cross-shard transfer.
func (p *placement) cost() int {
	cost := 0
	for v := range p.at {
		for _, e := range p.neighbours(int32(v)) {
			if p.at[v] != p.at[e.to] {
				cost += int(e.weight) // each edge is seen from both ends
			}
		}
		cost += p.price * (int(p.size[v]) - p.in(int32(v), p.at[v]))
	}
	return cost
}

// connections fills conn.
func (p *placement) connections(v int32) {
	clear(p.conn)
	for _, e := range p.neighbours(v) {
		if c := p.at[e.to]; c >= 0 {
			p.conn[c] += int(e.weight)
		}
	}
}

// best returns the cluster with room to which a node moves with the highest gain.
func (p *placement) best(v int32) (to int32, gain int) {
	p.connections(v)
	from := p.at[v]
	value := func(c int32) int { return 2*p.conn[c] + p.price*p.in(v, c) }
	stay := value(from)
	for c := range int32(p.clusters) {
		if g := value(c) - stay; g > gain && p.fits(v, c) {
			to, gain = c, g
		}
	}
	return to, gain
}

// candidate is a node that gained this much when it was last looked at.
type candidate struct {
	gain int
	v    int32
}

type candidates []candidate

func (c candidates) Len() int { return len(c) }
func (c candidates) Less(i, j int) bool {
	return c[i].gain > c[j].gain || c[i].gain == c[j].gain && c[i].v < c[j].v
}
func (c candidates) Swap(i, j int) { c[i], c[j] = c[j], c[i] }
func (c *candidates) Push(x any)   { *c = append(*c, x.(candidate)) }
func (c *candidates) Pop() any {
	last := (*c)[len(*c)-1]
	*c = (*c)[:len(*c)-1]
	return last
}

// rounds bounds how often all nodes are looked at again, because a cluster that was full
// may have room.
const rounds = 5

// improve moves the node that saves most, until none does.
func (p *placement) improve() {
	for range rounds {
		var queue candidates
		for v := range p.at {
			if _, gain := p.best(int32(v)); gain > 0 {
				queue = append(queue, candidate{gain, int32(v)})
			}
		}
		if len(queue) == 0 {
			return
		}
		heap.Init(&queue)
		for len(queue) > 0 {
			c := heap.Pop(&queue).(candidate)
			to, gain := p.best(c.v)
			switch {
			case gain <= 0:
				continue
			case gain < c.gain:
				heap.Push(&queue, candidate{gain, c.v})
				continue
			}
			p.put(c.v, to)
			for _, e := range p.neighbours(c.v) {
				if _, gain := p.best(e.to); gain > 0 {
					heap.Push(&queue, candidate{gain, e.to})
				}
			}
		}
	}
}

// place groups the items, places the groups, and improves them and then single items.
func place(g *graph, c *caps, price int) *placement {
	group, groups := g.groups(c.items, c.load)
	coarse := g.contract(group, groups)
	at := make([]int32, groups)
	order := make([]int32, groups)
	for v := range at {
		at[v], order[v] = -1, int32(v)
	}
	slices.SortFunc(order, func(a, b int32) int {
		return cmp.Or(cmp.Compare(coarse.load[b], coarse.load[a]), cmp.Compare(a, b))
	})
	// Groups leave some room for accesses. Otherwise the busiest cluster could not take
	// the unused items that the others have too many of.
	tight := *c
	tight.load -= tight.load / 20
	p := newPlacement(coarse, &tight, price, at)
	for _, v := range order {
		p.put(v, p.roomiest(v))
	}
	p.improve()
	fine := make([]int32, len(group))
	for v, to := range group {
		fine[v] = p.at[to]
	}
	items := newPlacement(g, c, price, fine)
	items.evict()
	items.improve()
	return items
}

// roomiest returns the cluster with room in which a group costs least, or the one with the
// lowest load if none has room.
func (p *placement) roomiest(v int32) int32 {
	p.connections(v)
	best, most := int32(-1), 0
	idlest := int32(0)
	for c := range int32(p.clusters) {
		if value := 2*p.conn[c] + p.price*p.in(v, c); p.fits(v, c) && (best < 0 || value > most) {
			best, most = c, value
		}
		if p.loads[c] < p.loads[idlest] {
			idlest = c
		}
	}
	if best < 0 {
		return idlest
	}
	return best
}

// evict moves items out of clusters that exceed their bounds, those first that lose least.
func (p *placement) evict() {
	for c := range int32(p.clusters) {
		if p.items[c] <= p.caps.items && p.loads[c] <= p.caps.load {
			continue
		}
		var queue []candidate
		for v := range p.at {
			if p.at[v] == c {
				p.connections(int32(v))
				queue = append(queue, candidate{-2*p.conn[c] - p.price*p.in(int32(v), c), int32(v)})
			}
		}
		slices.SortFunc(queue, func(a, b candidate) int { return cmp.Or(cmp.Compare(b.gain, a.gain), cmp.Compare(a.v, b.v)) })
		for _, q := range queue {
			if p.items[c] <= p.caps.items && p.loads[c] <= p.caps.load {
				break
			}
			if to := p.roomiest(q.v); to != c && p.fits(q.v, to) {
				p.put(q.v, to)
			}
		}
	}
}

// sweeps is how often label propagation looks at every item.
const sweeps = 8

// groups finds items that belong together by label propagation: every item joins the group
// that it has most transfers with, as long as that has room.
func (g *graph) groups(maxSize, maxLoad int) (group []int32, count int) {
	group = make([]int32, len(g.size))
	order := make([]int32, len(g.size))
	size, load := make([]int, len(g.size)), make([]int, len(g.size))
	for v := range group {
		group[v], order[v] = int32(v), int32(v)
		size[v], load[v] = 1, int(g.load[v])
	}
	rng := rand.New(rand.NewPCG(1, 1)) // a fixed order without a pattern
	weight := make([]int32, len(g.size))
	for range sweeps {
		rng.Shuffle(len(order), func(i, j int) { order[i], order[j] = order[j], order[i] })
		changed := 0
		for _, v := range order {
			from := group[v]
			for _, e := range g.neighbours(v) {
				weight[group[e.to]] += e.weight
			}
			best := from
			for _, e := range g.neighbours(v) {
				to := group[e.to]
				if weight[to] > weight[best] && size[to]+1 <= maxSize && load[to]+int(g.load[v]) <= maxLoad {
					best = to
				}
			}
			for _, e := range g.neighbours(v) {
				weight[group[e.to]] = 0
			}
			if best != from {
				group[v] = best
				size[from]--
				load[from] -= int(g.load[v])
				size[best]++
				load[best] += int(g.load[v])
				changed++
			}
		}
		if changed == 0 {
			break
		}
	}
	number := make([]int32, len(g.size))
	for v, label := range group {
		if number[label] == 0 {
			count++
			number[label] = int32(count)
		}
		group[v] = number[label] - 1
	}
	return group, count
}
