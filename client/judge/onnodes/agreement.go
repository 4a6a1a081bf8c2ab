package onnodes

import (
	"fmt"
	"maps"
	"slices"

	"paxbank/client/judge/finding"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/support/lists"
	"paxbank/client/support/textfmt"
)

// This file checks that the replicas of a cluster end a test set in the same state. For example, it fails a bank in
// which n1 and n2 end with 7 for item 1, and n3 with 10, although n3 was live and had time to catch up.

// checkReplicasAgree checks that the current nodes of each cluster have the same state. A node is current if it must
// have applied all that its cluster has committed.
func checkReplicasAgree(ev *Evidence) (findings []finding.Finding) {
	// The reference is the current node that has applied most. A cluster without a quorum or such a node has none.
	for cluster, reference := range ev.MostAdvanced {
		id := ev.Index.ClusterID(cluster)

		switch {
		case reference != nil:
			differences := compareReplicas(ev, cluster)
			if len(differences) == 0 {
				pass := finding.Pass(KindAgreement).Want("equal replicas").Got("equal").OnCluster(id)
				findings = append(findings, pass)
			}
			findings = append(findings, differences...)

		case ev.failedUnexpectedly(cluster):
			f := finding.Unknown(KindAgreement).Want("equal replicas").Got("no answer").OnCluster(id)
			f.Explain("no live replica of %s answered", id)
			findings = append(findings, f)
		}
	}
	return findings
}

// compareReplicas returns a failed finding for each current node of a cluster that differs from the most advanced one.
func compareReplicas(ev *Evidence, cluster int) (findings []finding.Finding) {
	reference := ev.MostAdvanced[cluster]
	for _, node := range ev.CurrentNodes(cluster) {
		if node == reference {
			continue
		}

		isBehind := node.AppliedIndex < reference.AppliedIndex
		haveChecksums := node.Checksum != 0 && reference.Checksum != 0 // 0 says that there is none

		switch items := differingItems(ev, reference, node); {
		case len(items) > 0:
			findings = append(findings, balancesDiffer(ev, cluster, node, items))
		case isBehind && mayHaveAppliedTransfersAfter(reference, node.AppliedIndex):
			findings = append(findings, notCaughtUp(node, reference))
		case !isBehind && haveChecksums && node.Checksum != reference.Checksum:
			findings = append(findings, checksumsDiffer(ev, cluster, node))
		}
	}
	return findings
}

// differingItems returns the items whose balances differ on two nodes, ascending.
func differingItems(ev *Evidence, a, b *record.Node) []int64 {
	listed := slices.AppendSeq(slices.Collect(maps.Keys(a.Balances)), maps.Keys(b.Balances))
	items := lists.Filtered(listed, func(item int64) bool {
		return ev.Index.Balance(a, item) != ev.Index.Balance(b, item)
	})
	slices.Sort(items)
	return slices.Compact(items)
}

// mayHaveAppliedTransfersAfter reports whether a node has applied transfers at log indexes above index, or may have.
// Entries that are no transfers do not count: an idle cluster may write some between the queries of two nodes.
func mayHaveAppliedTransfersAfter(node *record.Node, index uint64) bool {
	for i := range node.Log {
		entry := &node.Log[i]
		concernsTransfer := entry.IsTransfer() || entry.Kind == "tombstone"
		if concernsTransfer && index < entry.Index && entry.Index <= node.AppliedIndex {
			return true
		}
	}
	return node.LogStart() > index // a checkpoint has cut these entries off, and they may be transfers
}

// balancesDiffer returns the failed finding for a node that differs in some items from its cluster's most advanced
// node.
func balancesDiffer(ev *Evidence, cluster int, node *record.Node, items []int64) finding.Finding {
	reference := ev.MostAdvanced[cluster]
	examples := textfmt.List(lists.Map(items, func(item int64) string {
		return fmt.Sprintf("item %d on %s", item, balancesByNode(ev, cluster, item))
	}), textfmt.MaxNamed)

	f := finding.Fail(KindAgreement).Want("as on %s", reference.ID).Got("%d items differ", len(items)).OnNode(node.ID)
	f.Difference = finding.Say("item %d is %d on %s, but %d on %s",
		items[0], ev.Index.Balance(node, items[0]), node.ID, ev.Index.Balance(reference, items[0]), reference.ID)
	f.Explain("live replicas %s (applied %d) and %s (applied %d) differ: %s",
		reference.ID, reference.AppliedIndex, node.ID, node.AppliedIndex, examples)
	return withWhatLogsShow(f, ev, cluster, node)
}

// notCaughtUp returns the failed finding for a node that has not applied all transfers that reference has applied.
func notCaughtUp(node, reference *record.Node) finding.Finding {
	want, got := reference.AppliedIndex, node.AppliedIndex

	f := finding.Fail(KindAgreement).Want("applied %d", want).Got("applied %d", got).OnNode(node.ID)
	f.Nodes = []string{node.ID}
	f.Rule = result.RuleCatchUp
	f.Difference = finding.Say("%s: want applied %d, got %d", node.ID, want, got)
	f.Explain("live replica %s has applied up to index %d, %s up to %d: a live node must catch up",
		node.ID, got, reference.ID, want)
	return f
}

// checksumsDiffer returns the failed finding for a node that has applied as much as its cluster's most advanced node,
// and reports another checksum of its state.
func checksumsDiffer(ev *Evidence, cluster int, node *record.Node) finding.Finding {
	reference := ev.MostAdvanced[cluster]

	f := finding.Fail(KindAgreement).Want("%016x", reference.Checksum).Got("%016x", node.Checksum).OnNode(node.ID)
	f.Explain("%s and %s have applied the same index %d and have different state checksums",
		reference.ID, node.ID, node.AppliedIndex)
	return withWhatLogsShow(f, ev, cluster, node)
}

// withWhatLogsShow completes a finding about a node that differs from its cluster's most advanced node. The logs tell
// which rule is broken: the nodes have different entries, one node is behind, or equal entries gave different results.
func withWhatLogsShow(f finding.Finding, ev *Evidence, cluster int, node *record.Node) finding.Finding {
	if divergence, found := ev.FirstDivergence(cluster); found {
		f.Nodes = divergence.nodes
		f.Rule = "no two replicas of a cluster commit different entries at one index"
		f.Difference = finding.Say("%s", divergence.text)
		f.Add("; the logs first differ at %s", divergence.text)
		return f
	}

	reference := ev.MostAdvanced[cluster]
	f.Nodes = []string{reference.ID, node.ID}
	if node.AppliedIndex != reference.AppliedIndex {
		f.Rule = result.RuleCatchUp
		return f
	}

	f.Rule = "replicas that have applied the same index have the same state"
	if len(reference.Log) > 0 && len(node.Log) > 0 {
		f.Add("; their logs agree up to index %d, "+
			"so they applied the same entries with different results", node.AppliedIndex)
	}
	return f
}
