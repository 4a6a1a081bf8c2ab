package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"paxbank/client/input/testset"
	"paxbank/client/nodes/failover"
	"paxbank/client/nodes/readiness"
	"paxbank/client/nodes/running"
	"paxbank/client/support/textfmt"
	"paxbank/internal/topology"
)

// event is a requested fault or recovery.
type event struct {
	node     string // or role
	selector testset.Selector
	recover  bool
	at       time.Duration // into the measured window
}

func (e *event) what() string {
	if e.recover {
		return "recover"
	}
	return "fail"
}

// flag returns the event as the user gives it.
func (e *event) flag() string { return fmt.Sprintf("--%s %s@%s", e.what(), e.node, e.at) }

func flagsOf(events []event) (flags []string) {
	for i := range events {
		flags = append(flags, events[i].flag())
	}
	return flags
}

// parseEvents parses the values NODE@TIME of --fail and --recover and sorts them by time.
func parseEvents(fail, recover []string, t *topology.Topology) ([]event, error) {
	var events []event
	for i, list := range [][]string{fail, recover} {
		flag := []string{"--fail", "--recover"}[i]
		for _, text := range list {
			node, after, ok := strings.Cut(text, "@")
			at, err := time.ParseDuration(after)
			selector, unknown := selectOne(node, t)
			switch {
			case !ok || err != nil || at < 0:
				return nil, fmt.Errorf("%s %s: write NODE@TIME, as in n1@5s or c1.leader@5s", flag, text)
			case unknown != nil:
				return nil, fmt.Errorf("%s %s: %w", flag, text, unknown)
			}
			events = append(events, event{node: node, selector: selector, recover: i == 1, at: at})
		}
	}
	slices.SortStableFunc(events, func(a, b event) int { return cmp.Compare(a.at, b.at) })
	down := map[string]bool{}
	for i := range events {
		if ev := &events[i]; ev.recover == down[ev.node] {
			down[ev.node] = !ev.recover
		} else if ev.recover {
			return nil, fmt.Errorf("--recover %s@%s: the node has not failed before", ev.node, ev.at)
		} else {
			return nil, fmt.Errorf("--fail %s@%s: the node has failed already", ev.node, ev.at)
		}
	}
	return events, nil
}

// selectOne reads the name or the role of one node.
func selectOne(name string, t *topology.Topology) (testset.Selector, error) {
	selector, err := testset.ParseSelector(name, t)
	if err != nil {
		return selector, err
	}
	usual := testset.Roles{Successors: make([]string, len(t.Clusters)), Live: topology.IDs(t.Nodes())}
	for _, cluster := range t.Clusters {
		usual.Leaders = append(usual.Leaders, cluster.Nodes[0].ID)
	}
	if len(selector.Nodes(&usual)) != 1 {
		return selector, errors.New("name one node, such as n1, c1.leader or c1.follower1")
	}
	return selector, nil
}

// nemesis injects faults while a load runs.
type nemesis struct {
	engine     *engine
	events     []event
	kills      *setup // nil: nodes are disconnected
	beforeKill func()
	injected   []fault
	hit        []*peer // by event
	err        error
}

// run injects each fault at its time. It returns after the last one, when ctx ends, or when
// a fault could not be injected.
func (n *nemesis) run(ctx context.Context) {
	n.injected, n.hit = make([]fault, len(n.events)), make([]*peer, len(n.events))
	for i := range n.events {
		ev := &n.events[i]
		if !n.engine.sleepUntil(ctx, n.engine.warmEnd+int64(ev.at), n.engine.drained) {
			return
		}
		if err := n.execute(ctx, i); err != nil {
			n.err = fmt.Errorf("node %s could not %s: %w", ev.node, ev.what(), err)
			return
		}
	}
}

// execute injects the event at a position, and times the failover that it causes.
func (n *nemesis) execute(ctx context.Context, i int) error {
	b := n.engine.bank
	p, err := n.target(ctx, i)
	if err != nil {
		return err
	}
	noteTime := func() {
		n.engine.outages.changed(p.cluster, i)
		n.hit[i], n.injected[i].at = p, n.engine.now()
		n.engine.workers[p.cluster].watch(&n.injected[i])
	}
	if err := n.inject(ctx, &n.events[i], p, noteTime); err != nil {
		return err
	}

	var unled []int
	if b.control.ElectsOnlyOnTransfer {
		unled = b.working()
	}
	return b.sendLiveList(ctx, false, unled...)
}

