package statement

import (
	"cmp"
	"slices"
	"time"

	"paxbank/client/internal/judge/lists"
	"paxbank/client/outcome"
)

const (
	// maxTogether transfers are combined freely, as far as maxSteps for each number of them go.
	maxTogether = 3
	maxSteps    = 50_000
	// maxSums bounds the proof that an explanation needs a transfer.
	maxSums = 4096
)

// The cost of an explanation says how much it has to assume. The cheapest ones are marked.
const (
	costOfTransfer = 4 // that went wrong
	costOfOddity   = 2 // a circumstance that speaks against it
	costOfRead     = 5 // a wrong read that stays unexplained
	gainOfOther    = 3 // it also explains the transfer's other item
)

// deviation says that an entry was applied more often than it should, or less often if extra is negative.
type deviation struct {
	entry
	extra int64
	cost  int
}

func (d deviation) amount() int64 { return d.extra * d.change }

// explanation is a list of deviations that add up to a difference.
type explanation []deviation

// difference is a sighting less what it should be.
type difference struct {
	off int64
	// slack is what undecided transfers may add, ascending.
	slack []int64
}

func (d difference) explainedBy(sum int64) bool {
	_, found := slices.BinarySearch(d.slack, d.off-sum)
	return found
}

// difference has no slack at all, and so no explanation, if s is nil or too much is undecided.
func (a *account) difference(s *sighting) difference {
	if s == nil {
		return difference{}
	}
	want, optional := a.expected(s)
	if len(optional) > maxOptional {
		return difference{}
	}
	return difference{s.value - want, sums(optional)}
}

// search looks for the explanations of a wrong sighting.
type search struct {
	*ledger
	own   *account
	wrong *sighting
	difference
	// firstRead is the first wrong read, or nil. Before it, the item was last seen to be right at lastRight.
	firstRead   *sighting
	atFirstRead difference
	lastRight   time.Duration

	best []explanation
	cost int
}

func (l *ledger) newSearch(a *account, wrong *sighting) *search {
	s := &search{ledger: l, own: a, wrong: wrong, difference: a.difference(wrong)}
	for _, seen := range a.sightings {
		if seen.read == nil || seen.from >= wrong.from || a.split { // a read says nothing about another replica
			continue
		}
		if seen.wrong {
			s.firstRead, s.atFirstRead = seen, a.difference(seen)
			break
		}
		s.lastRight = seen.from
	}
	return s
}

// ofDifference marks the transfers that explain a wrong sighting best.
func (l *ledger) ofDifference(a *account, wrong *sighting) *draft {
	d := &draft{account: a, kind: "balance", title: l.seen(a, wrong), nodes: wrong.nodes, wrong: wrong}
	if wrong.read != nil {
		d.kind = "read"
	} else if a.split {
		d.kind = "replica"
	}
	if wrong.read != nil && wrong.read.position >= 0 {
		d.marks = []mark{{wrong.read, "wrong-read", true}}
	}
	s := l.newSearch(a, wrong)
	logged := s.run()
	blamed := slices.Concat(s.best...)
	_, moved := l.Owners.Last(a.item)
	var shown []deviation
	certain := len(s.best) == 1
	for _, x := range blamed[:min(len(blamed), maxMarks)] {
		if slices.ContainsFunc(shown, func(y deviation) bool { return y.request == x.request }) {
			continue
		}
		doubtful := a.unsure || moved // a move can change a balance by any amount, and leaves the log behind
		needed := x.inferred == "" && !doubtful && (logged || !l.puzzling && a.needs(x.request, wrong))
		// If only a read is wrong, nothing need be wrong with the transfer that it misses.
		d.marks = append(d.marks, mark{x.request, s.effect(x), needed && wrong.read == nil})
		shown, certain = append(shown, x), certain && needed
	}
	d.notes = s.conclusion(shown, certain)
	return d
}

