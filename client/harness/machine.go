package harness

import (
	"context"
	"time"

	"paxbank/client/support/load"
)

// Machine coordinates one run with other runs on the same machine, as when a class is graded. It is used for projects
// that paxbank operates through their own client program. Such a run may start several copies of the project, to
// execute sets side by side. Its methods are called concurrently.
type Machine interface {
	// Admit waits until there is room for another copy of the project, or returns the error of ctx.
	Admit(ctx context.Context) error
	// Shared reports whether another run has been in progress at any time since a moment.
	Shared(since time.Time) bool
	// Repeat announces work whose time is not charged to the submission, such as repeating a set that other runs have
	// slowed down. The caller does that work, and then calls done. With alone, Repeat waits until no other run is
	// in progress, and no run starts before done.
	Repeat(ctx context.Context, alone bool) (done func())
}

// stopSubmissionClock keeps the time until resume is called from counting against the time limit of the submission.
// Other runs go on meanwhile.
func stopSubmissionClock(ctx context.Context, m Machine) (resume func()) {
	const alone = false
	return m.Repeat(ctx, alone)
}

// unsharedMachine is the Machine of a run that knows of no other runs.
type unsharedMachine struct{ gate *load.Gate }

// Admit waits until enough processors and memory are free for another copy of the project.
func (m unsharedMachine) Admit(ctx context.Context) error { return m.gate.Admit(ctx) }

// Shared returns false, since there are no other runs.
func (unsharedMachine) Shared(time.Time) bool { return false }

// Repeat returns at once, since there are no other runs to wait for.
func (unsharedMachine) Repeat(context.Context, bool) (done func()) { return func() {} }
