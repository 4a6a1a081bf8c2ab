package judge

import (
	"fmt"
	"maps"
	"slices"

	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// RuleCatchUp is the rule of a replica that differs from another which has applied more entries.
const RuleCatchUp = "a live node must catch up"

// agreement checks that the live replicas of a cluster with a quorum have equal state.
func (f *facts) agreement() []finding {
	var out []finding
	for c := range f.nodes {
		if !f.quorum[c] {
			continue
		}
		id := f.top.Clusters[c].ID
		replicas := f.responsive(c)
		if len(replicas) == 0 {
			out = append(out, found(kindAgreement, Unknown, words("equal replicas"), words("no answer"), "no live replica of %s answered", id).onCluster(id))
			continue
		}
		best := f.best[c]
		bad := len(out)
		for _, s := range replicas {
			if s == best {
				continue
			}
			if diff := f.differing(best, s); len(diff) > 0 {
				shown := firstFew(diff, maxNamed, func(item int64) string { return fmt.Sprintf("item %d on %s", item, f.valuesByNode(c, item)) })
				check := found(kindAgreement, Fail, words("as on %s", best.ID), words("%d items differ", len(diff)),
					"live replicas %s (applied %d) and %s (applied %d) differ: %s: invariant agreement", best.ID, best.AppliedIndex, s.ID, s.AppliedIndex, shown).onNode(s.ID)
				if s.AppliedIndex == best.AppliedIndex {
					check.add(" and determinism")
				}
				f.describeDivergence(&check, c, best, s, diff[0])
				out = append(out, check)
				continue
			}
			if s.AppliedIndex < best.AppliedIndex && missesTransfers(best, s.AppliedIndex) {
				check := found(kindAgreement, Fail, words("applied %d", best.AppliedIndex), words("applied %d", s.AppliedIndex),
					"live replica %s has applied up to index %d, %s up to %d: a live node must catch up", s.ID, s.AppliedIndex, best.ID, best.AppliedIndex).onNode(s.ID)
				check.nodes, check.rule = []string{s.ID}, RuleCatchUp
				check.difference = say("%s: want applied %d, got %d", s.ID, best.AppliedIndex, s.AppliedIndex)
				out = append(out, check)
				continue
			}
			if s.AppliedIndex == best.AppliedIndex && s.Checksum != 0 && best.Checksum != 0 && s.Checksum != best.Checksum {
				check := found(kindAgreement, Fail, words("%016x", best.Checksum), words("%016x", s.Checksum),
					"%s and %s have applied the same index %d and have different state checksums: invariant determinism", best.ID, s.ID, s.AppliedIndex).onNode(s.ID)
				f.describeDivergence(&check, c, best, s, 0)
				out = append(out, check)
			}
		}
		if len(out) == bad {
			out = append(out, found(kindAgreement, Pass, words("equal replicas"), words("equal"), "").onCluster(id))
		}
	}
	return out
}

// describeDivergence adds to a check where two replicas of a cluster differ: at the
// first log index with different entries or, if the logs agree, at the first item.
func (f *facts) describeDivergence(check *finding, c int, a, b *record.Node, item int64) {
	check.nodes = []string{a.ID, b.ID}
	check.rule = "replicas that have applied the same index have the same state"
	if d, ok := f.firstDivergence(c); ok {
		check.nodes = d.nodes
		check.rule = "no two replicas of a cluster commit different entries at one index"
		check.difference = say("%s", d.difference)
		check.add("; the logs first differ at %s", d.difference)
		return
	}
	if item != 0 {
		check.difference = say("item %d is %d on %s, but %d on %s", item, f.balance(b, item), b.ID, f.balance(a, item), a.ID)
	}
	if a.AppliedIndex != b.AppliedIndex {
		check.rule = RuleCatchUp
	} else if len(a.Log) > 0 && len(b.Log) > 0 {
		check.add("; their logs agree up to index %d, so they applied the same entries with different results", min(a.AppliedIndex, b.AppliedIndex))
	}
}

// differing returns the items on which two replicas differ, ascending.
func (f *facts) differing(a, b *record.Node) []int64 {
	listed := slices.AppendSeq(slices.Collect(maps.Keys(a.Balances)), maps.Keys(b.Balances))
	out := filtered(listed, func(item int64) bool { return f.balance(a, item) != f.balance(b, item) })
	slices.Sort(out)
	return slices.Compact(out)
}

// missesTransfers reports whether a replica at index has not applied transfers that s
// has applied. Other entries, such as END, may have been written between the queries of
// two replicas.
func missesTransfers(s *record.Node, index uint64) bool {
	for i := range s.Log {
		if r := &s.Log[i]; r.Index > index && r.Index <= s.AppliedIndex && (r.IsTransfer() || r.Kind == "tombstone") {
			return true
		}
	}
	// Entries below a checkpoint are no longer in the log.
	return s.LogStart() > index
}

// overdraft checks that no balance is negative on any replica, live or not. One that was negative when
// the set began counts only if it has become lower.
func (f *facts) overdraft() []finding {
	var out []finding
	for c := range f.nodes {
		for _, s := range f.nodes[c] {
			var items []int64
			for item, b := range s.Balances {
				had, differs := f.set.Outdated[s.ID][item]
				if !differs {
					had = f.set.StartBalance(item)
				}
				if b < min(had, 0) {
					items = append(items, item)
				}
			}
			slices.Sort(items)
			for _, item := range items[:min(len(items), maxListed)] {
				out = append(out, found(kindOverdraft, Fail, words(">=0"), number(s.Balances[item]),
					"item %d on %s: %d, want 0 or more: invariant no overdraft", item, s.ID, s.Balances[item]).onItem(item).onNode(s.ID))
			}
		}
	}
	if len(out) == 0 {
		out = append(out, found(kindOverdraft, Pass, words(">=0"), words(">=0"), "").titled("every item"))
	}
	return out
}

// cleanEnd checks that live replicas of clusters with a quorum have no locks, undo
// records or unfinished transfers left, except those that wait for a cluster without a
// quorum.
func (f *facts) cleanEnd() []finding {
	var out []finding
	for c := range f.nodes {
		if !f.quorum[c] {
			continue
		}
		for _, s := range f.responsive(c) {
			out = append(out, f.cleanNode(c, s)...)
		}
	}
	return out
}

func (f *facts) cleanNode(c int, s *record.Node) []finding {
	if s.Locks == 0 && s.UndoRecords == 0 && s.Prepared == 0 && s.Decided == 0 {
		return []finding{found(kindCleanEnd, Pass, words("nothing left"), words("nothing left"), "").onNode(s.ID)}
	}
	waits := func(item int64) bool { i, ok := f.cluster(item); return ok && !f.reaches(c, i) }
	// Prepared transfers must wait if the other cluster has no quorum.
	mayPrepare, mayLock := 0, map[int64]bool{}
	for _, r := range inDoubt(s).rows {
		own, other := r.To, r.From
		if r.Role == "coordinator" {
			own, other = r.From, r.To
		}
		if waits(other) {
			mayPrepare++
			mayLock[own] = true
		}
	}
	// So must decisions that the participant cannot acknowledge.
	mayDecide := countOf(s.Log, func(r record.LogRow) bool { return r.Phase == "C" && r.Role == "coordinator" && waits(r.To) })
	anyLost := !f.reachesAll(c)
	truncated := s.LogStart() > 0 || s.LogErr != "" || len(s.Log) == 0
	locks := len(mayLock)
	if truncated {
		// Without a complete log, an upper bound follows from the outcomes of the calls.
		mayPrepare, mayDecide, locks = f.maxWaiting(c)
	}
	checkCount := func(what leftover, have, may int) finding {
		switch {
		case have <= may:
			why := ""
			if have > 0 {
				why = "waits for a cluster without a quorum"
			}
			return found(kindCleanEnd, Pass, words("<=%d", may), number(have), "%s", why)
		case anyLost && truncated && f.set.StartBalances != nil:
			return found(kindCleanEnd, Unknown, words("<=%d", may), number(have),
				"%s on %s: %d left, and its log does not show whether they belong to an earlier set and wait for a cluster without a quorum", what, s.ID, have)
		}
		return found(kindCleanEnd, Fail, number(may), number(have),
			"%s on %s: %d left, want %d: invariant clean end, a finished transfer leaves nothing behind", what, s.ID, have, may)
	}
	var out []finding
	for _, left := range []struct {
		what      leftover
		have, may int
	}{
		{leftUndoRecords, s.UndoRecords, mayPrepare},
		{leftPrepared, s.Prepared, mayPrepare},
		{leftDecided, s.Decided, mayDecide},
		{leftLocks, s.Locks, locks},
	} {
		if left.have == 0 {
			continue
		}
		c := checkCount(left.what, left.have, left.may).onNode(s.ID)
		c.leftover = left.what
		if c.verdict == Fail {
			c.nodes, c.rule = []string{s.ID}, "C and A leave no undo record, and an idle bank has no locks and nothing prepared or decided"
			if left.what == leftLocks {
				items := firstFew(s.LockTable, maxListed, func(l record.Lock) string { return fmt.Sprint(l.Item) })
				c.add("%s", claimed(items != "", " (items %s)", items))
			} else if rows := inDoubt(s).rows; len(rows) > 0 {
				own := rows[0].To
				if rows[0].Role == "coordinator" {
					own = rows[0].From
				}
				c.add("%s", f.logEvidence(s, own))
			}
		}
		out = append(out, c)
	}
	return out
}

// maxWaiting returns an upper bound for what may wait, at a cluster, for clusters that
// are not available: prepared transfers, decided transfers and locked items. It needs no
// log. A transfer that the cluster itself aborted is neither prepared nor locked there
// any more. A transfer that another cluster coordinates waits for the decision, whatever
// outcome clients received.
func (f *facts) maxWaiting(cluster int) (prepared, decided, locks int) {
	locked := map[int64]bool{}
	for i := range f.set.Calls {
		call := &f.set.Calls[i]
		if call.Command.Kind != testset.Transfer || call.Outcome == outcome.Invalid || call.Outcome == outcome.Unavailable {
			continue
		}
		from, _ := f.clusterAt(call.Command.From, i)
		to, _ := f.clusterAt(call.Command.To, i)
		switch {
		case from == cluster && to != cluster && !f.reaches(cluster, to):
			decided++
			if !call.Outcome.WithoutEffect() {
				prepared++
				locked[call.Command.From] = true
			}
		case to == cluster && from != cluster && !f.reaches(cluster, from):
			prepared++
			locked[call.Command.To] = true
		}
	}
	return prepared, decided, len(locked)
}
