package diagnosis

import (
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/judge/finding"
	"paxbank/client/record"
)

// This file names the mistake behind a read that has returned a wrong value. Say item 1 went from 10 to 7, and a
// further debit of 2 was aborted. A read of 10 is stale, a read of 5 is dirty, and a read of 8 is just wrong.

// readClassifier names the mistakes behind reads that have returned wrong values.
type readClassifier struct {
	evidence *evidence
	theory   *theory // the mistakes found so far; its model has the balances that the reads should have returned
	// classified has the mistake of each read so far. Each takes a pass over the set, so in a huge set only the first
	// few reads are classified.
	classified []*mistake
}

// mistakeOfCall returns the mistake behind the wrong value that a read of the set has returned.
func (r *readClassifier) mistakeOfCall(call int) *mistake {
	// A bank that ignores the command to fail a node gives wrong reads for that reason alone.
	if r.theory.has(failureIgnored) {
		return failureIgnored
	}

	c := r.evidence.call(call)
	isLocal := c.Command.Level.Local() // a session read or an eventual read, which a node may answer by itself
	if !isLocal && !r.evidence.preconditionsOf(call).ownMajority {
		return readWithoutMajority
	}

	m := r.mistakeOfValue(c.Command.Item, c.Value, call, c.Node)
	isOld := m == staleRead || m == staleLeader || m == readWithoutMajority
	if isLocal && isOld {
		return r.mistakeOfOldLocalRead(call)
	}
	return m
}

// mistakeOfOldLocalRead returns the mistake of a session read or an eventual read that has returned an old balance. An
// eventual read shows an outdated replica. A session read went backwards if an earlier read had returned the current
// balance, and otherwise it misses the client's own transfer.
func (r *readClassifier) mistakeOfOldLocalRead(call int) *mistake {
	c := r.evidence.call(call)
	if c.Command.Level == testset.Eventual {
		return outdatedReplica
	}

	current := r.theory.replay.balanceAfter(c.Command.Item, call)
	hadReadCurrent := slices.ContainsFunc(r.evidence.set.Calls[:call], func(earlier record.Call) bool {
		return earlier.Outcome == outcome.Value && earlier.Command.Item == c.Command.Item && earlier.Value == current
	})
	if hadReadCurrent && current != c.Value {
		return wentBackwards
	}
	return missesOwnTransfer
}

// mistakeOfValue returns the mistake of a node that has returned a wrong value for an item after a number of calls,
// such as a stale or dirty read. In a huge set, all but the first few reads get the mistake of the first read.
func (r *readClassifier) mistakeOfValue(item, value int64, callsBefore int, node string) *mistake {
	// If a transfer is blamed for the item, the model has been made to agree with the balance that the nodes report. A
	// read that differs from the model then contradicts that report.
	contradictsReport := r.evidence.reportsTwoBalances[node] || r.theory.mistakeOfItem[item] != nil
	if contradictsReport {
		return reportsDiffer
	}
	if r.evidence.isHugeSet() && len(r.classified) >= finding.MaxListed {
		return r.classified[0]
	}

	m := r.classifyByHistory(item, value, callsBefore, node)
	r.classified = append(r.classified, m)
	return m
}

// classifyByHistory compares a wrong value that a node has returned with the history of its item, and returns:
//   - readWithoutMajority, if the item had the value earlier and the node was cut off.
//   - staleLeader, if the item had the value earlier and another node of the cluster has led before.
//   - staleRead, if the item had the value earlier.
//   - dirtyRead, if a transfer that did not commit would have given the value.
//   - wrongRead, if the read looks both stale and dirty, or neither.
func (r *readClassifier) classifyByHistory(item, value int64, callsBefore int, node string) *mistake {
	e := r.evidence
	history := r.theory.replay.history[item]
	isStartBalance := value == e.set.StartBalance(item) && len(history) > 0
	looksStale := isStartBalance || slices.ContainsFunc(history, func(p point) bool {
		return p.after < callsBefore && p.balance == value
	})
	if looksStale && wasCutOffAfter(e, node, callsBefore) {
		return readWithoutMajority
	}

	off := value - r.theory.replay.balanceAfter(item, callsBefore)
	looksDirty := e.uncommittedTransfersChanging(item, off, callsBefore) != nil
	m := staleOrDirty(looksStale, looksDirty)

	isPeer := func(id string) bool { return id != node && e.clusterOf(id) == e.clusterOf(node) }
	if m == staleRead && slices.ContainsFunc(e.leadersBefore(callsBefore), isPeer) {
		return staleLeader
	}
	return m
}

// wasCutOffAfter reports whether a node was cut off from its majority when a read was sent after a number of calls.
func wasCutOffAfter(e *evidence, node string, calls int) bool {
	cutOffByBatch := e.timeline.CutOff
	if isFinalRead := calls >= len(e.set.Calls); isFinalRead {
		return cutOffByBatch[len(cutOffByBatch)-1][node]
	}
	return cutOffByBatch[e.index.BatchOfCall(calls)][node]
}

// staleOrDirty returns the mistake of a wrong read. stale says whether missed commits explain the read, and dirty
// whether failed transfers do. If both or neither do, the mistake only says that the read is wrong.
func staleOrDirty(stale, dirty bool) *mistake {
	switch {
	case stale == dirty:
		return wrongRead
	case dirty:
		return dirtyRead
	}
	return staleRead
}
