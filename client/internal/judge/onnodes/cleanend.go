package onnodes

import (
	"fmt"
	"math"

	"paxbank/client/internal/judge/blocking"
	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/record"
)

// cleanEnd checks that the live replicas of clusters with a majority keep no more of two-phase commits than the rule of
// package blocking allows.
func (f *Evidence) cleanEnd() []finding.Finding {
	var out []finding.Finding
	for c := range f.Index.NodesOfCluster {
		if !f.HasQuorum[c] {
			continue
		}
		for _, n := range f.CurrentNodes(c) {
			out = append(out, f.cleanNode(c, n)...)
		}
	}
	return append(out, f.keptDebits()...)
}

// leftover is one count of a node's Status, with its limit.
type leftover struct {
	what        finding.Leftover
	count, most int
}

func (f *Evidence) cleanNode(cluster int, n *record.Node) []finding.Finding {
	if max(n.Locks, n.UndoRecords, n.Prepared, n.Decided) == 0 {
		nothing := finding.Words("nothing left")
		return []finding.Finding{finding.New(KindCleanEnd, result.Pass, nothing, nothing, "").OnNode(n.ID)}
	}

	var out []finding.Finding
	for _, left := range f.leftovers(cluster, n) {
		if left.count > 0 {
			out = append(out, checkLeftover(n, left))
		}
	}
	return out
}

// leftovers returns the counts of a node with their limits. Where the node names all that it counts, the names decide:
// one lock that may stay on item 1 does not excuse a lock on item 2.
func (f *Evidence) leftovers(cluster int, n *record.Node) []leftover {
	limits := f.limits(cluster)
	locks := len(limits.Locked)
	if len(n.LockTable) == n.Locks {
		locks = lists.Count(n.LockTable, func(l record.Lock) bool { return limits.Locked[l.Item] })
	}

	logged := inDoubt(n)
	waiting := lists.Count(logged.rows, func(row record.LogRow) bool { return f.MayStayPrepared(cluster, row) })
	if f.hidesTransfers(cluster) {
		// The calls of this set give no limit. Under the strict rules only a prepared transfer keeps a lock, so the log does.
		locks, limits = math.MaxInt, blocking.Limits{Prepared: math.MaxInt, UndoRecords: math.MaxInt, Decided: math.MaxInt}
		if !f.Index.Lenient() && logged.complete && len(n.Log) > 0 {
			locks, limits.UndoRecords = waiting, waiting
		}
	}
	if logged.complete {
		limits.Prepared = min(limits.Prepared, waiting)
	}

	return []leftover{
		{leftUndoRecords, n.UndoRecords, limits.UndoRecords},
		{leftPrepared, n.Prepared, limits.Prepared},
		{leftDecided, n.Decided, limits.Decided},
		{LeftLocks, n.Locks, locks},
	}
}

func checkLeftover(n *record.Node, left leftover) finding.Finding {
	seen := finding.Number(left.count)
	if left.count <= left.most {
		c := finding.New(KindCleanEnd, result.Pass, finding.Words("<=%d", left.count), seen, "waits for a cluster that is out of reach")
		c.Leftover = left.what
		return c.OnNode(n.ID)
	}

	c := finding.New(KindCleanEnd, result.Fail, finding.Number(left.most), seen,
		"%s on %s: %d left, want %d: invariant clean end, a finished transfer leaves nothing behind", left.what, n.ID, left.count, left.most)
	c.Leftover, c.Nodes = left.what, []string{n.ID}
	c.Rule = "C and A leave no undo record, and an idle bank has no locks and nothing prepared or decided"
	if left.what == LeftLocks {
		items := sentence.FirstFew(n.LockTable, finding.MaxListed, func(l record.Lock) string { return fmt.Sprint(l.Item) })
		c.Add("%s", sentence.Claimed(items != "", " (items %s)", items))
	}
	return c.OnNode(n.ID)
}
