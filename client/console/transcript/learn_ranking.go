package transcript

import (
	"cmp"
	"slices"
)

// Only the first few proposals get a trial run. This file orders them, so that one wrong guess does not fill all places.

// proposalsInTurn is the number of proposals that a guess places before the next guess does. A command for sets gives two: with
// and without `first_set: runs`.
const proposalsInTurn = 2

// ranking has how well each way to run sets explains a recording. One ask may show too little to tell, so the answers
// to all of them count.
type ranking struct {
	wayOf       map[*Proposal]wayKey
	explainedBy map[wayKey]int
}

func (r ranking) byWay(a, b *Proposal) int {
	return r.explainedBy[r.wayOf[b]] - r.explainedBy[r.wayOf[a]]
}

// ordered takes the proposals of each ask, and lets the asks take turns.
func (r ranking) ordered(byAsk [][]*Proposal) (all []*Proposal) {
	longest := 0
	for _, list := range byAsk {
		slices.SortStableFunc(list, func(a, b *Proposal) int { return cmp.Or(r.byWay(a, b), a.compare(b)) })
		longest = max(longest, len(list))
	}

	// A command can seem to show balances only because the nodes log numbers meanwhile, or the set has reads.
	mostlyWrong := func(p *Proposal) int {
		right, wrong, _ := p.agreed()
		return points(right <= wrong, 1)
	}
	slices.SortStableFunc(byAsk, func(a, b []*Proposal) int {
		return cmp.Or(mostlyWrong(a[0])-mostlyWrong(b[0]), r.byWay(a[0], b[0]))
	})

	for i := 0; i < longest; i += proposalsInTurn {
		for _, list := range byAsk {
			all = append(all, list[min(i, len(list)):min(i+proposalsInTurn, len(list))]...)
		}
	}
	return all
}

// merged lets the best proposals of two ways to divide a recording into commands take turns.
func merged(a, b []*Proposal) []*Proposal {
	if a == nil || b == nil {
		return append(a, b...)
	}
	if outranks(b[0], a[0]) {
		a, b = b, a
	}
	i, k := min(proposalsInTurn, len(a)), min(proposalsInTurn, len(b))
	return slices.Concat(a[:i], b[:k], a[i:], b[k:])
}

// outranks reports whether a proposal reads more balances rightly than another, or as many with fewer `answers`.
func outranks(p, other *Proposal) bool {
	right, wrong, _ := p.agreed()
	otherRight, otherWrong, _ := other.agreed()
	lead := cmp.Or((right-wrong)-(otherRight-otherWrong), len(other.Console.Answers)-len(p.Console.Answers))
	return lead > 0 && right > 0 && p.plausible >= other.plausible
}
