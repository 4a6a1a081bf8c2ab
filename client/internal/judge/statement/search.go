package statement

import (
	"cmp"
	"slices"
	"time"

	"paxbank/client/outcome"
)

const (
	// maxTogether transfers are combined freely, in at most maxSteps for each number of them.
	maxTogether = 3
	maxSteps    = 50_000
)

// The cost of an explanation says how much it has to assume. The cheapest explanations are marked.
const (
	costOfTransfer  = 4 // for each transfer that went wrong
	costOfOddity    = 2 // for each circumstance that speaks against it
	costOfRead      = 5 // if a wrong read stays unexplained
	gainOfOtherItem = 3 // if it also explains the other item of the transfer
)

// deviation says that one side of a transfer was applied more or less often than it should have been.
type deviation struct {
	entry entry
	extra int64 // +1 if it was applied once too often, -1 if it is missing
	cost  int
}

// amount returns by how much the deviation changes the balance.
func (d deviation) amount() int64 { return d.extra * d.entry.change }

// timesApplied returns how often the entry was applied. It is negative if the opposite change was made.
func (d deviation) timesApplied() int64 { return d.entry.transfer.times + d.extra }

// explanation is a list of deviations that add up to a difference.
type explanation []deviation

// extras has the usual values of deviation.extra, for a transfer that should have been applied never, and once.
var extras = [2][]int64{{1, -1, 2}, {1, -1, 2, -2}}

// search looks for the transfers that explain one wrong sighting.
type search struct {
	accounts   map[int64]*account
	account    *account
	wrong      *sighting
	difference difference
	// required is the position of a transfer that every explanation must include, or anyCommand.
	required int

	// firstWrongRead is the earliest wrong read before the sighting, or nil. Before it, the item was last read rightly
	// at lastRightRead.
	firstWrongRead       *sighting
	differenceOfThatRead difference
	lastRightRead        time.Duration

	// best has the cheapest explanations so far, which all cost bestCost.
	best     []explanation
	bestCost int
}

// newSearch prepares the search for a wrong sighting of an account. accounts has all accounts, by item.
func newSearch(accounts map[int64]*account, a *account, wrong *sighting, required int) *search {
	s := &search{accounts: accounts, account: a, wrong: wrong, difference: a.difference(wrong), required: required}
	if a.replicasDiffer { // a read says nothing about another replica
		return s
	}

	for _, seen := range a.sightings {
		if seen.read == nil || seen.from >= wrong.from {
			continue
		}
		if seen.wrong {
			s.firstWrongRead = seen
			s.differenceOfThatRead = a.difference(seen)
			break
		}
		s.lastRightRead = seen.from
	}
	return s
}

// cheapestExplanations returns the explanations that have to assume least, or nil if it finds none.
func (s *search) cheapestExplanations() []explanation {
	candidates := s.possibleDeviations()
	for size := 1; size <= maxTogether; size++ {
		steps := maxSteps + len(candidates)
		s.tryCombinations(candidates, nil, 0, size, &steps)
	}
	s.trySeries(candidates)
	if s.best == nil {
		s.tryEndlessRepeats()
	}
	return s.best
}

// possibleDeviations returns all that can have gone wrong with single transfers of the item, the latest first.
func (s *search) possibleDeviations() (all []deviation) {
	for _, e := range slices.Backward(s.account.entries) {
		cameLater := e.transfer.start > s.wrong.until
		if e.transfer.position < 0 {
			continue
		}
		if cameLater {
			if s.wrong.read == nil { // the node was down by then, and may have gone on working
				all = append(all, deviation{entry: e, extra: 1, cost: costOfTransfer})
			}
			continue
		}

		mayBeMissing := e.transfer.times == 1 && e.due() >= s.wrong.from
		for _, extra := range extras[e.transfer.times] {
			if extra == -1 && mayBeMissing {
				continue
			}
			d := deviation{entry: e, extra: extra}
			d.cost = s.costOf(d)
			all = append(all, d)
		}
	}
	return all
}

// costOf returns how unlikely a deviation is, by its kind and by the rest of the record.
func (s *search) costOf(d deviation) int {
	cost := costOfTransfer
	if s.otherItemConfirms(d) {
		cost -= gainOfOtherItem
	}

	t := d.entry.transfer
	reversed := d.timesApplied() < 0
	repeated := d.timesApplied() > 1
	ofRead := s.wrong.read != nil
	oddities := [...]bool{
		reversed,
		reversed || d.extra == 2,
		repeated && !t.resent && t.call.Attempts < 2,
		repeated && ofRead,
		t.call.Outcome == outcome.InsufficientFunds,
		t.end < s.lastRightRead && !ofRead, // it would have gone wrong only after it had been right
	}
	for _, odd := range oddities {
		if odd {
			cost += costOfOddity
		}
	}
	return cost
}

// otherItemDifference returns by how much the other item of a deviation's transfer is off at the end of the set, if
// possible on the same node.
func (s *search) otherItemDifference(d deviation) difference {
	return s.accounts[s.account.otherItem(d.entry.transfer)].finalDifference(s.wrong.firstNode())
}

// otherItemConfirms reports whether the other item of a deviation's transfer is wrong by the opposite amount.
func (s *search) otherItemConfirms(d deviation) bool {
	other := s.otherItemDifference(d)
	return other.explainedBy(-d.amount()) && !other.explainedBy(0)
}

