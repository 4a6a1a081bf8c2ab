package causes

import (
	"fmt"
	"slices"

	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onnodes"
	"paxbank/client/outcome"
	"paxbank/client/record"
)

// This file has a rule, which is a function that looks for one kind of mistake in the record of a failed set. It
// returns explanations, each of which names a mistake and the parts of the record that it accounts for.
//
// This rule is about a coordinator that never stops waiting for a participant without a majority. That shows in two
// ways: the runner's wait for the decision has timed out, or the coordinator's nodes still have locks or records
// (leftovers) at the end of the set.

// init adds the rule of this file to those that look for mistakes in a failed set.
func init() { register(rule{name: "missing_abort", rank: rankObserved, find: findMissingAborts}) }

// findMissingAborts explains the transfers that a coordinator leaves undecided, although it cannot get a vote for them.
func findMissingAborts(e *evidence, _ *theory) []explanation {
	x := explanation{mistake: noAbort}
	var lines []int

	// First the waits that have timed out. A later command may have freed the coordinator, so these need not leave
	// leftovers.
	for i, problem := range e.set.Problems {
		if problem.Reason == outcome.NoDecision {
			x.problems = append(x.problems, i)
			lines = append(lines, problem.Line)
		}
	}

	// Then the clusters that have leftovers, and transfers that they should have decided.
	for cluster := range e.index.NodesOfCluster {
		leftovers := lists.Filtered(e.failedChecks(onnodes.KindCleanEnd), func(i int) bool {
			return e.clusterOf(e.findings[i].Node) == cluster
		})
		if leftovers == nil {
			continue
		}
		undecided := e.nodes.MustDecide(cluster)
		if len(undecided) == 0 {
			continue
		}

		lines = append(lines, undecided[0].Command.Line)
		x.checks = append(x.checks, leftovers...)
		for _, i := range leftovers {
			x.leftoversOn = lists.Including(x.leftoversOn, e.findings[i].Node)
		}
	}
	if lines == nil {
		return nil
	}
	return []explanation{withUndecidedTransfer(e, x, lines[0])}
}

// withUndecidedTransfer returns an explanation with the call, the line and the sender of the transfer between clusters
// on a line of the test set, and with the text that its coordinator kept waiting for a vote instead of aborting. If the
// line has no such transfer, the text says that one of an earlier set is undecided.
func withUndecidedTransfer(e *evidence, x explanation, line int) explanation {
	call := slices.IndexFunc(e.set.Calls, func(c record.Call) bool {
		return c.Command.Line == line && c.Kind == "cross"
	})
	if call < 0 {
		x.text = "a transfer of an earlier set is still undecided"
		return x
	}

	coordinator := e.clusterID(e.clustersOfCall(call)[0])
	participant := e.clusterID(e.receiverCluster(call))
	x.calls = []int{call}
	x.line = line
	x.items = []int64{e.call(call).Command.From}
	x.text = fmt.Sprintf("%s could not reach a majority of %s, and kept waiting for its vote instead of aborting",
		coordinator, participant)
	return x
}
