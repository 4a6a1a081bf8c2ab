package runner

import (
	"context"
	"slices"

	"paxbank/client/input/testset"
	"paxbank/client/nodes/readiness"
	"paxbank/client/support/lists"
)

// roleSelector finds the nodes that a mid-flight command names by their role, such as c1.leader or c2.followers.
// Mid-flight commands, such as Hold and Kill, inject faults while a transfer is under way.
//
// A phase is a stretch of the set up to the next command that ends its faults, such as Wait(idle). The roles are fixed
// at the first mid-flight command of a phase. So in "Kill(c1.leader); Restart(c1.leader)", both commands mean the same
// node.
type roleSelector struct {
	nodes        *nodeStates
	control      *nodeControl
	record       *recorder
	limits       *waitLimits
	responsive   *responsiveNodes
	leaderWaiter *leaderWaiter
	quiet        *quietWaiter
	phase        *midflightPhase
}

// nodesFor returns the ids of the nodes that some names stand for, each id once. A name is the id of a node, a cluster,
// or a role. If a name is a role that no node has, the error is a situationMissedError.
func (r *roleSelector) nodesFor(ctx context.Context, names []string) (ids []string, err error) {
	if r.phase.roles == nil {
		r.phase.roles = r.assignRoles(ctx)
	}

	for _, name := range names {
		selector, err := testset.ParseSelector(name, r.nodes.topology)
		if err != nil {
			return nil, err
		}

		selected := selector.Nodes(r.phase.roles)
		if len(selected) == 0 {
			return nil, situationMissedError("no node has the role " + name)
		}
		ids = append(ids, lists.Filtered(selected, func(id string) bool { return !slices.Contains(ids, id) })...)
	}
	return ids, nil
}

// assignRoles waits until the bank has finished the work of earlier commands, so that a Hold does not catch their
// messages. It then returns the roles of the nodes.
func (r *roleSelector) assignRoles(ctx context.Context) *testset.Roles {
	r.quiet.measureBank(ctx) // how long a read takes, from which follows how long the logs must stand still
	r.quiet.waitUntilQuiet(ctx)

	return &testset.Roles{
		Leaders:    r.waitForCurrentLeaders(ctx),
		Successors: make([]string, len(r.nodes.topology.Clusters)), // Wait(leader …) fills these
		Live:       r.responsive.notFrozen(),
	}
}

// waitForCurrentLeaders returns the leader of each cluster, or "" for a cluster without one. It waits up to 5 s for a
// cluster that is electing again, because a fault that is aimed at its leader would otherwise be left out.
func (r *roleSelector) waitForCurrentLeaders(ctx context.Context) []string {
	leaders := r.control.currentLeaders(ctx)
	isElecting := func(cluster int) bool { return leaders[cluster] == "" && r.leaderWaiter.canExpectLeader(cluster) }

	timeout := r.limits.shortenedIfShrinking(findLeaderTimeout, r.record.hasProblems())
	readiness.Until(ctx, fixedLimit(timeout), func(ctx context.Context) (done bool, waitingFor string) {
		for _, cluster := range r.nodes.clustersWhere(isElecting) {
			leaders[cluster] = r.control.leaderOf(ctx, cluster)
		}
		return r.nodes.clustersWhere(isElecting) == nil, "leaders"
	})
	return leaders
}
