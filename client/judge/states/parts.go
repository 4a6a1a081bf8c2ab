package states

import (
	"slices"

	"paxbank/internal/disjoint"
)

// This file settles most searches in few steps. One search through all options notices a wrong decision late, and first
// tries every combination of the decisions in between, even of those for other items. So the options are split into
// parts that share no balance and no unknown outcome, and each part is decided alone.
//
// The parts still depend on each other through how far a node has come. For example, one part finds that a node has the
// ninth transfer. The node then needs the third one too, which another part may have left out. So the parts are decided
// again from that point, until none takes a node any further.

// decideByParts decides all options, one part at a time. isSettled is false if the decisions of the parts do not fit
// together. Other decisions might, so that proves nothing.
func (s *search) decideByParts(nodes []Node) (verdict Verdict, isSettled bool) {
	// No part has assumed anything about another yet, so one that is impossible refutes the whole.
	verdict, further := s.decideEachPart()
	if verdict != Possible {
		return verdict, true
	}

	for verdict == Possible && len(further) > 0 {
		s.startAgain(nodes, further)
		verdict, further = s.decideEachPart()
	}
	if verdict == Possible {
		verdict = s.checkOneOrder()
	}
	return verdict, verdict != Impossible
}

// decideEachPart decides each part as if there were no others. further has the nodes that a part has taken further than
// they were, with how far.
func (s *search) decideEachPart() (verdict Verdict, further map[*replica]progress) {
	s.markLikelyOptions()

	before := map[*replica]progress{}
	for _, r := range s.replicas {
		before[r] = r.total.reached
	}

	further = map[*replica]progress{}
	for _, part := range s.independentParts() {
		if verdict := s.decideAll(part, func() Verdict { return Possible }); verdict != Possible {
			return verdict, nil
		}

		for _, o := range part {
			if r := o.replica; r.total.reached != before[r] {
				further[r] = furthest(further[r], r.total.reached)
				r.total.reached = before[r]
			}
		}
	}
	return Possible, further
}

// startAgain undoes all decisions, and assumes that some nodes have come further than was known.
func (s *search) startAgain(nodes []Node, further map[*replica]progress) {
	*s.stepsLeft -= len(s.transfers) // for setting up the search

	fresh := newSearch(s.transfers, nodes, s.stepsLeft)
	for i, r := range s.replicas {
		fresh.replicas[i].total.reached = furthest(r.total.reached, further[r])
	}
	*s = *fresh
}

// independentParts splits the options, so that two parts share no item of a node and no transfer of unknown outcome.
// Each part keeps the order of its options. Small parts come first, since one of them may refute the whole cheaply.
func (s *search) independentParts() (parts [][]option) {
	connected := disjoint.Sets{} // of indexes in s.options
	lastOfItem, lastOfTransfer := map[*account]int64{}, map[int]int64{}
	for i, o := range s.options {
		for _, e := range o.onItems() {
			connect(connected, lastOfItem, e.account, int64(i))
		}
		if s.transfers[o.transfer].Fate == Open && !o.asPrepared {
			connect(connected, lastOfTransfer, o.transfer, int64(i))
		}
	}

	partOf := map[int64]int{}
	for i, o := range s.options {
		group := connected.Find(int64(i))
		if _, exists := partOf[group]; !exists {
			partOf[group] = len(parts)
			parts = append(parts, nil)
		}
		parts[partOf[group]] = append(parts[partOf[group]], o)
	}

	slices.SortStableFunc(parts, func(a, b []option) int { return len(a) - len(b) })
	return parts
}

// connect joins an option with the last one that has shared something with it.
func connect[K comparable](connected disjoint.Sets, last map[K]int64, shared K, option int64) {
	if other, exists := last[shared]; exists {
		connected.Union(option, other)
	}
	last[shared] = option
}

// onItems returns the effects of an option without the one on the node's total.
func (o *option) onItems() []effect { return o.effects[:len(o.effects)-1] }

// markLikelyOptions marks the obvious execution: each node has the commits in the order of their starts, up to the
// point at which the most of its balances are right.
func (s *search) markLikelyOptions() {
	commits := map[*replica][]*option{} // the earliest first
	for i := range slices.Backward(s.options) {
		if o := &s.options[i]; s.transfers[o.transfer].Fate == Committed && !o.asPrepared {
			commits[o.replica] = append(commits[o.replica], o)
		}
	}

	for _, ofNode := range commits {
		for _, o := range bestPrefix(ofNode) {
			o.isLikely = true
		}
	}
}

// bestPrefix returns the shortest prefix of one node's options that explains the most balances.
func bestPrefix(options []*option) (best []*option) {
	changed := map[*account]int64{}
	explained, mostExplained := 0, 0 // compared with the empty prefix
	for i, o := range options {
		for _, e := range o.onItems() {
			if changed[e.account] == e.account.unexplained {
				explained--
			}
			changed[e.account] += e.change
			if changed[e.account] == e.account.unexplained {
				explained++
			}
		}

		if explained > mostExplained {
			best, mostExplained = options[:i+1], explained
		}
	}
	return best
}