// run finds the best explanations. logged reports that the node's own log gives the only one.
func (s *search) run() (logged bool) {
	if x := s.fromLog(); x != nil {
		s.best = []explanation{x}
		return true
	}
	if s.strayed || s.misreported() {
		return false
	}
	all := s.deviations()
	for size := 1; size <= maxTogether; size++ {
		steps := maxSteps + len(all)
		s.combine(all, nil, 0, size, &steps)
	}
	s.trySeries(all)
	if s.best == nil {
		s.tryRunaway()
	}
	return false
}

// tryRunaway tries that a committed transfer was applied again and again. Both of its items must then have run off in
// its direction. They need not match, since a console shows one after the other.
func (s *search) tryRunaway() {
	for _, e := range s.own.entries {
		if e.times != 1 || e.change == 0 {
			continue
		}

		repeats := s.off / e.change
		d := deviation{entry: e, extra: repeats, cost: costOfTransfer}
		otherRepeats := s.other(d).off / -e.change
		if s.explainedBy(d.amount()) && min(repeats, otherRepeats) > 2 {
			s.offer(explanation{d}, 1)
		}
	}
}

// misreported reports whether the last read is right on a node that reports a wrong balance. No transfer does that.
func (s *search) misreported() bool {
	return s.wrong.read == nil && slices.ContainsFunc(s.own.sightings, func(seen *sighting) bool {
		return seen.read != nil && seen.from == atEnd && !seen.wrong && slices.Contains(s.wrong.nodes, firstOf(seen.nodes))
	})
}

// extras has the deviations of a transfer that should have been applied never, and once. The usual ones come first.
var extras = [2][]int64{{1, -1, 2}, {1, -1, 2, -2}}

// deviations returns all that can have gone wrong with single transfers, the latest first.
func (s *search) deviations() (all []deviation) {
	for _, e := range slices.Backward(s.own.entries) {
		if e.position < 0 || e.start > s.wrong.until && s.wrong.read != nil {
			continue
		}
		if e.start > s.wrong.until { // the node was down by then
			all = append(all, deviation{e, 1, costOfTransfer})
			continue
		}
		for _, extra := range extras[e.times] {
			if extra == -1 && e.times == 1 && e.due() >= s.wrong.from { // it may rightly be missing
				continue
			}
			d := deviation{entry: e, extra: extra}
			d.cost = s.costOf(d)
			all = append(all, d)
		}
	}
	return all
}

func (s *search) costOf(d deviation) int {
	applied := d.times + d.extra
	whole := s.other(d).explainedBy(-d.amount()) && !s.other(d).explainedBy(0)
	cost := costOfTransfer
	if whole {
		cost -= gainOfOther
	}
	for _, odd := range [...]bool{
		applied < 0,
		d.extra == 2 || applied < 0,
		applied > 1 && !d.resent && d.call.Attempts < 2,
		applied > 1 && s.wrong.read != nil,
		d.call.Outcome == outcome.InsufficientFunds,
		d.end < s.lastRight && s.wrong.read == nil, // it went wrong only after it had been right
	} {
		if odd {
			cost += costOfOddity
		}
	}
	return cost
}

// other returns the difference of a transfer's other item at the end, if possible on the same node.
func (s *search) other(d deviation) difference {
	a, node := s.account(s.own.otherItem(d.request)), firstOf(s.wrong.nodes)
	if _, known := a.atEnd[node]; !known {
		a.atEnd[node] = a.difference(a.final(node))
	}
	return a.atEnd[node]
}

func firstOf(nodes []string) string { return cmp.Or(nodes...) }

// combine tries all ways to add so many more deviations to some.
func (s *search) combine(from []deviation, chosen explanation, sum int64, more int, steps *int) {
	for i := 0; i < len(from) && *steps > 0; i++ {
		*steps--
		d := from[i]
		switch {
		case len(chosen) > 0 && chosen[len(chosen)-1].request == d.request:
		case s.explainedBy(sum + d.amount()):
			if more == 1 {
				s.offer(append(chosen, d), maxTogether)
			}
		case more > 1:
			s.combine(from[i+1:], append(chosen, d), sum+d.amount(), more-1, steps)
		}
	}
}

