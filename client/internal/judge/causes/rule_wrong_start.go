package causes

import (
	"maps"
	"slices"

	"paxbank/client/internal/judge/lists"
)

// This file has a rule, which is a function that looks for one kind of mistake in the record of a failed set. It
// returns explanations, each of which names a mistake and the parts of the record that it accounts for. The parameter
// known, a theory, has what earlier rules have found.
//
// This rule is about balances that were wrong before any transfer. For example, if every item ends 90 too high, the
// bank has begun with 100 instead of 10. It works on the discrepancy d, whose field off has the amount by which each
// item is still wrong on its whole cluster.

// init adds the rule of this file to those that look for mistakes in a failed set.
func init() { register(rule{name: "wrong_start", rank: rankStart, find: findWrongStart}) }

// findWrongStart explains wrong balances that have nothing to do with the transfers of their items: all items are off
// by the same amount, or items are off that no transfer names. It looks only at this set. Balances that are known to be
// left from an earlier set have been reported before any rule runs.
func findWrongStart(e *evidence, known *theory) []explanation {
	d := clusterDiscrepancy(e, known)
	if unknownOutcomesMayExplain(e, known, d) {
		return nil
	}

	isTransferred := map[int64]bool{}
	for i := range e.set.Calls {
		if c := e.call(i); c.Kind != "read" {
			isTransferred[c.Command.From] = true
			isTransferred[c.Command.To] = true
		}
	}
	m := startMistake(e, d, isTransferred)
	if m == nil || oneTransferFits(e, known, d) {
		return nil
	}

	// An item that no transfer names shows the mistake best.
	x := explanation{mistake: m, startErrors: d.off, items: sortedItems(d.off)}
	if untouched := lists.Filtered(x.items, func(item int64) bool { return !isTransferred[item] }); untouched != nil {
		x.items = untouched
	}
	// Keep the explanation only if it leaves fewer balances and answers wrong than there are now.
	if countWrong(e, known.with(x)) >= len(d.off)+len(known.model.wrongAnswers) {
		return nil
	}
	return []explanation{x}
}

// startMistake returns the mistake that the wrong items of d suggest, or nil:
//   - The initial balance is wrong, if several items are off by the same amount and no transferred item is right.
//   - Transfers went to the wrong items, if items that are in no transfer have just what the others lack.
//   - The reset has failed, if items that are in no transfer are wrong in any other way.
//
// isTransferred has the items that the set's transfers name.
func startMistake(e *evidence, d discrepancy, isTransferred map[int64]bool) *mistake {
	amounts := slices.Collect(maps.Values(d.off))
	sameAmount := len(amounts) > 1 && slices.Min(amounts) == slices.Max(amounts)
	noneIsRight := lists.All(slices.Collect(maps.Keys(isTransferred)), func(item int64) bool {
		return !d.isKnown(item) || d.off[item] != 0
	})
	if sameAmount && noneIsRight {
		return wrongInitialBalance
	}

	ofTransferred := discrepancy{off: maps.Clone(d.off), isKnown: d.isKnown, before: d.before}
	maps.DeleteFunc(ofTransferred.off, func(item, _ int64) bool { return !isTransferred[item] })
	if onlyTransferredAreWrong := len(ofTransferred.off) == len(d.off); onlyTransferredAreWrong {
		return nil
	}

	// If the other items have exactly what the items of the transfers lack, the transfers went to the wrong items.
	mayBeMisdirected := totalOf(d.off) == 0 && len(ofTransferred.off) > 0
	if mayBeMisdirected && someMistakeExplains(e, ofTransferred, 0, notCredited, notDebited, commitLost) {
		return wrongItem
	}
	return notReset
}

// oneTransferFits reports whether a discrepancy has no more items than one transfer changes, and some way of
// misapplying transfers explains it.
func oneTransferFits(e *evidence, known *theory, d discrepancy) bool {
	if len(d.off) > itemsOfOneTransfer {
		return false
	}
	fits, _ := findFits(e, known, d, clusterPatterns)
	return fits != nil && len(fits[0].items) == len(d.off)
}

// totalOf returns the sum of all amounts of a change.
func totalOf(c change) (total int64) {
	for _, amount := range c {
		total += amount
	}
	return total
}
