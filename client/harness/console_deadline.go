package harness

import (
	"context"
	"time"
)

// This file decides how long paxbank waits for a student's client program beyond the deadline of its description.

const (
	// extraDeadlines is the usual extra time, as a multiple of the deadline.
	extraDeadlines = 9
	// usualMaxExtension limits the extra time, unless the deadline itself is long.
	usualMaxExtension = 3 * time.Minute
)

// extraTime returns how long a wait is extended. A deadline of 10 s gets 90 s more, one of 1 minute gets 3 minutes, and
// one of 5 minutes gets 10.
func extraTime(deadline time.Duration) time.Duration {
	usual := min(extraDeadlines*deadline, usualMaxExtension)
	return max(usual, 2*deadline)
}

// A deadlineExtension is called when a program is still busy at its deadline. It returns how much longer to wait, and a
// function to call after that wait. nil means that there is no extension.
type deadlineExtension func() (extraTime time.Duration, done func())

// extensionForRunningSet returns the extension of the wait for a set to end. There is none if the servers can be asked
// in place of the client: a right client may hang forever, so it is quicker to look at the servers first.
func (o *consoleObserver) extensionForRunningSet(ctx context.Context) deadlineExtension {
	if o.canDoWithoutClient() {
		return nil
	}
	return o.extension(ctx)
}

// extension returns the extension of a wait, or nil if the run has none.
func (o *consoleObserver) extension(ctx context.Context) deadlineExtension {
	if !o.extendsWaits() {
		return nil
	}
	return func() (time.Duration, func()) {
		resumeClock := stopSubmissionClock(ctx, o.machine) // so that the later sets lose none of their time
		return extraTime(o.options.Console.Deadline), resumeClock
	}
}

// extendsWaits reports whether there is a reason to wait beyond the deadline:
//   - Later sets need the balances of this one. That is in vain if paxbank has proved unable to operate the program.
//   - The run gives a student points. Waiting is fairer than running the set again, which would give a rare deadlock a
//     second chance.
func (o *consoleObserver) extendsWaits() bool {
	if o.plan.KeepState {
		return !descriptionIsUnfit(o.program.operator)
	}
	return o.options.Graded
}
