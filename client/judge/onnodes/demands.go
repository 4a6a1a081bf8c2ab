package onnodes

import (
	"paxbank/client/judge/replicas"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file says how much can be demanded of each node at the end of a test set. For example, n1 was live throughout,
// in a cluster with a quorum, so it must have all that the cluster has decided. n3 was stopped halfway, so it must have
// only the transfers that were finished by then.

// demandsOn returns what a node's final balances must meet.
func demandsOn(ev *Evidence, node *record.Node) replicas.Demands {
	cluster := ev.Index.ClusterOfNode[node.ID]
	hadTime := hadTimeToCatchUp(ev, node)
	if hadTime && ev.HasQuorum[cluster] && ev.mustBeCurrent(node) {
		return demandsOnCurrentNode(ev, node)
	}

	demands := weakestDemandsOn(node)
	demands.FaultsWereExecuted = ev.progression().FaultsExecuted() // so it has nothing that was sent in its absence
	demands.HadTimeToCatchUp = hadTime                             // so it has all that was finished in its presence
	return demands
}

// hadTimeToCatchUp reports whether no problem of the run, such as a wait that timed out, may have left a node behind.
func hadTimeToCatchUp(ev *Evidence, node *record.Node) bool {
	return ev.ExcusingProblem(ev.Index.ClusterOfNode[node.ID], node) == nil
}

// weakestDemandsOn returns the demands on a node that may have stopped anywhere in its cluster's log. It may lack any
// transfer, and may have any as only prepared, unless its status and log rule that out.
func weakestDemandsOn(node *record.Node) replicas.Demands {
	nodeMayHavePrepared := lists.Lazy(func() bool { return mayHavePrepared(node) }) // it reads the whole log
	return replicas.Demands{MayBePrepared: func(int) bool { return nodeMayHavePrepared() }}
}

// demandsOnCurrentNode returns the demands on a node that must have all that its cluster has decided. It may also have
// a transfer as only prepared, if it reports prepared transfers or its cluster may still await that decision.
func demandsOnCurrentNode(ev *Evidence, node *record.Node) replicas.Demands {
	cluster := ev.Index.ClusterOfNode[node.ID]
	nodeMayHavePrepared := lists.Lazy(func() bool { return mayHavePrepared(node) }) // it reads the whole log

	mayBePrepared := func(transfer int) bool {
		if node.Prepared > 0 {
			return true
		}
		return mayAwaitDecision(ev, cluster, ev.progression().Call(transfer)) && nodeMayHavePrepared()
	}
	return replicas.Demands{Current: true, HadTimeToCatchUp: hadTimeToCatchUp(ev, node), MayBePrepared: mayBePrepared}
}
