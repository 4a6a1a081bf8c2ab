package world

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"paxbank/client/input/faults"
	"paxbank/client/input/outcome"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/internal/topology"
	"paxbank/internal/trace"
	"paxbank/server/ids"
	"paxbank/server/replica"
)

// How long the player waits for the nodes, as package runner does.
const (
	settleTimeout = 10 * replica.Second
	// stall: while a cluster has no majority, transactions may be unable to finish. They are
	// waited for as long as there was progress within this time.
	stall = 500 * replica.Millisecond
	poll  = 1000 * microsecond
)

// Run is a set that was played.
type Run struct {
	Set   *record.Set
	Trace *trace.Trace
}

// player plays one set.
type player struct {
	*world
	client *client
	res    *record.Set

	begun     int // how many commands have begun
	scheduled int // faults that have not happened yet
	injected  []injected
	disturbed bool  // a fault has happened since the nodes were last idle
	due       []int // see record.Midflight
}

// Options of a run.
type Options struct {
	// Order is setting.Serial, which is the default, or setting.Free: all commands
	// between two fault commands at once.
	Order  string
	Faults []Fault
}

// Play plays a set, which testset.File.Check has accepted for the topology.
func Play(set *testset.Set, t *topology.Topology, opt Options) (run Run, err error) {
	for i := range set.Commands {
		if c := &set.Commands[i]; c.Kind.Midflight() || c.Step != nil {
			return run, &Error{c.Line, c.Column, fmt.Sprintf("%s can only be run on real processes, with: paxbank run", c.Text)}
		}
	}
	w, err := newWorld(t)
	if err != nil {
		return run, err
	}
	defer func() {
		if p := recover(); p == errEndless {
			err = errEndless
		} else if p != nil {
			panic(p)
		}
	}()
	p := &player{world: w, res: &record.Set{
		Set: *set, Topology: t, Order: cmp.Or(opt.Order, setting.Serial), Fault: setting.Pause, Deadline: time.Duration(deadline), IdleReported: true,
	}}
	p.start()
	for _, f := range opt.Faults {
		n := w.node(f.Node)
		if n == nil {
			return run, fmt.Errorf("there is no node %s to fail", f.Node)
		}
		p.schedule(f, n)
	}
	p.commands()
	w.until(settleTimeout, func() bool { return p.scheduled == 0 })
	p.resolveOpen()
	p.settle(record.NotIdleAtEnd, "the end of the set")
	p.collect()
	drawn := p.trace() // it has the faults as events of their nodes, and not as commands
	p.recordInjected()
	return Run{p.res, drawn}, nil
}

// start connects the live nodes of the set and waits until every cluster that can have a
// leader has one. Then the set begins.
func (p *player) start() {
	p.client = &client{w: p.world, heard: make([]heard, len(p.clusters)), places: map[int64]place{}, asked: map[uint64]place{}}
	for _, members := range p.clusters {
		first := members[0]
		for _, n := range slices.Backward(members) {
			if p.res.Set.Live == nil || slices.Contains(p.res.Set.Live, n.name) {
				n.setLive(true)
				first = n
			}
		}
		p.client.leader = append(p.client.leader, first)
	}
	p.res.Live = p.liveNodes()
	p.settle(record.NoLeader, "the start of the set")
	p.res.Started = p.since()
	for c := range p.clusters {
		if leader := p.leaderOf(c); leader != nil {
			p.res.Leaders = append(p.res.Leaders, leader.name)
		}
	}
	for _, n := range p.nodes {
		n.record()
	}
}

func (p *player) liveNodes() (live []string) {
	for _, n := range p.nodes {
		if n.live {
			live = append(live, n.name)
		}
	}
	return live
}

// leaderOf returns the node of a cluster that serves as its leader, or nil. One that has just been
// cut off from the majority does not count.
func (p *player) leaderOf(cluster int) *node { return p.leaderAmong(cluster, p.look(cluster)) }

