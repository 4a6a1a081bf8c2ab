package causes

import (
	"cmp"
	"maps"
	"slices"

	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/witness"
	"paxbank/client/outcome"
)

// Limits of the search for transfers.
const (
	// maxPatterns is how many patterns may explain the balances of one set.
	maxPatterns = 4
	// maxSteps limits the search for a subset of connected transfers.
	maxSteps = 1 << 14
	// fullSearches get maxSteps each. More groups share these, or a large set would take minutes.
	fullSearches = 16
	// ManyCalls is the size of a set from which only the pattern that explains most balances
	// is tried on the model.
	ManyCalls = 5000
)

// effect is a change of both balances of a transfer beyond what its answer implies.
type effect struct {
	of               *diagnosis
	pattern          *pattern
	sender, receiver int64
}

// solve is pattern.explain for some calls of the set.
func (s *causeSearch) solve(p *pattern, off map[int64]int64, known func(item int64) bool, among func(call int) bool) (calls []int, explained []int64) {
	var transfers []witness.Transfer
	for i := range s.Set.Calls {
		if c := &s.Set.Calls[i]; p.Fits(c) && among(i) {
			transfers = append(transfers, witness.Transfer{ID: i, From: c.Command.From, To: c.Command.To, Amount: c.Command.Amount})
		}
	}
	return explainBy(p, transfers, off, known)
}

// termsOf returns the errors that transfers make in the known items if they follow the pattern.
func termsOf(p *pattern, transfers []witness.Transfer, known func(item int64) bool) (terms []term) {
	for _, t := range transfers {
		d := change{t.From: p.Sender * t.Amount, t.To: p.Receiver * t.Amount}
		maps.DeleteFunc(d, func(item, by int64) bool { return by == 0 || !known(item) })
		terms = append(terms, term{call: t.ID, change: d})
	}
	return terms
}

// explainBy finds the IDs of transfers that explain differences if they follow the pattern. known reports
// whether the balance of an item is known: then a transfer must explain it too. Items that
// transfers connect are solved together, so some items may remain unexplained.
func explainBy(p *pattern, transfers []witness.Transfer, off map[int64]int64, known func(item int64) bool) (calls []int, explained []int64) {
	terms := slices.DeleteFunc(termsOf(p, transfers, known), func(t term) bool {
		return !lists.All(slices.Collect(maps.Keys(t.change)), func(item int64) bool { return off[item] != 0 })
	})
	groups := connected(terms, off)
	for _, group := range groups {
		sum, lack := change{}, change{}
		for _, t := range group {
			for item, by := range t.change {
				sum[item], lack[item] = sum[item]+by, off[item]
			}
		}
		chosen, ok := slices.Repeat([]bool{true}, len(group)), maps.Equal(sum, lack) // most mistakes are made every time
		if !ok {
			steps := max(maxSteps*fullSearches/len(groups), 4*len(group))
			chosen, ok = lists.Choose(changesOf(group), lack, min(steps, maxSteps))
		}
		if ok {
			calls, explained = append(calls, trialOf(p, group, chosen).calls...), slices.AppendSeq(explained, maps.Keys(sum))
		}
	}
	slices.Sort(calls)
	slices.Sort(explained)
	return calls, explained
}

// money explains the balances of the clusters by transfers that changed them wrongly.
func (s *causeSearch) money() {
	s.settleUnknown()
	for round := range maxPatterns {
		w := s.replay(nil)
		z := s.off(w)
		if s.harmless(z) {
			return
		}
		trials, reliable := s.explanations(z, patterns)
		if (trials == nil || len(trials[0].items) < len(z.off) || len(z.off) > fewItems) && s.beginnings(w, z) {
			continue
		}
		if len(s.Set.Calls) > ManyCalls && len(trials) > 0 {
			trials = []trial{likeliest(trials, z.off)}
		}
		if trials = s.best(trials, len(z.off)+len(w.odd)); len(trials) == 0 {
			return
		}
		t := &trials[0]
		partial := round > 0 || len(t.items) < len(z.off)
		// Among wrong balances that it leaves unexplained, a pattern fits a few by chance.
		byChance := partial && (len(t.items) <= fewItems || len(t.items) < len(t.calls)) && len(s.Set.Calls) <= manyRivals
		// A bank that pays without the money may debit as much as there is.
		overdrawn := t.p.mistake == notDebited && !s.interrupted() && !w.funded(t.calls[0])
		f := s.conclude(w, z, trials, reliable && !overdrawn && !byChance && !t.refutedByAnswers(w))
		if len(s.Set.Calls) > ManyCalls {
			s.extend(f)
			return
		}
	}
}

