package replicas

import (
	"cmp"
	"math"
	"slices"

	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/states"
	"paxbank/client/internal/reading/faults"
	"paxbank/client/outcome"
	"paxbank/client/partition"
	"paxbank/client/record"
	"paxbank/client/testset"
	"paxbank/internal/topology"
)

// This file replays the requests and faults of a test set, to find two bounds for each node: which transfers it must
// have applied at the end, and which it can have. Both are counted in requests, in the order of sending.
//
// The runner, which sends the requests, waits until the bank is idle before each ordinary fault command and at the end
// of the set. Such a point is a barrier, and the requests between two barriers are a batch. A mid-flight fault is
// injected without that wait. A transfer is settled once all its clusters have certainly finished it.
//
// For example, a set sends three transfers, stops n3, and sends two more. If n3 keeps its memory, it must have the
// first three, and cannot have the others: both its bounds are 3. For the nodes that stay in the majority, both are 5.

// Progression says how far each node must and can have come in a set. Progress is measured in positions of Transfers.
// It holds for every order of sending and for all kinds of fault. It also holds under both rule books that a bank can
// be judged by: the strict one, and the lenient one, which also allows what course projects commonly do.
type Progression struct {
	// Transfers begins with the undecided transfers of earlier sets. Then it has one entry for each call of this set.
	Transfers []states.Transfer
	// CommittedWithoutMajority are the calls that were answered as committed, but were sent after one of their clusters
	// last had a majority.
	CommittedWithoutMajority []*record.Call

	index   *indexed.Index
	carried []*record.Call // the calls of the first entries of Transfers
	items   func() []int64
	moved   map[int64]bool     // the items that may have changed their cluster
	bounds  map[string]*bounds // by node

	// These describe the point that Follow has reached, and afterwards the end of the set.
	state          *faults.State // which nodes are live, and which links are cut
	lastMajority   []int         // by cluster: how many transfers had been sent when it last had a majority
	batchStart     int           // how many transfers had been sent at the last barrier
	midflightFault bool          // a fault has happened since the last barrier
}

// bounds say how far one node has come.
type bounds struct {
	// mustHave is a number of transfers, counted from the first. The node has each of them that was settled by
	// then.
	mustHave int
	// canHave is such a number too. The node has no later transfer.
	canHave int
	// restarted is true if the node may have begun to rebuild its state from its log, last after restartedAt transfers.
	restarted   bool
	restartedAt int
	// missedEntries is true if the node may have missed log entries, and may get them only with the next transfer.
	missedEntries bool
	// inherited is true if the node may still show a state of an earlier set.
	inherited bool
}

// Follow replays the commands and faults of a set. It returns the set's transfers, and for each node which of them it
// must have applied at the end and which it can have.
func Follow(index *indexed.Index) *Progression {
	set := index.Set
	p := &Progression{
		Transfers:    make([]states.Transfer, 0, len(set.Calls)),
		index:        index,
		items:        lists.Lazy(func() []int64 { return Items(set) }),
		moved:        map[int64]bool{},
		bounds:       map[string]*bounds{},
		state:        faults.AtStart(&set.Set),
		lastMajority: make([]int, len(index.NodesOfCluster)),
	}
	// The lenient rules are the weaker ones, so bounds under them also hold under the strict rules.
	p.state.Cuts = p.state.Cuts.Lenient() // what the strict rules demand beyond that is up to the prediction

	for _, item := range index.Owners.Moved() {
		p.moved[item] = true
	}
	for i := range set.Carried {
		p.addCarried(&set.Carried[i])
	}
	for node := range index.ClusterOfNode {
		_, laggedAtStart := set.Outdated[node] // it lacked something of the earlier sets
		p.bounds[node] = &bounds{
			canHave: len(p.carried), missedEntries: laggedAtStart, inherited: set.StartBalances != nil,
		}
	}
	p.batchStart = len(p.carried)
	p.passBarrier()

	events := set.Executed()
	for i := range index.Commands {
		if call := index.CallOfCommand[i]; call != nil {
			p.Transfers = append(p.Transfers, asTransfer(call))
			continue
		}

		command := &index.Commands[i]
		event := cmp.Or(events[i], &record.Event{Nodes: faults.Named(command)})
		p.applyFault(command, event.Nodes)
	}

	p.passBarrier()
	return p
}

