package onnodes

import (
	"cmp"
	"slices"
	"time"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/onboth"
	"paxbank/client/internal/judge/result"
	"paxbank/client/outcome"
	"paxbank/client/record"
)

// The runner waits for the bank at many points: for a leader, for a node to catch up, for all nodes to be idle. If a
// wait times out, the record has a problem. A correct bank on a slow machine can cause that. So a failure that such a
// problem may explain becomes unknown. This file says which problem may explain which failure.
//
// For example, the wait at the end times out, and n3 has applied fewer entries than n1. If n3's balances are ones that
// its cluster once had, and the runner has not seen the bank stuck, n3 may only be slow. If its cluster never had them,
// more time would not help, and the failure stays.
//
// The runner is the part of paxbank that sends a test set to the bank. A problem is inconclusive if its wait has ended
// without showing that the bank is stuck.

// ExcusingProblem returns the first problem of the run that may be the reason for a wrong balance on a node of a
// cluster. It returns nil if there is none.
func (ev *Evidence) ExcusingProblem(cluster int, node *record.Node) *record.Problem {
	for i := range ev.Set.Problems {
		if problem := &ev.Set.Problems[i]; mayAffectBalances(ev, problem, cluster, node) {
			return problem
		}
	}
	return nil
}

// mayAffectBalances reports whether a problem of the run may have left a node of a cluster with unexpected balances.
func mayAffectBalances(ev *Evidence, problem *record.Problem, cluster int, node *record.Node) bool {
	concernsAll := len(problem.Clusters) == 0 && len(problem.Nodes) == 0
	concernsNode := concernsAll ||
		slices.Contains(problem.Clusters, ev.Index.ClusterID(cluster)) ||
		slices.Contains(problem.Nodes, node.ID)

	switch problem.Kind {
	case record.NoStepDown, record.Unimplemented: // these affect no balance
		return false

	case record.NoLeader, record.NoAnswer, record.NotIdle, record.NotCaughtUp:
		// These happen in the middle of the set. They show at the end only on a node that could not catch up since.
		couldCatchUp := ev.mustBeCurrent(node) && ev.HasQuorum[cluster]
		stillCatchingUp := problem.Inconclusive && appliedFewer(ev.Set, node)
		mayBeBehind := !couldCatchUp || stillCatchingUp
		return concernsNode && mayBeBehind

	case record.NotIdleAtEnd:
		// Without clusters, it is about open transactions, and these may involve any node.
		return concernsNode || len(problem.Clusters) == 0

	case record.NoState:
		return concernsNode
	}
	return true
}

// problemBehindStaleRead returns a problem of the run because of which a session or eventual read may have reached a
// node that was behind, although the test set leaves no node behind. It returns nil if there is none.
func problemBehindStaleRead(ev *Evidence, call *record.Call) *record.Problem {
	if !call.Command.Level.Local() || call.Outcome != outcome.Value {
		return nil
	}

	cluster, _ := ev.Index.OwnerAtEnd(call.Command.Item)
	leaveNodesBehind := []record.ProblemKind{record.NoLeader, record.NotIdle, record.NotCaughtUp, record.NotExecuted}

	for i := range ev.Set.Problems {
		problem := &ev.Set.Problems[i]
		concernsNode := slices.Contains(problem.Nodes, call.Node)
		if len(problem.Nodes) == 0 {
			concernsNode = len(problem.Clusters) == 0 || slices.Contains(problem.Clusters, ev.Index.ClusterID(cluster))
		}

		if concernsNode && slices.Contains(leaveNodesBehind, problem.Kind) {
			return problem
		}
	}
	return nil
}

// excuseSlowClusters changes failed findings to unknown if a cluster may only have needed more time, and adds the
// reason to their messages. That concerns leftover locks or transfers, nodes that only lag, and balances of a cluster
// that is still applying its log.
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

// whyMayBeSlow returns why a cluster may only have needed more time at the end of the set: it had no steady leader, it
// got too little time to abort, or a wait timed out without showing a stuck bank. It returns "" if none applies, or if
// the cluster has no quorum.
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
	case lackedTimeToAbort(ev, cluster):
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

	return slices.ContainsFunc(ev.Set.Problems, func(problem record.Problem) bool {
		// Records of earlier releases name the nodes that had lately been slow or without a leader.
		namesCluster := len(problem.Nodes) > 0 && ev.Index.ClusterOfNode[problem.Nodes[0]] == cluster
		unsteady := !hasLeader || namesCluster
		return problem.Kind == record.NotIdleAtEnd && unsteady
	})
}

// usualWatch is how long the runner watches a bank that makes no progress, unless the course sets another time.
const usualWatch = 45 * time.Second

// lackedTimeToAbort reports whether a cluster has transfers to abort, and got less time for each than any slow bank
// gets. The runner gives less with a short --deadline, and releases up to 0.10.0 always did.
func lackedTimeToAbort(ev *Evidence, cluster int) bool {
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

	case onboth.KindTotal:
		return isStillApplying(ev, cluster)
	}
	return false
}

// isStillApplying reports whether a cluster shows a state that it once had, and has log entries that are not applied.
func isStillApplying(ev *Evidence, cluster int) bool {
	hasUnapplied := func(node *record.Node) bool { return node.LastIndex > node.AppliedIndex }
	return slices.ContainsFunc(ev.CurrentNodes(cluster), hasUnapplied) && ev.HasPastState(ev.MostAdvanced[cluster])
}