func (p *player) leaderAmong(cluster int, view faults.View) *node {
	for _, i := range view.Hubs {
		if n := p.clusters[cluster][i]; n.core.Status().Ready {
			return n
		}
	}
	return nil
}

func (p *player) commands() {
	commands := p.res.Set.Commands
	for i, batch := 0, 1; i < len(commands); {
		if c := &commands[i]; c.Marker() {
			p.settle(record.NotIdle, fmt.Sprintf("line %d", c.Line))
			p.begun++
			p.faultCommand(c, i)
			p.settle(record.NotIdle, fmt.Sprintf("the command after line %d", c.Line))
			i++
			continue
		}
		n := slices.IndexFunc(commands[i:], testset.Command.Marker)
		if n < 0 {
			n = len(commands) - i
		}
		p.batch(batch, i, commands[i:i+n])
		i, batch = i+n, batch+1
	}
}

// batch runs the commands between two fault commands. at is the position of the first one.
func (p *player) batch(number, at int, commands []testset.Command) {
	base := len(p.res.Calls)
	for i := range commands {
		p.res.Calls = append(p.res.Calls, record.Call{Command: commands[i], Batch: number})
	}
	var tasks []*task
	latestMove := map[int64]*task{} // by item
	for i, c := range commands {
		// As in package runner, the moves of an item keep their order, so that it is known where the item ends up.
		var earlier *task
		if c.Kind == testset.Move {
			earlier = latestMove[c.Item]
		}
		tasks = append(tasks, p.send(base+i, at+i, earlier))
		if c.Kind == testset.Move {
			latestMove[c.Item] = tasks[i]
		}
		if p.res.Order == setting.Serial {
			p.finish(tasks...)
		}
	}
	if p.res.Order != setting.Serial {
		p.finish(tasks...)
	}
	for i := range commands {
		if p.res.Calls[base+i].Outcome == outcome.Unknown {
			p.client.unknown = append(p.client.unknown, open{base + i, at + i + 1})
		}
	}
}

// send begins the call at a position, which belongs to the command at another one. It first waits for earlier, unless
// that is nil.
func (p *player) send(call, command int, earlier *task) *task {
	p.begun++
	return begin(func(t *task) {
		for earlier != nil && !earlier.done {
			t.pause(p.world, poll)
		}
		c := &p.res.Calls[call]
		c.Kind = p.kindOf(&c.Command)
		p.client.run(&request{t, c, command + 1})
		p.noteDue(call)
	})
}

// finish waits until tasks are done, and then until followers know it too. Every command has a
// deadline, so they end.
func (p *player) finish(tasks ...*task) {
	const longest = 3 * deadline // to send a command and to resolve it
	p.until(longest*ids.Duration(len(tasks)), func() bool { return !slices.ContainsFunc(tasks, func(t *task) bool { return !t.done }) })
	p.pass(betweenCalls)
}

func (p *player) kindOf(c *testset.Command) record.CallKind {
	switch c.Kind {
	case testset.Read:
		return record.ReadCall
	case testset.Move:
		return record.MoveCall
	}
	from, _ := p.client.whereIs(c.From)
	to, _ := p.client.whereIs(c.To)
	if from.cluster != to.cluster {
		return record.CrossCall
	}
	return record.IntraCall
}

func (p *player) faultCommand(c *testset.Command, at int) {
	var nodes []*node
	switch c.Kind {
	case testset.LeaderFail:
		for i := range p.clusters {
			if leader := p.leaderOf(i); leader != nil && p.quorum(i) && (c.Cluster == "" || c.Cluster == p.topology.Clusters[i].ID) {
				nodes = append(nodes, leader)
			}
		}
	case testset.Reshard:
		p.reshard(c, at)
	case testset.Partition:
		p.change(c)
	case testset.Heal:
		p.change(c)
		if c.Node != "" {
			nodes = append(nodes, p.node(c.Node))
		}
	default:
		if n := p.node(c.Node); n.live == (c.Kind == testset.Fail) {
			nodes = append(nodes, n)
		}
	}
	e := record.Event{At: p.since(), Line: c.Line, Kind: record.EventOf(c.Kind), Text: c.Text, Nodes: slices.Concat(c.Groups...)}
	for _, n := range nodes {
		e.Nodes = append(e.Nodes, n.name)
		if c.Kind != testset.Heal {
			n.setLive(c.Kind == testset.Recover)
		}
	}
	p.res.Events = append(p.res.Events, e)
	if c.Kind == testset.Recover || c.Kind == testset.Heal {
		p.resolveOpen()
	}
}

