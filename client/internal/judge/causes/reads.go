package causes

import (
	"slices"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// This file names the mistake behind a read that has returned a wrong value. Say item 1 went from 10 to 7, and a
// further debit of 2 was aborted. A read of 10 is stale, a read of 5 is dirty, and a read of 8 is just wrong.
//
// The balances come from the model, a bank without replicas that has replayed the set with the mistakes found so far
// (the theory). A local read is a session read or an eventual read, which a node may answer from its own state.

// readNamer names the mistakes behind reads that have returned wrong values.
type readNamer struct {
	evidence *evidence
	theory   *theory
	// named has the mistakes of the reads that were examined so far. Each takes a pass over the set, so in a huge set
	// the first few stand for all.
	named []*mistake
}

// mistakeOfCall returns the mistake behind the wrong value that a read of the set has returned.
func (r *readNamer) mistakeOfCall(call int) *mistake {
	c := r.evidence.call(call)
	isLocal := c.Command.Level.Local()
	// A bank that ignores the command to fail a node gives wrong reads for that reason alone.
	if r.theory.has(failureIgnored) {

		return failureIgnored
	}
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
func (r *readNamer) mistakeOfOldLocalRead(call int) *mistake {
	c := r.evidence.call(call)
	if c.Command.Level == testset.Eventual {
		return outdatedReplica
	}

	current := r.theory.model.balanceAfter(c.Command.Item, call)
	hadReadCurrent := slices.ContainsFunc(r.evidence.set.Calls[:call], func(earlier record.Call) bool {
		return earlier.Outcome == outcome.Value && earlier.Command.Item == c.Command.Item && earlier.Value == current
	})
	if hadReadCurrent && current != c.Value {
		return wentBackwards
	}
	return missesOwnTransfer
}

// mistakeOfValue returns the mistake of a node that has returned a wrong value for an item after a number of calls,
// such as a stale or dirty read, and remembers it. In a huge set, all but the first few reads get the first one's
// mistake.
func (r *readNamer) mistakeOfValue(item, value int64, after int, node string) *mistake {
	// The model already includes a transfer that is blamed for the item's final balance. A read that still differs
	// from
	// the model contradicts the node's own report, as does a node that has reported two balances.
	if r.evidence.reportsTwoBalances[node] || r.theory.mistakeOfItem[item] != nil {
		return reportsDiffer
	}
	if r.evidence.isHuge() && len(r.named) >= finding.MaxListed {
		return r.named[0]
	}

	m := r.examineValue(item, value, after, node)
	r.named = append(r.named, m)
	return m
}

// examineValue returns the mistake behind a wrong value of an item that a node has returned after a number of calls. An
// earlier balance is a stale read, or more precisely one without a majority if the node was cut off, or one after a
// change of leader. A value that a failed transfer would have given is a dirty read. If both or neither fit, the read
// is just wrong.
func (r *readNamer) examineValue(item, value int64, after int, node string) *mistake {
	e := r.evidence
	history := r.theory.model.history[item]
	isStartBalance := value == e.set.StartBalance(item) && len(history) > 0
	isOld := isStartBalance || slices.ContainsFunc(history, func(p point) bool {
		return p.after < after && p.balance == value
	})

	batch := len(e.timeline.CutOff) - 1 // for a read after the last call
	if after < len(e.set.Calls) {
		batch = e.index.BatchOfCall(after)
	}
	if isOld && e.timeline.CutOff[batch][node] {
		return readWithoutMajority
	}

	off := value - r.theory.model.balanceAfter(item, after)
	m := staleOrDirty(isOld, e.uncommittedTransfersChanging(item, off, after) != nil)
	isPredecessor := func(id string) bool { return id != node && e.clusterOf(id) == e.clusterOf(node) }
	if m == staleRead && slices.ContainsFunc(e.leadersBefore(after), isPredecessor) {
		return staleLeader
	}
	return m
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
