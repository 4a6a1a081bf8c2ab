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

// This file has the lookups for the record of a test set, which holds the set's commands, the bank's answers, and the
// final state of each node. An item is an account. It belongs to one cluster at a time, and a command may move it to
// another.

// Index has lookup tables for the record of one set.
//
// A command is a row of the test set, and a call is what the bank answered to it. Both are identified by their
// position, and so are clusters. The positions differ, because a fault command has no call. A batch is a run of
// commands between two fault commands:
//
//	            (1, 2, 5)   F(n3)   (2, 3, 1)
//	command     0           1       2
//	call        0                   1
//	batch       1           1       2
type Index struct {
	Set      *record.Set
	Commands []testset.Command // all commands of the set
	Topology *topology.Topology
	Owners   *owners.Map // which cluster has an item when

	CommandOfCall  []int          // also has entries for calls that were never made
	CallOfCommand  []*record.Call // nil for a command without a call
	BatchOfCommand []int

	ClusterOfNode  map[string]int
	NodesOfCluster [][]*record.Node // what the nodes reported at the end, in topology order
	Cuts           partition.Cuts   // the links that do not work at the end
	CutOff         []string         // the live nodes that the majority of their cluster does not reach at the end
}

// New builds the lookup tables for the record of a set, such as the call of each command and the nodes of each cluster.
func New(set *record.Set) *Index {
	x := &Index{Set: set, Commands: set.Set.Commands, Topology: set.Topology, Owners: set.Owners()}
	x.indexCommands()
	x.indexNodes()

	if x.Lenient() {
		x.Cuts = x.Cuts.Lenient()
	}
	x.CutOff = x.Cuts.Behind(x.Topology, set.LiveAtEnd)
	return x
}

// indexCommands fills in which call belongs to which command, and the batch of each command; each fault command ends a
// batch. It also notes which links are cut after the last command.
func (x *Index) indexCommands() {
	x.CommandOfCall = make([]int, 0, len(x.Commands))
	x.CallOfCommand = make([]*record.Call, len(x.Commands))
	x.BatchOfCommand = make([]int, len(x.Commands))

	batch := 1
	for i := range x.Commands {
		x.BatchOfCommand[i] = batch
		if isFault := x.Commands[i].Marker(); isFault {
			x.Cuts = faults.CutsAfter(x.Cuts, &x.Commands[i])
			batch++
			continue
		}

		if call := len(x.CommandOfCall); call < len(x.Set.Calls) {
			x.CallOfCommand[i] = &x.Set.Calls[call]
		}
		x.CommandOfCall = append(x.CommandOfCall, i)
	}
}

// indexNodes assigns the nodes to their clusters.
func (x *Index) indexNodes() {
	x.ClusterOfNode = map[string]int{}
	for cluster := range x.Topology.Clusters {
		for _, node := range x.Topology.Clusters[cluster].Nodes {
			x.ClusterOfNode[node.ID] = cluster
		}
	}

	x.NodesOfCluster = make([][]*record.Node, len(x.Topology.Clusters))
	for i := range x.Set.Nodes {
		node := &x.Set.Nodes[i]
		if cluster, known := x.ClusterOfNode[node.ID]; known {
			x.NodesOfCluster[cluster] = append(x.NodesOfCluster[cluster], node)
		}
	}
}

// Calls yields every call that was made, with the position of its command.
func (x *Index) Calls(yield func(command int, call *record.Call) bool) {
	for command, call := range x.CallOfCommand {
		if call != nil && !yield(command, call) {
			return
		}
	}
}

// BatchOfCall returns the batch of the call at a position.
func (x *Index) BatchOfCall(call int) int { return x.BatchOfCommand[x.CommandOfCall[call]] }

// CommandOnLine returns the position of the first command on a line of the test set, or -1.
func (x *Index) CommandOnLine(line int) int {
	return slices.IndexFunc(x.Commands, func(c testset.Command) bool { return c.Line == line })
}

// CallOfViolation returns the position of the call whose answer has violated the protocol. It returns -1 if the
// violation names no transfer of the set.
func (x *Index) CallOfViolation(violation *outcome.Violation) int {
	request := Request{Client: violation.Client, Timestamp: violation.Timestamp}
	if request == (Request{}) {
		return -1
	}
	return slices.IndexFunc(x.Set.Calls, func(c record.Call) bool {
		return c.Kind != "read" && RequestOf(&c) == request
	})
}

