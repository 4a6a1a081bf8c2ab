package course

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/support/textfmt"
	"paxbank/internal/topology"
)

// Describe returns a bank in words, such as "3 clusters of 3 nodes, items 1–9000 with a balance of 10".
func Describe(t *topology.Topology) string {
	nodes := len(t.Clusters[0].Nodes)
	shape := textfmt.Count(len(t.Clusters), "cluster") + " of " + textfmt.Count(nodes, "node")
	for _, c := range t.Clusters {
		if len(c.Nodes) != nodes {
			shape = fmt.Sprintf("%d nodes in %d clusters", len(t.Nodes()), len(t.Clusters))
		}
	}
	text := fmt.Sprintf("%s, %s with a balance of %d", shape, items(t), t.InitialBalance)
	if n := len(t.Balances); n > 0 {
		text += fmt.Sprintf(", %d of them with another balance", n)
	}
	return text
}

// items returns the first and the last item, by name if all have one.
func items(t *topology.Topology) string {
	ranges := t.Items.Ranges
	first, last := ranges[0].First, ranges[len(ranges)-1].Last
	if int64(len(t.ItemNames)) == last-first+1 {
		if first == last {
			return "item " + t.ItemName(first)
		}
		return "items " + t.ItemName(first) + "–" + t.ItemName(last)
	}
	return fmt.Sprintf("items %d–%d", first, last)
}

// Inline returns the course as YAML in one line, as --course takes it.
func (c *Course) Inline() string {
	var fields []string
	add := func(name, value string) {
		if value != "" {
			fields = append(fields, name+": "+value)
		}
	}
	add("bank", c.Bank.inline())
	var sets []string
	for _, set := range slices.Sorted(maps.Keys(c.Topologies)) {
		sets = append(sets, fmt.Sprintf("%d: %s", set, c.Topologies[set].inline()))
	}
	if len(sets) > 0 {
		add("topologies", "{"+strings.Join(sets, ", ")+"}")
	}
	add("item_names", inlineNames(c.ItemNames))
	add("sets", c.Sets)
	if len(c.Columns) > 0 {
		add("columns", "["+strings.Join(c.Columns, ", ")+"]")
	}
	add("order", c.Order)
	add("semantics", c.Semantics)
	add("fault", c.Fault)
	if c.Sheet != "" {
		add("sheet", strconv.Quote(c.Sheet))
	}
	inlineRules(c.Rules, add)
	add("progress", c.Progress)
	return "{" + strings.Join(fields, ", ") + "}"
}

func (b Bank) inline() string {
	args := b.Args()
	var fields []string
	for i := 0; i < len(args); i += 2 {
		fields = append(fields, strings.ReplaceAll(strings.TrimPrefix(args[i], "--"), "-", "_")+": "+args[i+1])
	}
	if len(fields) == 0 {
		return ""
	}
	return "{" + strings.Join(fields, ", ") + "}"
}

// inlineNames returns consecutive names as a range, and others as a list.
func inlineNames(names []string) string {
	if len(names) == 0 {
		return ""
	}
	if text := names[0] + "-" + names[len(names)-1]; len(names) > 1 {
		if between, err := namesBetween(text); err == nil && slices.Equal(between, names) {
			return text
		}
	}
	return "[" + strings.Join(names, ", ") + "]"
}
