package diff

import (
	"slices"
	"strconv"
	"strings"

	"paxbank/internal/topology"
)

// location describes what a difference is about. It is used to find differences with the
// same cause.
type location struct {
	line  int     // of the command; 0 for none
	items []int64 // the items concerned
	// named are further lines that the check refers to, and cluster is the cluster whose
	// total differs.
	named   []int
	cluster string
	// total: the total of the whole bank differs.
	total bool
	// transfer: the difference is about a transfer, so it may affect both of its items.
	transfer bool
}

// cause has what several differences have in common.
type cause struct {
	class    Class
	bug      string
	lines    map[int]bool
	items    map[int64]bool
	clusters map[string]bool
}

// group assigns a cause to each difference, numbered from 1 in order of appearance.
// Differences have the same cause if they are bugs of the same side and refer to the
// same command or item: a transfer with a wrong outcome, the balances and reads of its
// items, and the missing money. Only transfers with wrong outcomes extend a cause to
// further items. Amounts are fixed, so a transfer with the same outcome on both sides
// cannot.
//
// Two bugs that affect the same item count as one cause. The number of causes may
// therefore be too low, but the first difference of each is still the right place to
// start.
func (c *comparison) group() {
	t := c.a.set.Topology
	var causes []*cause
	for i := range c.out {
		d, p := &c.out[i], &c.locations[i]
		at := slices.IndexFunc(causes, func(k *cause) bool { return k.class == d.Class && k.bug == d.Bug && k.explains(p) })
		if at < 0 {
			at = len(causes)
			causes = append(causes, &cause{d.Class, d.Bug, map[int]bool{}, map[int64]bool{}, map[string]bool{}})
			causes[at].add(p, t)
		} else if p.transfer {
			causes[at].add(p, t)
		}
		if p.line > 0 {
			causes[at].lines[p.line] = true
		}
		d.Cause = at + 1
	}
}

// add adds the items of a location to the cause.
func (k *cause) add(p *location, t *topology.Topology) {
	for _, item := range p.items {
		k.items[item] = true
		if at, ok := t.Items.Cluster(item); ok {
			k.clusters[t.Clusters[at].ID] = true
		}
	}
}

func (k *cause) explains(p *location) bool {
	return k.lines[p.line] || slices.ContainsFunc(p.named, func(line int) bool { return k.lines[line] }) ||
		slices.ContainsFunc(p.items, func(item int64) bool { return k.items[item] }) ||
		k.clusters[p.cluster] || p.total && len(k.items) > 0
}

// Groups returns the differences by cause, in the order of the causes. The first
// difference of each group appeared first.
func Groups(list []Difference) [][]*Difference {
	var out [][]*Difference
	for i := range list {
		d := &list[i]
		for len(out) < d.Cause {
			out = append(out, nil)
		}
		out[d.Cause-1] = append(out[d.Cause-1], d)
	}
	return out
}

// locationOf derives the location of a check from its name and target.
func locationOf(n name, t *topology.Topology, named []int) location {
	p := location{named: named, total: n.check == "money" && n.target == "total"}
	if slices.ContainsFunc(t.Clusters, func(c topology.Cluster) bool { return c.ID == n.target }) {
		p.cluster = n.target
	}
	text, _, _ := strings.Cut(n.target, "@")
	if line, ok := strings.CutPrefix(text, "line:"); ok {
		p.line, _ = strconv.Atoi(line) // 0 if it is not a number
	}
	if item, err := strconv.ParseInt(text, 10, 64); err == nil {
		p.items = []int64{item}
	}
	return p
}
