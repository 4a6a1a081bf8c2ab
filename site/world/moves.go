package world

import (
	"cmp"
	"fmt"
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/internal/reshard"
	"paxbank/server/bank"
	"paxbank/server/ids"
	"paxbank/server/replica"
)

// place is where an item is, and its version there.
type place struct {
	cluster int
	version uint32
}

// whereIs returns the latest place of an item that the client knows, and false if there is no such
// item.
func (c *client) whereIs(item int64) (place, bool) {
	if p, moved := c.places[item]; moved {
		return p, true
	}
	home, ok := c.w.topology.Items.Cluster(item)
	return place{home, 1}, ok
}

func (c *client) learn(item int64, p place) {
	if c.places[item].version < p.version {
		c.places[item] = p
	}
}

// follow sends a command to the cluster that has an item, and goes on where an answer says that it
// has moved. Only answers to this command change its version. It returns the last place.
func (c *client) follow(q *request, item int64, e replica.Event, decides func(*replica.Answer) bool) (r tryResult, at place) {
	at, _ = c.whereIs(item)
	attempts, unclear := 0, false
	for {
		e.Version = at.version
		r = c.try(q, at.cluster, e, func(a *replica.Answer) bool { return a.Outcome == bank.OutcomeMoved || decides(a) })
		attempts, unclear = attempts+r.attempts, unclear || r.unclear
		r.attempts = attempts
		if r.answer == nil || r.answer.Outcome != bank.OutcomeMoved || r.answer.Place.Version <= at.version {
			r.unclear = r.unclear || unclear && r.answer == nil
			return r, at
		}
		at = place{int(r.answer.Place.Cluster), r.answer.Place.Version}
		c.learn(item, at)
		unclear = false // MOVED says that it was not executed before
	}
}

// cluster returns the position of a cluster that a test set names.
func (w *world) cluster(id string) int {
	for c := range w.topology.Clusters {
		if w.topology.Clusters[c].ID == id {
			return c
		}
	}
	return -1
}

// reshard executes PrintReshard: a plan from the transfers so far, and its moves one by one.
func (p *player) reshard(c *testset.Command, at int) {
	r := record.Reshard{}
	problem := reshard.Problem{Items: make([]int, len(p.clusters)), Cluster: func(item int64) int {
		where, _ := p.client.whereIs(item)
		return where.cluster
	}}
	for _, t := range record.History(p.topology, p.res.Set.Commands, at, nil) {
		problem.Transfers = append(problem.Transfers, [2]int64{t[0], t[1]})
	}
	for _, rg := range p.topology.Items.Ranges {
		problem.Items[rg.Cluster] += int(rg.Last - rg.First + 1)
	}
	for item, where := range p.client.places {
		home, _ := p.topology.Items.Cluster(item)
		problem.Items[home]--
		problem.Items[where.cluster]++
	}
	plan := reshard.Make(&problem)
	slices.SortFunc(plan.Moves, func(a, b reshard.Move) int { return cmp.Compare(a.Item, b.Item) })
	r.Message = plan.Why
	if i := slices.IndexFunc(p.nodes, func(n *node) bool { return n.live }); i >= 0 {
		r.Node = p.nodes[i].name // any node can plan, and all plan alike
	}
	r.Moves = make([]record.Call, len(plan.Moves))
	for i, m := range plan.Moves {
		to := p.topology.Clusters[m.To].ID
		r.Planned = append(r.Planned, record.PlannedMove{Item: m.Item, From: p.topology.Clusters[m.From].ID, To: to})
		r.Moves[i] = record.Call{Kind: "move", Command: testset.Command{
			Line: c.Line, Column: c.Column, Kind: testset.Move, Item: m.Item, Cluster: to, Text: testset.MoveText(p.topology.ItemName(m.Item), to)}}
		p.finish(begin(func(t *task) { p.client.run(&request{t, &r.Moves[i], at + 1}) }))
	}
	p.res.Reshards = append(p.res.Reshards, r)
}

// move returns the event that moves an item.
func (c *client) move(call *record.Call) replica.Event {
	return replica.Event{Kind: replica.EventMove, Request: ids.Request{Client: clientID, Timestamp: call.Timestamp}, DoneBelow: 1,
		Item: call.Command.Item, To: ids.Cluster(c.w.cluster(call.Command.Cluster))}
}

// moved records what came of a move.
func (c *client) moved(call *record.Call, from place) {
	if to := c.w.cluster(call.Command.Cluster); call.Outcome == outcome.Committed && to != from.cluster {
		c.learn(call.Command.Item, place{to, from.version + 1})
	}
}

func moveText(item string) string { return fmt.Sprintf("move %s", item) }
