package replicas

import (
	"cmp"
	"math"
	"slices"

	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/states"
	"paxbank/client/internal/reading/faults"
	"paxbank/client/outcome"
	"paxbank/client/partition"
	"paxbank/client/record"
	"paxbank/client/testset"
	"paxbank/internal/topology"
)

// Progression follows the commands of a set, and finds how far each node must and can have come. It is the same for every
// order, both rules and all kinds of fault.
type Progression struct {
	// Transfers are those that the set carries, and then one for each call. All counts of calls here include the former.
	Transfers []states.Transfer
	// Unfounded are the commits that were sent after one of their clusters last had a majority.
	Unfounded []*record.Call

	x       *indexed.Index
	carried []*record.Call // by transfer
	items   []int64
	moved   map[int64]bool
	bounds  map[string]*bounds
	// executable is, by cluster, the number of calls that were sent before it last had a majority.
	executable []int
	state      *faults.State
	// batchStart is the number of calls before the last barrier. calm: no mid-flight fault has followed it.
	batchStart int
	calm       bool
}

// bounds are those of states.Node, and what they depend on.
type bounds struct {
	since, until int
	// restarted: it may have begun to rebuild its state from its log, at last after restartedAt calls.
	restarted   bool
	restartedAt int
	// missed: the node may have missed entries, and may get them only with the next transfer.
	missed bool
	// inherited: with kept balances, it may show a state of an earlier set.
	inherited bool
}

// Follow returns the progression of a set.
func Follow(x *indexed.Index) *Progression {
	set := x.Set
	p := &Progression{x: x, moved: map[int64]bool{}, bounds: map[string]*bounds{}, executable: make([]int, len(x.NodesOfCluster)), calm: true}
	p.Transfers = make([]states.Transfer, 0, len(set.Calls))
	p.state = faults.AtStart(&set.Set)
	p.state.Cuts = p.state.Cuts.Lenient() // the prediction has what the strict rules demand beyond that
	for _, item := range x.Owners.Moved() {
		p.moved[item] = true
	}
	for i := range set.Carried {
		p.carry(&set.Carried[i])
	}
	p.batchStart = len(p.carried)
	for id := range x.ClusterOfNode {
		_, outdated := set.Outdated[id]
		p.bounds[id] = &bounds{until: len(p.carried), missed: outdated, inherited: set.StartBalances != nil}
	}
	p.barrier()
	executed := set.Executed()
	for i := range set.Set.Commands {
		c := &set.Set.Commands[i]
		if x.CallOfCommand[i] != nil {
			p.Transfers = append(p.Transfers, asTransfer(x.CallOfCommand[i]))
			continue
		}
		p.execute(c, cmp.Or(executed[i], &record.Event{Nodes: faults.Named(c)}))
	}
	p.barrier()
	return p
}

// oneHistory reports whether the start of the set was derived by History. Earlier releases took it from a node.
func (p *Progression) oneHistory() bool { return p.x.Set.Former != nil }

// carry adds a request of an earlier set, as one that was sent before all others and is never seen to end.
func (p *Progression) carry(c *record.Call) {
	t := asTransfer(c)
	t.Start, t.End = 0, math.MaxInt64
	transfers := []states.Transfer{t}
	if !p.oneHistory() {
		transfers = states.LooseSides(t)
	}
	p.Transfers = append(p.Transfers, transfers...)
	p.carried = append(p.carried, slices.Repeat([]*record.Call{c}, len(transfers))...)
}

// Call returns the request of a transfer.
func (p *Progression) Call(transfer int) *record.Call {
	if transfer < len(p.carried) {
		return p.carried[transfer]
	}
	return &p.x.Set.Calls[transfer-len(p.carried)]
}

// Clusters returns those that had the sender and the receiver of a transfer.
func (p *Progression) Clusters(transfer int) (from, to int) {
	c, call := &p.Call(transfer).Command, max(0, transfer-len(p.carried))
	from, _ = p.x.OwnerAtCall(c.From, call)
	to, _ = p.x.OwnerAtCall(c.To, call)
	return from, to
}

