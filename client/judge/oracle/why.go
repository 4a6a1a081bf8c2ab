package oracle

import (
	"fmt"
	"slices"
	"strings"

	"paxbank/client/input/faults"
	"paxbank/client/input/outcome"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/support/textfmt"
)

// Why explains the possible results of command i, for messages.
func (e *Expectation) Why(i int) string {
	f := &e.found[i]
	var parts []string
	for _, o := range e.Commands[i].Outcomes {
		if o == outcome.Unknown {
			continue
		}
		if why := e.reason(i, o, f); why != "" && !slices.Contains(parts, why) {
			parts = append(parts, why)
		}
	}
	_, single := e.Commands[i].Values.Single()
	if len(e.Commands[i].Outcomes) > 1 || slices.Contains(e.Commands[i].Outcomes, outcome.Value) && !single {
		return "several results are right, since " + e.whyOpen(i, f) + "; " + strings.Join(parts, "; ")
	}
	return strings.Join(parts, "; ")
}

// reason explains why command i may have outcome o.
func (e *Expectation) reason(i int, o outcome.Outcome, f *prediction) string {
	c := &e.set.Commands[i]
	switch o {
	case outcome.Invalid:
		switch {
		case f.cluster < 0 || f.other < 0 && c.From != c.To && c.Kind == testset.Transfer:
			return "it names an item that no cluster owns"
		case c.From == c.To:
			return "sender and receiver are the same item"
		}
		return "its amount is not positive"
	case outcome.Unavailable:
		if c.Level == testset.Eventual {
			return "no node of " + e.id(f.cluster) + " is live"
		}
		return e.whyNoQuorum(f.cluster, f.batch)
	case outcome.InsufficientFunds:
		if f.balanceRead {
			return fmt.Sprintf("item %d has %s at that point", c.From, f.values)
		}
	case outcome.Aborted:
		if f.other >= 0 && f.other != f.cluster && !e.alwaysQuorum(f.other, f.batch) {
			return e.whyNoQuorum(f.other, f.batch) + ", so two-phase commit undoes the transfer"
		}
		if f.cutOff {
			do := "do not"
			if len(e.Commands[i].Outcomes) > 1 {
				do = "may not"
			}
			return fmt.Sprintf("the leaders of %s and %s %s reach each other since line %d, so two-phase commit undoes the transfer", e.id(f.cluster), e.id(f.other), do, e.cutAt(f))
		}
		return "one of its items may be locked"
	case outcome.Committed:
		switch {
		case c.Kind == testset.Move && f.other == f.cluster:
			return fmt.Sprintf("item %d is in %s", c.Item, e.id(f.cluster))
		case c.Kind == testset.Move:
			return fmt.Sprintf("%s and %s have a majority", e.id(f.cluster), e.id(f.other))
		}
		if f.balanceRead && f.other == f.cluster {
			return fmt.Sprintf("item %d has %s, and %s has a majority", c.From, f.values, e.id(f.cluster))
		}
		if f.balanceRead {
			return fmt.Sprintf("item %d has %s, and %s and %s have a majority", c.From, f.values, e.id(f.cluster), e.id(f.other))
		}
	case outcome.Value:
		if c.Level == testset.Eventual {
			return fmt.Sprintf("live nodes of %s may hold %s", e.id(f.cluster), f.values)
		}
		return fmt.Sprintf("item %d has %s at that point", c.Item, f.values)
	}
	return ""
}

// whyOpen explains why command i has several possible results.
func (e *Expectation) whyOpen(i int, f *prediction) string {
	switch {
	case e.opt.Open[i]:
		return "it reached its deadline"
	case e.set.Commands[i].Level == testset.Eventual:
		return "any live node answers it, whatever it has applied"
	case e.set.Commands[i].Level == testset.Session && len(e.Commands[i].Outcomes) > 1:
		return "without a majority, only a node that has the client's transfers can answer it"
	case e.Commands[i].Outcomes[len(e.Commands[i].Outcomes)-1] == outcome.Invalid:
		return "any node may reject an invalid transfer"
	case f.cutOff || e.broken(f.cluster, f.batch) || e.broken(f.other, f.batch):
		return fmt.Sprintf("since line %d nodes reach different others, and it is not known who leads", e.cutAt(f))
	case f.cluster >= 0 && e.uncertainQuorum(f.cluster, f.batch) || f.other >= 0 && e.uncertainQuorum(f.other, f.batch):
		return "it is not known which nodes LF failed"
	case e.opt.Semantics == setting.Lenient:
		return "the lenient rules leave the result to the bank"
	case f.cluster >= 0 && e.scattered(i):
		return "it is not known where its items are"
	case e.opt.Order == setting.Free:
		return "other commands on the same items may take effect before or after this one"
	}
	return "an earlier command has several possible results"
}

