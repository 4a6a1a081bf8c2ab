package schedule

import (
	"fmt"
	"math/rand/v2"
	"slices"
)

// Schedule is one set.
type Schedule struct {
	Point string
	// Situation names the point and the faults. Schedules of one situation differ in their other
	// requests.
	Situation string
	Faults    int // 1 or 2
	Commands  []string
}

type situation struct {
	Point
	fault
}

// Generator yields schedules without end: every point with every single fault first, then pairs of
// faults and single ones in turns. The seed decides their order and the other requests.
type Generator struct {
	rng        *rand.Rand
	situations [2][]situation // with one fault, and with two
	taken      [2]int
}

// NewGenerator returns a generator for at least one point. restarts adds faults that need a disk.
func NewGenerator(points []Point, seed uint64, restarts bool) *Generator {
	g := &Generator{rng: rand.New(rand.NewPCG(seed, 0))}
	for _, p := range points {
		for rounds := 1; rounds <= maxElectionRounds && p.at.nodes >= 3; rounds++ {
			g.situations[1] = append(g.situations[1], situation{p, stoppedElection(p.at, rounds)})
		}
		for _, first := range firstFaults(p, restarts) {
			g.situations[0] = append(g.situations[0], situation{p, first})
			if first.begin == nil { // any second fault includes a delay
				continue
			}
			for _, second := range secondFaults(p, first, restarts) {
				g.situations[1] = append(g.situations[1], situation{p, first.then(second)})
			}
			if first.target == p.transfer.from && p.at.cluster != first.target.cluster {
				g.situations[1] = append(g.situations[1], situation{p, unreplicatedAbort(p.transfer).then(first)})
			}
			if len(p.transfer.sides()) == 2 && first.target != (side{}) {
				g.situations[1] = append(g.situations[1], situation{p, apart(p.transfer).then(first)})
			}
		}
	}
	for _, list := range g.situations {
		g.rng.Shuffle(len(list), func(i, j int) { list[i], list[j] = list[j], list[i] })
	}
	return g
}

// Situations returns how many there are with one or two faults.
func (g *Generator) Situations(faults int) int { return len(g.situations[faults-1]) }

// Next returns the next schedule.
func (g *Generator) Next() Schedule {
	const pairsPerSingle = 3
	k := 0
	if repeated := g.taken[0] - g.Situations(1); g.Situations(2) > 0 && g.taken[1] < pairsPerSingle*(repeated+1) {
		k = 1
	}
	s := g.situations[k][g.taken[k]%len(g.situations[k])]
	g.taken[k]++

	t := s.transfer
	start, end := "Start"+t.String(), []string{"Wait(idle)", t.String()}
	// A client that retries can repair what a fault has left, so half of them do not.
	if s.expires || g.rng.IntN(2) == 0 {
		start += " at " + t.from.leader()
	}
	if s.expires {
		start += fmt.Sprintf(" within %dms", 450+100*g.rng.IntN(4))
	}
	if g.rng.IntN(3) == 0 {
		end = slices.Insert(end, 0, "Drop")
	}
	before, after := g.requests(t, 4), g.requests(t, 2)
	if s.expires { // Wait(deadline) refers to the latest request
		before, after, end = nil, nil, slices.Concat(after, end)
	}
	return Schedule{Point: s.Point.String(), Situation: s.Point.String() + ": " + s.name, Faults: k + 1,
		Commands: slices.Concat(s.reach(start), before, s.begin, after, s.end, end)}
}

// requests returns requests that conflict with a transfer, each with a chance of one in odds.
func (g *Generator) requests(t Transfer, odds int) []string {
	all := []string{
		"Resend",
		fmt.Sprintf("Start(%s)", t.from.item),
		fmt.Sprintf("Start(%s)", t.to.item),
		fmt.Sprintf("Start(%s, %s, 2)", t.from.item, t.from.other),
		fmt.Sprintf("Start(%s, %s, 3)", t.to.other, t.to.item),
		fmt.Sprintf("Start(%s, %s, 5)", t.to.item, t.from.item),
	}
	if all = slices.DeleteFunc(all, func(string) bool { return g.rng.IntN(odds) != 0 }); len(all) == 0 {
		return nil
	}
	return append(all, quiet)
}
