// Package schedule derives fault schedules from the messages of a run without faults. A schedule is
// a set of mid-flight commands: it stops a transfer at a point, and injects faults there.
//
// Only who sent something to whom is used, never what it was. The idea of choosing faults from a
// good run is that of lineage-driven fault injection (Alvaro, Rosen, Hellerstein, SIGMOD 2015).
//
// That list of situations is frozen, since suites depend on it. A history is drawn at random, from no list.
//
// A story is a short history with one aim:
//
//   - Up to three times, each cluster's leader is cut off, frozen or killed, a follower is away, or all nodes lose each
//     other. In a second kind, the first fault meets a transfer between clusters.
//   - A transfer stays undecided while other requests want its items.
//   - Two transfers lock each other's receiver. A lagging follower gets a read.
//   - Two nodes are left to elect a leader, and one has an older log.
//   - A deposed leader gets requests before it resigns.
//   - A leader gets replies to old messages while its latest entry is held.
//   - One node of each cluster stays cut off, while the others must execute transfers.
//   - A follower joins late.
//   - Nodes restart from their disks: all during a transfer, after a vote or while catching up.
//
// Each story is told once, short ones first, before the first two kinds are repeated. Those with restarts are then told
// again, since their timing varies most.
package schedule

import (
	"fmt"
	"slices"

	"paxbank/internal/topology"
	"paxbank/internal/trace"
)

// maxHops bounds the messages between clusters that are followed. Three-phase commit has six.
const maxHops = 6

// side is the sender's or the receiver's cluster.
type side struct {
	cluster     string
	nodes       int
	item, other string // the item of the transfer, and another one of the cluster
	balance     int64  // of item, at the start
}

func (s side) leader() string    { return s.cluster + ".leader" }
func (s side) followers() string { return s.cluster + ".followers" }
func (s side) proposals() string { return s.leader() + " > " + s.followers() }
func (s side) replies() string   { return s.followers() + " > " + s.leader() }

// Transfer is a transfer that schedules interrupt.
type Transfer struct {
	from, to side
	third    side // a cluster that takes no part, if there is one
}

func (t Transfer) String() string { return fmt.Sprintf("(%s, %s, 1)", t.from.item, t.to.item) }

func (t Transfer) sides() []side {
	if t.from.cluster == t.to.cluster {
		return []side{t.from}
	}
	return []side{t.from, t.to}
}

// Transfers returns a local and a cross-shard transfer, as far as the bank has items for them.
func Transfers(t *topology.Topology) (all []Transfer) {
	var sides []side
	for c := range t.Clusters {
		if items := firstItems(t, c, 2); len(items) == 2 {
			sides = append(sides, sideOf(t, c, items))
		}
	}
	known := len(sides)
	sides = append(sides, side{}, side{}, side{}) // for clusters that the bank lacks
	if a := sides[0]; known > 0 {
		all = append(all, Transfer{a, side{a.cluster, a.nodes, a.other, a.item, a.balance}, sides[1]})
	}
	if known > 1 {
		all = append(all, Transfer{sides[0], sides[1], sides[2]})
	}
	return all
}

// firstItems returns up to n items of a cluster.
func firstItems(t *topology.Topology, cluster, n int) (items []int64) {
	for item := range t.Items.Of(cluster) {
		if len(items) == n {
			break
		}
		items = append(items, item)
	}
	return items
}

// sideOf describes a cluster by at least two of its items.
func sideOf(t *topology.Topology, cluster int, items []int64) side {
	c := &t.Clusters[cluster]
	return side{c.ID, len(c.Nodes), t.ItemName(items[0]), t.ItemName(items[1]), t.Balance(items[0])}
}

// Probe returns the commands of a run without faults.
func (t Transfer) Probe() []string { return []string{"Wait(quiet)", t.String(), "Wait(quiet)"} }

// Point is a place at which a transfer can be stopped.
type Point struct {
	transfer Transfer
	// hops are the links between the clusters that the transfer passes first. link is the one that
	// stops it, and at is the cluster that sends on it.
	hops []string
	link string
	at   side
	// lacking, unless 0, is a follower that does not get the proposal. The replies of the others
	// then arrive, and nobody hears that the entry is chosen.
	lacking int
}

func (p Point) String() string {
	text := fmt.Sprintf("%s, hop %d, %s", p.transfer, len(p.hops), p.link)
	if p.lacking > 0 {
		text = fmt.Sprintf("%s, hop %d, chosen without %s.follower%d", p.transfer, len(p.hops), p.at.cluster, p.lacking)
	}
	return text
}

// Points returns the points of a transfer from what passed the links, in order, from its start on.
// Between clusters each change of direction is a point. Within the cluster that a message has just
// reached, the leader's next proposal is one, and so are the replies.
func Points(t Transfer, top *topology.Topology, leaders []string, passes []trace.Pass) (points []Point) {
	var links []string
	for _, p := range passes {
		_, from, _ := top.Lookup(p.From)
		_, to, _ := top.Lookup(p.To)
		switch s := (side{cluster: top.Clusters[from].ID}); {
		case from != to:
			links = append(links, s.cluster+" > "+top.Clusters[to].ID)
		case slices.Contains(leaders, p.From):
			links = append(links, s.proposals())
		case slices.Contains(leaders, p.To):
			links = append(links, s.replies())
		}
	}
	var hops []string
	for here, there := t.from, t.to; ; here, there = there, here {
		for _, link := range []string{here.proposals(), here.replies()} {
			if slices.Contains(links, link) {
				points = append(points, Point{t, hops, link, here, 0})
			}
		}
		if here.nodes >= 3 && slices.Contains(links, here.replies()) {
			points = append(points, Point{t, hops, here.replies(), here, 1}, Point{t, hops, here.replies(), here, here.nodes - 1})
		}
		hop := here.cluster + " > " + there.cluster
		next := slices.Index(links, hop)
		if next < 0 || len(hops) == maxHops {
			return points
		}
		points = append(points, Point{t, hops, hop, here, 0})
		hops, links = append(slices.Clip(hops), hop), links[next+1:]
	}
}

// reach returns the commands that bring the transfer to the point. Each link is held before the one
// before it is released, so the transfer cannot slip through.
func (p Point) reach(start string) (commands []string) {
	proceed := start
	for i, link := range append(slices.Clip(p.hops), p.link) {
		if i == len(p.hops) && p.lacking > 0 {
			commands = append(commands, hold(fmt.Sprintf("%s > %s.follower%d", p.at.leader(), p.at.cluster, p.lacking)))
		}
		commands = append(commands, hold(link), proceed, awaitHeld(link))
		proceed = release(link)
	}
	if p.lacking > 0 {
		commands = append(commands, hold(p.at.proposals()), proceed, quiet)
	}
	return commands
}

const quiet = "Wait(quiet)"

func hold(link string) string      { return "Hold(" + link + ")" }
func release(link string) string   { return "Release(" + link + ")" }
func awaitHeld(link string) string { return "Wait(held " + link + ")" }
