package harness

import (
	"context"
	"time"
)

// This file decides how long paxbank waits for a student's client program beyond the deadline of a set. There are two
// reasons to wait longer: later sets need the balances of this one (the grace), or the run gives a student points and
// the program is still busy (the extension). If both apply, the longer one holds.

const (
	// extraDeadlines is the usual extra time, as a multiple of the deadline: a deadline of 10 s gets 90 s more.
	extraDeadlines = 9
	// usualMaxExtension limits the extension, unless the deadline itself is long.
	usualMaxExtension = 3 * time.Minute
)

// graceForKeptBalances returns how long paxbank waits for a set beyond its deadline because the later sets need its
// balances. It is 0 if each set begins with a reset, or paxbank has proved unable to operate the program.
func (o *consoleObserver) graceForKeptBalances() time.Duration {
	if !o.plan.KeepState || descriptionIsUnfit(o.program.operator) {
		return 0
	}

	deadline := o.options.Console.Deadline
	runLimit := o.options.Limit
	if runLimit == 0 {
		return extraDeadlines * deadline
	}

	// The set may use the run's time up to four fifths. The rest is left to report a program that hangs. With a limit
	// of 10 minutes and a deadline of 1, a set that begins after 2 minutes gets 8 - 2 - 1 = 5 more.
	remaining := runLimit*4/5 - time.Since(o.runStarted) - deadline
	return max(remaining, 0).Round(time.Second)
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
	return o.extensionIfGraded(ctx)
}

// extensionIfGraded returns the extension for a run that gives a student points, and nil for other runs. Waiting longer
// is fairer than running the set again, which would give a rare deadlock a second chance.
func (o *consoleObserver) extensionIfGraded(ctx context.Context) deadlineExtension {
	if !o.options.Graded {
		return nil
	}

	// A deadline of 10 s gets 90 s more, one of 1 minute gets 3 minutes, and one of 5 minutes gets 10.
	deadline := o.options.Console.Deadline
	usualTime := min(extraDeadlines*deadline, usualMaxExtension)
	extraTime := max(usualTime, 2*deadline)

	return func() (time.Duration, func()) {
		resumeClock := stopSubmissionClock(ctx, o.machine) // so that the later sets lose none of their time
		return extraTime, resumeClock
	}
}