// alwaysQuorum reports whether a cluster has a quorum in a batch in all variants.
func (e *Expectation) alwaysQuorum(cluster, batch int) bool {
	return !slices.ContainsFunc(e.clusters[cluster].variants, func(c variant) bool { return c.quorums[batch] != hasQuorum })
}

// LacksQuorum reports whether command i needs a cluster that had no quorum at that point, or
// may have had none. Nobody can then say in time what becomes of it.
func (e *Expectation) LacksQuorum(i int) bool {
	f := &e.found[i]
	if e.set.Commands[i].Level == testset.Eventual { // needs none
		return f.cluster >= 0 && e.deserted(f.cluster, f.batch)
	}
	return f.cutOff || f.cluster >= 0 && !e.alwaysQuorum(f.cluster, f.batch) || f.other >= 0 && !e.alwaysQuorum(f.other, f.batch)
}

// MayCommit reports whether a transfer may commit at its place in the set or later: the
// clusters of both items have, or may have, a quorum at the same time.
func (e *Expectation) MayCommit(i int) bool {
	f := &e.found[i]
	if f.cluster < 0 || f.other < 0 {
		return false // invalid
	}
	may := func(cluster, batch int) bool {
		return slices.ContainsFunc(e.clusters[cluster].variants, func(c variant) bool { return c.quorums[batch] != noQuorum })
	}
	for batch := f.batch; batch <= e.last; batch++ {
		if may(f.cluster, batch) && may(f.other, batch) {
			return true
		}
	}
	return false
}

// uncertainQuorum reports whether the quorum of a cluster in a batch depends on the
// nodes that LF failed.
func (e *Expectation) uncertainQuorum(cluster, batch int) bool {
	variants := e.clusters[cluster].variants
	return slices.ContainsFunc(variants, func(c variant) bool {
		return c.quorums[batch] != variants[0].quorums[batch] || c.quorums[batch] == maybeQuorum
	})
}

// broken reports whether links of a cluster are cut so that its nodes reach different others,
// and that leaves results open.
func (e *Expectation) broken(cluster, batch int) bool {
	return cluster >= 0 && e.clusters[cluster].downByBatch[batch].broken && e.uncertainQuorum(cluster, batch)
}

// cutAt returns the line since which links are cut that a command needs.
func (e *Expectation) cutAt(f *prediction) int {
	return e.clusters[f.cluster].downByBatch[f.batch].cutAt
}

func (e *Expectation) id(cluster int) string { return e.topology.Clusters[cluster].ID }

// whyNoQuorum explains that a cluster has no quorum in a batch, and which nodes are
// down.
func (e *Expectation) whyNoQuorum(cluster, batch int) string {
	d := e.clusters[cluster].downByBatch[batch]
	text := e.id(cluster) + " has no majority: "
	if nodes := len(e.topology.Clusters[cluster].Nodes); d.cutAt > 0 && len(d.nodes) < nodes-nodes/2 {
		if len(d.nodes) == 0 {
			return text + fmt.Sprintf("since line %d no node reaches a majority", d.cutAt)
		}
		text += fmt.Sprintf("links are cut since line %d, and ", d.cutAt)
	}
	if d.countOnly {
		return text + fmt.Sprintf("%d of its %d nodes are not live", len(d.nodes), len(e.topology.Clusters[cluster].Nodes))
	}
	return text + e.describeDown(cluster, d)
}