// best returns the trials that leave the fewest wrong balances and answers, if they leave fewer than there are. A
// node that has failed does not decide between equals, since the mistake may have come after its failure.
func (s *causeSearch) best(trials []trial, wrong int) (best []trial) {
	for _, t := range trials {
		f := s.diagnosis(t.p.mistake)
		s.apply(f, &t)
		after := s.replay(nil)
		// To be answered as committed without the money, and to change nothing, is one mistake.
		t.odd = slices.DeleteFunc(after.odd, func(i int) bool { return t.p.mistake == lost && len(s.effects[i]) > 0 && !after.funded(i) })
		left := len(s.off(after).off) + len(t.odd)
		s.withdraw(f, &t)
		if left < wrong {
			best, wrong = []trial{t}, left
		} else if left == wrong && best != nil && slices.Equal(t.items, best[0].items) {
			best = append(best, t)
		}
	}
	// What these items leave open, others may have shown.
	if shown := slices.DeleteFunc(slices.Clone(best), func(t trial) bool { return s.shownBy(t.p) == nil }); len(shown) > 0 {
		return shown
	}
	return best
}

// refutedByAnswers reports whether a right answer shows that a trial's transfers had changed both sides rightly. A whole
// transfer may still be lost or repeated later.
func (t *trial) refutedByAnswers(before *world) bool {
	return !t.p.Whole() && len(lists.Merged(t.odd, before.odd)) > len(before.odd)
}

// shownBy returns the diagnosis that has given transfers a pattern, or nil.
func (s *causeSearch) shownBy(p *pattern) *diagnosis {
	for _, list := range s.effects {
		for _, x := range list {
			if x.pattern == p && x.of.mistake != wrongBalance {
				return x.of
			}
		}
	}
	return nil
}

// conclude makes a diagnosis of what the explanations of a puzzle agree on. The model follows the first of them.
func (s *causeSearch) conclude(w *world, z *puzzle, trials []trial, reliable bool) *diagnosis {
	first := &trials[0]
	suspects, certain := agreed(trials)
	form, _, _ := s.refined(suspects[0], certain)
	if !first.p.Repeats() && first.p.mistake != swapped && s.unapplied(z.off) {
		suspects = slices.Concat([]*mistake{form}, suspects[1:], []*mistake{notApplied})
	}
	if len(s.Set.Calls) <= manyRivals && s.shownBy(first.p) == nil && first.p.mistake != lost { // that includes a rollback
		if rivals := s.rollbacks(z.off); rivals != nil {
			suspects, certain = slices.Concat([]*mistake{form}, suspects[1:], rivals), nil
		}
	}
	m := wrongBalance
	var why []claim
	switch earlier := s.shownBy(first.p); {
	case !reliable || s.interrupted() && s.overwritten(first):
		suspects, certain = nil, nil
	case len(suspects) > 1:
	case earlier != nil:
		m, suspects = earlier.mistake, nil
	case first.p.mistake == doneAnyway && s.answeredAgain(w, first.calls):
		m, suspects = s.either(doneAnyway, twice, twiceResent, twiceReplayed), []*mistake{twice, doneAnyway}
	case slices.Equal(certain, lists.Merged(nil, first.calls)):
		m, suspects, why = s.refined(first.p.mistake, certain)
	default:
		m, suspects = first.p.mistake, nil
	}
	f := s.of(m)
	if len(f.calls) == 0 {
		f.suspects, f.why = suspects, why
	}
	s.apply(f, first)
	if first.p.mistake == doneAnyway {
		for _, i := range first.calls {
			s.blamed[i] = f // also where another reason for the answer is possible
		}
	}
	f.certain = lists.Merged(f.certain, certain)
	return f
}

// answeredAgain reports whether the answers of some transfers can be those of a second execution, which found no money any more.
func (s *causeSearch) answeredAgain(w *world, calls []int) bool {
	return !s.interrupted() && !slices.ContainsFunc(calls, func(i int) bool {
		c := &s.Set.Calls[i]
		had := w.balanceAfter(c.Command.From, i)
		return c.Outcome != outcome.InsufficientFunds || had < c.Command.Amount || had >= 2*c.Command.Amount
	})
}

// likeliest returns the trial that explains most. If no money appeared or vanished, it is one
// that changes both sides.
func likeliest(trials []trial, off map[int64]int64) trial {
	sum := int64(0)
	for _, by := range off {
		sum += by
	}
	if whole := slices.DeleteFunc(slices.Clone(trials), func(t trial) bool { return !t.p.Whole() }); sum == 0 && len(whole) > 0 {
		trials = whole
	}
	return slices.MaxFunc(trials, func(a, b trial) int { return cmp.Compare(len(a.items), len(b.items)) })
}

