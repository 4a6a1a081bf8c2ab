package testset

import (
	"fmt"
	"path/filepath"
	"strings"

	"paxbank/internal/topology"
)

// Check checks a set against the topology it runs on. It reports unknown nodes, clusters
// and items, amounts that are not positive, and nodes that are listed twice. A set with
// warnings only can run.
//
// Check has to be called before the set runs, because it also resolves names: items get
// their numbers, and nodes their names in the topology, such as s1 for the n1 of Parse.
func (f *File) Check(set *Set, t *topology.Topology) []Error {
	diag := diagnostics{file: filepath.Base(f.Name)}
	checkLive(&diag, set, t)
	checkPrints(&diag, set, t)
	set.Contacts = checkNodes(&diag, set, contactList, set.Contacts, set.contactsAt, t)
	checker := commandChecker{&diag, newResolver(t), t, set.rolesUnder(t, nil)}
	order := sequence{diag: &diag}
	f.Each(set, func(c *Command) {
		checker.check(c)
		order.check(c)
	})
	set.on = t
	return sorted(append(diag.errors, diag.warnings...))
}

// commandChecker checks commands against a topology.
type commandChecker struct {
	diag  *diagnostics
	items *resolver
	t     *topology.Topology
	roles *Roles // at the start of the set; nil outside of one
}

// bad reports an error in a part of a command.
func (k *commandChecker) bad(c *Command, i int, why string) {
	k.diag.Error(c.part(i).place, "%s", c.Text+": "+why)
}

// item checks the item in part i and resolves its name.
func (k *commandChecker) item(c *Command, i int, number *int64) bool {
	known, why := k.items.resolve(c.part(i).name, number)
	if why != "" {
		k.bad(c, i, why)
	}
	return known
}

func (k *commandChecker) check(c *Command) {
	if c.Step != nil {
		k.step(c)
	}
	switch c.Kind {
	case Transfer:
		known := k.item(c, 0, &c.From)
		same := c.part(0).name == c.part(1).name && (c.part(0).name != "" || c.To == c.From)
		if same { // report an unknown item once
			c.To = c.From
		} else {
			known = k.item(c, 1, &c.To) && known
		}
		if same || known && c.To == c.From {
			k.diag.Warn(place{Line: c.Line, Column: c.Column}, "sender and receiver of %s are the same item; its outcome will be invalid", c.Text)
		}
		if c.Amount <= 0 {
			k.bad(c, 2, fmt.Sprintf("amount %d is not positive (amounts start at 1)", c.Amount))
		}
	case Read:
		k.item(c, 0, &c.Item)
	case Move:
		k.item(c, 0, &c.Item)
		k.cluster(c, 1)
	case Partition:
		k.partition(c)
	case Fail, Recover, Heal:
		id, ok := nodeName(c.Node, k.t)
		switch assumed := holders(c.Node, k.t, k.roles); {
		case c.Kind == Heal && c.Node == "":
		case len(assumed) == 1:
			c.Node, c.Role = assumed[0], true
		case !ok:
			k.bad(c, 0, unknownNode(c.Node, k.t))
		case id != c.Node:
			c.Text = strings.Replace(c.Text, "("+c.Node+")", "("+id+")", 1)
			c.Node = id
		}
	case LeaderFail:
		if c.Cluster != "" {
			k.cluster(c, 0)
		}
	}
}

// cluster checks the cluster in part i and resolves its name.
func (k *commandChecker) cluster(c *Command, i int) {
	id, ok := clusterName(c.Cluster, k.t)
	if !ok {
		k.bad(c, i, fmt.Sprintf("unknown cluster %s (clusters are %s)", c.Cluster, clusterList(k.t)))
		return
	}
	c.Cluster = id
}

// checkNodes checks a list of nodes and returns it with the names of the topology.
func checkNodes(diag *diagnostics, set *Set, what string, nodes []string, at []place, t *topology.Topology) []string {
	if nodes == nil {
		return nil
	}
	seen := map[string]bool{}
	ids := make([]string, len(nodes))
	for i, node := range nodes {
		where := place{Line: set.LiveLine, Column: set.LiveColumn}
		if i < len(at) {
			where = at[i]
		}
		id, ok := nodeName(node, t)
		switch {
		case !ok && noNodes.MatchString(node):
			diag.Error(where, "set %d: %q is not a node (%s)", set.Number, node, outageTip)
		case !ok:
			diag.Error(where, "set %d: unknown node %s in the %s (nodes are %s)", set.Number, node, what, namesOfNodes(t))
		case seen[id]:
			diag.Error(where, "set %d: node %s is twice in the %s (name it once)", set.Number, id, what)
		}
		seen[id], ids[i] = true, id
	}
	return ids
}

func clusterList(t *topology.Topology) string {
	return joinTexts(t.Clusters, ", ", func(c topology.Cluster) string { return c.ID })
}

// itemList formats the ranges of items, with adjacent ones merged.
func itemList(t *topology.Topology) string {
	var parts []string
	ranges := t.Items.Ranges
	for i := 0; i < len(ranges); {
		j := i
		for j+1 < len(ranges) && ranges[j+1].First == ranges[j].Last+1 {
			j++
		}
		parts = append(parts, fmt.Sprintf("%d to %d", ranges[i].First, ranges[j].Last))
		i = j + 1
	}
	return strings.Join(parts, ", ")
}

// CheckSets is Check for every set that has a topology, as on gives it. Every reader of a whole file goes
// through it. Errors are limited to MaxErrors.
func (f *File) CheckSets(on func(set int) *topology.Topology) (errs Errors, warnings []Error) {
	for i := range f.Sets {
		t := on(f.Sets[i].Number)
		if t == nil {
			continue
		}
		var wrong Errors
		for _, e := range f.Check(&f.Sets[i], t) {
			switch {
			case !e.Warning:
				wrong = append(wrong, e)
			case len(warnings) <= MaxWarnings:
				warnings = append(warnings, e)
			default: // the last one counts the rest
				last := &warnings[len(warnings)-1]
				last.More = max(last.More, 1) + max(e.More, 1)
			}
		}
		if len(wrong) > 0 {
			errs = Join(MaxErrors, errs, wrong)
		}
	}
	return errs, warnings
}