// TransfersOf returns the positions of the calls that transfer money from or to one of the items. It begins at the
// position firstCall. The items must be ascending.
func (x *Index) TransfersOf(items []int64, firstCall int) (calls []int) {
	for i := firstCall; i < len(x.Set.Calls); i++ {
		call := &x.Set.Calls[i]
		if call.Kind == "read" {
			continue
		}

		_, isSender := slices.BinarySearch(items, call.Command.From)
		_, isReceiver := slices.BinarySearch(items, call.Command.To)
		if isSender || isReceiver {
			calls = append(calls, i)
		}
	}
	return calls
}

// TimedOut reports whether a call never ended, or ended because of its deadline or a slow election. Its outcome is
// then not a decision of the bank.
func (x *Index) TimedOut(call *record.Call) bool {
	if !call.Outcome.Definite() || call.Resolved || call.Disturbed {
		return true
	}

	// A node measures the deadline itself and answers a little early. So with a deadline of 2 s, a refusal after 1.8 s
	// counts as a timeout.
	deadline := x.Set.Deadline
	return call.Outcome.Refused() && deadline > 0 && call.Latency() >= deadline*9/10
}

// OwnerAtEnd returns the cluster that has an item at the end of the set. ok is false if there is no such item.
func (x *Index) OwnerAtEnd(item int64) (cluster int, ok bool) { return x.Owners.End(item) }

// OwnerAtCall returns the cluster that had an item when the call at a position was made. ok is false if there is no
// such item.
func (x *Index) OwnerAtCall(item int64, call int) (cluster int, ok bool) {
	if hasCommand := call < len(x.CommandOfCall); !hasCommand {
		return x.OwnerAtEnd(item)
	}
	return x.Owners.At(item, x.CommandOfCall[call])
}

// ClusterID returns the name of the cluster at a position, such as "c1" for 0.
func (x *Index) ClusterID(cluster int) string { return x.Topology.Clusters[cluster].ID }

// Node returns what a node reported at the end of the set, or nil if the record does not have the node.
func (x *Index) Node(id string) *record.Node {
	if i := slices.IndexFunc(x.Set.Nodes, func(n record.Node) bool { return n.ID == id }); i >= 0 {
		return &x.Set.Nodes[i]
	}
	return nil
}

// NodesWhere returns the names of the nodes whose state at the end meets a condition.
func (x *Index) NodesWhere(meets func(*record.Node) bool) (ids []string) {
	for i := range x.Set.Nodes {
		if node := &x.Set.Nodes[i]; meets(node) {
			ids = append(ids, node.ID)
		}
	}
	return ids
}

// LiveAndConnected reports whether a node is live at the end, and is not cut off from the majority of its cluster.
func (x *Index) LiveAndConnected(id string) bool {
	return slices.Contains(x.Set.LiveAtEnd, id) && !slices.Contains(x.CutOff, id)
}

// Balance returns the balance of an item on a node at the end of the set. Nodes list only modified items, so an item
// that is not listed has its initial balance.
func (x *Index) Balance(node *record.Node, item int64) int64 {
	return x.Set.BalanceIn(node.Balances, item)
}

// Lenient reports whether the set is judged by the lenient rules, which records call the semantics "course".
func (x *Index) Lenient() bool { return x.Set.Semantics == record.SemanticsCourse }

// AllowsLockAborts reports whether the rules of a set let a bank abort a transfer because one of its items is locked.
func AllowsLockAborts(set *record.Set) bool {
	return set.Semantics == record.SemanticsCourse && !set.Rules.NoLockAborts
}

// NamesItem reports whether a command reads, moves, debits or credits an item.
func NamesItem(command *testset.Command, item int64) bool {
	return slices.Contains(command.Items(), item)
}

// Request identifies a transfer in calls and in the logs of nodes.
type Request struct {
	Client    outcome.ClientID
	Timestamp uint64
}

// RequestOf returns the identity of a call's transfer.
func RequestOf(call *record.Call) Request {
	return Request{Client: call.ClientID, Timestamp: call.Timestamp}
}
