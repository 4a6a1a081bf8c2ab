package indexed

import (
	"slices"

	"paxbank/client/input/faults"
	"paxbank/client/input/outcome"
	"paxbank/client/input/owners"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/internal/topology"
)

// This file has the lookups for the record of a test set, which holds the set's commands, the bank's answers, and the
// final state of each node. An item belongs to one cluster at a time, and a command may move it to another.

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
	Cuts           faults.Partition // the links that do not work at the end
	CutOff         []string         // the live nodes that the majority of their cluster does not reach at the end
}

// New builds the lookup tables for the record of a set, such as the call of each command and the nodes of each cluster.
func New(set *record.Set) *Index {
	index := &Index{Set: set, Commands: set.Set.Commands, Topology: set.Topology, Owners: set.Owners()}
	index.indexCommands()
	index.indexNodes()

	if index.Lenient() {
		index.Cuts = index.Cuts.Lenient()
	}
	index.CutOff = index.Cuts.Behind(index.Topology, set.LiveAtEnd)
	return index
}

// indexCommands fills in which call belongs to which command, and the batch of each command; each fault command ends a
// batch. It also notes which links are cut after the last command.
func (index *Index) indexCommands() {
	index.CommandOfCall = make([]int, 0, len(index.Commands))
	index.CallOfCommand = make([]*record.Call, len(index.Commands))
	index.BatchOfCommand = make([]int, len(index.Commands))

	batch := 1
	for i := range index.Commands {
		index.BatchOfCommand[i] = batch
		if isFault := index.Commands[i].Marker(); isFault {
			index.Cuts = faults.CutsAfter(index.Cuts, &index.Commands[i])
			batch++
			continue
		}

		if call := len(index.CommandOfCall); call < len(index.Set.Calls) {
			index.CallOfCommand[i] = &index.Set.Calls[call]
		}
		index.CommandOfCall = append(index.CommandOfCall, i)
	}
}

// indexNodes assigns the nodes to their clusters.
func (index *Index) indexNodes() {
	index.ClusterOfNode = map[string]int{}
	for cluster := range index.Topology.Clusters {
		for _, node := range index.Topology.Clusters[cluster].Nodes {
			index.ClusterOfNode[node.ID] = cluster
		}
	}

	index.NodesOfCluster = make([][]*record.Node, len(index.Topology.Clusters))
	for i := range index.Set.Nodes {
		node := &index.Set.Nodes[i]
		if cluster, known := index.ClusterOfNode[node.ID]; known {
			index.NodesOfCluster[cluster] = append(index.NodesOfCluster[cluster], node)
		}
	}
}

// Calls yields every call that was made, with the position of its command.
func (index *Index) Calls(yield func(command int, call *record.Call) bool) {
	for command, call := range index.CallOfCommand {
		if call != nil && !yield(command, call) {
			return
		}
	}
}

// BatchOfCall returns the batch of the call at a position.
func (index *Index) BatchOfCall(call int) int {
	return index.BatchOfCommand[index.CommandOfCall[call]]
}

// CommandOnLine returns the position of the first command on a line of the test set, or -1.
func (index *Index) CommandOnLine(line int) int {
	return slices.IndexFunc(index.Commands, func(c testset.Command) bool { return c.Line == line })
}

// CallOfViolation returns the position of the call whose answer has violated the protocol. It returns -1 if the
// violation names no transfer of the set.
func (index *Index) CallOfViolation(violation *outcome.Violation) int {
	request := Request{Client: violation.Client, Timestamp: violation.Timestamp}
	if request == (Request{}) {
		return -1
	}
	return slices.IndexFunc(index.Set.Calls, func(c record.Call) bool {
		return c.Kind != record.ReadCall && RequestOf(&c) == request
	})
}

// TransfersOf returns the positions of the calls that transfer money from or to one of the items, which must be
// ascending. It skips the calls before the position firstCall.
func (index *Index) TransfersOf(items []int64, firstCall int) (calls []int) {
	for i := firstCall; i < len(index.Set.Calls); i++ {
		call := &index.Set.Calls[i]
		if call.Kind == record.ReadCall {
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
func (index *Index) TimedOut(call *record.Call) bool {
	neverAnswered := !call.Outcome.Definite()
	answeredOnlyWhenAskedAgain := call.Resolved
	refusedWhileNodesWereSlow := call.Disturbed
	if neverAnswered || answeredOnlyWhenAskedAgain || refusedWhileNodesWereSlow {
		return true
	}

	// A node measures the deadline itself and answers a little early. So with a deadline of 2 s, a refusal after 1.8 s
	// counts as a timeout.
	deadline := index.Set.Deadline
	return call.Outcome.Refused() && deadline > 0 && call.Latency() >= deadline*9/10
}

// OwnerAtEnd returns the cluster that has an item at the end of the set. ok is false if there is no such item.
func (index *Index) OwnerAtEnd(item int64) (cluster int, ok bool) {
	return index.Owners.End(item)
}

// OwnerAtCall returns the cluster that had an item when the call at a position was made. ok is false if there is no
// such item.
func (index *Index) OwnerAtCall(item int64, call int) (cluster int, ok bool) {
	if hasCommand := call < len(index.CommandOfCall); !hasCommand {
		return index.OwnerAtEnd(item)
	}
	return index.Owners.At(item, index.CommandOfCall[call])
}

// ClusterID returns the name of the cluster at a position, such as "c1" for 0.
func (index *Index) ClusterID(cluster int) string {
	return index.Topology.Clusters[cluster].ID
}

// Node returns what a node reported at the end of the set, or nil if the record does not have the node.
func (index *Index) Node(id string) *record.Node {
	if i := slices.IndexFunc(index.Set.Nodes, func(n record.Node) bool { return n.ID == id }); i >= 0 {
		return &index.Set.Nodes[i]
	}
	return nil
}

// NodesWhere returns the names of the nodes whose state at the end meets a condition.
func (index *Index) NodesWhere(meets func(*record.Node) bool) (ids []string) {
	for i := range index.Set.Nodes {
		if node := &index.Set.Nodes[i]; meets(node) {
			ids = append(ids, node.ID)
		}
	}
	return ids
}

// LiveAndConnected reports whether a node is live at the end, and is not cut off from the majority of its cluster.
func (index *Index) LiveAndConnected(id string) bool {
	return slices.Contains(index.Set.LiveAtEnd, id) && !slices.Contains(index.CutOff, id)
}

// Balance returns the balance of an item on a node at the end of the set. Nodes list only modified items, so an item
// that is not listed has its initial balance.
func (index *Index) Balance(node *record.Node, item int64) int64 {
	return index.Set.BalanceIn(node.Balances, item)
}

// Lenient reports whether the set is judged by the lenient rules, which records call the semantics "course".
func (index *Index) Lenient() bool {
	return index.Set.Semantics == setting.Lenient
}

// AllowsLockAborts reports whether the rules of a set let a bank abort a transfer because one of its items is locked.
func AllowsLockAborts(set *record.Set) bool {
	return set.Semantics == setting.Lenient && !set.Rules.NoLockAborts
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
