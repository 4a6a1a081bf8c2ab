package judge

import (
	"slices"

	"paxbank/client/outcome"
	"paxbank/client/owners"
	"paxbank/client/partition"
	"paxbank/client/record"
	"paxbank/client/testset"
	"paxbank/internal/topology"
)

// index answers the questions about a record that checks and causes share. It decides nothing.
//
// Commands are numbered by their position in the set, and calls by theirs in the record. A fault
// command has no call.
type index struct {
	set    *record.Set
	top    *topology.Topology
	owners *owners.Map // which cluster has an item when

	command []int          // by call, also for calls that were never made
	call    []*record.Call // by command; nil if it has none
	batch   []int          // by command, from 1. A fault command ends its batch

	clusterOf map[string]int   // by node
	nodes     [][]*record.Node // by cluster, in topology order
	cuts      partition.Cuts   // the links that do not work at the end
	cutOff    []string         // the live nodes that their majority does not reach at the end
}

func newIndex(set *record.Set) *index {
	commands := set.Set.Commands
	x := &index{set: set, top: set.Topology, owners: set.Owners(), call: make([]*record.Call, len(commands)), batch: make([]int, len(commands)),
		clusterOf: map[string]int{}, nodes: make([][]*record.Node, len(set.Topology.Clusters)), cutOff: partition.Behind(set.Topology, commands, set.LiveAtEnd)}
	x.command = make([]int, 0, len(commands))
	batch := 1
	for i := range commands {
		x.batch[i], x.cuts = batch, x.cuts.After(&commands[i])
		if commands[i].Marker() {
			batch++
			continue
		}
		if next := len(x.command); next < len(set.Calls) {
			x.call[i] = &set.Calls[next]
		}
		x.command = append(x.command, i)
	}
	for c := range x.top.Clusters {
		for _, n := range x.top.Clusters[c].Nodes {
			x.clusterOf[n.ID] = c
		}
	}
	for i := range set.Nodes {
		if c, ok := x.clusterOf[set.Nodes[i].ID]; ok {
			x.nodes[c] = append(x.nodes[c], &set.Nodes[i])
		}
	}
	return x
}

// batchOf returns the batch of a call.
func (x *index) batchOf(call int) int { return x.batch[x.command[call]] }

// commandOnLine returns the position of the first command on a line of the test set, or -1.
func (x *index) commandOnLine(line int) int {
	return slices.IndexFunc(x.set.Set.Commands, func(c testset.Command) bool { return c.Line == line })
}

// callOf returns the position of the transfer that a violation names, or -1.
func (x *index) callOf(v *outcome.Violation) int {
	q := request{v.Client, v.Timestamp}
	if q == (request{}) {
		return -1
	}
	return slices.IndexFunc(x.set.Calls, func(c record.Call) bool { return c.Kind != "read" && requestOf(&c) == q })
}

// callsOn returns the transfers from a position on that name one of the items.
func (x *index) callsOn(items []int64, from int) (calls []int) {
	for i := from; i < len(x.set.Calls); i++ {
		c := &x.set.Calls[i]
		if c.Kind == "read" {
			continue
		}
		_, a := slices.BinarySearch(items, c.Command.From)
		_, b := slices.BinarySearch(items, c.Command.To)
		if a || b {
			calls = append(calls, i)
		}
	}
	return calls
}

// timedOut reports whether a call ended because of its deadline or a slow election, or never ended. Its
// outcome is then not a decision of the bank.
func (x *index) timedOut(c *record.Call) bool {
	switch {
	case !c.Outcome.Definite() || c.Resolved || c.Disturbed:
		return true
	case c.Outcome.Refused():
		// The node measures the deadline from the arrival of the request and answers a
		// little early.
		return x.set.Deadline > 0 && c.Latency() >= x.set.Deadline*9/10
	}
	return false
}

// cluster returns the cluster that has an item at the end of the set.
func (x *index) cluster(item int64) (int, bool) { return x.owners.End(item) }

// clusterAt returns the cluster that had an item when a call was made.
func (x *index) clusterAt(item int64, call int) (int, bool) {
	if call >= len(x.command) {
		return x.cluster(item) // a call without a command
	}
	return x.owners.At(item, x.command[call])
}

// node returns what a node reported at the end, or nil.
func (x *index) node(id string) *record.Node {
	if i := slices.IndexFunc(x.set.Nodes, func(n record.Node) bool { return n.ID == id }); i >= 0 {
		return &x.set.Nodes[i]
	}
	return nil
}

// nodesWhere returns the nodes whose state at the end meets a condition.
func (x *index) nodesWhere(meets func(*record.Node) bool) (ids []string) {
	for i := range x.set.Nodes {
		if n := &x.set.Nodes[i]; meets(n) {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

// reached reports whether a node is live at the end, and not cut off from its majority.
func (x *index) reached(id string) bool {
	return slices.Contains(x.set.LiveAtEnd, id) && !slices.Contains(x.cutOff, id)
}

// usable reports whether the complete state of a node is known.
func usable(n *record.Node) bool { return n.Complete() }

// balance returns the balance of an item on a node. Nodes list modified items only; all
// others have their initial balance.
func (x *index) balance(n *record.Node, item int64) int64 { return x.set.BalanceIn(n.Balances, item) }

// course reports whether the set has the semantics of courses.
func (x *index) course() bool { return x.set.Semantics == record.SemanticsCourse }

// names reports whether a command names an item.
func names(c *testset.Command, item int64) bool { return slices.Contains(c.Items(), item) }

// request identifies a transfer.
type request struct {
	client    outcome.ClientID
	timestamp uint64
}

func requestOf(c *record.Call) request { return request{c.ClientID, c.Timestamp} }