// trySeries tries that, from some moment on, all transfers of a kind went wrong alike: a replica has stopped, or a bank
// makes its mistake every time.
func (s *search) trySeries(all []deviation) {
	type kind struct {
		times, extra int64
		direction    int    // 0 for both
		span         string // "intra", "cross", or "" for both
	}
	type series struct {
		explanation
		sum   int64
		found bool
	}
	byKind := map[kind]*series{}
	for _, d := range all {
		if applied := d.times + d.extra; applied < 0 || d.extra > 1 {
			continue
		}
		direction := cmp.Compare(d.change, 0)
		for _, k := range slices.Compact([]kind{{d.times, d.extra, 0, ""}, {d.times, d.extra, direction, ""}, {d.times, d.extra, direction, d.call.Kind}}) {
			if byKind[k] == nil {
				byKind[k] = new(series)
			}
			x := byKind[k]
			if x.found {
				continue
			}
			x.explanation, x.sum = append(x.explanation, d), x.sum+d.amount()
			x.found = s.explainedBy(x.sum)
			// An earlier state is one mistake, however much it lacks.
			earlierState := k == kind{times: 1, extra: -1} && (s.wrong.read != nil || s.own.split)
			if x.found && earlierState {
				s.offer(x.explanation, 1)
			} else if x.found {
				s.offer(x.explanation, maxTogether)
			}
		}
	}
}

// offer keeps an explanation unless a cheaper one is known. Only so many of its deviations count.
func (s *search) offer(x explanation, counted int) {
	cost := 0
	for _, d := range x[:min(len(x), counted)] {
		cost += d.cost
		if d.times != x[0].times || d.extra != x[0].extra { // that takes two mistakes
			cost += costOfOddity
		}
	}
	if !s.explainsFirstRead(x) {
		cost += costOfRead
	}
	if s.best == nil || cost < s.cost {
		s.best, s.cost = nil, cost
	}
	if cost > s.cost || len(s.best) > maxMarks {
		return
	}
	x = slices.Clone(x)
	slices.Reverse(x)
	if !slices.ContainsFunc(s.best, func(known explanation) bool { return slices.Equal(known, x) }) {
		s.best = append(s.best, x)
	}
}

// explainsFirstRead reports whether the earliest deviations of an explanation add up to the first wrong read.
func (s *search) explainsFirstRead(x explanation) bool {
	if s.firstRead == nil {
		return true
	}
	sum := int64(0)
	for _, d := range slices.Backward(x) {
		sum += d.amount()
		if d.start <= s.firstRead.until && (s.atFirstRead.explainedBy(sum) || s.atFirstRead.explainedBy(d.amount())) {
			return true
		}
	}
	return false
}

// needs reports whether a sighting has no explanation without a transfer, however many others went wrong.
func (a *account) needs(r *request, wrong *sighting) bool {
	return !a.mayExplain(wrong, func(e entry, _ int64) bool { return e.request != r })
}

// mayInvert reports whether a wrong read is explained if some transfers had the other outcome: those that were
// guessed, or that it should have one of these numbers of times.
func (l *ledger) mayInvert(d *draft, times ...int64) bool {
	return d.mayExplain(d.wrong, func(e entry, extra int64) bool {
		decided := e.due() < d.wrong.from || !e.mayCount()
		doubted := slices.Contains(times, e.times) || l.guessed && e.inferred != ""
		return decided && doubted && e.times+extra == 1-e.times
	})
}

// mayExplain reports whether some of the allowed deviations add up to a sighting, or there are too many to tell.
func (a *account) mayExplain(wrong *sighting, allowed func(e entry, extra int64) bool) bool {
	reached, work := []int64{0}, 0
	for _, e := range a.entries {
		ways := lists.Filtered(extras[e.times], func(extra int64) bool { return allowed(e, extra) })
		if len(ways) == 0 || e.start > wrong.until && wrong.read != nil {
			continue
		}
		var more []int64
		for _, sum := range reached {
			for _, extra := range ways {
				more = append(more, sum+extra*e.change)
			}
		}
		reached = lists.Merged(reached, more)
		if work += len(reached); work > maxSums {
			return true
		}
	}
	return slices.ContainsFunc(reached, a.difference(wrong).explainedBy)
}
