package causes

import (
	"strings"

	"paxbank/client/internal/judge/lists"
	"paxbank/client/outcome"
)

// This file has a rule, which is a function that looks for one kind of mistake in the record of a failed set. It
// returns explanations, each of which names a mistake and the parts of the record that it accounts for.

// init adds the rule of this file to those that look for mistakes in a failed set.
func init() { register(rule{name: "hanging_node", rank: rankObserved, find: findHangingNodes}) }

// findHangingNodes explains the live nodes that do not even answer Status at the end of the set.
func findHangingNodes(e *evidence, _ *theory) []explanation {
	if len(e.set.Crashed) > 0 { // a node that has ended is silent too
		return nil
	}

	x := explanation{mistake: nodeHangs}
	for i, problem := range e.set.Problems {
		if problem.Reason != outcome.NoStatus {
			continue
		}
		for _, id := range problem.Nodes {
			n := e.index.Node(id)
			if n == nil {
				continue
			}
			if e.mustBeCurrent(n) || problem.Watched > 0 {
				x.nodes = lists.Including(x.nodes, id)
				x.problems = append(x.problems, i)
			}
		}
	}
	if x.nodes == nil {
		return nil
	}

	x.text = strings.Join(x.nodes, " ") + ": not even Status was answered at the end. " +
		"Do calls wait for each other (deadlock)?"
	return []explanation{x}
}
