package diagnosis

import (
	"fmt"
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/judge/onnodes"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file explains a coordinator that never gives up on a participant. Say c1 coordinates a transfer into c2, and c2
// has no majority. c1 gets no vote, so it must abort. If it keeps waiting instead, that shows in two ways: the runner's
// wait for the decision times out, or the nodes of c1 still have locks or records (leftovers) at the end of the set.

func init() { register(rule{name: "missing_abort", rank: rankObserved, find: findMissingAborts}) }

// findMissingAborts returns one explanation for all transfers that a coordinator should have aborted and has left
// undecided, and one for each coordinator of which that cannot be told.
func findMissingAborts(e *evidence, _ *theory) (found []explanation) {
	expl := explanation{mistake: noAbort}
	var lines []int // of the undecided transfers in the test set

	// First the waits that have timed out. They need not come with leftovers, since a later command may have brought
	// the participant back.
	for i, problem := range e.set.Problems {
		if problem.Hidden {
			hidden := withUndecidedTransfer(e, explanation{mistake: abortNotShown, problems: []int{i}}, problem.Line)
			hidden.text = "it told no outcome, and the optional call Inspect.Log would show its decision"
			found = append(found, hidden)
		} else if problem.Reason == outcome.NoDecision {
			expl.problems = append(expl.problems, i)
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
		if len(undecided) == 0 || e.nodes.LackedTimeToAbort(cluster) {
			continue
		}

		lines = append(lines, undecided[0].Command.Line)
		expl.checks = append(expl.checks, leftovers...)
		for _, i := range leftovers {
			expl.leftoversOn = lists.Including(expl.leftoversOn, e.findings[i].Node)
		}
	}
	if lines == nil {
		return found
	}
	return append(found, withUndecidedTransfer(e, expl, lines[0]))
}

// withUndecidedTransfer returns a copy of an explanation that shows the undecided transfer on a line of the test set.
// If that line has no transfer between clusters, the copy says that the transfer is from an earlier set.
func withUndecidedTransfer(e *evidence, expl explanation, line int) explanation {
	call := slices.IndexFunc(e.set.Calls, func(c record.Call) bool {
		return c.Command.Line == line && c.Kind == record.CrossCall
	})
	if call < 0 {
		expl.text = "a transfer of an earlier set is still undecided"
		return expl
	}

	coordinator := e.clusterID(e.clustersOfCall(call)[0])
	participant := e.clusterID(e.receiverCluster(call))
	expl.calls = []int{call}
	expl.line = line
	expl.items = []int64{e.call(call).Command.From}
	expl.text = fmt.Sprintf("%s could not reach a majority of %s, and kept waiting for its vote instead of aborting",
		coordinator, participant)
	return expl
}
