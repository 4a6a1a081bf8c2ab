package causes

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"paxbank/client/internal/judge/indexed"
)

// This file has a rule, which is a function that looks for one kind of mistake in the record of a failed set. It
// returns explanations, each of which names a mistake and the parts of the record that it accounts for.

// init adds the rule of this file to those that look for mistakes in a failed set.
func init() { register(rule{name: "exited_node", rank: rankObserved, find: findExitedNodes}) }

// findExitedNodes explains the nodes whose processes have ended by themselves, or were killed at a limit.
func findExitedNodes(e *evidence, _ *theory) []explanation {
	if len(e.set.Crashed) == 0 {
		return nil
	}

	x := explanation{mistake: nodeExits, nodes: slices.Sorted(maps.Keys(e.set.Crashed))}
	for _, id := range x.nodes {
		exit := e.set.Crashed[id]
		if indexed.KilledAtLimit(exit) { // the other nodes may have failed only because this one was missing
			x.title = "a node exceeds a limit and is killed"
			x.requirement = limitRule
		}

		quotesOutput := strings.Contains(exit, ": ") && !strings.HasPrefix(exit, "signal: ")
		if !quotesOutput {
			exit += fmt.Sprintf("; its output is in nodes/%s.log", id)
		}
		x.text = cmp.Or(x.text, id+" ended: "+exit)
	}
	return []explanation{x}
}
