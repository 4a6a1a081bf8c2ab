// Package reshard decides which items should move to other clusters, so that fewer
// transfers are cross-shard. It is pure and deterministic: the same problem has the same
// plan.
//
// A plan minimises the cross-shard transfers of the history plus a price for every move.
// Two methods compete, and the cheaper result wins. The first starts from the present
// clusters and moves the item that saves most, until none does. It is blind to blocks of
// items that belong together and are all in the wrong place. The second groups the items
// first, places whole groups, and then improves single items.
//
// Every history contains chance: a partition that is made for random transfers seems to
// save a quarter of them, and saves nothing afterwards. So a large history is divided. Plans
// are made from four fifths, with several prices, and have to save more of the last fifth
// than chance and their moves explain.
package reshard

import (
	"fmt"
	"math"
	"slices"
)

// Problem is a history and the present clusters of the items.
type Problem struct {
	// Items is the number of items of every cluster.
	Items []int
	// Cluster returns the cluster of an item in Transfers.
	Cluster func(item int64) int
	// Transfers are pairs of different items.
	Transfers [][2]int64
}

// Move is an item that should move.
type Move struct {
	Item     int64
	From, To int
}

// Plan is what to move, ascending by item.
type Plan struct {
	Moves []Move
	Why   string // for people
}

const (
	// chanceMatters: with this many transfers a part can be spared to test a plan.
	chanceMatters = 1000
	// deviations is how far the saving has to be above what chance explains.
	deviations = 3
)

// Prices are in halves of a cross-shard transfer.
const smallPrice = 1

var prices = [...]int{2, 6, 20, 60}

// Make returns a plan.
func Make(p *Problem) Plan {
	before := p.cross(p.Transfers, nil)
	if before == 0 {
		return Plan{Why: "no transfer is cross-shard"}
	}
	if len(p.Transfers) < chanceMatters {
		moves := p.solve(p.Transfers, smallPrice, false)
		if len(moves) == 0 {
			return Plan{Why: "no move saves a transfer"}
		}
		return p.plan(moves, before)
	}
	var learn, test [][2]int64
	for i, t := range p.Transfers {
		if i%5 == 4 {
			test = append(test, t)
		} else {
			learn = append(learn, t)
		}
	}
	var best []Move
	most := 0.0
	for _, price := range prices {
		moves := p.solve(learn, price, true)
		saved, changed := p.saving(test, moves)
		if worth := float64(saved) - deviations*math.Sqrt(float64(changed)) - float64(len(moves)); worth > most {
			best, most = moves, worth
		}
	}
	if best == nil {
		return Plan{Why: fmt.Sprintf("%d of %d transfers are cross-shard, but no plan made from a part of them saves enough of the others", before, len(p.Transfers))}
	}
	return p.plan(best, before)
}

func (p *Problem) plan(moves []Move, before int) Plan {
	after := p.cross(p.Transfers, destinations(moves))
	return Plan{moves, fmt.Sprintf("%d moves leave %d of %d transfers cross-shard instead of %d", len(moves), after, len(p.Transfers), before)}
}

func destinations(moves []Move) map[int64]int {
	to := make(map[int64]int, len(moves))
	for _, m := range moves {
		to[m.Item] = m.To
	}
	return to
}

// Cross counts the transfers that are cross-shard after some items have moved. to has the new
// clusters of these.
func (p *Problem) Cross(to map[int64]int) int { return p.cross(p.Transfers, to) }

// cross counts the cross-shard transfers after some items have moved.
func (p *Problem) cross(transfers [][2]int64, to map[int64]int) int {
	n := 0
	for _, t := range transfers {
		if p.after(t[0], to) != p.after(t[1], to) {
			n++
		}
	}
	return n
}

func (p *Problem) after(item int64, to map[int64]int) int {
	if c, moved := to[item]; moved {
		return c
	}
	return p.Cluster(item)
}

// saving returns how many transfers moves make intra-shard, less those that they make
// cross-shard, and the sum of both.
func (p *Problem) saving(transfers [][2]int64, moves []Move) (saved, changed int) {
	to := destinations(moves)
	for _, t := range transfers {
		was := p.Cluster(t[0]) != p.Cluster(t[1])
		is := p.after(t[0], to) != p.after(t[1], to)
		switch {
		case was && !is:
			saved++
			changed++
		case is && !was:
			saved--
			changed++
		}
	}
	return saved, changed
}

// solve returns the cheaper of the two methods' results.
func (p *Problem) solve(transfers [][2]int64, price int, balanced bool) []Move {
	g := newGraph(p, transfers)
	caps := newCaps(p, g, balanced)
	best := newPlacement(g, caps, price, slices.Clone(g.home))
	best.improve()
	if grouped := place(g, caps, price); grouped.valid() && grouped.cost() < best.cost() {
		best = grouped
	}
	var moves []Move
	for v, c := range best.at {
		if c != g.home[v] {
			moves = append(moves, Move{g.items[v], int(g.home[v]), int(c)})
		}
	}
	return moves
}