// resolveOpen resolves the outcomes that are still unknown, in clusters with a majority.
func (p *player) resolveOpen() {
	p.client.unknown = slices.DeleteFunc(p.client.unknown, func(o open) bool {
		call := &p.res.Calls[o.call]
		if !p.quorum(p.client.asked[call.Timestamp].cluster) {
			return false
		}
		p.finish(begin(func(t *task) { p.client.resolve(&request{t, call, o.command}) }))
		return call.Outcome != outcome.Unknown
	})
}

// settle waits until the nodes are idle: every cluster with a majority has a leader, its live
// nodes have applied the same entries, and no transaction is unfinished. Nodes of the other
// clusters have noticed that they have no majority.
func (p *player) settle(kind record.ProblemKind, before string) {
	var waiting []string // clusters
	last, since := uint64(0), p.now
	idle := func() bool {
		waiting = waiting[:0]
		progress, unfinished := uint64(0), false
		for c := range p.clusters {
			state, ok, open := p.state(c)
			progress = mix(progress, state)
			unfinished = unfinished || open
			if !ok {
				waiting = append(waiting, p.topology.Clusters[c].ID)
			}
		}
		if progress != last {
			last, since = progress, p.now
		}
		if len(waiting) > 0 {
			return false
		}
		stalled := p.mayBlock() && p.now-since >= ids.Time(stall)
		return !unfinished || stalled
	}
	for end := p.now + ids.Time(settleTimeout); !idle(); p.pass(poll) {
		if p.now >= end {
			p.res.Problems = append(p.res.Problems, record.Problem{Kind: kind, Clusters: slices.Clone(waiting),
				Text: strings.TrimSpace(fmt.Sprintf("timed out waiting until the nodes are idle before %s %s", before, strings.Join(waiting, " ")))})
			return
		}
	}
	p.disturbed = false
}

// mayBlock reports whether a link is cut or a cluster has no majority, so that transactions may be unable to finish.
func (p *player) mayBlock() bool {
	return !p.cuts.None() || slices.ContainsFunc(p.clusters, func(m []*node) bool { return !p.quorum(m[0].cluster) })
}

func mix(h, v uint64) uint64 { return (h ^ v) * 0x100000001b3 }

// state describes a cluster. progress changes with it. ok: it is idle, apart from unfinished
// transactions across clusters. open: there are some.
func (p *player) state(cluster int) (progress uint64, ok, open bool) {
	view := p.look(cluster)
	leader, quorum := p.leaderAmong(cluster, view), len(view.Hubs) > 0
	ok = !quorum || leader != nil
	for i, n := range p.clusters[cluster] {
		if !n.live || quorum && view.Roles[i] != faults.Member && n != leader {
			continue // the leader may be unable to reach it
		}
		s := n.core.Status()
		for _, v := range [...]uint64{s.LastIndex, s.CommitIndex, s.Applied, uint64(s.Locks), uint64(s.UndoRecords), uint64(s.Prepared), uint64(s.Decided)} {
			progress = mix(progress, v)
		}
		if !quorum {
			ok = ok && !s.Ready && !s.Quorum && s.Leader == 0
			continue
		}
		open = open || s.Locks+s.UndoRecords+s.Prepared+s.Decided > 0
		ok = ok && s.Quiet && leader != nil && s.Applied == leader.core.Status().CommitIndex && s.Leader == leader.id
	}
	return progress, ok, open
}
