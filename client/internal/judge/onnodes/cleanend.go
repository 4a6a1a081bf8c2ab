package onnodes

import (
	"fmt"
	"math"

	"paxbank/client/internal/judge/blocking"
	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/outcome"
	"paxbank/client/record"
)

// This file checks that the bank has cleaned up at the end of a test set. It looks at current nodes. A node is current
// if it must have applied all that its cluster has committed.
//
// A leftover is a lock, an undo record, a prepared transfer, or a decision that the other cluster has not acknowledged.
// Normally none may stay. The exception is a blocked two-phase commit, whose other cluster is out of reach. For
// example, a cluster that has prepared the credit of (1, 3001, 5) and cannot reach the coordinator may keep that
// transfer prepared, with its lock on item (account) 3001.

// checkNothingLeftOpen checks that the current nodes of clusters with a quorum have no locks, undo records or open
// transfers at the end. They may keep only what a blocked two-phase commit needs.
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
	limits := ev.unfinished().limits(cluster)

	// If the node names its locks, the names decide: a lock that may stay on item 1 does not excuse one on item 2.
	allowedLocks := len(limits.Locked)
	if namesAllLocks := len(node.LockTable) == node.Locks; namesAllLocks {
		allowedLocks = lists.Count(node.LockTable, func(lock record.Lock) bool { return limits.Locked[lock.Item] })
	}

	prepared := preparedOn(node)
	blocked := lists.Count(prepared.entries, func(entry record.LogRow) bool {
		return ev.MayStayPrepared(cluster, entry)
	})

	if mayKeepUnlistedTransfers(ev, cluster) {
		// Two-phase commits of earlier sets or of moved items may be blocked too, so this set's calls give no limit.
		limits = blocking.Limits{Prepared: math.MaxInt, UndoRecords: math.MaxInt, Decided: math.MaxInt}
		allowedLocks = math.MaxInt

		// But under the strict rules only a prepared transfer keeps a lock, so a log that shows all prepared transfers
		// gives a limit again.
		if !ev.Index.Lenient() && prepared.allLogged && len(node.Log) > 0 {
			limits.UndoRecords = blocked
			allowedLocks = blocked
		}
	}
	if prepared.allLogged {
		limits.Prepared = min(limits.Prepared, blocked)
	}

	return []leftover{
		{leftUndoRecords, node.UndoRecords, limits.UndoRecords},
		{leftPrepared, node.Prepared, limits.Prepared},
		{leftDecided, node.Decided, limits.Decided},
		{LeftLocks, node.Locks, allowedLocks},
	}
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
	f.Explain("%s on %s: %d left, want %d: invariant clean end, a finished transfer leaves nothing behind",
		left.what, node.ID, left.count, left.allowed)

	if left.what == LeftLocks && len(node.LockTable) > 0 {
		lockedItem := func(lock record.Lock) string { return fmt.Sprint(lock.Item) }
		f.Add(" (items %s)", sentence.FirstFew(node.LockTable, finding.MaxListed, lockedItem))
	}
	return f
}

// checkSendersPaidBack fails for each sender that still lacks the money of a transfer which cannot have committed. That
// shows a coordinator that has not aborted, even if its nodes report no counts.
func checkSendersPaidBack(ev *Evidence) (findings []finding.Finding) {
	// Only the oracle's prediction, ev.PredictedWithoutTimeouts, tells that a transfer cannot commit. A set that
	// injects faults while requests are under way has none: there, the participant may have voted before it failed.
	if hasPrediction := ev.PredictedWithoutTimeouts != nil; !hasPrediction {
		return nil
	}

	for position, call := range ev.Index.Calls {
		// InferredOutcomes has what the final balances show of the transfers without an answer.
		senderIsDebited := ev.InferredOutcomes[call] == outcome.Committed
		if !senderIsDebited || ev.PredictedWithoutTimeouts.MayCommit(position) {
			continue
		}

		command := &call.Command
		coordinator, _ := ev.Index.OwnerAtEnd(command.From)
		node := ev.MostAdvanced[coordinator]
		if node == nil || !ev.MayKeep(coordinator, call).MustDecide {
			continue
		}

		f := finding.Fail(KindCleanEnd).Want("aborted").Got("debited").OnNode(node.ID)
		f.Leftover = leftPrepared
		f.Nodes = []string{node.ID}
		f.Rule = sentence.RuleAbort
		f.Explain("line %d %s cannot commit, but item %s on %s still lacks the money: the transfer must be aborted",
			command.Line, command.Text, ev.Set.Topology.ItemName(command.From), node.ID)
		findings = append(findings, f)
	}
	return finding.Limit(findings, "senders without their money")
}
