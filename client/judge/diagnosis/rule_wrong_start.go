package diagnosis

import (
	"maps"
	"slices"

	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file explains wrong balances that have nothing to do with the transfers of their items. If every item ends 90
// too high, the bank has begun with 100 instead of 10. If an item is wrong that no transfer names, the reset has missed
// it, or a transfer has changed the wrong item.
//
// It looks only at this set. A balance that is known to be left from an earlier set is reported before any rule runs.

func init() { register(rule{name: "wrong_start", rank: rankStart, find: findWrongStart}) }

// findWrongStart returns one explanation that takes all wrong balances of whole clusters as wrong from the start, or
// nil if the balances do not suggest that. known has the mistakes that earlier rules have found.
func findWrongStart(e *evidence, known *theory) []explanation {
	diff := clusterDiscrepancy(e, known)
	if mayNeedNoMistake(e, known, diff) {
		return nil
	}

	isTransferred := map[int64]bool{}
	for i := range e.set.Calls {
		if c := e.call(i); c.Kind != record.ReadCall {
			isTransferred[c.Command.From] = true
			isTransferred[c.Command.To] = true
		}
	}
	m := startMistake(e, diff, isTransferred)
	if m == nil || fewItemsFitWrongTransfers(e, known, diff) { // a misapplied transfer is the simpler explanation
		return nil
	}

	// An item that no transfer names shows the mistake best.
	expl := explanation{mistake: m, startErrors: diff.off, items: sortedItems(diff.off)}
	untouched := lists.Filtered(expl.items, func(item int64) bool { return !isTransferred[item] })
	if untouched != nil {
		expl.items = untouched
	}

	// Keep the explanation only if it leaves fewer balances and answers wrong than there are now.
	unexplainedNow := len(diff.off) + len(known.replay.wrongAnswers)
	if countUnexplained(e, known.with(expl)) >= unexplainedNow {
		return nil
	}
	return []explanation{expl}
}

// startMistake returns the mistake that the wrong items of diff suggest, or nil:
//   - The initial balance is wrong, if several items are off by the same amount and no transferred item is right.
//   - Transfers went to the wrong items, if items that are in no transfer have just what the others lack.
//   - The reset has failed, if items that are in no transfer are wrong in any other way.
//
// isTransferred has the items that the set's transfers name.
func startMistake(e *evidence, diff discrepancy, isTransferred map[int64]bool) *mistake {
	amounts := slices.Collect(maps.Values(diff.off))
	sameAmount := len(amounts) > 1 && slices.Min(amounts) == slices.Max(amounts)
	noneIsRight := lists.All(slices.Collect(maps.Keys(isTransferred)), func(item int64) bool {
		return !diff.isKnown(item) || diff.off[item] != 0
	})
	if sameAmount && noneIsRight {
		return wrongInitialBalance
	}

	ofTransferred := discrepancy{off: maps.Clone(diff.off), isKnown: diff.isKnown, callCount: diff.callCount}
	maps.DeleteFunc(ofTransferred.off, func(item, _ int64) bool { return !isTransferred[item] })
	if onlyTransferredAreWrong := len(ofTransferred.off) == len(diff.off); onlyTransferredAreWrong {
		return nil
	}

	// If the other items have exactly what the items of the transfers lack, the transfers went to the wrong items.
	mayBeMisdirected := totalOf(diff.off) == 0 && len(ofTransferred.off) > 0
	if mayBeMisdirected && someMistakeExplains(e, ofTransferred, fromFirstCall, notCredited, notDebited, commitLost) {
		return wrongItem
	}
	return notReset
}

// fewItemsFitWrongTransfers reports whether at most two items are wrong, and misapplied transfers can explain them.
func fewItemsFitWrongTransfers(e *evidence, known *theory, diff discrepancy) bool {
	if len(diff.off) > itemsOfOneTransfer {
		return false
	}
	fits, _ := findFits(e, known, diff, clusterPatterns)
	return fits != nil && len(fits[0].items) == len(diff.off)
}

// totalOf returns the sum of the amounts of all items.
func totalOf(c amountByItem) (total int64) {
	for _, amount := range c {
		total += amount
	}
	return total
}
