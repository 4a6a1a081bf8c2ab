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
	// Kind is what the situation has in common with others, such as "a killed leader".
	Kind     string
	Faults   int // 1 or 2; 0 for a history
	Commands []string
	Live     []string // at the start; nil means all nodes
	Again    bool     // its first run was unknown
}

type situation struct {
	Point
	fault
	turn int // among those of its kind
}

// Generator yields schedules without end: every point with every single fault first, different
// kinds before equal ones; then pairs of faults and single ones in turns. The seed decides their order and the other requests.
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
			k := 1
			if p.lacking > 0 { // such a point is about the next leader, so a short search has to get there
				k = 0
			}
			g.situations[k] = append(g.situations[k], situation{Point: p, fault: stoppedElection(p.at, rounds)})
		}
		if p.link == p.at.proposals() && len(p.hops) <= 1 && p.at.nodes >= 3 {
			g.situations[0] = append(g.situations[0], situation{Point: p, fault: oldLog(p.at, 2)}, situation{Point: p, fault: oldLog(p.at, 7)})
		}
		for _, first := range firstFaults(p, restarts) {
			g.situations[0] = append(g.situations[0], situation{Point: p, fault: first})
			if first.begin == nil { // any second fault includes a delay
				continue
			}
			for _, second := range secondFaults(p, first, restarts) {
				g.situations[1] = append(g.situations[1], situation{Point: p, fault: first.then(second)})
			}
			if first.target == p.transfer.from && p.at.cluster != first.target.cluster {
				g.situations[1] = append(g.situations[1], situation{Point: p, fault: unreplicatedAbort(p.transfer).then(first)})
			}
			if len(p.transfer.sides()) == 2 && first.target != (side{}) {
				g.situations[1] = append(g.situations[1], situation{Point: p, fault: apart(p.transfer).then(first)})
			}
		}
	}
	for _, list := range g.situations {
		g.rng.Shuffle(len(list), func(i, j int) { list[i], list[j] = list[j], list[i] })
		byKind(list)
	}
	return g
}

// byKind orders situations so that every kind comes once before any comes again.
func byKind(list []situation) {
	seen := map[string]int{}
	for i := range list {
		list[i].turn = seen[list[i].kind]
		seen[list[i].kind]++
	}
	slices.SortStableFunc(list, func(a, b situation) int { return a.turn - b.turn })
}

// Kinds returns the number of situations of each kind with one fault.
func (g *Generator) Kinds() map[string]int {
	kinds := map[string]int{}
	for i := range g.situations[0] {
		kinds[g.situations[0][i].kind]++
	}
	return kinds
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
	first, end := "Start"+t.String(), []string{"Wait(idle)", t.String()}
	// A client that retries can repair what a fault has left, so half of them do not.
	if s.expires || g.rng.IntN(2) == 0 {
		first += " at " + t.from.leader()
	}
	if s.expires {
		first += fmt.Sprintf(" within %dms", 450+100*g.rng.IntN(4))
	}
	if g.rng.IntN(3) == 0 {
		end = slices.Insert(end, 0, "Drop")
	}
	before, after := g.requests(t, 4), g.requests(t, 2)
	if s.own {
		before, after = nil, nil
	}
	if s.expires { // Wait(deadline) refers to the latest request
		before, after, end = nil, nil, slices.Concat(after, end)
	}
	return Schedule{Point: s.Point.String(), Situation: s.Point.String() + ": " + s.name, Kind: s.kind, Faults: k + 1,
		Commands: slices.Concat(s.reach(first), before, s.begin, after, s.end, end)}
}

// requests returns those of a workload, with a chance of one in odds.
func (g *Generator) requests(t Transfer, odds int) []string {
	if g.rng.IntN(odds) != 0 {
		return nil
	}
	return workloads[g.rng.IntN(len(workloads))].commands(t)
}
