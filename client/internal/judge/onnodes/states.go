package onnodes

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/gap"
	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onboth"
	"paxbank/client/internal/judge/replicas"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/internal/judge/states"
	"paxbank/client/outcome"
	"paxbank/client/record"
)

// This file applies the rule of package states to a record. The checks of money, agreement and single balances are its
// plainest cases, and come first because they can name an item and a line.

// judgeStates adds the finding of nodes whose balances no execution gives, or notes that the rule cannot decide.
func judgeStates(j *finding.Sheet, f *Evidence) {
	p := f.progressed()
	if len(p.Unfounded) > 0 && f.Predicted == nil && p.FaultsExecuted() {
		c := &p.Unfounded[0].Command
		commit := onboth.NoWitness(onboth.WithoutMajority,
			"line %d %s is committed, but one of its clusters had no majority", c.Line, c.Text)
		j.Findings = append(j.Findings, commit.OnCommand(c))
		return
	}
	var all observation
	for _, nodes := range f.Index.NodesOfCluster {
		f.observe(&all, nodes)
	}
	explained := states.Explain(p.Transfers, all.parts)
	switch explained.Verdict {
	case states.Impossible:
		j.Findings = append(j.Findings, f.impossibleState(explained.Nodes))
	case states.TooMany:
		all.undecided += all.searched
	}
	j.Skip(gap.States, all.undecided)
	j.Skip(gap.Foreign, all.foreign)
	j.Disputed = all.disputed
}

// observation accounts for all balances that were collected. Each is in a part that the rule decides, equals one that is
// decided, or is counted as not judged.
type observation struct {
	parts               []states.Node
	searched, undecided int // nodes
	foreign             int // balances
	disputed            []int64
}

// observe adds the nodes of a cluster.
func (f *Evidence) observe(all *observation, nodes []*record.Node) {
	p := f.progressed()
	var current *record.Node
	for _, n := range nodes {
		if !n.Complete() {
			all.undecided += min(len(n.Balances), 1)
			continue
		}
		standing := f.standing(n)
		shown, former := p.Show(n, standing), p.Former(n, standing)
		all.foreign += shown.Foreign
		all.disputed = lists.Merged(all.disputed, shown.Disputed)
		switch {
		case standing.Current && current != nil && maps.Equal(n.Balances, current.Balances):
		case former == states.Possible:
		case former == states.TooMany && !p.Possible(shown):
			all.undecided++
		default:
			all.parts = append(all.parts, shown.Parts...)
			all.searched += min(len(shown.Parts), 1)
		}
		if standing.Current {
			current = n
		}
	}
}

func (f *Evidence) impossibleState(nodes []states.Node) finding.Finding {
	c := finding.Finding{Kind: KindState, Verdict: result.Fail, Wanted: finding.Words(onboth.OneExecution), Seen: finding.Words("none")}
	var shown []string
	for _, n := range nodes {
		items := slices.Sorted(maps.Keys(n.Changes))
		balance := func(item int64) string {
			return fmt.Sprintf("item %s = %d", f.Index.Topology.ItemName(item), f.Index.Balance(f.Index.Node(n.ID), item))
		}
		shown = append(shown, n.ID+" has "+sentence.FirstFew(items, sentence.MaxNamed, balance))
		c.Nodes, c.Items = lists.Including(c.Nodes, n.ID), lists.Merged(c.Items, items)
	}
	c.Lines = f.callLines(f.Index.TransfersOf(c.Items, 0), finding.MaxListed)
	c.Items = c.Items[:min(len(c.Items), finding.MaxListed)]
	c.Message = finding.Say("%s; no execution with these answers and faults gives that", strings.Join(shown, "; "))
	return c.Titled("%s", strings.Join(c.Nodes, ","))
}

// standing says what the faults of a node and the problems of the run let the rule demand of it.
func (f *Evidence) standing(n *record.Node) replicas.Standing {
	cluster, s := f.Index.ClusterOfNode[n.ID], anywhere(n)
	waitedFor := f.Excuse(cluster, n) == nil
	if waitedFor && f.HasQuorum[cluster] && f.isLive(n) {
		s = f.current(n)
	}
	s.Bounded, s.WaitedFor = f.progressed().FaultsExecuted(), waitedFor
	return s
}

// anywhere is the standing of a node that may be anywhere in its cluster's log.
func anywhere(n *record.Node) replicas.Standing {
	mayBePrepared := lists.Lazy(func() bool { return n.Prepared > 0 || !showsNoPrepare(n) })
	return replicas.Standing{Undecided: func(int) bool { return mayBePrepared() }}
}

// current is the standing of a node that has all that its cluster has decided.
func (f *Evidence) current(n *record.Node) replicas.Standing {
	cluster, mayBePrepared := f.Index.ClusterOfNode[n.ID], anywhere(n).Undecided
	undecided := func(transfer int) bool {
		return n.Prepared > 0 || f.awaitsDecision(cluster, transfer) && mayBePrepared(transfer)
	}
	return replicas.Standing{Current: true, Undecided: undecided}
}

// awaitsDecision reports whether a cluster that works may be unable to finish its side of a cross-shard transfer.
func (f *Evidence) awaitsDecision(cluster, transfer int) bool {
	c := f.progressed().Call(transfer)
	unreadable := func(a record.AuditRead) bool {
		return a.Outcome != outcome.Value && indexed.NamesItem(&c.Command, a.Item)
	}
	if f.Set.Set.SafetyOnly && slices.ContainsFunc(f.Set.Audit, unreadable) {
		return true
	}
	return f.MayKeep(cluster, c).Balance
}

// awaitsAnyDecision reports whether that holds for a transfer of an item, whose balance is then not final.
func (f *Evidence) awaitsAnyDecision(cluster int, item int64) bool {
	if f.reachesAll(cluster) {
		return false
	}
	for i, t := range f.progressed().Transfers {
		if (t.From == item || t.To == item) && f.awaitsDecision(cluster, i) {
			return true
		}
	}
	return false
}

// HasPastState reports whether a node's cluster can have had its balances at some time. It errs only towards yes.
func (f *Evidence) HasPastState(n *record.Node) bool {
	p, s := f.progressed(), anywhere(n)
	return !n.Complete() || p.Former(n, s) != states.Impossible || p.Possible(p.Show(n, s))
}

// showsNoPrepare reports whether the log of a node proves that no undecided transfer is in its balances.
func showsNoPrepare(n *record.Node) bool {
	logsPhases := slices.ContainsFunc(n.Log, func(r record.LogRow) bool { return r.Phase == "P" && r.Status == "E" })
	movedOn := slices.ContainsFunc(n.Log, func(r record.LogRow) bool { return r.Status == "E" && r.Index > n.AppliedIndex })
	return logsPhases && !movedOn && n.LogErr == "" && len(PreparedEntries(n)) == 0
}
