package diagnosis

import (
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// The runner ends a set by reading its items. This file finds the mistakes behind those final reads that return a wrong
// value, or no value.
//
// Say item 1 should end at 7, the nodes have 7, and the final read returns 10. Then the balance is right and reading is
// broken. If the nodes have 10 too, the read has only reported a wrong balance, which other rules explain.

func init() { register(rule{name: "final_read", rank: rankFinalReads, find: findWrongFinalReads}) }

// mistakesThatBlockReads are the mistakes that can leave a read without a value, the most fundamental first.
var mistakesThatBlockReads = []*mistake{
	notImplemented, brokenAnswer, nodeExits, nodeHangs, noAbort, abortNotShown, lockNotReleased,
	noNewLeader, noLeader, noAnswer,
}

// findWrongFinalReads returns an explanation for each final read with a wrong or missing value, if it can name the
// mistake behind the read. known has the mistakes that earlier rules have found.
func findWrongFinalReads(e *evidence, known *theory) (found []explanation) {
	if e.hasMidflightFaults() { // findMidflightRead explains the reads of such a set
		return nil
	}

	classifier := &readClassifier{evidence: e, theory: known}
	firstAtLock := slices.IndexFunc(e.set.Audit, func(read record.AuditRead) bool {
		return lacksValue(e, read) && mentionsLock(read.Message)
	})

	for position, read := range e.set.Audit {
		switch {
		case hasWrongValue(e, known.replay, read):
			found = append(found, explainWrongValue(e, known, classifier, position))
		case lacksValue(e, read):
			// Once a read has failed at a lock, later reads may fail for the same reason without saying so.
			lockWasMentioned := 0 <= firstAtLock && firstAtLock <= position
			found = append(found, explainMissingValue(e, known, position, lockWasMentioned)...)
		}
	}
	return found
}

// hasWrongValue reports whether a final read has returned a value that is not the item's balance in a replay of the
// set, and that also differs from the balance on at least one up-to-date node.
func hasWrongValue(e *evidence, replay *model, read record.AuditRead) bool {
	cluster, exists := e.index.OwnerAtEnd(read.Item)
	if !exists || read.Outcome != outcome.Value || read.Value == replay.balance(read.Item) {
		return false
	}
	return slices.ContainsFunc(e.index.NodesOfCluster[cluster], func(n *record.Node) bool {
		return e.mustBeUpToDate(n) && n.Complete() && e.balanceWithoutUndecided(n, read.Item) != read.Value
	})
}

// lacksValue reports whether a final read has returned no value, although it should have. A read need not return one if
// its item is locked for a transfer that waits for an unreachable cluster.
func lacksValue(e *evidence, read record.AuditRead) bool {
	_, exists := e.index.OwnerAtEnd(read.Item)
	return exists && read.Outcome != outcome.Value && !e.nodes.MayStayLocked(read.Item)
}

// explainWrongValue explains the wrong value of the final read at a position. If the answering node is known to have a
// wrong balance of the item, it blames the mistake behind that balance. Otherwise it blames a mistake in reading, such
// as a stale read.
func explainWrongValue(e *evidence, known *theory, classifier *readClassifier, position int) explanation {
	read := &e.set.Audit[position]
	ofNode := known.first(func(expl *explanation) bool { return expl.nodeErrors[read.Node][read.Item] != 0 })
	if ofNode != nil {
		return explanation{mistake: ofNode.mistake, finalReads: []int{position}}
	}

	expl := explanation{finalReads: []int{position}, items: []int64{read.Item}}
	expl.mistake = classifier.mistakeOfValue(read.Item, read.Value, len(e.set.Calls), read.Node)
	if expl.mistake == dirtyRead { // it may have shown any transfer of the item that did not commit
		expl.calls = lists.Filtered(e.transfersOf(read.Item), func(call int) bool {
			return e.call(call).Outcome != outcome.Committed
		})
	}
	return expl
}

// explainMissingValue explains why the final read at a position has no value. It blames a mistake that is known
// already, such as a node that hangs, or else a lock if a read has mentioned one. Otherwise it returns nil.
func explainMissingValue(e *evidence, known *theory, position int, lockWasMentioned bool) []explanation {
	if m := known.firstFoundOf(mistakesThatBlockReads...); m != nil {
		return []explanation{{mistake: m, finalReads: []int{position}}}
	}
	if lockWasMentioned {
		item := e.set.Audit[position].Item
		return []explanation{{mistake: lockNotReleased, finalReads: []int{position}, items: []int64{item}}}
	}
	return nil
}
