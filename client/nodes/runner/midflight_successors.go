package runner

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"paxbank/client/nodes/progress"
	"paxbank/client/nodes/readiness"
	"paxbank/client/support/lists"
)

// This file executes Wait(leader …). After Kill(c1.leader), for example, Wait(leader c1) waits until another node of c1
// leads. That node is the successor, and later commands of the set can name it by this role.

// waitForLeaderAmong waits until one of the candidates leads, in each of their clusters. That node gets the role
// "successor", and requests go to it from then on. If a cluster elects none within the limit, it returns an error.
// A limit of 0 means the usual one.
func (w *midflightWaiter) waitForLeaderAmong(
	ctx context.Context, candidates []string, limit time.Duration,
) (whatHappened string, err error) {
	if limit == 0 {
		limit = max(progress.Election, w.deadline)
	} else {
		// A set with its own limits may have skipped earlier steps, so that some candidates cannot win.
		candidates = lists.Filtered(candidates, w.holds.reachesMajority)
		if len(candidates) == 0 {
			return "", situationMissedError("none of them reaches a majority")
		}
	}

	var clusters []int
	for _, id := range candidates {
		if cluster := w.nodes.clusterOf[id]; !slices.Contains(clusters, cluster) {
			clusters = append(clusters, cluster)
			w.session.SetLeader(cluster, id) // so that a read which is to trigger the election goes to a candidate
		}
	}

	if w.traits.lenientRules { // the strict rules want this election without any request
		stopPrompting := w.prompter.promptDuringPause(ctx, candidates)
		defer stopPrompting()
	}
	successors, failed, timeoutText := w.pollForSuccessors(ctx, candidates, clusters, limit)

	for _, id := range successors {
		w.phase.roles.Successors[w.nodes.clusterOf[id]] = id
		w.session.SetLeader(w.nodes.clusterOf[id], id)
	}

	if len(failed) > 0 {
		return "", situationMissedError(cmp.Or(timeoutText, "no leader was elected"))
	}
	return strings.Join(successors, " leads, ") + " leads", nil
}

// pollForSuccessors polls the candidates until one of them leads in each of the clusters, or for the limit. It returns
// these leaders, the clusters that are still without one, and a sentence if the wait has timed out.
func (w *midflightWaiter) pollForSuccessors(
	ctx context.Context, candidates []string, clusters []int, limit time.Duration,
) (successors []string, electing []int, timeoutText string) {
	// Most banks elect by themselves, so the first read to trigger an election comes only after a second.
	stopPrompting := w.prompter.promptInBackground(ctx, readiness.NewPromptSchedule(probeReadTimeout), clusters)
	defer stopPrompting()

	electing = slices.Clone(clusters)
	mayWin := func(id string) bool {
		return slices.Contains(candidates, id) && slices.Contains(electing, w.nodes.clusterOf[id])
	}

	result := readiness.Until(ctx, fixedLimit(limit), func(ctx context.Context) (done bool, waitingFor string) {
		w.exits.recordCrashes()

		for _, status := range w.control.statuses(ctx, lists.Filtered(w.responsive.notFrozen(), mayWin)) {
			id := status.GetNodeId()
			if isReadyLeader(status) && mayWin(id) { // mayWin is false for a second leader of the same cluster
				successors = append(successors, id)
				electing = lists.Filtered(electing, func(cluster int) bool { return cluster != w.nodes.clusterOf[id] })
			}
		}

		canStillElect := slices.ContainsFunc(electing, w.responsive.formMajorityIn)
		return !canStillElect, "a leader among " + strings.Join(candidates, " ")
	})
	return successors, electing, result.Timeout()
}
