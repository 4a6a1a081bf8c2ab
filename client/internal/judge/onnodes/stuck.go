package onnodes

import (
	"slices"
	"time"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/onboth"
	"paxbank/client/internal/judge/result"
	"paxbank/client/record"
)

// EndedRestless reports whether the nodes were not idle at the end of a set.
func EndedRestless(set *record.Set) bool {
	return slices.ContainsFunc(set.Problems, func(p record.Problem) bool { return p.Kind == record.NotIdleAtEnd })
}

// FoundStuck reports whether a bank was watched to make no progress in a set.
func FoundStuck(set *record.Set) bool {
	return slices.ContainsFunc(set.Problems, func(p record.Problem) bool { return p.Watched > 0 })
}

// longWatch is far longer than an election. Such a watch has measured the machine while the bank was stuck, which says
// more than any measurement afterwards.
const longWatch = 30 * time.Second

// WatchedLong reports whether a set was watched for longWatch or more.
func WatchedLong(set *record.Set) bool {
	return slices.ContainsFunc(set.Problems, func(p record.Problem) bool { return time.Duration(p.Watched) >= longWatch })
}

// starved returns the nodes that only lag, and whose watch the machine has disturbed. The set is unknown then.
func (f *Facts) starved() (ids []string) {
	return f.NodesWhere(func(n *record.Node) bool {
		disturbed := func(p record.Problem) bool { return p.Disturbed && slices.Contains(p.Nodes, n.ID) }
		return slices.ContainsFunc(f.Set.Problems, disturbed) && f.onlyLags(n)
	})
}

// onlyLags reports whether a node has applied fewer entries than another, and its cluster can have had its balances.
func (f *Facts) onlyLags(n *record.Node) bool {
	return f.appliedFewer(n) && f.HasPastState(n)
}

func (f *Facts) appliedFewer(n *record.Node) bool {
	return slices.ContainsFunc(f.Set.Nodes, func(o record.Node) bool { return o.Cluster == n.Cluster && o.Live && o.AppliedIndex > n.AppliedIndex })
}

// excuseDelay makes the failures unknown that more time could have mended, unless a watch has found the bank stuck.
func (f *Facts) excuseDelay(findings []finding.Finding) {
	for c, nodes := range f.Nodes {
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
func (f *Facts) delayOf(cluster int) string {
	led := slices.ContainsFunc(f.Nodes[cluster], func(n *record.Node) bool { return n.Live && n.Ready })
	// Earlier releases name the nodes that had lately been slow or without a leader.
	unsteady := func(p record.Problem) bool {
		return p.Kind == record.NotIdleAtEnd && (!led || len(p.Nodes) > 0 && f.ClusterOf[p.Nodes[0]] == cluster)
	}
	switch {
	case !f.Quorum[cluster]:
	case f.Set.Midflight != nil && slices.ContainsFunc(f.Set.Problems, unsteady):
		return f.Top.Clusters[cluster].ID + " had no steady leader when the wait at the end of the set timed out"
	case f.lackedTimeToDecide(cluster):
		return f.Top.Clusters[cluster].ID + " may only have a long timeout, and paxbank did not wait long enough to tell: run the set again with the usual --deadline"
	case !FoundStuck(f.Set) && slices.ContainsFunc(f.Set.Problems, func(p record.Problem) bool { return p.Inconclusive }):
		return "a wait for the nodes timed out, and they were not seen to be stuck"
	}
	return ""
}

// mayBeUnapplied reports whether a finding is about the money of a cluster whose nodes have an earlier state of it,
// and entries that they have not applied.
func (f *Facts) mayBeUnapplied(x *finding.Finding, cluster int) bool {
	at, _ := f.Cluster(x.Item)
	concerned := x.Kind == onboth.KindTotal || x.Kind == KindBalance && (at == cluster || x.Omitted > 0)
	pending := slices.ContainsFunc(f.Responsive(cluster), func(n *record.Node) bool { return n.LastIndex > n.AppliedIndex })
	return concerned && pending && f.HasPastState(f.Best[cluster])
}
