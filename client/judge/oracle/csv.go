package oracle

import (
	"encoding/csv"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/support/textfmt"
)

// manyCommands is the number of transfers above which a common outcome is written as one
// row for all transfers.
const manyCommands = 200

// CSV returns the prediction as rows of an expected file, which testset.ParseExpected
// reads. header adds a header row. Several possible results are written as alternatives,
// and commands with any result have no row. Every row is worth one point.
//
// A balance without a node applies to all live nodes of a cluster with a quorum that are
// not cut off. All other nodes have rows of their own, by their role if the set names roles.
func (e *Expectation) CSV(header bool) string {
	var out strings.Builder
	w := csv.NewWriter(&out) // into memory: it cannot fail
	row := func(check, target, expected string) {
		_ = w.Write([]string{strconv.Itoa(e.set.Number), check, target, expected, "1"})
	}
	if header {
		_ = w.Write([]string{"Set Number", "Check", "Target", "Expected", "Points"})
	}
	same, all := e.commonOutcome()
	if all {
		row(testset.CheckOutcome, "*", string(same))
	}
	targets := e.set.Targets()
	for i := range e.set.Commands {
		c, x := &e.set.Commands[i], &e.Commands[i]
		if c.Marker() || all && c.Kind == testset.Transfer || slices.Contains(x.Outcomes, outcome.Unknown) {
			continue
		}
		target := targets[i]
		if must, ok := x.Must(); ok && must == outcome.Value {
			row(testset.CheckValue, target, x.Values.Condition())
			continue
		}
		row(testset.CheckOutcome, target, textfmt.Join(x.Outcomes, "|", "|"))
	}
	names := map[string]string{}
	for _, n := range e.topology.Nodes() {
		names[n.ID] = e.nameOf(n.ID)
	}
	for _, item := range e.Items() {
		e.balances(item, names, row)
	}
	w.Flush()
	return out.String()
}

// commonOutcome returns the outcome that all transfers must have, and whether there are
// enough of them to write it as one row.
func (e *Expectation) commonOutcome() (outcome.Outcome, bool) {
	n := 0
	var same outcome.Outcome
	for i := range e.set.Commands {
		if e.set.Commands[i].Kind != testset.Transfer {
			continue
		}
		must, ok := e.Commands[i].Must()
		if !ok || n > 0 && must != same {
			return "", false
		}
		same = must
		n++
	}
	return same, n > manyCommands
}

// balances writes the rows of one item. names are those of the nodes in rows.
func (e *Expectation) balances(item int64, names map[string]string, row func(check, target, expected string)) {
	target := strconv.FormatInt(item, 10)
	v, hasCurrent := e.underAllLeaders(func(e *Expectation) (Values, bool) { return e.onCurrentNodes(item) })
	if hasCurrent {
		row(testset.CheckBalance, target, v.Condition())
	}
	cluster := e.owners.AtEnd(item)[0]
	for _, n := range e.topology.Clusters[cluster].Nodes {
		covered := hasCurrent
		v, known := e.underAllLeaders(func(e *Expectation) (Values, bool) {
			node := e.set.NodeNamed(names[n.ID], e.topology, e.opt.Leaders)
			covered = covered && e.current(node)
			v, known := e.Balance(node, item)
			return v, known && e.owners.AtEnd(item)[0] == cluster
		})
		if known && !covered {
			row(testset.CheckBalance, target+"@"+names[n.ID], v.Condition())
		}
	}
}

// onCurrentNodes returns the balances of an item on the nodes that must have all entries, if there are any.
func (e *Expectation) onCurrentNodes(item int64) (Values, bool) {
	places := e.owners.AtEnd(item)
	if len(places) > 1 {
		return e.anywhere(item)
	}
	for _, n := range e.topology.Clusters[places[0]].Nodes {
		if v, known := e.Balance(n.ID, item); known && e.current(n.ID) {
			return v, true
		}
	}
	return Values{}, false
}

// current reports whether a node must have all entries of its cluster at the end.
func (e *Expectation) current(node string) bool {
	_, cluster, _ := e.node(node)
	live, certain := e.Live(node)
	return live && certain && e.alwaysQuorum(cluster, e.last) && !e.Behind(node)
}
