package judge

import (
	"strings"

	"paxbank/client/outcome"
)

// contract reports answers and behaviour of nodes that docs/reference/protocol.md forbids. The
// runner records each violation, since a client that retries would hide most of them.
// Nodes with the same violation share one check.
func (f *facts) contract() []finding {
	var out []finding
	type key struct{ call, field, rule string }
	at := map[key]int{}
	var groups [][]*outcome.Violation
	for i := range f.set.Violations {
		v := &f.set.Violations[i]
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
			nodes = including(nodes, one.Node)
		}
		ids := strings.Join(nodes, ",")
		times := claimed(count > 1, " (%d times)", count)
		c := found(kindContract, Fail, words("as in docs/reference/protocol.md"), words("violated"), "%s of %s, field %s: %s%s", v.Call, ids, v.Field, v.Got, times).titled("%s@%s", v.Call, ids)
		c.violation, c.nodes, c.rule, c.difference = v, nodes, v.Rule, say("%s: %s: got %s", v.Node, v.Field, v.Got)
		if i := f.callOf(v); i >= 0 {
			c = c.onCommand(&f.set.Calls[i].Command)
			c.add(", first on line %d, %s", c.command.Line, c.command.Text)
		}
		c.add("; docs/reference/protocol.md: %s", v.Rule)
		out = append(out, c)
	}
	return limited(out, "kinds of protocol violations")
}
