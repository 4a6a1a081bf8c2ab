package onnodes

import (
	"fmt"
	"maps"
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/judge/finding"
	"paxbank/client/judge/indexed"
	"paxbank/client/support/textfmt"
	"paxbank/internal/topology"
)

// This file checks that the bank has answered at all: its processes run, its nodes report their state, and its
// transfers have outcomes.

// checkNoNodeExited fails for each node whose process has ended by itself. A node must run until it is stopped.
func checkNoNodeExited(ev *Evidence) (findings []finding.Finding) {
	for _, node := range slices.Sorted(maps.Keys(ev.Set.Crashed)) {
		exit := ev.Set.Crashed[node]
		what := fmt.Sprintf("exited on its own (%s), but a node must run until it is stopped", exit)
		if indexed.KilledAtLimit(exit) {
			what = fmt.Sprintf("exceeded a limit (%s)", exit)
		}

		f := finding.Fail(finding.KindProcess).Want("runs").Got("%s", exit).OnNode(node)
		f.Nodes = []string{node}
		f.Explain("the process of node %s %s; its output is in nodes/%s.log", node, what, node)
		findings = append(findings, f)
	}
	return findings
}

// checkLiveNodesAnswered returns an unknown finding for each live node whose final state is not in the record.
func checkLiveNodesAnswered(ev *Evidence) (findings []finding.Finding) {
	for cluster, nodes := range ev.Index.NodesOfCluster {
		for _, node := range nodes {
			mustAnswer := ev.Index.LiveAndConnected(node.ID) || slices.Contains(ev.MayLag, node.ID)
			if hasReportedState := node.Complete(); mustAnswer && !hasReportedState {
				f := finding.Unknown(kindReachable).Want("answers").Got("no answer").OnNode(node.ID)
				f.Explain("live node %s did not answer at the end of the set: %s", node.ID, textfmt.OrNoReason(node.Err))
				findings = append(findings, f)
			}
		}

		for _, id := range topology.IDs(ev.Set.Topology.Clusters[cluster].Nodes) {
			if slices.Contains(ev.Set.LiveAtEnd, id) && ev.Index.Node(id) == nil {
				f := finding.Unknown(kindReachable).Want("answers").Got("not asked").OnNode(id)
				f.Explain("the state of live node %s at the end of the set was not recorded", id)
				findings = append(findings, f)
			}
		}
	}
	return findings
}

// checkOutcomesKnown returns an unknown finding for each transfer whose outcome neither an answer nor the final
// balances show. It skips a transfer whose sender's cluster has no quorum, since nobody can know its outcome.
func checkOutcomesKnown(ev *Evidence) (findings []finding.Finding) {
	for _, call := range ev.UnknownTransfers {
		command := &call.Command
		_, inferred := ev.InferredOutcomes[call]             // the final balances show its outcome
		cluster, exists := ev.Index.OwnerAtEnd(command.From) // the cluster of the sender's account
		if inferred || !exists || !ev.HasQuorum[cluster] {
			continue
		}

		f := finding.Unknown(kindResolved).Want("a known outcome").GotOutcome(outcome.Unknown).
			Titled("%s", command.Text)
		f.Command = command
		f.Explain("line %d: the outcome of %s is unknown although %s has a quorum: %s",
			command.Line, command.InWords(), ev.Index.ClusterID(cluster), textfmt.OrNoReason(call.Message))
		findings = append(findings, f)
	}
	return findings
}
