package onnodes

import (
	"slices"

	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/states"
	"paxbank/client/outcome"
	"paxbank/client/partition"
	"paxbank/client/record"
	"paxbank/client/testset"
	"paxbank/internal/topology"
)

// progression follows the commands of a set, and finds how far each node must and can have come. It is the same for every
// order, both rules and all kinds of fault.
type progression struct {
	*indexed.Index
	transfers []states.Transfer // by call, as far as the commands were followed
	bounds    map[string]*bounds
	// executable is, by cluster, the number of calls that were sent before it last had a majority. unfounded are the commits
	// beyond that.
	executable []int
	unfounded  []*record.Call
	severed    partition.Cuts
	// batchStart is the number of calls before the last barrier. calm: no mid-flight fault has followed it.
	batchStart int
	calm       bool
}

// bounds are those of states.Node, and what they depend on.
type bounds struct {
	since, until int
	live         bool
	// missed: the node may have missed entries, and may get them only with the next transfer.
	missed bool
	// inherited: with kept balances, it may show a state of an earlier set.
	inherited bool
}

func follow(x *indexed.Index) *progression {
	set := x.Set
	p := &progression{Index: x, bounds: map[string]*bounds{}, executable: make([]int, len(x.Nodes)), calm: true}
	p.transfers = make([]states.Transfer, 0, len(set.Calls))
	for id := range x.ClusterOf {
		_, outdated := set.Outdated[id]
		p.bounds[id] = &bounds{live: set.Set.Live == nil || slices.Contains(set.Live, id), missed: outdated, inherited: set.StartBalances != nil}
	}
	p.barrier()
	events := lists.Filtered(set.Events, func(e record.Event) bool { return e.Kind != record.Noted })
	for i := range set.Set.Commands {
		c := &set.Set.Commands[i]
		if x.Call[i] != nil {
			p.transfers = append(p.transfers, asTransfer(x.Call[i]))
			continue
		}
		affected := []string{c.Node}
		if len(events) > 0 && events[0].Kind == record.EventOf(c.Kind) {
			affected, events = events[0].Nodes, events[1:]
		}
		p.execute(c, affected)
	}
	p.barrier()
	return p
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

// execute follows a command that is no request. affected are the nodes that it has acted on.
func (p *progression) execute(c *testset.Command, affected []string) {
	if c.EndsFaults() {
		p.barrier()
	} else {
		p.spread()
		p.calm = false
	}
	p.severed = p.severed.After(c)
	for _, id := range affected {
		b, known := p.bounds[id]
		if !known {
			continue
		}
		restarted := false // it may then be rebuilding its state from its log
		switch c.Kind {
		case testset.Fail, testset.LeaderFail, testset.Kill:
			b.live, restarted = false, p.Set.Fault == record.FaultKill
		case testset.Recover, testset.Restart:
			b.live, restarted = true, true
		}
		if restarted {
			b.since, b.missed, b.inherited = 0, true, p.Set.StartBalances != nil
		}
	}
}

// spread raises the upper bounds. A node in contact with a majority can have all that was sent. The other live nodes
// execute nothing new, but may learn from each other. It returns what the faults leave of each cluster.
func (p *progression) spread() (views []partition.View) {
	for cluster := range p.Top.Clusters {
		ids := topology.IDs(p.Top.Clusters[cluster].Nodes)
		view := p.severed.Look(ids, func(i int) bool { return p.bounds[ids[i]].live })
		views = append(views, view)
		var apart []*bounds
		most := 0
		for i, id := range ids {
			b := p.bounds[id]
			if view.Roles[i] != partition.Apart {
				b.until, p.executable[cluster] = len(p.transfers), len(p.transfers)
			} else if b.live {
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
func (p *progression) barrier() {
	views := p.spread()
	committed := p.settle(views)
	for cluster, view := range views {
		for i, n := range p.Top.Clusters[cluster].Nodes {
			b := p.bounds[n.ID]
			reached := p.calm && view.Whole && view.Roles[i] == partition.Member
			b.missed = !reached || b.missed && !committed[cluster]
			if !b.missed {
				b.since, b.inherited = len(p.transfers), false
			}
		}
	}
	p.batchStart, p.calm = len(p.transfers), true
}

// settle marks the transfers of a batch that are finished at its barrier. It returns the clusters that have committed one.
func (p *progression) settle(views []partition.View) (committed []bool) {
	committed = make([]bool, len(views))
	undisturbed := p.calm && p.severed.None() && len(p.Set.Problems) == 0
	for i := p.batchStart; i < len(p.transfers); i++ {
		t := &p.transfers[i]
		if t.Fate == states.Open || p.Set.Calls[i].Resolved {
			continue
		}
		from, _ := p.ClusterAt(t.From, i)
		to, _ := p.ClusterAt(t.To, i)
		delivered := undisturbed && min(len(views[from].Hubs), len(views[to].Hubs)) > 0
		if delivered || !t.Cross {
			t.Settled = len(p.transfers)
		}
		if t.Fate != states.Committed {
			continue
		}
		if i >= min(p.executable[from], p.executable[to]) {
			p.unfounded = append(p.unfounded, &p.Set.Calls[i])
		}
		// Only after a transfer that nothing hindered does the runner wait for the nodes that have missed entries.
		if p.Set.Midflight == nil || slices.Contains(p.Set.Midflight.Due, i) {
			committed[from], committed[to] = true, true
		}
	}
	return committed
}
