package diagnosis

import "paxbank/client/record"

// This file explains a set that has failed because the nodes do not implement a required call yet. The runner has
// already recorded each such call as a problem of the set, with a text that names the call.

func init() { register(rule{name: "missing_call", rank: rankObserved, find: findMissingCalls}) }

// findMissingCalls returns an explanation for each required call that the nodes have answered with "not implemented".
func findMissingCalls(e *evidence, _ *theory) (found []explanation) {
	for _, problem := range e.set.Problems {
		if problem.LikelyKind() == record.Unimplemented {
			found = append(found, explanation{mistake: notImplemented, text: problem.Text})
		}
	}
	return found
}
