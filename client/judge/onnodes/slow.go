package onnodes

import (
	"cmp"
	"slices"
	"time"

	"paxbank/client/judge/finding"
	"paxbank/client/judge/indexed"
	"paxbank/client/judge/result"
	"paxbank/client/record"
)

// This file keeps a bank from failing only because it is slow. At the end of a test set, the runner waits until the
// bank is idle. If that wait was too short, the failures that more time could have mended become unknown.
//
// For example, the wait times out, and n3 has applied fewer entries than n1. If n3's balances are ones that its cluster
// once had, and the runner has not seen the bank stuck, n3 may only be slow. If its cluster never had those balances,
// more time would not help, and the failure stays.

// excuseSlowClusters changes failed findings to unknown if a cluster may only have needed more time, and adds the
// reason to their messages.
func excuseSlowClusters(ev *Evidence, findings []finding.Finding) {
	for cluster := range ev.Set.Topology.Clusters {
		reason := whyMayBeSlow(ev, cluster)
		if reason == "" {
			continue
		}

		for i := range findings {
			if f := &findings[i]; f.Verdict == result.Fail && timeCouldMend(ev, f, cluster) {
				f.Verdict = result.Unknown
				f.Add("; but %s", reason)
			}
		}
	}
}

// whyMayBeSlow returns why a cluster may only have needed more time at the end of the set. It returns "" if the cluster
// has had enough time, or if time would not help because the cluster has no quorum or the bank is stuck.
func whyMayBeSlow(ev *Evidence, cluster int) string {
	id := ev.Index.ClusterID(cluster)
	waitWasInconclusive := slices.ContainsFunc(ev.Set.Problems, func(p record.Problem) bool { return p.Inconclusive })

	switch {
	case !ev.HasQuorum[cluster]:
		return ""
	case ev.Set.Midflight != nil && lackedSteadyLeader(ev, cluster):
		return id + " had no steady leader when the wait at the end of the set timed out"
	case indexed.FoundStuck(ev.Set):
		return ""
	case ev.LackedTimeToAbort(cluster):
		return id + " may only have a long timeout, and paxbank did not wait long enough to tell: " +
			"run the set again with the usual --deadline"
	case waitWasInconclusive:
		return "a wait for the nodes timed out, and they were not seen to be stuck"
	}
	return ""
}

// lackedSteadyLeader reports whether the wait at the end of the set timed out while a cluster had no steady leader.
func lackedSteadyLeader(ev *Evidence, cluster int) bool {
	hasLeader := slices.ContainsFunc(ev.Index.NodesOfCluster[cluster], func(node *record.Node) bool {
		return node.Live && node.Ready
	})

	timedOut := slices.ContainsFunc(ev.Set.Problems, func(p record.Problem) bool { return p.Kind == record.NotIdleAtEnd })
	return timedOut && (!hasLeader || slices.Contains(ev.Set.Unsteady, ev.Index.ClusterID(cluster)))
}

// usualWatch is how long the runner watches a bank that makes no progress, unless the course sets another time.
const usualWatch = 45 * time.Second

// LackedTimeToAbort reports whether a cluster has transfers to abort, and the set ended before a bank with a long
// timeout would have aborted any of them. That happens with a short --deadline, after another stuck check, and in
// records of releases up to 0.10.0.
func (ev *Evidence) LackedTimeToAbort(cluster int) bool {
	fairTime := cmp.Or(time.Duration(ev.Set.Rules.StuckAfterSeconds)*time.Second, usualWatch)
	disturbed := slices.ContainsFunc(ev.Set.Problems, func(p record.Problem) bool { return p.Disturbed })
	hadTime := func(call *record.Call) bool { return ev.Set.Ended-call.Start >= fairTime && !disturbed }

	undecided := ev.MustDecide(cluster)
	return len(undecided) > 0 && !slices.ContainsFunc(undecided, hadTime)
}

// timeCouldMend reports whether a failed finding might have passed if a cluster had got more time. That is so for
// leftover locks or transfers, for a node that only lags, and for a wrong balance or total while the cluster is still
// applying its log.
func timeCouldMend(ev *Evidence, f *finding.Finding, cluster int) bool {
	switch f.Kind {
	case KindCleanEnd:
		return true

	case KindAgreement:
		return slices.ContainsFunc(ev.Index.NodesOfCluster[cluster], func(node *record.Node) bool {
			return node.ID == f.Node && onlyLags(ev, node)
		})

	case KindCommittedBalance:
		owner, _ := ev.Index.OwnerAtEnd(f.Item)
		sumsUpFurtherItems := f.Omitted > 0 // these may be in any cluster
		concernsCluster := owner == cluster || sumsUpFurtherItems
		return concernsCluster && isStillApplying(ev, cluster)

	case finding.KindTotal:
		return isStillApplying(ev, cluster)
	}
	return false
}

// isStillApplying reports whether a cluster shows a state that it once had, and has log entries that are not applied.
func isStillApplying(ev *Evidence, cluster int) bool {
	hasUnapplied := func(node *record.Node) bool { return node.LastIndex > node.AppliedIndex }
	return slices.ContainsFunc(ev.CurrentNodes(cluster), hasUnapplied) && ev.HasPastState(ev.MostAdvanced[cluster])
}
