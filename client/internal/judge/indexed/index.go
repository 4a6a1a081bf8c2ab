package indexed

import (
	"slices"

	"paxbank/client/internal/reading/faults"
	"paxbank/client/outcome"
	"paxbank/client/owners"
	"paxbank/client/partition"
	"paxbank/client/record"
	"paxbank/client/testset"
	"paxbank/internal/topology"
)

// Index answers the questions about a record that checks and causes share. It decides nothing.
//
// Commands are numbered by their position in the set, and calls by theirs in the record. A fault
// command has no call.
type Index struct {
	Set    *record.Set
	Top    *topology.Topology
	Owners *owners.Map // which cluster has an item when

	Command []int          // by call, also for calls that were never made
	Call    []*record.Call // by command; nil if it has none
	Batch   []int          // by command, from 1. A fault command ends its batch

	ClusterOf map[string]int   // by node
	Nodes     [][]*record.Node // by cluster, in topology order
	Cuts      partition.Cuts   // the links that do not work at the end
	CutOff    []string         // the live nodes that their majority does not reach at the end
}

// New indexes a record.
func New(set *record.Set) *Index {
	commands := set.Set.Commands
	x := &Index{Set: set, Top: set.Topology, Owners: set.Owners(), Call: make([]*record.Call, len(commands)), Batch: make([]int, len(commands)),
		ClusterOf: map[string]int{}, Nodes: make([][]*record.Node, len(set.Topology.Clusters))}
	x.Command = make([]int, 0, len(commands))
	batch := 1
	for i := range commands {
		x.Batch[i] = batch
		if commands[i].Marker() {
			x.Cuts = faults.CutsAfter(x.Cuts, &commands[i])
			batch++
			continue
		}
		if next := len(x.Command); next < len(set.Calls) {
			x.Call[i] = &set.Calls[next]
		}
		x.Command = append(x.Command, i)
	}
	if x.Course() {
		x.Cuts = x.Cuts.Lenient()
	}
	x.CutOff = x.Cuts.Behind(x.Top, set.LiveAtEnd)
	for c := range x.Top.Clusters {
		for _, n := range x.Top.Clusters[c].Nodes {
			x.ClusterOf[n.ID] = c
		}
	}
	for i := range set.Nodes {
		if c, ok := x.ClusterOf[set.Nodes[i].ID]; ok {
			x.Nodes[c] = append(x.Nodes[c], &set.Nodes[i])
		}
	}
	return x
}

// BatchOf returns the batch of a call.
func (x *Index) BatchOf(call int) int { return x.Batch[x.Command[call]] }

// CommandOnLine returns the position of the first command on a line of the test set, or -1.
func (x *Index) CommandOnLine(line int) int {
	return slices.IndexFunc(x.Set.Set.Commands, func(c testset.Command) bool { return c.Line == line })
}

// CallOf returns the position of the transfer that a violation names, or -1.
func (x *Index) CallOf(v *outcome.Violation) int {
	q := Request{Client: v.Client, Timestamp: v.Timestamp}
	if q == (Request{}) {
		return -1
	}
	return slices.IndexFunc(x.Set.Calls, func(c record.Call) bool { return c.Kind != "read" && RequestOf(&c) == q })
}

// CallsOn returns the transfers from a position on that name one of the items.
func (x *Index) CallsOn(items []int64, from int) (calls []int) {
	for i := from; i < len(x.Set.Calls); i++ {
		c := &x.Set.Calls[i]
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

// TimedOut reports whether a call ended because of its deadline or a slow election, or never ended. Its
// outcome is then not a decision of the bank.
func (x *Index) TimedOut(c *record.Call) bool {
	switch {
	case !c.Outcome.Definite() || c.Resolved || c.Disturbed:
		return true
	case c.Outcome.Refused():
		// The node measures the deadline from the arrival of the request and answers a
		// little early.
		return x.Set.Deadline > 0 && c.Latency() >= x.Set.Deadline*9/10
	}
	return false
}

// Cluster returns the cluster that has an item at the end of the set.
func (x *Index) Cluster(item int64) (int, bool) { return x.Owners.End(item) }

// ClusterAt returns the cluster that had an item when a call was made.
func (x *Index) ClusterAt(item int64, call int) (int, bool) {
	if call >= len(x.Command) {
		return x.Cluster(item) // a call without a command
	}
	return x.Owners.At(item, x.Command[call])
}

// Node returns what a node reported at the end, or nil.
func (x *Index) Node(id string) *record.Node {
	if i := slices.IndexFunc(x.Set.Nodes, func(n record.Node) bool { return n.ID == id }); i >= 0 {
		return &x.Set.Nodes[i]
	}
	return nil
}

// NodesWhere returns the nodes whose state at the end meets a condition.
func (x *Index) NodesWhere(meets func(*record.Node) bool) (ids []string) {
	for i := range x.Set.Nodes {
		if n := &x.Set.Nodes[i]; meets(n) {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

// Reached reports whether a node is live at the end, and not cut off from its majority.
func (x *Index) Reached(id string) bool {
	return slices.Contains(x.Set.LiveAtEnd, id) && !slices.Contains(x.CutOff, id)
}

// Usable reports whether the complete state of a node is known.
func Usable(n *record.Node) bool { return n.Complete() }

// Balance returns the balance of an item on a node. Nodes list modified items only; all
// others have their initial balance.
func (x *Index) Balance(n *record.Node, item int64) int64 { return x.Set.BalanceIn(n.Balances, item) }

// Course reports whether the set has the semantics of courses.
func (x *Index) Course() bool { return x.Set.Semantics == record.SemanticsCourse }

// Names reports whether a command names an item.
func Names(c *testset.Command, item int64) bool { return slices.Contains(c.Items(), item) }

// Request identifies a transfer.
type Request struct {
	Client    outcome.ClientID
	Timestamp uint64
}

// RequestOf returns the identity of a call.
func RequestOf(c *record.Call) Request { return Request{Client: c.ClientID, Timestamp: c.Timestamp} }

// LockAborts reports whether the rules of a set let a transfer be aborted at a lock.
func LockAborts(set *record.Set) bool {
	return set.Semantics == record.SemanticsCourse && !set.Rules.NoLockAborts
}
