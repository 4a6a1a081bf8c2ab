package judgetest

import (
	"flag"
	"fmt"
	"slices"
	"strings"

	"paxbank/client/judge/result"
)

var ModelRecords = flag.Int("records", 300, "records of the model bank whose causes are checked")

// untrue returns what a cause names that is not true of the model's bug, or "".
func (m *model) Untrue(c *result.Cause) string {
	isTrue := func(name string) bool {
		return slices.Contains(m.names, name)
	}
	general := slices.Contains(Vague, c.Name) || c.Name == "replicas-differ"
	switch {
	case c.Line != 0 && !slices.Contains(m.Lines, c.Line):
		return "line"
	case slices.ContainsFunc(c.Nodes, func(id string) bool { return !slices.Contains(m.Culprit, id) }):
		return "node"
	case !isTrue(c.Name) && !slices.Contains(Vague, c.Name):
		return "mistake"
	case general && c.Suspects != nil && !slices.ContainsFunc(c.Suspects, isTrue):
		return "list of suspects"
	}
	return ""
}

func (m *model) String() string {
	var text strings.Builder
	for i, row := range m.rows {
		fmt.Fprintf(&text, "\n  %2d %s", i+1, row)
		for _, c := range m.Set.Calls {
			if c.Command.Line == i+1 {
				fmt.Fprintf(&text, " %s %s %d", c.Node, c.Outcome, c.Value)
			}
		}
	}
	return text.String()
}

// Vague causes say only that a check failed, which is true of every bug.
var Vague = []string{"other", "wrong-balance", "no-serial-order", "not-settled"}
