package onnodes

import (
	"slices"
	"strings"

	"paxbank/client/input/outcome"
	"paxbank/client/judge/finding"
	"paxbank/client/support/lists"
)

// checkNoProtocolViolation fails for each way in which nodes have violated docs/reference/protocol.md. The runner
// records every violation, because a client that retries would hide most of them. Nodes that break the same rule in the
// same field of the same call share one finding.
func checkNoProtocolViolation(ev *Evidence) []finding.Finding {
	return checkViolations(ev, slices.DeleteFunc(slices.Clone(ev.Set.Violations), outcome.Violation.IsOfReset))
}

// checkReset fails if the reset after the set has not restored the initial balances.
func checkReset(ev *Evidence) []finding.Finding {
	return checkViolations(ev, lists.Filtered(ev.Set.Violations, outcome.Violation.IsOfReset))
}

func checkViolations(ev *Evidence, all []outcome.Violation) (findings []finding.Finding) {
	sameMistake := func(v outcome.Violation) [3]string { return [3]string{v.Call, v.Field, v.Rule} }
	for _, violations := range lists.GroupBy(all, sameMistake) {
		findings = append(findings, violationFinding(ev, violations))
	}
	return finding.Limit(findings, "kinds of protocol violations")
}

// violationFinding returns the failed finding for violations of one rule. The first violation serves as the example.
func violationFinding(ev *Evidence, violations []outcome.Violation) finding.Finding {
	var nodes []string
	times := 0
	for _, violation := range violations {
		nodes = lists.Including(nodes, violation.Node)
		times += violation.Count
	}
	first, nodeList := &violations[0], strings.Join(nodes, ",")

	f := finding.Fail(KindContract).Want("as in docs/reference/protocol.md").Got("violated")
	f.Violation = first
	f.Nodes = nodes
	f.Rule = first.Rule
	f.Difference = finding.Say("%s: %s: got %s", first.Node, first.Field, first.Got)

	f.Explain("%s of %s, field %s: %s", first.Call, nodeList, first.Field, first.Got)
	if times > 1 {
		f.Add(" (%d times)", times)
	}
	if call := ev.Index.CallOfViolation(first); call >= 0 {
		f = f.OnCommand(&ev.Set.Calls[call].Command)
		f.Add(", first on line %d, %s", f.Command.Line, f.Command.InWords())
	}
	f.Add("; docs/reference/protocol.md: %s", first.Rule)
	return f.Titled("%s@%s", first.Call, nodeList)
}
