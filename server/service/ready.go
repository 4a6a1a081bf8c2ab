package service

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"paxbank/server/replica"
)

const (
	// readyTimeout is how long a node that is ready may take to sync a write, and to get what
	// its leader has committed.
	readyTimeout = 2 * time.Second
	// readyPoll is the time between two looks at a node that lacks only a little.
	readyPoll = 5 * time.Millisecond
	// maxBehind is how many entries a node may lack without being behind. Under load there are
	// always some.
	maxBehind = 10_000
)

// Why a node cannot serve.
var (
	errNotConfigured = errors.New("the node is not configured")
	errDisconnected  = errors.New("the node is disconnected: restart it, or call Control.SetLive")
	errBusy          = errors.New("the node does not answer")
	errDisk          = errors.New("the node's disk does not answer")
	errNoLeader      = errors.New("the node knows no leader with a majority")
	errBehind        = errors.New("the node is still catching up")
)

// joiningError says what a node without a vote is waiting for.
type joiningError string

func (e joiningError) Error() string { return string(e) }

// Ready returns nil if another node of the cluster may be stopped as far as this one is
// concerned: it votes, has what its cluster has committed, and its disk answers.
func (n *Node) Ready(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, readyTimeout)
	defer cancel()
	if err := n.trouble(ctx); err != nil {
		return err
	}
	// An idle node writes nothing, so it would not know that its disk hangs.
	synced := n.prober.start(n.opts.Store.Probe)
	if err := n.current.Load().awaitCaughtUp(ctx); err != nil {
		return err
	}
	return synced.wait(ctx)
}

// trouble returns why the node cannot serve, as far as it knows without asking anyone.
func (n *Node) trouble(ctx context.Context) error {
	inc := n.current.Load()
	if inc == nil {
		return errNotConfigured
	}
	if took := max(inc.loop.disk.busyFor(), n.prober.busyFor()); took >= readyTimeout {
		return fmt.Errorf("%w: a write to %s has not ended after %v", errDisk, n.opts.Store.Dir(), took.Round(time.Second))
	}
	_, err := inc.look(ctx)
	return err
}

// look returns the status of the replica, and what it shows to be wrong.
func (inc *incarnation) look(ctx context.Context) (*replica.Status, error) {
	var s replica.Status
	if err := inc.loop.do(ctx, "its status", func() { s = inc.loop.core.Status() }); err != nil {
		return nil, fmt.Errorf("%w: %v", errBusy, err)
	}
	return &s, inc.troubleOf(&s)
}

func (inc *incarnation) troubleOf(s *replica.Status) error {
	led := s.Quorum && s.Leader != 0 && (s.Leader != inc.self || s.Ready)
	switch {
	case s.Joining != nil:
		return joiningError(inc.joining(s))
	case !s.Live:
		return errDisconnected
	case !led:
		return errNoLeader
	case s.LeaderCommit > s.Applied+maxBehind:
		return behind(s)
	}
	return nil
}

func behind(s *replica.Status) error {
	return fmt.Errorf("%w: it has %d of %d entries", errBehind, s.Applied, s.LeaderCommit)
}

// awaitCaughtUp waits until the node has applied what its leader has committed by now.
func (inc *incarnation) awaitCaughtUp(ctx context.Context) error {
	s, err := inc.look(ctx)
	if err != nil || s.Leader == inc.self {
		return err
	}
	// What a follower has heard of its leader is as old as the queue on their link is long.
	if inc.loop.echo(ctx, s.Leader) != nil {
		return fmt.Errorf("%w: the messages of its leader %s do not arrive in time", errBehind, inc.nodeName(s.Leader))
	}
	if s, err = inc.look(ctx); err != nil {
		return err
	}
	for goal := s.LeaderCommit; err == nil && s.Applied < goal; {
		select {
		case <-ctx.Done():
			return behind(s)
		case <-time.After(readyPoll):
			s, err = inc.look(ctx)
		}
	}
	return err
}

// prober runs one probe of the disk at a time, so that a hung disk does not collect threads.
type prober struct {
	mu      sync.Mutex
	running *probe // nil: none
}

type probe struct {
	began time.Time
	done  chan struct{}
	err   error
}

// start returns the probe that is running, or a new one.
func (p *prober) start(write func() error) *probe {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.running != nil {
		return p.running
	}
	next := &probe{began: time.Now(), done: make(chan struct{})}
	p.running = next
	go func() {
		defer close(next.done)
		next.err = write()
		p.mu.Lock()
		defer p.mu.Unlock()
		p.running = nil
	}()
	return next
}

// busyFor returns how long the running probe has taken, or 0.
func (p *prober) busyFor() time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.running == nil {
		return 0
	}
	return time.Since(p.running.began)
}

func (p *probe) wait(ctx context.Context) error {
	select {
	case <-p.done:
	case <-ctx.Done():
		return fmt.Errorf("%w: a write has not ended after %v", errDisk, time.Since(p.began).Round(time.Second))
	}
	if p.err != nil {
		return fmt.Errorf("the node's disk has failed: %w", p.err)
	}
	return nil
}
