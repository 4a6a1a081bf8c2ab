package diagnosis

import (
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file decides whether a call has failed because its cluster had no leader. Say n1 leads c1 and is failed. If from
// then on every call to c1 is answered with "unavailable", c1 has not elected a new leader. If one of these calls
// commits, c1 had a leader, and the other calls have failed for another reason.

// clusterBatch is one cluster during one batch.
type clusterBatch struct{ cluster, batch int }

// findLeaderlessBatches returns the clusters and batches that seem to have had no leader: one of the unexecuted calls
// was sent to the cluster in that batch, and no call of the batch shows a leader of the cluster at work.
func findLeaderlessBatches(e *evidence, unexecuted []int) map[clusterBatch]bool {
	// Begin with the batches in which a call may have found no leader.
	leaderless := map[clusterBatch]bool{}
	for _, call := range unexecuted {
		c := e.call(call)
		clusters := e.clustersOfCall(call)
		if clusters == nil {
			continue
		}

		// A prompt "failed" gives no reason, so a leader may have said it.
		failedPromptly := c.Outcome == outcome.Failed && !e.index.TimedOut(c)
		mayHaveReachedLeader := failedPromptly || wasSentToFinalLeader(e, c, clusters[0])
		if !mayHaveReachedLeader {
			leaderless[clusterBatch{clusters[0], e.index.BatchOfCall(call)}] = true
		}
	}

	// Take out the batches in which the cluster has executed or decided any call.
	for call := range e.set.Calls {
		switch e.call(call).Outcome {
		case outcome.Committed, outcome.Value, outcome.InsufficientFunds, outcome.Aborted:
			if clusters := e.clustersOfCall(call); clusters != nil {
				delete(leaderless, clusterBatch{clusters[0], e.index.BatchOfCall(call)})
			}
		}
	}
	return leaderless
}

// wasSentToFinalLeader reports whether a call was sent to the node that leads a cluster at the end of the set.
func wasSentToFinalLeader(e *evidence, c *record.Call, cluster int) bool {
	return slices.ContainsFunc(e.index.NodesOfCluster[cluster], func(n *record.Node) bool {
		return n.ID == c.Asked && e.mustBeUpToDate(n) && n.Ready
	})
}

// missingLeaderMistake returns the mistake of a cluster that had no leader when a call was made:
//   - noNewLeader, if the cluster had lost its leader before.
//   - noLeader, if the cluster had lost none.
//   - lateLeader, if the only sign is a wait for a leader that a slow machine may have let time out.
//
// It returns nil if nothing shows that a leader was missing. leaderless is the result of findLeaderlessBatches.
func missingLeaderMistake(e *evidence, leaderless map[clusterBatch]bool, cluster, call int) *mistake {
	// The problems of a record are mostly waits of the runner that have timed out.
	problems := lists.Filtered(e.set.Problems, func(p record.Problem) bool {
		return slices.Contains(p.Clusters, e.clusterID(cluster))
	})
	// The runner reports NoAnswer for a cluster that has a leader, and still does not execute a request.
	if slices.ContainsFunc(problems, func(p record.Problem) bool { return p.Kind == record.NoAnswer }) {
		return nil
	}

	// A wait for a new leader says nothing about the calls before the old leader failed.
	beganWithLeader := slices.ContainsFunc(e.set.Leaders, func(id string) bool { return e.clusterOf(id) == cluster })
	lostLeader := lists.Lazy(func() bool { return lostLeaderBefore(e, cluster, call) })
	waitsForLeader := lists.Filtered(problems, func(p record.Problem) bool {
		if p.Kind != record.NoLeader {
			return false
		}
		return !beganWithLeader || lostLeader()
	})

	shownByAnswers := leaderless[clusterBatch{cluster, e.index.BatchOfCall(call)}]
	shownByWait := slices.ContainsFunc(waitsForLeader, stalledWhileResponsive)
	isCertain := shownByAnswers || shownByWait
	switch {
	case isCertain && lostLeader():
		return noNewLeader
	case isCertain:
		return noLeader
	case waitsForLeader != nil:
		return lateLeader
	}
	return nil
}

// lostLeaderBefore reports whether a node that had led a cluster was down or cut off at some time before a call.
func lostLeaderBefore(e *evidence, cluster, call int) bool {
	return slices.ContainsFunc(e.leadersBefore(call), func(id string) bool {
		return e.clusterOf(id) == cluster && e.timeline.FailedBy(id, e.index.BatchOfCall(call))
	})
}
