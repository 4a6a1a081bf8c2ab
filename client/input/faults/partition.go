package faults

import (
	"slices"

	"paxbank/client/input/testset"
	"paxbank/internal/topology"
)

// Link is one direction of the connection between two nodes.
type Link struct{ From, To string }

// Partition are the links that do not work. The zero value has none. Values are never changed.
type Partition struct {
	links   []Link
	lenient bool
}

// Lenient returns the same cuts, under which a link works unless it is cut in both directions. The node that can still
// call gets its answers, and the other can send on a stream that the first has opened. So either may lead.
func (c Partition) Lenient() Partition { return Partition{c.links, true} }

// After returns the cuts after a command. Only P and H change them.
func (c Partition) After(cmd *testset.Command) Partition {
	switch cmd.Kind {
	case testset.Partition:
		return c.With(Links(cmd))
	case testset.Heal:
		return c.Healed(cmd.Node)
	}
	return c
}

// With returns the cuts with further links that do not work.
func (c Partition) With(cut []Link) Partition {
	links := slices.Clone(c.links)
	for _, l := range cut {
		if !slices.Contains(links, l) {
			links = append(links, l)
		}
	}
	return Partition{links, c.lenient}
}

// Healed returns the cuts without those at a node, or with "" without any.
func (c Partition) Healed(node string) Partition {
	healed := func(l Link) bool { return node == "" || node == l.From || node == l.To }
	return Partition{slices.DeleteFunc(slices.Clone(c.links), healed), c.lenient}
}

// Links returns the links that a command P cuts.
func Links(cmd *testset.Command) []Link {
	var links []Link
	for i, group := range cmd.Groups {
		for k, other := range cmd.Groups {
			if i == k || cmd.OneWay && i > 0 {
				continue
			}
			for _, from := range group {
				for _, to := range other {
					links = append(links, Link{from, to})
				}
			}
		}
	}
	return links
}

// None reports whether every link works.
func (c Partition) None() bool { return len(c.links) == 0 }

// Cut reports whether one node cannot call another one.
func (c Partition) Cut(from, to string) bool { return slices.Contains(c.links, Link{from, to}) }

// Severed reports whether neither of two nodes can call the other, so that nothing passes between them.
func (c Partition) Severed(a, b string) bool { return c.Cut(a, b) && c.Cut(b, a) }

// Intact reports whether two nodes can call each other.
func (c Partition) Intact(a, b string) bool { return !c.Cut(a, b) && !c.Cut(b, a) }

// Role is what a live node can do while links are cut.
type Role uint8

// The roles.
const (
	// Apart: no path of links leads to a hub. The node can neither change nor learn anything.
	Apart Role = iota
	// Near: the node may learn what the cluster does, or a part of it.
	Near
	// Member: the node is linked both ways with every hub, so any leader can reach it.
	Member
)

// View is what cuts leave of a cluster.
type View struct {
	// Hubs are the positions of the live nodes with working links to enough others for a
	// majority with themselves. Without one the cluster has no quorum.
	Hubs []int
	// Whole: the links fall into groups without any link between them, so the cluster works as
	// if the nodes outside of the group with the majority had failed. Otherwise there are nodes
	// that reach only some of those that they need, and an implementation has to cope with it.
	Whole bool
	// Roles has, by position, the role of each live node. It means nothing for others.
	Roles []Role
}

// Look returns the view of a cluster's nodes. live reports whether the i-th is live.
func (c Partition) Look(nodes []string, live func(i int) bool) View {
	n := len(nodes)
	v := View{Whole: true, Roles: make([]Role, n)}
	if c.None() { // the usual case, also of large clusters
		for i := range nodes {
			if live(i) {
				v.Hubs, v.Roles[i] = append(v.Hubs, i), Member
			}
		}
		if len(v.Hubs) <= n/2 {
			return View{Whole: true, Roles: make([]Role, n)}
		}
		return v
	}
	works, near := make([][]bool, n), make([][]bool, n) // intact; not severed
	for i := range nodes {
		works[i], near[i] = make([]bool, n), make([]bool, n)
		links := 0
		for k := range nodes {
			if live(i) && live(k) {
				works[i][k] = i == k || c.Intact(nodes[i], nodes[k])
				near[i][k] = i == k || !c.Severed(nodes[i], nodes[k])
			}
			if works[i][k] || c.lenient && near[i][k] {
				links++
			}
		}
		if links > n/2 {
			v.Hubs = append(v.Hubs, i)
		}
	}
	// Two hubs share a neighbour, so all of them are connected.
	var reached []int
	if len(v.Hubs) > 0 {
		reached = append(reached, v.Hubs[0])
	}
	for next := 0; next < len(reached); next++ {
		for k := range nodes {
			if near[reached[next]][k] && !slices.Contains(reached, k) {
				reached = append(reached, k)
			}
		}
	}
	for _, i := range reached {
		v.Roles[i] = Member
		for _, hub := range v.Hubs {
			if !works[hub][i] {
				v.Roles[i] = Near
			}
		}
		for _, k := range reached {
			v.Whole = v.Whole && works[i][k]
		}
	}
	return v
}

// Behind returns the live nodes of a bank that may lack what their cluster has committed.
func (c Partition) Behind(t *topology.Topology, live []string) []string {
	if c.None() {
		return nil
	}
	var behind []string
	for _, cl := range t.Clusters {
		names := topology.IDs(cl.Nodes)
		isLive := func(i int) bool { return slices.Contains(live, names[i]) }
		view := c.Look(names, isLive)
		for i := range names {
			if isLive(i) && len(view.Hubs) > 0 && view.Roles[i] != Member {
				behind = append(behind, names[i])
			}
		}
	}
	return behind
}

// Apart reports whether links between two clusters are cut.
func (c Partition) Apart(a, b *topology.Cluster) bool {
	in := func(cl *topology.Cluster, id string) bool {
		return slices.ContainsFunc(cl.Nodes, func(n topology.Node) bool { return n.ID == id })
	}
	return slices.ContainsFunc(c.links, func(l Link) bool {
		return in(a, l.From) && in(b, l.To) || in(b, l.From) && in(a, l.To)
	})
}
