package onnodes

import (
	"fmt"
	"math"

	"paxbank/client/input/outcome"
	"paxbank/client/judge/finding"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/support/lists"
	"paxbank/client/support/textfmt"
)

// This file checks that the bank has cleaned up at the end of a test set: no node has a lock, an undo record, a
// prepared transfer, or a decision that the other cluster has not acknowledged.
//
// The exception is a two-phase commit that is blocked because its other cluster is out of reach. For example, a cluster
// that has prepared the credit of (1, 3001, 5) and cannot reach the coordinator may keep that transfer prepared, with
// its lock on item 3001.

// checkNothingLeftOpen checks that nodes keep nothing at the end but what a blocked two-phase commit needs. It looks
// only at the nodes that must be up to date, in clusters with a quorum.
func checkNothingLeftOpen(ev *Evidence) (findings []finding.Finding) {
	for cluster, hasQuorum := range ev.HasQuorum {
		if !hasQuorum {
			continue
		}
		for _, node := range ev.CurrentNodes(cluster) {
			findings = append(findings, checkLeftoversOn(ev, cluster, node)...)
		}
	}
	return append(findings, checkSendersPaidBack(ev)...)
}

// leftover is one count that a node reports in its status, with the highest count that is allowed.
type leftover struct {
	what           finding.Leftover
	count, allowed int
}

// checkLeftoversOn returns a finding for each kind of unfinished work that a node reports at the end (undo records,
// prepared transfers, unacknowledged decisions, locks), or one pass if it reports none.
func checkLeftoversOn(ev *Evidence, cluster int, node *record.Node) (findings []finding.Finding) {
	if max(node.Locks, node.UndoRecords, node.Prepared, node.Decided) == 0 {
		return []finding.Finding{finding.Pass(KindCleanEnd).Want("nothing left").Got("nothing left").OnNode(node.ID)}
	}

	for _, left := range leftoversOn(ev, cluster, node) {
		if left.count > 0 {
			findings = append(findings, checkLeftover(node, left))
		}
	}
	return findings
}

// leftoversOn returns how many undo records, prepared transfers, unacknowledged decisions and locks a node reports at
// the end, each with the highest count that blocked two-phase commits allow.
func leftoversOn(ev *Evidence, cluster int, node *record.Node) []leftover {
	prepared := preparedOn(node)
	blocked := lists.Count(prepared.entries, func(entry record.LogRow) bool {
		return ev.MayStayPrepared(cluster, entry)
	})

	callsListAllBlocked := !mayKeepUnlistedTransfers(ev, cluster)
	// A node without a log trivially "logs" all of its 0 prepared transfers, but that says nothing about its locks.
	reportsLog := len(node.Log) > 0

	var allowed leftoverLimits
	switch {
	case callsListAllBlocked:
		allowed = limitsFromCalls(ev, cluster, node)
	case reportsLog && prepared.allLogged && !ev.Index.Lenient():
		// The log gives a limit, because under the strict rules only a prepared transfer keeps a lock and an undo
		// record.
		allowed = leftoverLimits{undoRecords: blocked, prepared: blocked, decided: noLimit, locks: blocked}
	default: // neither the calls nor the log give a limit
		allowed = leftoverLimits{undoRecords: noLimit, prepared: noLimit, decided: noLimit, locks: noLimit}
	}

	// If the log names each prepared transfer, a blocked one does not excuse another that could have finished.
	if prepared.allLogged {
		allowed.prepared = min(allowed.prepared, blocked)
	}

	return []leftover{
		{leftUndoRecords, node.UndoRecords, allowed.undoRecords},
		{leftPrepared, node.Prepared, allowed.prepared},
		{leftDecided, node.Decided, allowed.decided},
		{LeftLocks, node.Locks, allowed.locks},
	}
}

// leftoverLimits are the highest counts that a node may report at the end.
type leftoverLimits struct{ undoRecords, prepared, decided, locks int }

const noLimit = math.MaxInt

