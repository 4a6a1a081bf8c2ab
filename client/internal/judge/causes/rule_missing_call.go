package causes

import "paxbank/client/record"

// This file has a rule, which is a function that looks for one kind of mistake in the record of a failed set. It
// returns explanations, each of which names a mistake and the parts of the record that it accounts for.

// init adds the rule of this file to those that look for mistakes in a failed set.
func init() { register(rule{name: "missing_call", rank: rankObserved, find: findMissingCalls}) }

// findMissingCalls explains the required calls that the nodes have answered with "not implemented".
func findMissingCalls(e *evidence, _ *theory) (found []explanation) {
	for _, problem := range e.set.Problems {
		if problem.LikelyKind() == record.Unimplemented {
			found = append(found, explanation{mistake: notImplemented, text: problem.Text})
		}
	}
	return found
}
