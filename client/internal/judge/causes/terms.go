package causes

import (
	"maps"
	"slices"

	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/witness"
)

// This file has the arithmetic of finding transfers whose errors add up to wrong balances, which is a subset-sum
// problem. Nodes and consoles share it.
//
// A change is an amount by item, and off is the change by which the balances are wrong. A pattern is a way to misapply
// a transfer. A term is the change that one misapplied transfer makes. Say off is {1: -5, 2: +3, 3: +2}. Under the
// pattern "applied twice", a transfer of 3 from item 1 to 2 has the term {1: -3, 2: +3}, and one of 2 from item 1 to 3
// has {1: -2, 3: +2}. Together they add up to off.

const (
	// maxSteps limits one search for a subset of transfers.
	maxSteps = 1 << 14
	// fullSearches is how many groups of transfers get maxSteps each. More groups share these steps, or a large set
	// would take minutes.
	fullSearches = 16
	// maxChoices bounds the subsets that are collected for one pattern.
	maxChoices = 24
	// itemsOfOneTransfer is how many items one transfer changes. If many more fit a pattern, that is hardly a
	// coincidence.
	itemsOfOneTransfer = 2
)

// term is a change of balances that an explanation may include.
type term struct {
	transfer int // its position
	// isFlip means that the transfer has no answer, and the term gives it the other outcome. Otherwise the term is an
	// error.
	isFlip bool
	change change
}

// newTerm returns the term in which a transfer changes its sender and receiver by some multiples of its amount. It has
// only the items whose balances are known.
func newTerm(t witness.Transfer, sender, receiver int64, isKnown func(item int64) bool) term {
	changes := change{t.From: sender * t.Amount}
	changes[t.To] += receiver * t.Amount
	maps.DeleteFunc(changes, func(item, amount int64) bool { return amount == 0 || !isKnown(item) })
	return term{transfer: t.ID, change: changes}
}

// errorTerms returns the errors that some transfers make in the known items, if they follow a pattern.
func errorTerms(p *pattern, transfers []witness.Transfer, isKnown func(item int64) bool) (terms []term) {
	for _, t := range transfers {
		terms = append(terms, newTerm(t, p.senderError, p.receiverError, isKnown))
	}
	return terms
}

// changesOf returns the change of each term.
func changesOf(terms []term) (changes []change) {
	for _, t := range terms {
		changes = append(changes, t.change)
	}
	return changes
}

// subset is a choice among terms: the transfers that made an error, ascending, and the transfers that are flipped.
type subset struct{ wrong, flipped []int }

// subsetOf returns the transfers of the terms that are chosen.
func subsetOf(terms []term, chosen []bool) (s subset) {
	for k, t := range terms {
		if chosen[k] && t.isFlip {
			s.flipped = append(s.flipped, t.transfer)
		} else if chosen[k] {
			s.wrong = append(s.wrong, t.transfer)
		}
	}
	slices.Sort(s.wrong)
	return s
}

// subsetsAddingUpTo returns up to maxChoices subsets of some terms whose changes add up to exactly off. complete says
// whether these are all.
func subsetsAddingUpTo(terms []term, off change) (subsets []subset, complete bool) {
	terms = slices.Concat(connectedGroups(terms, off)...)
	choices, complete := lists.ChooseAll(changesOf(terms), maps.Clone(off), maxSteps, maxChoices)
	for _, chosen := range choices {
		subsets = append(subsets, subsetOf(terms, chosen))
	}
	return subsets, complete
}

// connectedGroups returns the groups of terms that shared items link to an item of off. Each group goes item by item,
// because in that order a search soon notices a wrong choice.
func connectedGroups(terms []term, off change) (groups [][]term) {
	termsOfItem := map[int64][]int{}
	for k, t := range terms {
		for item := range t.change {
			termsOfItem[item] = append(termsOfItem[item], k)
		}
	}

	taken := make([]bool, len(terms))
	for _, first := range sortedItems(off) {
		var group []term
		for queue := []int64{first}; len(queue) > 0; queue = queue[1:] {
			for _, k := range termsOfItem[queue[0]] {
				if !taken[k] {
					taken[k] = true
					group = append(group, terms[k])
					queue = slices.AppendSeq(queue, maps.Keys(terms[k].change)) // one of its two items is done already
				}
			}
			delete(termsOfItem, queue[0])
		}
		if group != nil {
			groups = append(groups, group)
		}
	}
	return groups
}

// explainPartly returns one choice among some error terms that explains as many items of off as it can, and these
// items. Both are ascending. Items that transfers connect are explained together or not at all.
func explainPartly(terms []term, off change) (transfers []int, explained []int64) {
	onlyWrongItems := lists.Filtered(terms, func(t term) bool {
		for item := range t.change {
			if off[item] == 0 {
				return false
			}
		}
		return true
	})

	groups := connectedGroups(onlyWrongItems, off)
	for _, group := range groups {
		sum := change{}
		wanted := change{}
		for _, t := range group {
			for item, amount := range t.change {
				sum[item] += amount
				wanted[item] = off[item]
			}
		}

		// Most mistakes are made every time, so try all terms first.
		chosen := slices.Repeat([]bool{true}, len(group))
		found := maps.Equal(sum, wanted)
		if !found {
			steps := max(maxSteps*fullSearches/len(groups), 4*len(group))
			chosen, found = lists.Choose(changesOf(group), wanted, min(steps, maxSteps))
		}
		if found {
			transfers = append(transfers, subsetOf(group, chosen).wrong...)
			explained = slices.AppendSeq(explained, maps.Keys(sum))
		}
	}

	slices.Sort(transfers)
	slices.Sort(explained)
	return transfers, explained
}