// describeDown names nodes and when they failed: "n4 was not live from the start, n5 and
// n6 failed at lines 5 and 6".
func (e *Expectation) describeDown(cluster int, d downNodes) string {
	var never, failed []int
	var lines []int
	for i, n := range d.nodes {
		if d.since[i] == 0 {
			never = append(never, n)
			continue
		}
		failed = append(failed, n)
		lines = append(lines, d.since[i])
	}
	var parts []string
	if len(never) > 0 {
		was := "was"
		if len(never) > 1 {
			was = "were"
		}
		parts = append(parts, e.names(cluster, never)+" "+was+" not live from the start")
	}
	if len(failed) > 0 {
		at := "at line "
		if len(slices.Compact(slices.Clone(lines))) > 1 {
			at = "at lines "
		} else {
			lines = lines[:1]
		}
		parts = append(parts, e.names(cluster, failed)+" failed "+at+textfmt.And(lines))
	}
	return strings.Join(parts, ", ")
}

// WhyBalance explains the result of Balance for a node.
func (e *Expectation) WhyBalance(node string) string {
	at, cluster, ok := e.node(node)
	if !ok {
		return ""
	}
	l := e.clusters[cluster]
	w := l.scenarios[0]
	same := !slices.ContainsFunc(l.scenarios, func(o *scenario) bool {
		return o.imprecise || o.live[at] != w.live[at] || o.since[at] != w.since[at] || l.quorum(o) != l.quorum(w)
	})
	view := l.look(w)
	switch {
	case !same || w.imprecise:
		return "it is not known which nodes LF failed, so it may have failed earlier or not at all"
	case w.live[at] && len(view.Hubs) > 0 && view.Roles[at] == faults.Apart:
		return fmt.Sprintf("%s is cut off from the majority of %s since line %d and keeps its state", node, e.id(cluster), l.cutAt)
	case w.live[at] && len(view.Hubs) > 0 && (view.Roles[at] == faults.Near || !view.Whole && l.quorum(w) != hasQuorum):
		return fmt.Sprintf("since line %d %s reaches only some nodes of %s, so it may lack what was committed since", l.cutAt, node, e.id(cluster))
	case w.live[at] && l.quorum(w) == hasQuorum && w.state[at].late:
		return fmt.Sprintf("%s came back, and %s has committed nothing since, so it may have what it had before", node, e.id(cluster))
	case w.live[at] && l.quorum(w) == hasQuorum:
		return fmt.Sprintf("%s is live and %s has a majority, so it has applied everything", node, e.id(cluster))
	case w.live[at]:
		return fmt.Sprintf("%s, so %s keeps its earlier state", e.whyNoQuorum(cluster, e.last), node)
	case w.since[at] > 0:
		return fmt.Sprintf("%s failed at line %d and keeps its state", node, w.since[at])
	case e.opt.Kept:
		return fmt.Sprintf("%s is not live in this set and keeps its state", node)
	}
	return fmt.Sprintf("%s was never live and has its initial state", node)
}

// Live reports whether a node is live at the end of the set. certain is false if that
// depends on the nodes that LF failed.
func (e *Expectation) Live(node string) (live, certain bool) {
	at, cluster, ok := e.node(node)
	if !ok {
		return false, false
	}
	scenarios := e.clusters[cluster].scenarios
	for _, w := range scenarios {
		if w.imprecise || w.live[at] != scenarios[0].live[at] {
			return false, false
		}
	}
	return scenarios[0].live[at], true
}

// Behind reports whether a live node may lack at the end what its cluster has committed,
// because links are cut or it is Late.
func (e *Expectation) Behind(node string) bool {
	at, cluster, ok := e.node(node)
	if !ok || e.clusters[cluster].cuts.None() {
		return e.Late(node)
	}
	l := e.clusters[cluster]
	return slices.ContainsFunc(l.scenarios, func(w *scenario) bool {
		return w.live[at] && (l.quorum(w) != hasQuorum || l.look(w).Roles[at] != faults.Member)
	})
}

// Lines returns the lines of the transfers that name an item, in file order.
func (e *Expectation) Lines(item int64) []int {
	if e.lines == nil {
		e.lines = map[int64][]int{}
		for i := range e.set.Commands {
			if c := &e.set.Commands[i]; c.Kind == testset.Transfer {
				e.lines[c.From] = append(e.lines[c.From], c.Line)
				if c.To != c.From {
					e.lines[c.To] = append(e.lines[c.To], c.Line)
				}
			}
		}
	}
	return slices.Clone(e.lines[item])
}

// names lists nodes of a cluster by position.
func (e *Expectation) names(cluster int, at []int) string {
	names := make([]string, len(at))
	for i, n := range at {
		names[i] = e.topology.Clusters[cluster].Nodes[n].ID
	}
	return textfmt.And(names)
}
