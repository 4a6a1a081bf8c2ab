package statement

import (
	"cmp"
	"slices"
	"time"

	"paxbank/client/outcome"
)

// This file searches for the transfers to blame for a wrong sighting, which is a balance that a node or a read has
// shown and that the answers do not give. A deviation is the guess that one entry (a debit or a credit) of the item was
// applied too often or too seldom. An explanation is a list of deviations that add up to the difference. Many
// explanations may fit, so each has a cost for how much it assumes, and the cheapest win.
//
// Say item 1 has committed debits of 1, 2 and 3, and is 3 too high. "The debit of 3 is lost" costs 4, or only 1 if the
// receiver of that transfer is 3 too low. "The debits of 1 and 2 are lost" costs 8 if their receivers are right.

const (
	// maxTogether is the size up to which all combinations of transfers are tried.
	maxTogether = 3
	// maxSteps bounds the tries for each size.
	maxSteps = 50_000
)

// The parts of the cost of an explanation.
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

// extras has the usual values of deviation.extra. extras[0] is for a transfer that should not have been applied, and
// extras[1] for one that should have been applied once. For the latter, -2 means that it was applied in reverse.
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

// newSearch prepares the search for the misapplied transfers that explain a wrong balance of an item. Unless the
// replicas differ, it notes the first wrong read before that balance, and the last right read before both. accounts has
// all accounts, by item. required is the position of a transfer that must be blamed, or anyCommand.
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

// cheapestExplanations returns the likeliest groups of misapplied transfers that add up to the wrong balance, or nil.
// It tries combinations of up to maxTogether transfers, and runs of the latest transfers that all went wrong alike.
// Only if none fits does it try one transfer that was applied again and again.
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

// possibleDeviations returns each way in which one of the set's transfers of the item can have been applied too often
// or too seldom, with a cost for how unlikely that is, the latest transfer first. A transfer that came after the wrong
// balance counts only as applied by a node that should have been down.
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

		// To lack a commit that was not due yet at the sighting is no mistake.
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

// costOf returns how unlikely it is that a transfer was misapplied in some way. The cost is lower if its other item is
// off to match. It is higher for each oddity, such as a transfer that was reversed, repeated without being sent again,
// refused for lack of money, or followed by a right read.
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
		reversed || d.extra == 2, // so a reversal counts as two oddities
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

// otherItemLacksError reports whether the other item of a deviation's transfer is known not to share the error. If
// some of that item's transfers have no answer, its balance may fit both with and without the error.
func (s *search) otherItemLacksError(d deviation) bool {
	other := s.otherItemDifference(d)
	byAnswersAlone := s.accounts[s.account.otherItem(d.entry.transfer)].beforeInference
	mayShareError := other.explainedBy(-d.amount()) || byAnswersAlone.explainedBy(-d.amount())

	return other.explainedBy(0) && !mayShareError
}

// tryCombinations extends the misapplied transfers in chosen by further candidates, as many as the parameter more says,
// and submits each combination that adds up to the wrong balance as a possible best explanation. sum is by how much
// chosen changes the balance. Each try takes one from steps, and it gives up at 0.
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

// seriesKind says which deviations belong to one series, which is a run of an item's latest transfers that all went
// wrong in the same way. {times: 1, extra: -1} stands for "the latest commits are all missing".
type seriesKind struct {
	times, extra int64
	direction    int    // -1 for debits, +1 for credits, 0 for both
	scope        string // "intra", "cross", or "" for both
}

// trySeries submits as possible best explanations the runs of an item's latest transfers that all went wrong in the
// same way and add up to the wrong balance, as when a replica has stopped. A run takes all transfers with the same
// outcome, or only the debits or the credits, or only these within or between clusters. candidates must have the latest
// transfer first.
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
				s.offer(series[kind], s.transfersCounted(kind))
			}
		}
	}
}

// transfersCounted returns for how many of its transfers a series is charged. A read or a replica that lacks the last
// 20 commits has made one mistake, not 20: it shows an earlier state. So that series costs as much as one transfer. Any
// other is charged for up to maxTogether.
func (s *search) transfersCounted(kind seriesKind) int {
	lacksLatest := kind == seriesKind{times: 1, extra: -1}
	mayBeOld := s.wrong.read != nil || s.account.replicasDiffer
	if lacksLatest && mayBeOld {
		return 1
	}
	return maxTogether
}

// tryEndlessRepeats submits as a possible best explanation each committed transfer of which more than two further
// executions give the wrong balance. Its other item must be off by more than two executions too, but need not be off by
// as many, since a submission's console prints one balance after the other.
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

// offer adds a group of misapplied transfers to the best explanations if it costs as little as they do, and replaces
// them if it costs less. It ignores a group that lacks the required transfer. Only the first maxCounted transfers of
// the group, which has the latest first, add to the cost. Mixed kinds of errors and an unexplained earlier wrong read
// cost extra.
func (s *search) offer(group explanation, maxCounted int) {
	if s.required != anyCommand && !group.includes(s.required) {
		return
	}

	cost := 0
	for _, d := range group[:min(len(group), maxCounted)] {
		cost += d.cost
		differsFromFirst := d.entry.transfer.times != group[0].entry.transfer.times || d.extra != group[0].extra
		if differsFromFirst { // that takes two mistakes
			cost += costOfOddity
		}
	}
	if !s.explainsFirstWrongRead(group) {
		cost += costOfRead
	}

	if s.best == nil || cost < s.bestCost {
		s.best = nil
		s.bestCost = cost
	}
	if cost > s.bestCost || len(s.best) > maxMarks {
		return
	}

	inOrder := slices.Clone(group)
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
