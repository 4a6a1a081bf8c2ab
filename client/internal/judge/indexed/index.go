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
	Set      *record.Set
	Topology *topology.Topology
	Owners   *owners.Map // which cluster has an item when

	CommandOfCall  []int          // by call, also for calls that were never made
	CallOfCommand  []*record.Call // by command; nil if it has none
	BatchOfCommand []int          // by command, from 1. A fault command ends its batch

	ClusterOfNode  map[string]int   // by node
	NodesOfCluster [][]*record.Node // by cluster, in topology order
	Cuts           partition.Cuts   // the links that do not work at the end
	CutOff         []string         // the live nodes that their majority does not reach at the end
}

// New indexes a record.
func New(set *record.Set) *Index {
	commands := set.Set.Commands
	x := &Index{Set: set, Topology: set.Topology, Owners: set.Owners(), CallOfCommand: make([]*record.Call, len(commands)), BatchOfCommand: make([]int, len(commands)),
		ClusterOfNode: map[string]int{}, NodesOfCluster: make([][]*record.Node, len(set.Topology.Clusters))}
	x.CommandOfCall = make([]int, 0, len(commands))
	batch := 1
	for i := range commands {
		x.BatchOfCommand[i] = batch
		if commands[i].Marker() {
			x.Cuts = faults.CutsAfter(x.Cuts, &commands[i])
			batch++
			continue
		}
		if next := len(x.CommandOfCall); next < len(set.Calls) {
			x.CallOfCommand[i] = &set.Calls[next]
		}
		x.CommandOfCall = append(x.CommandOfCall, i)
	}
	if x.Lenient() {
		x.Cuts = x.Cuts.Lenient()
	}
	x.CutOff = x.Cuts.Behind(x.Topology, set.LiveAtEnd)
	for c := range x.Topology.Clusters {
		for _, n := range x.Topology.Clusters[c].Nodes {
			x.ClusterOfNode[n.ID] = c
		}
	}
	for i := range set.Nodes {
		if c, ok := x.ClusterOfNode[set.Nodes[i].ID]; ok {
			x.NodesOfCluster[c] = append(x.NodesOfCluster[c], &set.Nodes[i])
		}
	}
	return x
}

// BatchOfCall returns the batch of a call.
func (x *Index) BatchOfCall(call int) int { return x.BatchOfCommand[x.CommandOfCall[call]] }

// CommandOnLine returns the position of the first command on a line of the test set, or -1.
func (x *Index) CommandOnLine(line int) int {
	return slices.IndexFunc(x.Set.Set.Commands, func(c testset.Command) bool { return c.Line == line })
}

// CallOfViolation returns the position of the transfer that a violation names, or -1.
func (x *Index) CallOfViolation(v *outcome.Violation) int {
	q := Request{Client: v.Client, Timestamp: v.Timestamp}
	if q == (Request{}) {
		return -1
	}
	return slices.IndexFunc(x.Set.Calls, func(c record.Call) bool { return c.Kind != "read" && RequestOf(&c) == q })
}

// TransfersOf returns the transfers from a position on that name one of the items.
func (x *Index) TransfersOf(items []int64, from int) (calls []int) {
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

// OwnerAtEnd returns the cluster that has an item at the end of the set.
func (x *Index) OwnerAtEnd(item int64) (int, bool) { return x.Owners.End(item) }

// OwnerAtCall returns the cluster that had an item when a call was made.
func (x *Index) OwnerAtCall(item int64, call int) (int, bool) {
	if call >= len(x.CommandOfCall) {
		return x.OwnerAtEnd(item) // a call without a command
	}
	return x.Owners.At(item, x.CommandOfCall[call])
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

// LiveAndConnected reports whether a node is live at the end, and not cut off from its majority.
func (x *Index) LiveAndConnected(id string) bool {
	return slices.Contains(x.Set.LiveAtEnd, id) && !slices.Contains(x.CutOff, id)
}

// Balance returns the balance of an item on a node. Nodes list modified items only; all
// others have their initial balance.
func (x *Index) Balance(n *record.Node, item int64) int64 { return x.Set.BalanceIn(n.Balances, item) }

// Lenient reports whether the set has the semantics of courses.
func (x *Index) Lenient() bool { return x.Set.Semantics == record.SemanticsCourse }

// NamesItem reports whether a command names an item.
func NamesItem(c *testset.Command, item int64) bool { return slices.Contains(c.Items(), item) }

// Request identifies a transfer.
type Request struct {
	Client    outcome.ClientID
	Timestamp uint64
}

// RequestOf returns the identity of a call.
func RequestOf(c *record.Call) Request { return Request{Client: c.ClientID, Timestamp: c.Timestamp} }

// AllowsLockAborts reports whether the rules of a set let a transfer be aborted at a lock.
func AllowsLockAborts(set *record.Set) bool {
	return set.Semantics == record.SemanticsCourse && !set.Rules.NoLockAborts
}
