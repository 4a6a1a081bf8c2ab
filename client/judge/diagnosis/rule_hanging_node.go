package diagnosis

import (
	"strings"

	"paxbank/client/input/outcome"
	"paxbank/client/support/lists"
)

// This file explains a set at whose end a node is still running, but does not even answer Status. The usual bug is a
// deadlock: the node holds its mutex while it calls another node, which is calling back.

func init() { register(rule{name: "hanging_node", rank: rankObserved, find: findHangingNodes}) }

// findHangingNodes returns one explanation for all nodes that hang, or nil if there are none.
func findHangingNodes(e *evidence, _ *theory) []explanation {
	if len(e.set.Crashed) > 0 { // a node that has ended is silent too
		return nil
	}

	// The runner records a problem when it gives up waiting for an answer to Status.
	expl := explanation{mistake: nodeHangs}
	for i, problem := range e.set.Problems {
		if problem.Reason != outcome.NoStatus {
			continue
		}
		for _, id := range problem.Nodes {
			n := e.index.Node(id)
			if n == nil {
				continue
			}
			// A node that is down or may lag counts only if a slow machine is no excuse for its silence.
			if e.mustBeUpToDate(n) || stalledWhileResponsive(problem) {
				expl.nodes = lists.Including(expl.nodes, id)
				expl.problems = append(expl.problems, i)
			}
		}
	}
	if expl.nodes == nil {
		return nil
	}

	expl.text = strings.Join(expl.nodes, " ") + ": not even Status was answered at the end. " +
		"Is it in a deadlock or an endless loop?"
	return []explanation{expl}
}