// target returns the node of an event. A role fails the node that has it now, and recovers that same node.
func (n *nemesis) target(ctx context.Context, i int) (*peer, error) {
	b, ev := n.engine.bank, &n.events[i]
	for earlier := i - 1; ev.recover; earlier-- { // parseEvents has seen that there is one
		if n.events[earlier].node == ev.node {
			return n.hit[earlier], nil
		}
	}
	roles := testset.Roles{Leaders: make([]string, len(b.clusters)), Successors: make([]string, len(b.clusters))}
	if c, isRole := ev.selector.ClusterOfRole(); isRole { // nodes under load may take seconds to tell
		roles.Leaders[c] = b.control.Leader(ctx, b.able(c))
	}
	for c := range b.clusters {
		roles.Live = append(roles.Live, b.liveIDs(c)...)
	}
	id := cmp.Or(ev.selector.Nodes(&roles)...)
	if !slices.Contains(roles.Live, id) {
		return nil, errors.New("no live node had this name or role at that time")
	}
	return b.peer(id), nil
}

// inject fails or recovers a node, and calls noteTime at the moment at which that takes effect.
func (n *nemesis) inject(ctx context.Context, ev *event, p *peer, noteTime func()) error {
	b := n.engine.bank
	switch {
	case n.kills != nil && !ev.recover:
		b.markLive(p, false)
		n.beforeKill()
		return running.Kill(n.kills.nodes.Killer, []string{p.id}, noteTime)
	case n.kills != nil:
		if err := n.restart(ctx, p); err != nil {
			return err
		}
	}

	if err := b.setLive(ctx, p, ev.recover); err != nil {
		return err
	}
	noteTime()
	return nil
}

// restart starts a killed node again. With the epoch unchanged, it continues with the state on its disk.
func (n *nemesis) restart(ctx context.Context, p *peer) error {
	if err := n.kills.restart(ctx, p.id); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, readiness.ResetTimeout)
	defer cancel()
	_, err := n.engine.bank.control.Configure(ctx, p.id, n.engine.bank.epoch, true)
	return err
}

// lateFault is the delay from which on a result says that a fault came later than it was asked for.
const lateFault = time.Second

// report adds the faults to a run, and the failovers. REQUIRES: run and the load have ended.
func (n *nemesis) report(r *Run) *failover.Service {
	e := n.engine
	millis := func(d time.Duration) *float64 { return new(float64(d) / float64(time.Millisecond)) }
	result := func(what, node string, cluster int, at time.Duration) FaultResult {
		inWindow := at - time.Duration(e.warmEnd)
		return FaultResult{What: what, Node: node, AtSeconds: inWindow.Seconds(), cluster: e.bank.topology.Clusters[cluster].ID}
	}
	var firstCommits []failover.Request
	for i, f := range n.injected {
		if f.at == 0 {
			r.MissedFaults = flagsOf(n.events[i:])
			break
		}
		cluster, at, first := n.hit[i].cluster, time.Duration(f.at), time.Duration(f.first)
		r.Faults = append(r.Faults, result(n.events[i].what(), n.hit[i].id, cluster, at))
		if after := at - time.Duration(e.warmEnd); after-n.events[i].at >= lateFault {
			r.lateFaults = append(r.lateFaults, fmt.Sprintf("%s took effect only after %.1f s", n.events[i].flag(), after.Seconds()))
		}
		if first != 0 {
			r.Faults[i].FirstCommitMillis = millis(first - at)
			firstCommits = append(firstCommits, failover.Request{From: cluster, To: cluster, Sent: at, End: first, Executed: true, Excused: true})
		}
	}
	service := e.outages.settle(r.record, firstCommits)
	for _, span := range service.Failovers {
		if span.Cause != failover.Unprovoked {
			f := &r.Faults[span.Cause]
			f.FailoverMillis, f.FailoverUnfinished = millis(span.Took()), span.Unfinished
		} else if measured := int64(span.End) > e.warmEnd && int64(span.Start) < e.ended; measured {
			f := result("leader lost", span.OldLeader, span.Cluster, span.Start)
			f.FailoverMillis, f.FailoverUnfinished = millis(span.Took()), span.Unfinished
			r.LostLeaders = append(r.LostLeaders, f)
		}
	}
	return service
}

// withoutFault reports whether a run has ended before one of its faults.
func (r *Result) withoutFault() bool {
	return slices.ContainsFunc(r.Runs, func(run *Run) bool { return len(run.MissedFaults) > 0 })
}

func (f *FaultResult) failoverText() string {
	return textfmt.If(f.FailoverUnfinished, ">") + cell(f.FailoverMillis, showMillis)
}

func showMillis(ms float64) string { return textfmt.Latency(ms * 1000) }