// FaultsExecuted reports whether the nodes were away when the set says so.
func (p *Progression) FaultsExecuted() bool {
	return !slices.ContainsFunc(p.x.Set.Problems, func(problem record.Problem) bool { return problem.Kind == record.NotExecuted })
}

func asTransfer(c *record.Call) states.Transfer {
	t := states.Transfer{
		From: c.Command.From, To: c.Command.To, Amount: c.Command.Amount, Cross: c.Kind == "cross",
		Start: c.Start, End: max(c.End, c.ResolvedAt), Settled: states.Never,
	}
	if c.Outcome == outcome.Committed && c.Kind != "move" {
		t.Fate = states.Committed
	} else if !c.Outcome.Definite() {
		t.Fate = states.Open
	}
	return t
}

// execute follows a command that is no request.
func (p *Progression) execute(c *testset.Command, event *record.Event) {
	if c.EndsFaults() {
		p.barrier()
	} else {
		p.spread()
		p.calm = false
	}
	for _, id := range p.state.Apply(c, event.Nodes) {
		b, known := p.bounds[id]
		if !known {
			continue
		}
		if faults.Does(c.Kind, faults.Starts) || p.x.Set.Fault == record.FaultKill {
			b.restarted, b.restartedAt = true, len(p.Transfers)
			b.since, b.missed, b.inherited = 0, true, p.x.Set.StartBalances != nil
		}
	}
}

// spread raises the upper bounds. A node in contact with a majority can have all that was sent. The other live nodes
// execute nothing new, but may learn from each other. It returns what the faults leave of each cluster.
func (p *Progression) spread() (views []partition.View) {
	for cluster := range p.x.Topology.Clusters {
		ids := topology.IDs(p.x.Topology.Clusters[cluster].Nodes)
		view := p.state.View(&p.x.Topology.Clusters[cluster])
		views = append(views, view)
		var apart []*bounds
		most := 0
		for i, id := range ids {
			b := p.bounds[id]
			if view.Roles[i] != partition.Apart {
				b.until, p.executable[cluster] = len(p.Transfers), len(p.Transfers)
			} else if p.state.Live(id) {
				apart, most = append(apart, b), max(most, b.until)
			}
		}
		for _, b := range apart {
			b.until = most
		}
	}
	return views
}

// barrier raises the lower bounds, since the runner has waited here until the bank was idle.
func (p *Progression) barrier() {
	views := p.spread()
	committed := p.settle(views)
	for cluster, view := range views {
		for i, n := range p.x.Topology.Clusters[cluster].Nodes {
			b := p.bounds[n.ID]
			reached := p.calm && view.Whole && view.Roles[i] == partition.Member
			b.missed = !reached || b.missed && !committed[cluster]
			if !b.missed {
				b.since, b.inherited = len(p.Transfers), false
			}
		}
	}
	p.batchStart, p.calm = len(p.Transfers), true
}

// settle marks the transfers of a batch that are finished at its barrier. It returns the clusters that have committed one.
func (p *Progression) settle(views []partition.View) (committed []bool) {
	committed = make([]bool, len(views))
	undisturbed := p.calm && p.state.Cuts.None() && len(p.x.Set.Problems) == 0
	for i := p.batchStart; i < len(p.Transfers); i++ {
		t := &p.Transfers[i]
		if t.Fate == states.Open || p.Call(i).Resolved {
			continue
		}
		from, to := p.Clusters(i)
		delivered := undisturbed && min(len(views[from].Hubs), len(views[to].Hubs)) > 0
		if delivered || !t.Cross {
			t.Settled = len(p.Transfers)
		}
		if t.Fate != states.Committed {
			continue
		}
		if i >= min(p.executable[from], p.executable[to]) {
			p.Unfounded = append(p.Unfounded, p.Call(i))
		}
		// Only after a transfer that nothing hindered does the runner wait for the nodes that have missed entries.
		if p.x.Set.Midflight == nil || slices.Contains(p.x.Set.Midflight.Due, i-len(p.carried)) {
			committed[from], committed[to] = true, true
		}
	}
	return committed
}
