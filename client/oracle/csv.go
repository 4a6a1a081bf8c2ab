package oracle

import (
	"encoding/csv"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/outcome"
	"paxbank/client/testset"
	"paxbank/internal/topology"
)

// manyCommands is the number of transfers above which a common outcome is written as one
// row for all transfers.
const manyCommands = 200

// CSV returns the prediction as rows of an expected file, which testset.ParseExpected
// reads. header adds a header row. Several possible results are written as alternatives,
// and commands with any result have no row. Every row is worth one point.
//
// A balance without a node applies to all live nodes of a cluster with a quorum that are
// not cut off. All other nodes have rows of their own.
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
	texts := map[string]int{}
	for i := range e.set.Commands {
		texts[e.set.Commands[i].Text]++
	}
	for i := range e.set.Commands {
		c, x := &e.set.Commands[i], &e.Commands[i]
		if c.Marker() || all && c.Kind == testset.Transfer || slices.Contains(x.Outcomes, outcome.Unknown) {
			continue
		}
		target := c.Text
		if texts[target] > 1 {
			target = "line:" + strconv.Itoa(c.Line)
		}
		if must, ok := x.Must(); ok && must == outcome.Value {
			row(testset.CheckValue, target, x.Values.condition())
			continue
		}
		row(testset.CheckOutcome, target, join(x.Outcomes, "|", "|"))
	}
	for _, item := range e.Items() {
		e.balances(item, row)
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

// balances writes the rows of one item.
func (e *Expectation) balances(item int64, row func(check, target, expected string)) {
	name := strconv.FormatInt(item, 10)
	places := e.owners.AtEnd(item)
	if len(places) > 1 {
		if v, ok := e.anywhere(item); ok {
			row(testset.CheckBalance, name, v.condition())
		}
		return
	}
	cluster := places[0]
	nodes, quorum := e.topology.Clusters[cluster].Nodes, e.alwaysQuorum(cluster, e.last)
	current := func(n topology.Node) bool {
		live, certain := e.Live(n.ID)
		_, known := e.Balance(n.ID, item)
		return quorum && live && certain && known && !e.Behind(n.ID)
	}
	if at := slices.IndexFunc(nodes, current); at >= 0 {
		v, _ := e.Balance(nodes[at].ID, item)
		row(testset.CheckBalance, name, v.condition())
	}
	for _, n := range nodes {
		if v, known := e.Balance(n.ID, item); known && !current(n) {
			row(testset.CheckBalance, name+"@"+n.ID, v.condition())
		}
	}
}
