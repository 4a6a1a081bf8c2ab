// Package turns lets copies of a bank share a machine without slowing each other's commands down. While one copy is timed,
// no other is timed and no heavy work is done, such as starting nodes or judging a set. Waiting needs no turn, and that
// is what most sets do most of the time.
package turns

import (
	"context"
	"sync"
	"time"
)

const (
	// linger keeps a turn for what nodes do after an answer, and for the next command.
	linger = 3 * time.Millisecond
	// longest ends the turn of a command that waits for a timer and not for the processors.
	longest = 250 * time.Millisecond
)

// Machine hands out turns. The zero value is ready.
type Machine struct {
	mu      sync.Mutex
	owner   *party // nil for work
	holders int
	free    chan struct{} // closed when the last holder leaves
}

// party is one copy of the bank.
type party struct{ machine *Machine }

type partyKey struct{}

// Join returns the context of one more party. Without one, Timed and Work never wait.
func (m *Machine) Join(ctx context.Context) context.Context {
	return context.WithValue(ctx, partyKey{}, &party{m})
}

// Shared reports whether ctx is that of a party.
func Shared(ctx context.Context) bool { return ctx.Value(partyKey{}) != nil }

// Timed waits until the party has the machine to itself. Its commands share a turn. REQUIRES: Shared(ctx).
func Timed(ctx context.Context) (done func()) {
	p := ctx.Value(partyKey{}).(*party)
	end := time.AfterFunc(longest, p.machine.take(ctx, p))
	return func() { end.Reset(linger) }
}

// Work waits until no party is timed. All work shares a turn.
func Work(ctx context.Context) (done func()) {
	if p, shared := ctx.Value(partyKey{}).(*party); shared {
		return p.machine.take(ctx, nil)
	}
	return func() {}
}

// Work is that of a caller that is no party. It needs no context, since an interrupt ends all commands.
func (m *Machine) Work() (done func()) { return m.take(context.Background(), nil) }

// take returns a function that may be called more than once. If ctx ends, the caller goes on without a turn.
func (m *Machine) take(ctx context.Context, owner *party) (leave func()) {
	for {
		free, entered := m.enter(owner)
		if entered {
			return sync.OnceFunc(m.leave)
		}
		select {
		case <-free:
		case <-ctx.Done():
			return func() {}
		}
	}
}

func (m *Machine) enter(owner *party) (free <-chan struct{}, entered bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.holders == 0 {
		m.owner, m.free = owner, make(chan struct{})
	}
	if m.owner != owner {
		return m.free, false
	}
	m.holders++
	return nil, true
}

func (m *Machine) leave() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.holders--
	if m.holders == 0 {
		close(m.free)
	}
}
