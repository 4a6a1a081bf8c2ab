package judge

import (
	"slices"
	"time"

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

func watchedLong(set *record.Set) bool {
	return slices.ContainsFunc(set.Problems, func(p record.Problem) bool { return time.Duration(p.Watched) >= longWatch })
}

// starved returns the nodes that only lag, and whose watch the machine has disturbed. The set is unknown then.
func (f *facts) starved() (ids []string) {
	return f.nodesWhere(func(n *record.Node) bool {
		disturbed := func(p record.Problem) bool { return p.Disturbed && slices.Contains(p.Nodes, n.ID) }
		return slices.ContainsFunc(f.set.Problems, disturbed) && f.onlyLags(n)
	})
}

// onlyLags reports whether a node has applied fewer entries than another, and its cluster can have had its balances.
func (f *facts) onlyLags(n *record.Node) bool {
	return f.appliedFewer(n) && f.hasPastState(n)
}

func (f *facts) appliedFewer(n *record.Node) bool {
	return slices.ContainsFunc(f.set.Nodes, func(o record.Node) bool { return o.Cluster == n.Cluster && o.Live && o.AppliedIndex > n.AppliedIndex })
}

// failsAsStuck reports whether a problem is a failure by itself. For transactions that stay open, the check of the clean end
// decides, since a later fault may still end them.
func failsAsStuck(p *record.Problem) bool { return p.Watched > 0 && p.Kind != record.NotIdle }

// excuseDelay makes the failures unknown that more time could have mended, unless a watch has found the bank stuck.
func (f *facts) excuseDelay(findings []finding) {
	for c, nodes := range f.nodes {
		why := f.delayOf(c)
		if why == "" {
			continue
		}
		for i := range findings {
			x := &findings[i]
			onlyBehind := func(n *record.Node) bool { return n.ID == x.node && f.onlyLags(n) }
			if fails(*x) && (x.kind == kindCleanEnd || x.kind == kindAgreement && slices.ContainsFunc(nodes, onlyBehind) || f.mayBeUnapplied(x, c)) {
				x.verdict = Unknown
				x.add("; but %s", why)
			}
		}
	}
}

// delayOf says why a cluster may only have needed more time, or returns "".
func (f *facts) delayOf(cluster int) string {
	led := slices.ContainsFunc(f.nodes[cluster], func(n *record.Node) bool { return n.Live && n.Ready })
	// Earlier releases name the nodes that had lately been slow or without a leader.
	unsteady := func(p record.Problem) bool {
		return p.Kind == record.NotIdleAtEnd && (!led || len(p.Nodes) > 0 && f.clusterOf[p.Nodes[0]] == cluster)
	}
	switch {
	case !f.quorum[cluster]:
	case f.set.Midflight != nil && slices.ContainsFunc(f.set.Problems, unsteady):
		return f.top.Clusters[cluster].ID + " had no steady leader when the wait at the end of the set timed out"
	case !FoundStuck(f.set) && slices.ContainsFunc(f.set.Problems, func(p record.Problem) bool { return p.Inconclusive }):
		return "a wait for the nodes timed out, and they were not seen to be stuck"
	}
	return ""
}

// mayBeUnapplied reports whether a finding is about the money of a cluster whose nodes have an earlier state of it,
// and entries that they have not applied.
func (f *facts) mayBeUnapplied(x *finding, cluster int) bool {
	at, _ := f.cluster(x.item)
	concerned := x.kind == kindTotal || x.kind == kindBalance && (at == cluster || x.omitted > 0)
	pending := slices.ContainsFunc(f.responsive(cluster), func(n *record.Node) bool { return n.LastIndex > n.AppliedIndex })
	return concerned && pending && f.hasPastState(f.best[cluster])
}