// Call returns the call that the transfer at a position stands for.
func (p *Progression) Call(transfer int) *record.Call {
	if transfer < len(p.carried) {
		return p.carried[transfer]
	}
	return &p.index.Set.Calls[transfer-len(p.carried)]
}

// Clusters returns the clusters that had the sender and the receiver of the transfer at a position.
func (p *Progression) Clusters(transfer int) (sender, receiver int) {
	command := &p.Call(transfer).Command
	call := max(0, transfer-len(p.carried))
	sender, _ = p.index.OwnerAtCall(command.From, call)
	receiver, _ = p.index.OwnerAtCall(command.To, call)
	return sender, receiver
}

// FaultsExecuted reports whether all fault commands were executed, so that nodes were really away when the set says so.
func (p *Progression) FaultsExecuted() bool {
	return !slices.ContainsFunc(p.index.Set.Problems, func(problem record.Problem) bool {
		return problem.Kind == record.NotExecuted
	})
}

// startIsFromHistory reports whether the balances that a set starts from were computed from the transfers of the
// earlier sets. Only then does the record have the field Former. Older versions of paxbank asked a node for those
// balances, so theirs may include either side of an undecided transfer.
func startIsFromHistory(set *record.Set) bool { return set.Former != nil }

// asTransfer describes a call for package states. A read or a move becomes a transfer that changes nothing.
func asTransfer(call *record.Call) states.Transfer {
	transfer := states.Transfer{
		From: call.Command.From, To: call.Command.To, Amount: call.Command.Amount, Cross: call.Kind == "cross",
		Start: call.Start, End: max(call.End, call.ResolvedAt), Settled: states.Never,
	}

	switch {
	case call.Outcome == outcome.Committed && call.Kind != "move":
		transfer.Fate = states.Committed
	case !call.Outcome.Definite():
		transfer.Fate = states.Open
	}
	return transfer
}

// addCarried appends a transfer that an earlier set has left undecided, as one that was sent before all others and has
// never ended. If the start balances may already include a side of it, it appends optional debits and credits instead.
func (p *Progression) addCarried(call *record.Call) {
	transfer := asTransfer(call)
	transfer.Start = 0
	transfer.End = math.MaxInt64

	transfers := []states.Transfer{transfer}
	if !startIsFromHistory(p.index.Set) {
		transfers = states.LooseSides(transfer)
	}

	p.Transfers = append(p.Transfers, transfers...)
	p.carried = append(p.carried, slices.Repeat([]*record.Call{call}, len(transfers))...)
}

// applyFault updates which nodes are live or cut off after a fault command, having first noted how far each node has
// come. A node that loses its memory by it no longer has to have any transfer. targets are the nodes that the command
// has acted on.
func (p *Progression) applyFault(command *testset.Command, targets []string) {
	if command.EndsFaults() {
		p.passBarrier()
	} else {
		p.raiseUpperBounds()
		p.midflightFault = true
	}

	losesMemory := faults.Does(command.Kind, faults.Starts) || p.index.Set.Fault == record.FaultKill
	for _, node := range p.state.Apply(command, targets) {
		if b, known := p.bounds[node]; known && losesMemory {
			*b = bounds{
				canHave: b.canHave, restarted: true, restartedAt: len(p.Transfers),
				missedEntries: true, inherited: p.index.Set.StartBalances != nil,
			}
		}
	}
}

