package onnodes

import (
	"strings"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/outcome"
)

// contract reports answers and behaviour of nodes that docs/reference/protocol.md forbids. The
// runner records each violation, since a client that retries would hide most of them.
// Nodes with the same violation share one check.
func (f *Evidence) contract() []finding.Finding {
	var out []finding.Finding
	type key struct{ call, field, rule string }
	at := map[key]int{}
	var groups [][]*outcome.Violation
	for i := range f.Set.Violations {
		v := &f.Set.Violations[i]
		k := key{v.Call, v.Field, v.Rule}
		j, known := at[k]
		if !known {
			j = len(groups)
			at[k], groups = j, append(groups, nil)
		}
		groups[j] = append(groups[j], v)
	}
	for _, list := range groups {
		v, count := list[0], 0
		var nodes []string
		for _, one := range list {
			count += one.Count
			nodes = lists.Including(nodes, one.Node)
		}
		ids := strings.Join(nodes, ",")
		times := sentence.Claimed(count > 1, " (%d times)", count)
		c := finding.New(KindContract, result.Fail, finding.Words("as in docs/reference/protocol.md"), finding.Words("violated"), "%s of %s, field %s: %s%s", v.Call, ids, v.Field, v.Got, times).Titled("%s@%s", v.Call, ids)
		c.Violation, c.Nodes, c.Rule, c.Difference = v, nodes, v.Rule, finding.Say("%s: %s: got %s", v.Node, v.Field, v.Got)
		if i := f.Index.CallOfViolation(v); i >= 0 {
			c = c.OnCommand(&f.Set.Calls[i].Command)
			c.Add(", first on line %d, %s", c.Command.Line, c.Command.Text)
		}
		c.Add("; docs/reference/protocol.md: %s", v.Rule)
		out = append(out, c)
	}
	return finding.Limit(out, "kinds of protocol violations")
}
