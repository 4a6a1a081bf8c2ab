package onnodes

import (
	"fmt"
	"maps"
	"slices"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onboth"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/record"
)

// agreement checks that the live replicas of a cluster with a quorum have equal state.
func (f *Evidence) agreement() []finding.Finding {
	var out []finding.Finding
	for c := range f.Index.NodesOfCluster {
		if !f.HasQuorum[c] || f.available[c] && f.MostAdvanced[c] == nil { // all of its nodes may lag
			continue
		}
		id := f.Index.Topology.Clusters[c].ID
		replicas := f.CurrentNodes(c)
		if len(replicas) == 0 {
			out = append(out, finding.New(KindAgreement, result.Unknown, finding.Words("equal replicas"), finding.Words("no answer"), "no live replica of %s answered", id).OnCluster(id))
			continue
		}
		best := f.MostAdvanced[c]
		bad := len(out)
		for _, s := range replicas {
			if s == best {
				continue
			}
			if diff := f.differing(best, s); len(diff) > 0 {
				shown := sentence.FirstFew(diff, sentence.MaxNamed, func(item int64) string { return fmt.Sprintf("item %d on %s", item, f.valuesByNode(c, item)) })
				check := finding.New(KindAgreement, result.Fail, finding.Words("as on %s", best.ID), finding.Words("%d items differ", len(diff)),
					"live replicas %s (applied %d) and %s (applied %d) differ: %s: invariant agreement", best.ID, best.AppliedIndex, s.ID, s.AppliedIndex, shown).OnNode(s.ID)
				if s.AppliedIndex == best.AppliedIndex {
					check.Add(" and determinism")
				}
				f.describeDivergence(&check, c, best, s, diff[0])
				out = append(out, check)
				continue
			}
			if s.AppliedIndex < best.AppliedIndex && missesTransfers(best, s.AppliedIndex) {
				check := finding.New(KindAgreement, result.Fail, finding.Words("applied %d", best.AppliedIndex), finding.Words("applied %d", s.AppliedIndex),
					"live replica %s has applied up to index %d, %s up to %d: a live node must catch up", s.ID, s.AppliedIndex, best.ID, best.AppliedIndex).OnNode(s.ID)
				check.Nodes, check.Rule = []string{s.ID}, sentence.RuleCatchUp
				check.Difference = finding.Say("%s: want applied %d, got %d", s.ID, best.AppliedIndex, s.AppliedIndex)
				out = append(out, check)
				continue
			}
			if s.AppliedIndex == best.AppliedIndex && s.Checksum != 0 && best.Checksum != 0 && s.Checksum != best.Checksum {
				check := finding.New(KindAgreement, result.Fail, finding.Words("%016x", best.Checksum), finding.Words("%016x", s.Checksum),
					"%s and %s have applied the same index %d and have different state checksums: invariant determinism", best.ID, s.ID, s.AppliedIndex).OnNode(s.ID)
				f.describeDivergence(&check, c, best, s, 0)
				out = append(out, check)
			}
		}
		if len(out) == bad {
			out = append(out, finding.New(KindAgreement, result.Pass, finding.Words("equal replicas"), finding.Words("equal"), "").OnCluster(id))
		}
	}
	return out
}

// describeDivergence adds to a check where two replicas of a cluster differ: at the
// first log index with different entries or, if the logs agree, at the first item.
func (f *Evidence) describeDivergence(check *finding.Finding, c int, a, b *record.Node, item int64) {
	check.Nodes = []string{a.ID, b.ID}
	check.Rule = "replicas that have applied the same index have the same state"
	if d, ok := f.FirstDivergence(c); ok {
		check.Nodes = d.nodes
		check.Rule = "no two replicas of a cluster commit different entries at one index"
		check.Difference = finding.Say("%s", d.difference)
		check.Add("; the logs first differ at %s", d.difference)
		return
	}
	if item != 0 {
		check.Difference = finding.Say("item %d is %d on %s, but %d on %s", item, f.Index.Balance(b, item), b.ID, f.Index.Balance(a, item), a.ID)
	}
	if a.AppliedIndex != b.AppliedIndex {
		check.Rule = sentence.RuleCatchUp
	} else if len(a.Log) > 0 && len(b.Log) > 0 {
		check.Add("; their logs agree up to index %d, so they applied the same entries with different results", min(a.AppliedIndex, b.AppliedIndex))
	}
}

// differing returns the items on which two replicas differ, ascending.
func (f *Evidence) differing(a, b *record.Node) []int64 {
	listed := slices.AppendSeq(slices.Collect(maps.Keys(a.Balances)), maps.Keys(b.Balances))
	out := lists.Filtered(listed, func(item int64) bool { return f.Index.Balance(a, item) != f.Index.Balance(b, item) })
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
func (f *Evidence) overdraft() []finding.Finding {
	var out []finding.Finding
	for c := range f.Index.NodesOfCluster {
		for _, s := range f.Index.NodesOfCluster[c] {
			var items []int64
			for item, b := range s.Balances {
				had, differs := f.Set.Outdated[s.ID][item]
				if !differs {
					had = f.Set.StartBalance(item)
				}
				if b < min(had, 0) {
					items = append(items, item)
				}
			}
			slices.Sort(items)
			for _, item := range items[:min(len(items), finding.MaxListed)] {
				out = append(out, finding.New(onboth.KindOverdraft, result.Fail, finding.Words(">=0"), finding.Number(s.Balances[item]),
					"item %d on %s: %d, want 0 or more: invariant no overdraft", item, s.ID, s.Balances[item]).OnItem(item).OnNode(s.ID))
			}
		}
	}
	if len(out) == 0 {
		out = append(out, finding.New(onboth.KindOverdraft, result.Pass, finding.Words(">=0"), finding.Words(">=0"), "").Titled("every item"))
	}
	return out
}