// raiseUpperBounds notes what each node can have by now. A node in contact with a majority can have all that was sent.
// The other live nodes execute nothing new, but may learn from each other. It returns, by cluster, who reaches whom.
func (p *Progression) raiseUpperBounds() (views []partition.View) {
	sent := len(p.Transfers)
	for cluster := range p.index.Topology.Clusters {
		view := p.state.View(&p.index.Topology.Clusters[cluster])
		views = append(views, view)

		var cutOff []*bounds
		furthestCutOff := 0
		for i, node := range topology.IDs(p.index.Topology.Clusters[cluster].Nodes) {
			switch b := p.bounds[node]; {
			case view.Roles[i] != partition.Apart: // some path of links leads to a node that reaches a majority
				b.canHave = sent
				p.lastMajority[cluster] = sent
			case p.state.Live(node):
				cutOff = append(cutOff, b)
				furthestCutOff = max(furthestCutOff, b.canHave)
			}
		}

		for _, b := range cutOff {
			b.canHave = furthestCutOff
		}
	}
	return views
}

// passBarrier ends a batch at a point where the runner has waited for the bank to be idle. A node in contact with its
// majority must then have all finished transfers so far, unless it has missed entries and its cluster has committed
// nothing since.
func (p *Progression) passBarrier() {
	views := p.raiseUpperBounds()
	hasCommitted := p.settleBatch(views)

	for cluster, view := range views {
		for i, node := range p.index.Topology.Clusters[cluster].Nodes {
			b := p.bounds[node.ID]
			// If n3 is cut off from n1 and n2, the split is clean, and n1 and n2 hear from any leader. If
			// only the link
			// between n1 and n3 is cut, it is not clean, and nothing is demanded of any node.
			isCleanSplit := view.Whole
			hearsEveryLeader := view.Roles[i] == partition.Member
			wasReached := !p.midflightFault && isCleanSplit && hearsEveryLeader

			stillAwaitsTransfer := b.missedEntries && !hasCommitted[cluster]

			b.missedEntries = !wasReached || stillAwaitsTransfer
			if !b.missedEntries {
				b.mustHave = len(p.Transfers)
				b.inherited = false
			}
		}
	}

	p.batchStart = len(p.Transfers)
	p.midflightFault = false
}

// settleBatch marks the transfers of the present batch that both sides have certainly finished, and notes commits that
// had no majority. It returns, by cluster, whether the cluster has committed a transfer after which its lagging nodes
// had to catch up.
func (p *Progression) settleBatch(views []partition.View) (hasCommitted []bool) {
	set := p.index.Set
	hasCommitted = make([]bool, len(views))
	undisturbed := !p.midflightFault && p.state.Cuts.None() && len(set.Problems) == 0

	for i := p.batchStart; i < len(p.Transfers); i++ {
		transfer := &p.Transfers[i]
		// An outcome that is unknown, or was found out only by asking later, says nothing about this barrier.
		if transfer.Fate == states.Open || p.Call(i).Resolved {
			continue
		}

		sender, receiver := p.Clusters(i)
		bothHaveQuorum := len(views[sender].Hubs) > 0 && len(views[receiver].Hubs) > 0 // a hub reaches a majority
		decisionDelivered := undisturbed && bothHaveQuorum
		if decisionDelivered || !transfer.Cross {
			transfer.Settled = len(p.Transfers)
		}
		if transfer.Fate != states.Committed {
			continue
		}

		if sentAfterLastMajority := i >= min(p.lastMajority[sender], p.lastMajority[receiver]); sentAfterLastMajority {
			p.CommittedWithoutMajority = append(p.CommittedWithoutMajority, p.Call(i))
		}
		// In a mid-flight set, the runner waits for lagging nodes only after a transfer that no fault has hindered.
		if set.Midflight == nil || slices.Contains(set.Midflight.Due, i-len(p.carried)) {
			hasCommitted[sender] = true
			hasCommitted[receiver] = true
		}
	}
	return hasCommitted
}
