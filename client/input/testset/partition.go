package testset

import (
	"fmt"
	"slices"
	"strings"

	"paxbank/internal/topology"
)

// Signs between the groups of a partition.
const (
	bothWays = "|" // neither group can call the other
	oneWay   = ">" // the first group cannot call the second
)

// everyOther stands for the nodes that no other group of the partition names.
const everyOther = "*"

// MaxPartitioned is the largest bank whose links can be cut: there are two for every pair of
// nodes.
const MaxPartitioned = 50

const partitionTip = "write P(n1 | n2, n3) to separate n1 from n2 and n3, or P(n1 > n2) if only n1 cannot call n2"

// partition parses the groups of P(n1 | n2, n3) and P(n1 > n2). Their names are resolved by
// File.Check.
func (r *commandReader) partition(p, arg piece) []Command {
	sign := bothWays
	if strings.Contains(arg.text, oneWay) {
		sign = oneWay
	}
	groups := arg.split(sign)
	switch {
	case sign == oneWay && strings.Contains(arg.text, bothWays):
		r.bad(arg.offset+strings.Index(arg.text, bothWays), "%q has both | and > (write two commands)", p.text)
		return nil
	case sign == oneWay && len(groups) > 2:
		r.bad(groups[2].offset-1, "%q has more than one > (write a command for each)", p.text)
		return nil
	case arg.text == "":
		r.bad(p.offset, "%q names no nodes (%s)", p.text, partitionTip)
		return nil
	case len(groups) == 1:
		r.bad(arg.offset, "%q has only one group of nodes (%s)", p.text, partitionTip)
		return nil
	}
	c, before := Command{Kind: Partition, OneWay: sign == oneWay}, r.diag.wrong
	for _, g := range groups {
		var names []part
		for _, one := range g.split(",;") {
			one = one.unquote()
			name, good := canonicalMember(one.text)
			switch {
			case g.text == "":
				r.bad(g.offset, "a group of %q is empty (%s)", p.text, partitionTip)
			case one.text == "":
				r.bad(one.offset, "a node is missing in %q (%s)", p.text, partitionTip)
			case !good:
				r.bad(one.offset, "%q is not a node (%s)", one.text, partitionTip)
			}
			names = append(names, part{name, r.at(one.offset)})
		}
		c.addMembers(names)
	}
	if r.diag.wrong > before {
		return nil
	}
	c.Text = partitionText(c.members(), c.OneWay)
	return []Command{c}
}

// canonicalMember is canonicalNode for a member of a group, which may also be a cluster or *.
func canonicalMember(s string) (string, bool) {
	if s == everyOther {
		return s, true
	}
	if s != "" && strings.IndexByte("cC", s[0]) >= 0 {
		return canonicalCluster(s)
	}
	return canonicalNode(s)
}

func partitionText(groups [][]part, one bool) string {
	sign := bothWays
	if one {
		sign = oneWay
	}
	members := func(g []part) string { return joinTexts(g, ", ", func(p part) string { return p.name }) }
	return "P(" + joinTexts(groups, " "+sign+" ", members) + ")"
}

// heal parses H and H(n1).
func (r *commandReader) heal(p, arg piece) []Command {
	if arg.text == "" {
		return []Command{{Kind: Heal, Text: "H", written: writtenAs(part{place: r.at(arg.offset)})}}
	}
	return r.each(Heal, "H", p, arg)
}

// partition checks a partition and fills in its groups.
func (k *commandChecker) partition(c *Command) {
	if c.members() == nil { // not from a file
		return
	}
	if n := len(k.t.Nodes()); n > MaxPartitioned {
		k.diag.Error(place{Line: c.Line, Column: c.Column}, "%s: the links of a bank can be cut if it has up to %d nodes, and this one has %d", c.Text, MaxPartitioned, n)
		return
	}
	c.Groups = make([][]string, len(c.members()))
	group := map[string]int{} // node → its group
	rest := -1                // the group with *
	byName := false
	before := k.diag.wrong
	bad := func(p part, format string, args ...any) {
		k.diag.Error(p.place, "%s", c.Text+": "+fmt.Sprintf(format, args...))
	}
	for g := range c.members() {
		for i := range c.members()[g] {
			p := &c.members()[g][i]
			if p.name == everyOther {
				if rest >= 0 {
					bad(*p, "* stands for all other nodes, so it can be written once")
				}
				rest = g
				continue
			}
			nodes, ofRole := k.member(p), holders(p.name, k.t, k.roles)
			byName = byName || slices.Contains(nodes, p.name)
			if len(ofRole) > 0 {
				nodes, c.Role = ofRole, true
			}
			if byName && c.ByRole() {
				bad(*p, "a role may turn out to be a node that is named too (use only roles, clusters and *)")
			}
			if nodes == nil {
				bad(*p, "unknown node or cluster %s (nodes are %s; clusters are %s)", p.name, namesOfNodes(k.t), clusterList(k.t))
			}
			for _, id := range nodes {
				if other, twice := group[id]; !twice {
					group[id] = g
					c.Groups[g] = append(c.Groups[g], id)
				} else if other != g {
					bad(*p, "node %s is in two groups", id)
				}
			}
		}
	}
	if rest >= 0 && k.diag.wrong == before {
		for _, n := range k.t.Nodes() {
			if _, named := group[n.ID]; !named {
				c.Groups[rest] = append(c.Groups[rest], n.ID)
			}
		}
		if len(c.Groups[rest]) == 0 {
			i := slices.IndexFunc(c.members()[rest], func(p part) bool { return p.name == everyOther })
			bad(c.members()[rest][i], "no node is left for *")
		}
	}
	c.Text = partitionText(c.members(), c.OneWay)
}

// member returns the nodes that a name stands for, and replaces the name of a node by that in
// the topology.
func (k *commandChecker) member(p *part) []string {
	if id, ok := nodeName(p.name, k.t); ok {
		p.name = id
		return []string{id}
	}
	id, _ := clusterName(p.name, k.t)
	i := k.t.ClusterIndex(id)
	if i < 0 {
		return nil
	}
	return topology.IDs(k.t.Clusters[i].Nodes)
}
