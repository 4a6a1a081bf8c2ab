package load

import (
	"context"
	"sync"
	"time"
)

// Turns let several copies of a bank share a machine without spoiling each other's measurements.
//
// A copy takes a turn while one of its commands is being timed. During that turn, no other copy is timed, and no heavy
// work is done, such as starting nodes or judging a set. A copy that only waits needs no turn, and most sets wait most
// of the time.

const (
	// holdAfterCommand is how long a turn goes on after its command has ended. That covers what the nodes do after
	// their answer, and lets the copy's next command join the same turn.
	holdAfterCommand = 3 * time.Millisecond
	// maxTimedTurn is the time after which a command loses its turn. Such a slow command is waiting for a timer, and
	// does not need the processors.
	maxTimedTurn = 250 * time.Millisecond
)

// Machine hands out turns. The zero value is ready to use.
type Machine struct {
	mu sync.Mutex
	// owner is the copy that has the current turn, or nil if the turn is for heavy work.
	owner *bankCopy
	// holders is the number of commands or pieces of work that share the current turn. With 0, the machine is free.
	holders int
	// turnEnded is closed when the last holder leaves.
	turnEnded chan struct{}
}

// bankCopy identifies one copy of the bank, by its address.
type bankCopy struct{ machine *Machine }

// bankCopyKey is the key under which a context carries its *bankCopy.
type bankCopyKey struct{}

// Join returns a context that stands for one more copy of the bank. Calls of BeginTimedCommand and BeginHeavyWork with
// that context take turns with the machine's other copies.
func (m *Machine) Join(ctx context.Context) context.Context {
	return context.WithValue(ctx, bankCopyKey{}, &bankCopy{machine: m})
}

// MachineIsShared reports whether ctx comes from Join, so that its commands have to take turns.
func MachineIsShared(ctx context.Context) bool { return ctx.Value(bankCopyKey{}) != nil }

// BeginTimedCommand waits until the copy that ctx stands for has the machine to itself, so that one of its commands can
// be timed. Call done when the command has ended; the turn then ends a few milliseconds later. It also ends by itself
// if the command takes long. Commands of the same copy share a turn. ctx must come from Join.
func BeginTimedCommand(ctx context.Context) (done func()) {
	caller := ctx.Value(bankCopyKey{}).(*bankCopy)
	leave := caller.machine.waitForTurn(ctx, caller)

	leaveTimer := time.AfterFunc(maxTimedTurn, leave)
	return func() { leaveTimer.Reset(holdAfterCommand) }
}

// BeginHeavyWork waits until no command is being timed, so that heavy work can begin. Call done when the work has
// ended. All heavy work shares a turn. If ctx does not come from Join, it returns at once.
func BeginHeavyWork(ctx context.Context) (done func()) {
	caller, joined := ctx.Value(bankCopyKey{}).(*bankCopy)
	if !joined {
		return func() {}
	}
	return caller.machine.waitForTurn(ctx, nil)
}

// BeginHeavyWork waits until no command is being timed, for heavy work that belongs to no copy of the bank. Call done
// when the work has ended. It needs no context, since an interrupt ends all commands and so frees the machine.
func (m *Machine) BeginHeavyWork() (done func()) { return m.waitForTurn(context.Background(), nil) }

// waitForTurn waits until the turn belongs to owner, which is nil for heavy work. leave gives the turn up, and may be
// called more than once. If ctx ends first, the caller goes on without a turn.
func (m *Machine) waitForTurn(ctx context.Context, owner *bankCopy) (leave func()) {
	for {
		entered, turnEnded := m.enterIfPossible(owner)
		if entered {
			return sync.OnceFunc(m.leave)
		}

		select {
		case <-turnEnded:
		case <-ctx.Done():
			return func() {}
		}
	}
}

// enterIfPossible adds a holder if the machine is free or the turn already belongs to owner. Otherwise it returns a
// channel that is closed when the current turn ends.
func (m *Machine) enterIfPossible(owner *bankCopy) (entered bool, turnEnded <-chan struct{}) {
	m.mu.Lock()
	defer m.mu.Unlock()

	if m.holders == 0 {
		m.owner = owner
		m.turnEnded = make(chan struct{})
	}
	if m.owner != owner {
		return false, m.turnEnded
	}

	m.holders++
	return true, nil
}

// leave removes one holder from the current turn. The last one ends the turn.
func (m *Machine) leave() {
	m.mu.Lock()
	defer m.mu.Unlock()

	m.holders--
	if m.holders == 0 {
		close(m.turnEnded)
	}
}
