package reshard

import "slices"

// graph has the items of a history as nodes, or groups of them. Its edges are weighted
// with the number of transfers.
type graph struct {
	clusters int
	items    []int64 // ascending; nil for a graph of groups
	home     []int32 // present cluster of an item
	size     []int32 // number of items
	homes    []int32 // of groups: the number of their items in each cluster now
	load     []int32 // number of accesses
	first    []int32 // position of a node's edges; one more at the end
	edges    []edge
}

type edge struct{ to, weight int32 }

// pair is an edge before the graph is built, with a < b.
type pair struct{ a, b, weight int32 }

func newGraph(p *Problem, transfers [][2]int64) *graph {
	g := &graph{clusters: len(p.Items)}
	for _, t := range transfers {
		g.items = append(g.items, t[0], t[1])
	}
	slices.Sort(g.items)
	g.items = slices.Clip(slices.Compact(g.items))
	number := make(map[int64]int32, len(g.items))
	for i, item := range g.items {
		number[item] = int32(i)
		g.home = append(g.home, int32(p.Cluster(item)))
		g.size = append(g.size, 1)
	}
	g.load = make([]int32, len(g.items))
	pairs := make([]pair, 0, len(transfers))
	for _, t := range transfers {
		a, b := number[t[0]], number[t[1]]
		g.load[a]++
		g.load[b]++
		pairs = append(pairs, pair{min(a, b), max(a, b), 1})
	}
	g.connect(pairs)
	return g
}

// connect adds up equal pairs and builds the edges.
func (g *graph) connect(pairs []pair) {
	slices.SortFunc(pairs, func(x, y pair) int {
		if x.a != y.a {
			return int(x.a - y.a)
		}
		return int(x.b - y.b)
	})
	n := 0
	for _, p := range pairs {
		if n > 0 && pairs[n-1].a == p.a && pairs[n-1].b == p.b {
			pairs[n-1].weight += p.weight
			continue
		}
		pairs[n] = p
		n++
	}
	pairs = pairs[:n]
	g.first = make([]int32, len(g.size)+1)
	for _, p := range pairs {
		g.first[p.a+1]++
		g.first[p.b+1]++
	}
	for v := range g.size {
		g.first[v+1] += g.first[v]
	}
	g.edges = make([]edge, 2*len(pairs))
	next := slices.Clone(g.first)
	for _, p := range pairs {
		g.edges[next[p.a]] = edge{p.b, p.weight}
		next[p.a]++
		g.edges[next[p.b]] = edge{p.a, p.weight}
		next[p.b]++
	}
}

func (g *graph) neighbours(v int32) []edge { return g.edges[g.first[v]:g.first[v+1]] }

// in returns how many items of a node are in a cluster now.
func (g *graph) in(v int32, cluster int32) int {
	switch {
	case g.homes != nil:
		return int(g.homes[int(v)*g.clusters+int(cluster)])
	case g.home[v] == cluster:
		return 1
	}
	return 0
}

// contract returns the graph of groups. group is the number of every node's group, from 0.
func (g *graph) contract(group []int32, groups int) *graph {
	c := &graph{clusters: g.clusters, size: make([]int32, groups), load: make([]int32, groups), homes: make([]int32, groups*g.clusters)}
	var pairs []pair
	for v, to := range group {
		c.size[to] += g.size[v]
		c.load[to] += g.load[v]
		c.homes[int(to)*g.clusters+int(g.home[v])]++
		for _, e := range g.neighbours(int32(v)) {
			if other := group[e.to]; to < other {
				pairs = append(pairs, pair{to, other, e.weight})
			}
		}
	}
	c.connect(pairs)
	return c
}
