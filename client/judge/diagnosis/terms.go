package diagnosis

import (
	"maps"
	"slices"

	"paxbank/client/judge/witness"
	"paxbank/client/support/lists"
)

// This file has the arithmetic of finding transfers whose errors add up to some wrong balances, which is a subset-sum
// problem. Nodes and consoles share it.
//
// Say three items are off by {1: -5, 2: +3, 3: +2}, and transfers may have been applied twice. A transfer of 3 from
// item 1 to 2 then adds the error {1: -3, 2: +3}, and a transfer of 2 from item 1 to 3 adds {1: -2, 3: +2}. These two
// are the terms of a sum that gives exactly the wrong balances.

const (
	// maxSearchSteps limits one search for a subset of transfers.
	maxSearchSteps = 1 << 14
	// groupsWithFullSearch is how many groups of transfers get maxSearchSteps each. More groups share these steps, or a
	// large set would take minutes.
	groupsWithFullSearch = 16
	// maxSubsets bounds the subsets that are collected for one pattern.
	maxSubsets = 24
	// itemsOfOneTransfer is how many items one transfer changes. If many more fit a pattern, that is hardly a
	// coincidence.
	itemsOfOneTransfer = 2
)

// term is a change of balances by one transfer, which may be part of the sum.
type term struct {
	transfer int // its position
	// isFlip means that the transfer has no answer, and the term gives it the other outcome. Otherwise the term is an
	// error.
	isFlip bool
	change amountByItem
}

// newTerm returns the term in which a transfer changes its sender and receiver by some multiples of its amount. It has
// only the items whose balances are known.
func newTerm(t witness.Transfer, senderFactor, receiverFactor int64, isKnown func(item int64) bool) term {
	changes := amountByItem{t.From: senderFactor * t.Amount}
	changes[t.To] += receiverFactor * t.Amount
	maps.DeleteFunc(changes, func(item, amount int64) bool { return amount == 0 || !isKnown(item) })
	return term{transfer: t.ID, change: changes}
}

// errorTerms returns the errors that some transfers make in the known items, if they follow a pattern.
func errorTerms(p *pattern, transfers []witness.Transfer, isKnown func(item int64) bool) (terms []term) {
	for _, t := range transfers {
		terms = append(terms, newTerm(t, p.senderFactor, p.receiverFactor, isKnown))
	}
	return terms
}

// changesOf returns the change of each term.
func changesOf(terms []term) (changes []amountByItem) {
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

// subsetsAddingUpTo returns up to maxSubsets subsets of some terms whose changes add up to exactly off. complete says
// whether these are all.
func subsetsAddingUpTo(terms []term, off amountByItem) (subsets []subset, complete bool) {
	terms = slices.Concat(connectedGroups(terms, off)...) // the terms that matter, in a good order for the search
	choices, complete := allSubsets(changesOf(terms), maps.Clone(off), maxSearchSteps, maxSubsets)
	for _, chosen := range choices {
		subsets = append(subsets, subsetOf(terms, chosen))
	}
	return subsets, complete
}

// connectedGroups divides terms into groups that share no item with each other. It leaves out the groups that have no
// item of off. Within a group, the terms of one item are adjacent, so that a search soon notices a wrong choice.
func connectedGroups(terms []term, off amountByItem) (groups [][]term) {
	termsOfItem := map[int64][]int{}
	for k, t := range terms {
		for item := range t.change {
			termsOfItem[item] = append(termsOfItem[item], k)
		}
	}

	taken := make([]bool, len(terms))
	for _, first := range sortedItems(off) {
		// Search breadth-first from a wrong item. Items are the vertices, and terms are the edges.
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

// explainPartly chooses error terms that explain as many wrong items of off as it can. It returns the transfers of
// these terms and the explained items, both ascending. Items that transfers connect are explained together if
// possible.
func explainPartly(terms []term, off amountByItem) (transfers []int, explained []int64) {
	// A term that changes a right item would need another term to cancel it, which is too unlikely to search for.
	candidates := lists.Filtered(terms, func(t term) bool {
		for item := range t.change {
			if off[item] == 0 {
				return false
			}
		}
		return true
	})

	groups := connectedGroups(candidates, off)
	for _, group := range groups {
		chosen := simplestSubset(group, errorsOfItems(group, off), stepsForGroup(len(group), len(groups)))
		if chosen == nil {
			chosen = soleMatches(group, off)
		}
		for _, t := range chosen {
			transfers = append(transfers, t.transfer)
			explained = slices.AppendSeq(explained, maps.Keys(t.change))
		}
	}

	slices.Sort(transfers)
	return transfers, sortedUnique(explained)
}

// errorsOfItems returns by how much each item of some terms is off, which may be 0.
func errorsOfItems(terms []term, off amountByItem) amountByItem {
	errors := amountByItem{}
	for _, t := range terms {
		for item := range t.change {
			errors[item] = off[item]
		}
	}
	return errors
}

// simplestSubset chooses terms that add up to some errors: all of them if possible, since most mistakes are made every
// time, and otherwise as few as it finds within some steps. It returns nil if it finds none.
// It modifies errors.
func simplestSubset(terms []term, errors amountByItem, steps int) (simplest []term) {
	sumOfAll := amountByItem{}
	for _, t := range terms {
		for item, amount := range t.change {
			sumOfAll[item] += amount
		}
	}
	if maps.Equal(sumOfAll, errors) {
		return terms
	}

	choices, _ := allSubsets(changesOf(terms), errors, steps, maxSubsets)
	for _, choice := range choices {
		var chosen []term
		for k, t := range terms {
			if choice[k] {
				chosen = append(chosen, t)
			}
		}
		if simplest == nil || len(chosen) < len(simplest) {
			simplest = chosen
		}
	}
	return simplest
}

// soleMatches returns the terms that alone make up the errors of their items, and have no rival that does so too.
func soleMatches(terms []term, off amountByItem) []term {
	matches := lists.Filtered(terms, func(t term) bool { return maps.Equal(t.change, errorsOfItems([]term{t}, off)) })
	matchesOfItem := map[int64]int{}
	for _, t := range matches {
		for item := range t.change {
			matchesOfItem[item]++
		}
	}
	return lists.Filtered(matches, func(t term) bool {
		return lists.All(sortedItems(t.change), func(item int64) bool { return matchesOfItem[item] == 1 })
	})
}

// stepsForGroup returns how many steps the search may take in one group of terms, if there are groupCount groups. The
// groups share a budget, but each gets enough steps to go through its terms a few times.
func stepsForGroup(termCount, groupCount int) int {
	const minStepsPerTerm = 4

	share := maxSearchSteps * groupsWithFullSearch / groupCount
	return min(max(share, minStepsPerTerm*termCount), maxSearchSteps)
}