// limitsFromCalls returns what a node may keep for the blocked transfers that the record of the set lists.
func limitsFromCalls(ev *Evidence, cluster int, node *record.Node) leftoverLimits {
	limits := ev.unfinished().limits(cluster)
	return leftoverLimits{
		undoRecords: limits.UndoRecords, prepared: limits.Prepared, decided: limits.Decided,
		locks: allowedLocks(node, limits.Locked),
	}
}

// allowedLocks returns how many locks a node may report, given the items that may stay locked.
func allowedLocks(node *record.Node, mayStayLocked map[int64]bool) int {
	// If the node names its locks, the names decide: a lock that may stay on item 1 does not excuse one on item 2.
	if namesAllLocks := len(node.LockTable) == node.Locks; namesAllLocks {
		return lists.Count(node.LockTable, func(lock record.Lock) bool { return mayStayLocked[lock.Item] })
	}
	return len(mayStayLocked)
}

// checkLeftover checks that one count which a node reports at the end, such as its locks or undo records, is within the
// allowed limit.
func checkLeftover(node *record.Node, left leftover) finding.Finding {
	if left.count <= left.allowed {
		// The report shows the count as the bound, because the real limit may be math.MaxInt.
		f := finding.Pass(KindCleanEnd).Want("<=%d", left.count).Got("%d", left.count).OnNode(node.ID)
		f.Leftover = left.what
		f.Explain("waits for a cluster that is out of reach")
		return f
	}

	f := finding.Fail(KindCleanEnd).Want("%d", left.allowed).Got("%d", left.count).OnNode(node.ID)
	f.Leftover = left.what
	f.Nodes = []string{node.ID}
	f.Rule = "C and A leave no undo record, and an idle bank has no locks and nothing prepared or decided"
	f.Explain("%s on %s: %d left, want %d at the end", left.what, node.ID, left.count, left.allowed)

	if left.what == LeftLocks && len(node.LockTable) > 0 {
		lockedItem := func(lock record.Lock) string { return fmt.Sprint(lock.Item) }
		f.Add(" (items %s)", textfmt.List(lists.Map(node.LockTable, lockedItem), finding.MaxListed))
	}
	return f
}

// checkSendersPaidBack fails for each sender that still lacks the money of a transfer which cannot have committed. That
// shows a coordinator that has not aborted, even if its nodes report no counts.
func checkSendersPaidBack(ev *Evidence) (findings []finding.Finding) {
	// Only the oracle's prediction tells that a transfer cannot commit. A set that injects faults while requests are
	// under way has no prediction: there, the participant may have voted before it failed.
	if ev.PredictedWithoutTimeouts == nil {
		return nil
	}

	for position, call := range ev.Index.Calls {
		// For a transfer without an answer, InferredOutcomes says "committed" if the final balances show its change.
		// They also show it while the transfer is only prepared.
		senderIsDebited := ev.InferredOutcomes[call] == outcome.Committed
		if !senderIsDebited || ev.PredictedWithoutTimeouts.MayCommit(position) {
			continue
		}

		command := &call.Command
		coordinator, _ := ev.Index.OwnerAtEnd(command.From)
		node := ev.MostAdvanced[coordinator]
		// It need not have decided if it has no majority itself, or the course lets a coordinator block.
		allowed := ev.MayKeep(coordinator, call)
		coordinatorHadToDecide := allowed.Decision && !allowed.Balance
		if node == nil || !coordinatorHadToDecide {
			continue
		}

		f := finding.Fail(KindCleanEnd).Want("aborted").Got("debited").OnNode(node.ID)
		f.Leftover = leftPrepared
		f.Nodes = []string{node.ID}
		f.Rule = result.RuleAbort
		f.Explain("line %d %s cannot commit, but item %s on %s still lacks the money: the transfer must be aborted",
			command.Line, command.InWords(), ev.Set.Topology.ItemName(command.From), node.ID)
		findings = append(findings, f)
	}
	return finding.Limit(findings, "senders without their money")
}
