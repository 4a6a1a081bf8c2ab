package causes

import (
	"fmt"

	"paxbank/client/internal/judge/onnodes"
)

// This file has a rule, which is a function that looks for one kind of mistake in the record of a failed set. It
// returns explanations, each of which names a mistake and the parts of the record that it accounts for.
//
// This rule is about mid-flight sets, which hold messages back or kill nodes while requests are under way.

// init adds the rule of this file to those that look for mistakes in a failed set.
func init() { register(rule{name: "midflight_refusal", rank: rankAnswers, find: findMidflightRefusal}) }

// findMidflightRefusal explains the requests of a mid-flight set that were refused although no fault hindered them. It
// shows the first one.
func findMidflightRefusal(e *evidence, _ *theory) []explanation {
	refusals := e.failedChecks(onnodes.KindProgress)
	if !e.midflight() || refusals == nil {
		return nil
	}
	call := callOnLine(e.set, e.findings[refusals[0]].Lines[0])
	if call < 0 {
		return nil
	}

	c := e.call(call)
	return []explanation{{
		mistake: unavailableWithMajority,
		checks:  refusals,
		line:    c.Command.Line,
		items:   c.Command.Items(),
		text:    fmt.Sprintf("%s, although nothing was held any more", c.Outcome),
	}}
}
