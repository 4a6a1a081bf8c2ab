package bench

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	pb "paxbank/proto/paxbank/v1"
)

// event is a requested fault or recovery.
type event struct {
	node    string
	recover bool
	at      time.Duration // into the measured window
}

func (e *event) what() string {
	if e.recover {
		return "recover"
	}
	return "fail"
}

// parseEvents parses the values NODE@TIME of --fail and --recover and sorts them by time.
func parseEvents(fail, recover []string, known func(node string) bool) ([]event, error) {
	var events []event
	for i, list := range [][]string{fail, recover} {
		flag := []string{"--fail", "--recover"}[i]
		for _, text := range list {
			node, after, ok := strings.Cut(text, "@")
			at, err := time.ParseDuration(after)
			switch {
			case !ok || err != nil || at < 0:
				return nil, fmt.Errorf("%s %s: want NODE@TIME, as in n1@5s", flag, text)
			case !known(node):
				return nil, fmt.Errorf("%s %s: there is no node %s", flag, text, node)
			}
			events = append(events, event{node: node, recover: i == 1, at: at})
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

// processes can kill and restart nodes.
type processes interface {
	Kill(id string) error
	Restart(ctx context.Context, id string) (address string, err error)
}

// nemesis injects faults while a load runs.
type nemesis struct {
	engine   *engine
	events   []event
	killer   processes // nil: nodes are disconnected
	injected []fault
	err      error
}

// run injects each fault at its time. It returns after the last one, when ctx ends, or when
// a fault could not be injected.
func (n *nemesis) run(ctx context.Context) {
	n.injected = make([]fault, len(n.events))
	for i := range n.events {
		ev := &n.events[i]
		if !n.engine.sleepUntil(ctx, n.engine.warmEnd+int64(ev.at), n.engine.drained) {
			return
		}
		p := n.engine.bank.peer(ev.node)
		if err := n.inject(ctx, ev, p); err != nil {
			n.err = fmt.Errorf("node %s could not %s: %w", ev.node, ev.what(), err)
			return
		}
		n.injected[i].at = n.engine.now()
		n.engine.workers[p.cluster].watch(&n.injected[i])
	}
}

func (n *nemesis) inject(ctx context.Context, ev *event, p *peer) error {
	b := n.engine.bank
	callCtx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	switch {
	case n.killer == nil:
		return b.setLive(callCtx, p, ev.recover)
	case !ev.recover:
		b.markLive(p, false)
		return n.killer.Kill(p.id)
	}
	address, err := n.killer.Restart(ctx, p.id)
	if err != nil {
		return err
	}
	if err := b.moved(p.id, address); err != nil {
		return err
	}
	callCtx, cancel = context.WithTimeout(ctx, resetTimeout)
	defer cancel()
	// With the epoch unchanged, the node continues with the state on its disk.
	request := &pb.ConfigureRequest{NodeId: p.id, Topology: b.told(p.id), Epoch: b.epoch, Existing: true}
	if _, err := pb.NewControlClient(p.connection()).Configure(callCtx, request); err != nil {
		return fmt.Errorf("not configured: %w", err)
	}
	return b.setLive(callCtx, p, true)
}

// results returns the injected faults. REQUIRES: run and the load have ended.
func (n *nemesis) results() []FaultResult {
	var all []FaultResult
	for i := range n.injected {
		f := &n.injected[i]
		if f.at == 0 {
			continue
		}
		r := FaultResult{What: n.events[i].what(), Node: n.events[i].node, AtSeconds: float64(f.at-n.engine.warmEnd) / float64(time.Second)}
		if f.first != 0 {
			r.FirstCommitMillis = new(float64(f.first-f.at) / float64(time.Millisecond))
		}
		all = append(all, r)
	}
	return all
}