// extend makes a diagnosis responsible for all differences that are left. In a large set the
// search for transfers cannot explain each of them.
func (s *causeSearch) extend(f *diagnosis) {
	w := s.replay(nil)
	for c := range s.Topology.Clusters {
		for _, n := range s.speakers(c) {
			if diff := s.differences(w, n); len(diff) > 0 {
				s.settled[n.ID] = true
				f.lag[n.ID] = diff
			}
		}
	}
}

// apply makes a diagnosis responsible for the effects of a trial.
func (s *causeSearch) apply(f *diagnosis, t *trial) {
	for _, i := range t.calls {
		amount := s.Set.Calls[i].Command.Amount
		s.effects[i] = append(s.effects[i], effect{f, t.p, t.p.Sender * amount, t.p.Receiver * amount})
	}
	f.addCalls(t.calls)
	s.flip(t.flipped)
}

func (s *causeSearch) flip(calls []int) {
	for _, i := range calls {
		s.happened[i] = !s.happened[i]
	}
}

// withdraw undoes apply.
func (s *causeSearch) withdraw(f *diagnosis, t *trial) {
	for _, i := range t.calls {
		s.effects[i] = slices.DeleteFunc(s.effects[i], func(x effect) bool { return x.of == f })
	}
	s.flip(t.flipped)
}

// settleUnknown decides which transfers with an unknown outcome took effect, from the
// balances at the end.
func (s *causeSearch) settleUnknown() {
	z := s.off(s.replay(nil))
	flips, lack := s.flips(z), change{}
	for _, t := range flips {
		for item := range t.change {
			lack[item] = z.off[item]
		}
	}
	chosen, _ := lists.Choose(changesOf(flips), lack, maxSteps)
	for k, happened := range chosen {
		if i := flips[k].call; happened && s.withoutMajority(i) != "" {
			f := s.of(noMajority)
			s.apply(f, &trial{p: &pattern{mistake: noMajority, Sender: -1, Receiver: 1}, calls: []int{i}})
			f.certain, f.why = f.calls, []claim{(*causeSearch).withoutMajority}
		} else {
			s.happened[i] = happened
		}
	}
}

// misdirected reports whether the named items lack what committed transfers should have
// changed, so that items that no transfer names have it.
func (s *causeSearch) misdirected(off map[int64]int64, named map[int64]bool, known func(int64) bool) bool {
	lack := maps.Clone(off)
	maps.DeleteFunc(lack, func(item, _ int64) bool { return !named[item] })
	return len(lack) > 0 && s.oneExplains(&puzzle{off: lack, known: known}, 0, notCredited, notDebited, lost)
}

// oneExplains reports whether one of some mistakes solves a whole puzzle, by transfers from a position on.
func (s *causeSearch) oneExplains(z *puzzle, from int, mistakes ...*mistake) bool {
	return slices.ContainsFunc(patterns, func(p pattern) bool {
		if !slices.Contains(mistakes, p.mistake) {
			return false
		}
		_, explained := s.solve(&p, z.off, z.known, func(i int) bool { return i >= from })
		return len(explained) == len(z.off)
	})
}

// beginnings explains balances by a wrong state at the start of the set: all items have the
// same error, or items are off that no transfer of the set names.
func (s *causeSearch) beginnings(w *world, z *puzzle) bool {
	off, known := z.off, z.known
	if s.began {
		return false
	}
	s.began = true
	named := map[int64]bool{}
	for i := range s.Set.Calls {
		if c := &s.Set.Calls[i]; c.Kind != "read" {
			named[c.Command.From], named[c.Command.To] = true, true
		}
	}
	items := slices.Sorted(maps.Keys(off))
	same, untouched, sum := true, false, int64(0)
	for _, item := range items {
		same = same && off[item] == off[items[0]]
		untouched = untouched || !named[item]
		sum += off[item]
	}
	all := same && len(items) > 1
	for item := range named {
		all = all && (!known(item) || off[item] != 0)
	}
	var m *mistake
	switch {
	case all:
		m = wrongStart
	case !untouched:
		return false
	case sum == 0 && s.misdirected(off, named, known):
		m = wrongItem
	default:
		m = notReset
	}
	f := s.diagnosis(m)
	for _, item := range items {
		s.start[item] = append(s.start[item], effect{of: f, sender: off[item]})
	}
	after := s.replay(nil)
	if len(s.off(after).off)+len(after.odd) >= len(off)+len(w.odd) {
		for _, item := range items {
			s.start[item] = slices.DeleteFunc(s.start[item], func(x effect) bool { return x.of == f })
		}
		return false
	}
	unnamed := func(item int64) bool { return !named[item] }
	shown := items[max(0, slices.IndexFunc(items, unnamed))]
	f.items = items
	f.tell("%s", s.mismatch(shown, w.balance(shown)+off[shown], w.balance(shown)))
	s.keep(f)
	return true
}
