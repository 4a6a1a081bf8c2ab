package onnodes

import (
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/record"
)

// The runner, which sends a test set to the bank, waits at many points: for a leader, for a node to catch up, for all
// nodes to be idle. If a wait times out, it notes a problem in the record. A correct bank on a slow machine can cause
// that, so a failure that such a problem may explain becomes unknown. This file finds that problem for a wrong balance
// and for a stale read.
//
// For example, the wait for n3 to catch up times out, and the next command stops n3. An old balance on n3 is then
// excused. An old balance on n1 is not.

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
		stillCatchingUp := problem.Inconclusive && appliedFewer(ev.Set, node) // inconclusive: not seen to be stuck
		mayBeBehind := !couldCatchUp || stillCatchingUp
		return concernsNode && mayBeBehind

	case record.NotIdleAtEnd:
		// If this problem names no cluster, it is about open transactions, and these may involve any node.
		return concernsNode || len(problem.Clusters) == 0

	case record.NoState:
		return concernsNode
	}
	return true
}

// problemBehindStaleRead returns a problem of the run that may have left a node behind, and so explains an old value
// that the node has returned for a session or eventual read. It returns nil if there is none.
func problemBehindStaleRead(ev *Evidence, call *record.Call) *record.Problem {
	if !call.Command.Level.Local() || call.Outcome != outcome.Value {
		return nil
	}

	cluster, _ := ev.Index.OwnerAtEnd(call.Command.Item)
	concernsNode := func(problem *record.Problem) bool {
		if len(problem.Nodes) > 0 {
			return slices.Contains(problem.Nodes, call.Node)
		}
		return len(problem.Clusters) == 0 || slices.Contains(problem.Clusters, ev.Index.ClusterID(cluster))
	}

	leaveNodesBehind := []record.ProblemKind{record.NoLeader, record.NotIdle, record.NotCaughtUp, record.NotExecuted}
	for i := range ev.Set.Problems {
		if problem := &ev.Set.Problems[i]; concernsNode(problem) && slices.Contains(leaveNodesBehind, problem.Kind) {
			return problem
		}
	}
	return nil
}
