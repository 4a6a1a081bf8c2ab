package diagnosis

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"paxbank/client/judge/indexed"
)

// This file explains a set in which the process of a node has ended, for example after a panic, or was killed for
// exceeding a limit of the sandbox. The evidence in the report is how the first such node has ended.

func init() { register(rule{name: "exited_node", rank: rankObserved, find: findExitedNodes}) }

// findExitedNodes returns one explanation for all nodes whose processes have ended unasked, or nil if there are none.
func findExitedNodes(e *evidence, _ *theory) []explanation {
	exitOfNode := e.set.Crashed
	if len(exitOfNode) == 0 {
		return nil
	}

	nodes := slices.Sorted(maps.Keys(exitOfNode))
	expl := explanation{mistake: nodeExits, nodes: nodes, text: describeExit(nodes[0], exitOfNode[nodes[0]])}

	// If one node was killed, the others may have ended only because it was missing, so the limit is what to report.
	if slices.ContainsFunc(nodes, func(id string) bool { return indexed.KilledAtLimit(exitOfNode[id]) }) {
		expl.title = "a node exceeds a limit and is killed"
		expl.requirement = limitRule
	}
	return []explanation{expl}
}

// describeExit says how a node has ended. exit is the runner's note on that, such as "exit status 2: panic" or
// "signal: killed". If the note quotes none of the node's output, the sentence says where to find the output.
func describeExit(node, exit string) string {
	quotesOutput := strings.Contains(exit, ": ") && !strings.HasPrefix(exit, "signal: ")
	if quotesOutput {
		return fmt.Sprintf("%s ended: %s", node, exit)
	}
	return fmt.Sprintf("%s ended: %s; its output is in nodes/%s.log", node, exit, node)
}
