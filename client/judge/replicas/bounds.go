package replicas

import (
	"cmp"
	"math"
	"slices"

	"paxbank/client/input/faults"
	"paxbank/client/input/outcome"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/judge/indexed"
	"paxbank/client/judge/states"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file replays the requests and faults of a test set, to find two bounds for each node: which transfers it must
// have applied at the end, and which it can have. Both are counted in requests, in the order of sending.
//
// For example, a set sends three transfers, stops n3, and sends two more. If n3 keeps its memory, it must have the
// first three, and cannot have the others: both its bounds are 3. For the nodes that stay in the majority, both are 5.

// Progression says how far each node must and can have come in a set, in positions of Transfers. These bounds hold for
// every order of sending and every kind of fault, under the strict rules and under the lenient ones.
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

	searchGaveUp bool

	// These describe the point that Follow has reached, and afterwards the end of the set. A barrier is a point at
	// which the runner, which sends the requests, has waited until the bank was idle.
	state          *faults.State // which nodes are live, and which links are cut
	lastMajority   []int         // by cluster: how many transfers had been sent when it last had a majority
	batchStart     int           // how many transfers had been sent at the last barrier
	midflightFault bool          // since the last barrier, a fault was injected without such a wait
}

// bounds say how far one node has come.
type bounds struct {
	// Of the first mustHave transfers, the node has each one that all its clusters had finished by then.
	mustHave int
	// The node has nothing after the first canHave transfers.
	canHave int
	// restarted is true if the node may have lost its memory, and begun to rebuild its state from its log. restartedAt
	// is how many transfers had been sent when that last happened.
	restarted   bool
	restartedAt int
	// missedEntries is true if the node may have missed log entries, and may get them only with the next transfer.
	missedEntries bool
	// mayShowEarlierSet is true if the node may still show a state of an earlier set.
	mayShowEarlierSet bool
}

// Follow replays the commands and faults of a set. It returns the set's transfers, and for each node which of them it
// must have applied at the end and which it can have.
func Follow(index *indexed.Index) *Progression {
	p := progressionAtStart(index)
	p.passBarrier()

	events := index.Set.Executed()
	for i := range index.Commands {
		if call := index.CallOfCommand[i]; call != nil {
			p.Transfers = append(p.Transfers, asTransfer(call))
			continue
		}

		// The event names the nodes that the runner has acted on. Without one, take those that the command names.
		command := &index.Commands[i]
		event := cmp.Or(events[i], &record.Event{Nodes: faults.Named(command)})
		p.applyFault(command, event.Nodes)
	}

	p.passBarrier()
	return p
}

// progressionAtStart returns the progression before the first command of a set, with what earlier sets have left.
func progressionAtStart(index *indexed.Index) *Progression {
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
	p.state.Cuts = p.state.Cuts.Lenient()

	for _, item := range index.Owners.Moved() {
		p.moved[item] = true
	}
	for i := range set.Carried {
		p.addCarried(&set.Carried[i])
	}
	p.batchStart = len(p.carried)

	balancesAreKept := set.StartBalances != nil
	for node := range index.ClusterOfNode {
		_, laggedAtStart := set.Outdated[node] // it lacked something of the earlier sets
		p.bounds[node] = &bounds{
			canHave: len(p.carried), missedEntries: laggedAtStart, mayShowEarlierSet: balancesAreKept,
		}
	}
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
	call := max(0, transfer-len(p.carried)) // a transfer of an earlier set counts as the first call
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
		From: call.Command.From, To: call.Command.To, Amount: call.Command.Amount, Cross: call.Kind == record.CrossCall,
		Start: call.Start, End: max(call.End, call.ResolvedAt), Settled: states.Never,
	}

	switch {
	case call.Outcome == outcome.Committed && call.Kind != record.MoveCall:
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

// applyFault executes a fault command on its target nodes. It first notes how far each node has come before the fault.
func (p *Progression) applyFault(command *testset.Command, targets []string) {
	if runnerWaitsFirst := command.EndsFaults(); runnerWaitsFirst {
		p.passBarrier()
	} else {
		p.raiseUpperBounds(p.views())
		p.midflightFault = true
	}

	// A node that loses its memory may rebuild its state from the beginning, so it no longer has to have any transfer.
	losesMemory := faults.Does(command.Kind, faults.Starts) || p.index.Set.Fault == setting.Kill
	for _, node := range p.state.Apply(command, targets) {
		if b, known := p.bounds[node]; known && losesMemory {
			*b = bounds{
				canHave: b.canHave, restarted: true, restartedAt: len(p.Transfers),
				missedEntries: true, mayShowEarlierSet: p.index.Set.StartBalances != nil,
			}
		}
	}
}
