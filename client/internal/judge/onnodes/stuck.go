package onnodes

import (
	"slices"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/onboth"
	"paxbank/client/internal/judge/result"
	"paxbank/client/record"
)

// starved returns the nodes that only lag, and whose watch the machine has disturbed. The set is unknown then.
func (f *Evidence) starved() (ids []string) {
	return f.Index.NodesWhere(func(n *record.Node) bool {
		disturbed := func(p record.Problem) bool { return p.Disturbed && slices.Contains(p.Nodes, n.ID) }
		return slices.ContainsFunc(f.Set.Problems, disturbed) && f.onlyLags(n)
	})
}

// onlyLags reports whether a node has applied fewer entries than another, and its cluster can have had its balances.
func (f *Evidence) onlyLags(n *record.Node) bool {
	return f.appliedFewer(n) && f.HasPastState(n)
}

func (f *Evidence) appliedFewer(n *record.Node) bool {
	return slices.ContainsFunc(f.Set.Nodes, func(o record.Node) bool { return o.Cluster == n.Cluster && o.Live && o.AppliedIndex > n.AppliedIndex })
}

// excuseDelay makes the failures unknown that more time could have mended, unless a watch has found the bank stuck.
func (f *Evidence) excuseDelay(findings []finding.Finding) {
	for c, nodes := range f.Index.NodesOfCluster {
		why := f.delayOf(c)
		if why == "" {
			continue
		}
		for i := range findings {
			x := &findings[i]
			onlyBehind := func(n *record.Node) bool { return n.ID == x.Node && f.onlyLags(n) }
			if finding.Fails(*x) && (x.Kind == KindCleanEnd || x.Kind == KindAgreement && slices.ContainsFunc(nodes, onlyBehind) || f.mayBeUnapplied(x, c)) {
				x.Verdict = result.Unknown
				x.Add("; but %s", why)
			}
		}
	}
}

// delayOf says why a cluster may only have needed more time, or returns "".
func (f *Evidence) delayOf(cluster int) string {
	led := slices.ContainsFunc(f.Index.NodesOfCluster[cluster], func(n *record.Node) bool { return n.Live && n.Ready })
	// Earlier releases name the nodes that had lately been slow or without a leader.
	unsteady := func(p record.Problem) bool {
		return p.Kind == record.NotIdleAtEnd && (!led || len(p.Nodes) > 0 && f.Index.ClusterOfNode[p.Nodes[0]] == cluster)
	}
	switch {
	case !f.HasQuorum[cluster]:
	case f.Set.Midflight != nil && slices.ContainsFunc(f.Set.Problems, unsteady):
		return f.Index.Topology.Clusters[cluster].ID + " had no steady leader when the wait at the end of the set timed out"
	case f.lackedTimeToDecide(cluster):
		return f.Index.Topology.Clusters[cluster].ID + " may only have a long timeout, and paxbank did not wait long enough to tell: run the set again with the usual --deadline"
	case !indexed.FoundStuck(f.Set) && slices.ContainsFunc(f.Set.Problems, func(p record.Problem) bool { return p.Inconclusive }):
		return "a wait for the nodes timed out, and they were not seen to be stuck"
	}
	return ""
}

// mayBeUnapplied reports whether a finding is about the money of a cluster whose nodes have an earlier state of it,
// and entries that they have not applied.
func (f *Evidence) mayBeUnapplied(x *finding.Finding, cluster int) bool {
	at, _ := f.Index.OwnerAtEnd(x.Item)
	concerned := x.Kind == onboth.KindTotal || x.Kind == KindCommittedBalance && (at == cluster || x.Omitted > 0)
	pending := slices.ContainsFunc(f.CurrentNodes(cluster), func(n *record.Node) bool { return n.LastIndex > n.AppliedIndex })
	return concerned && pending && f.HasPastState(f.MostAdvanced[cluster])
}
