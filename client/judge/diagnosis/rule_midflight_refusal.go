package diagnosis

import (
	"fmt"

	"paxbank/client/judge/onnodes"
)

// A mid-flight set holds messages back or kills nodes while requests are under way. Once those faults are over, the
// bank must work again. This file explains the requests that it has still refused then.

func init() { register(rule{name: "midflight_refusal", rank: rankAnswers, find: findMidflightRefusal}) }

// findMidflightRefusal returns one explanation for all requests of a mid-flight set that were refused although no fault
// hindered them. The explanation shows the first of these requests. It returns nil if there is none.
func findMidflightRefusal(e *evidence, _ *theory) []explanation {
	refusals := e.failedChecks(onnodes.KindProgress) // the check of progress has found such requests already
	if !e.hasMidflightFaults() || refusals == nil {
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