// tryCombinations offers every explanation that consists of chosen and exactly more of the candidates. sum is the
// amount of chosen. It counts steps down, and gives up at 0.
func (s *search) tryCombinations(candidates []deviation, chosen explanation, sum int64, more int, steps *int) {
	for i := 0; i < len(candidates) && *steps > 0; i++ {
		*steps--
		d := candidates[i]
		if len(chosen) > 0 && chosen[len(chosen)-1].entry.transfer == d.entry.transfer {
			continue
		}

		complete := s.difference.explainedBy(sum + d.amount())
		if complete && more == 1 {
			s.offer(append(chosen, d), maxTogether)
		} else if !complete && more > 1 {
			s.tryCombinations(candidates[i+1:], append(chosen, d), sum+d.amount(), more-1, steps)
		}
	}
}

// seriesKind says which deviations belong to one series.
type seriesKind struct {
	times, extra int64
	direction    int    // -1 for debits, +1 for credits, 0 for both
	scope        string // "intra", "cross", or "" for both
}

// trySeries offers the explanations in which, from some moment on, all transfers of a kind went wrong in the same way:
// a replica has stopped, or a bank makes its mistake every time. The candidates are in the order of
// possibleDeviations.
func (s *search) trySeries(candidates []deviation) {
	series := map[seriesKind]explanation{}
	sums := map[seriesKind]int64{}
	complete := map[seriesKind]bool{}
	for _, d := range candidates {
		if d.timesApplied() < 0 || d.extra > 1 {
			continue
		}

		t := d.entry.transfer
		direction := cmp.Compare(d.entry.change, 0)
		kinds := []seriesKind{
			{t.times, d.extra, 0, ""}, {t.times, d.extra, direction, ""}, {t.times, d.extra, direction, t.call.Kind},
		}
		for _, kind := range slices.Compact(kinds) {
			if complete[kind] {
				continue
			}
			series[kind] = append(series[kind], d)
			sums[kind] += d.amount()
			if s.difference.explainedBy(sums[kind]) {
				complete[kind] = true
				s.offer(series[kind], s.mistakesIn(kind))
			}
		}
	}
}

// mistakesIn returns as how many mistakes a series counts at most. A replica or read that lacks all of the latest
// transfers shows an earlier state, which is one mistake however much it lacks.
func (s *search) mistakesIn(kind seriesKind) int {
	lacksLatest := kind == seriesKind{times: 1, extra: -1}
	mayBeOld := s.wrong.read != nil || s.account.replicasDiffer
	if lacksLatest && mayBeOld {
		return 1
	}
	return maxTogether
}

// tryEndlessRepeats offers the explanations in which one committed transfer was applied again and again. Both of its
// items must then have run off in its direction. They need not match, since a console shows one after the other.
func (s *search) tryEndlessRepeats() {
	for _, e := range s.account.entries {
		if e.transfer.times != 1 || e.change == 0 {
			continue
		}

		repeats := s.difference.off / e.change
		d := deviation{entry: e, extra: repeats, cost: costOfTransfer}
		otherRepeats := s.otherItemDifference(d).off / -e.change
		if s.difference.explainedBy(d.amount()) && min(repeats, otherRepeats) > 2 {
			s.offer(explanation{d}, 1)
		}
	}
}

// offer keeps an explanation, unless a cheaper one is known or it lacks the required transfer. x has the latest
// deviation first, and only the first maxCounted deviations add to its cost.
func (s *search) offer(x explanation, maxCounted int) {
	if s.required != anyCommand && !x.includes(s.required) {
		return
	}

	cost := 0
	for _, d := range x[:min(len(x), maxCounted)] {
		cost += d.cost
		if d.entry.transfer.times != x[0].entry.transfer.times || d.extra != x[0].extra { // that takes two mistakes
			cost += costOfOddity
		}
	}
	if !s.explainsFirstWrongRead(x) {
		cost += costOfRead
	}

	if s.best == nil || cost < s.bestCost {
		s.best = nil
		s.bestCost = cost
	}
	if cost > s.bestCost || len(s.best) > maxMarks {
		return
	}

	inOrder := slices.Clone(x)
	slices.Reverse(inOrder)
	if !slices.ContainsFunc(s.best, func(known explanation) bool { return slices.Equal(known, inOrder) }) {
		s.best = append(s.best, inOrder)
	}
}

// includes reports whether an explanation blames the transfer at a position of the set.
func (x explanation) includes(position int) bool {
	return slices.ContainsFunc(x, func(d deviation) bool { return d.entry.transfer.position == position })
}

// explainsFirstWrongRead reports whether one deviation of an explanation, or its earliest ones together, account for
// the first wrong read. It is true if there is no such read. x has the latest deviation first.
func (s *search) explainsFirstWrongRead(x explanation) bool {
	if s.firstWrongRead == nil {
		return true
	}

	sum := int64(0)
	for _, d := range slices.Backward(x) {
		sum += d.amount()
		fits := s.differenceOfThatRead.explainedBy(sum) || s.differenceOfThatRead.explainedBy(d.amount())
		if fits && d.entry.transfer.start <= s.firstWrongRead.until {
			return true
		}
	}
	return false
}
