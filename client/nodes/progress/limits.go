package progress

import (
	"cmp"
	"time"
)

// This file computes how long the runner waits for a bank. It uses three terms:
//
//   - A stuck check goes on trying after a timeout, usually for 45 s, to tell a stuck bank from a slow one. A bank
//     is called stuck only once such a check has failed.
//   - A mid-flight set injects faults while transfers are under way.
//   - A shrinking run tries ever smaller parts of a set that got the bank stuck.

// The usual limits of waits. client/nodes/runner/waits.go says what follows when each of them times out.
const (
	// Election is the time that a cluster with a majority gets to elect a leader.
	Election = 10 * time.Second
	// Idle is the time that the nodes get to become idle.
	Idle = 10 * time.Second
	// Resolve is the time that the bank gets to tell one unknown outcome.
	Resolve = 5 * time.Second
	// ShortWait replaces the limit of a wait that repeats one which has already timed out.
	ShortWait = time.Second

	// StepDown is the time that nodes get to notice that their cluster has lost its majority.
	StepDown = 5 * time.Second
	// midflightElection is added to the first Election of a mid-flight set, because its commands name the leaders.
	midflightElection = 20 * time.Second
	// shrinkingAfterProblem replaces the usual limit of a wait in a shrinking run, once the set has a problem.
	shrinkingAfterProblem = 500 * time.Millisecond
)

// Settings are the inputs of the limits that stay the same during a set.
type Settings struct {
	// Deadline is the time that the bank gets to answer one command.
	Deadline time.Duration
	// StuckAfter is how long a bank must make no progress to count as stuck. 0 means progress.StuckAfter.
	StuckAfter time.Duration
	// Shrinking says that the run only looks for a smaller set on which a stuck bank is still stuck.
	Shrinking bool
	// KeepState says that the next set continues with this set's balances.
	KeepState bool
	// Midflight says that the set fails nodes in the middle of transfers, with commands such as Kill(c1.leader).
	Midflight bool
}

// Timeouts tells how long each wait may last at one moment of a set. No other set changes them. The waits have their
// usual limits, except in these cases:
//
//	the bank is stuck in this mid-flight set    only held locks are still waited for
//	the run shrinks a failing set               a wait takes at most two deadlines of a command
type Timeouts struct {
	Settings Settings
	History  History
}

// ShortenedIfShrinking returns the time limit of a wait, which is normally the usual one. A run that searches for a
// smaller failing set gets at most two command deadlines, and half a second once the set has a problem.
func (l Timeouts) ShortenedIfShrinking(usual time.Duration, setHasProblems bool) time.Duration {
	if !l.Settings.Shrinking {
		return usual
	}
	if setHasProblems {
		return shrinkingAfterProblem
	}
	return min(usual, 2*l.Settings.Deadline)
}

// ExtendedByProgress returns the limits of a wait that ends after the given time without progress. While the bank makes
// progress, the wait goes on, for up to 180 s in all. If one wait has reached that total, the bank is too slow to be
// judged, so no further wait of the set is extended.
func (l Timeouts) ExtendedByProgress(withoutProgress time.Duration) Limits {
	limits := Limits{WithoutProgress: withoutProgress, Total: withoutProgress}
	if !l.History.totalLimitReached {
		limits.Total = max(withoutProgress, Extension*l.StuckCheck())
	}
	return limits
}

// StuckCheck returns for how long paxbank goes on trying after a timeout before a bank without progress counts as
// stuck: usually 45 s.
func (l Timeouts) StuckCheck() time.Duration { return cmp.Or(l.Settings.StuckAfter, StuckAfter) }

// ExtraTimeForFirstElection returns how long the election at the start of a set may go on after its usual 10 s. A
// course that sets stuck_after to 60 s gives it 50 s more. A set that injects faults during transfers gets extra time
// even without that setting.
func (l Timeouts) ExtraTimeForFirstElection() time.Duration {
	// Only a course that sets stuck_after asks for more time. The default of 45 s does not.
	allowedByCourse := max(0, l.Settings.StuckAfter-Election)
	if l.Settings.Midflight {
		return max(midflightElection, allowedByCourse)
	}
	return allowedByCourse
}

// ResolveAll returns the time that the bank gets for each answer when the runner asks for all unknown outcomes. It is
// at most a second if the bank is stuck, or the run only searches for a smaller failing set.
func (l Timeouts) ResolveAll(setHasProblems bool) time.Duration {
	if l.History.midflightSetIsStuck || l.Settings.Shrinking {
		return l.ShortenedIfShrinking(ShortWait, setHasProblems)
	}
	return Resolve
}

// IdleWait describes a wait for idle nodes, and what its latest poll has seen.
type IdleWait struct {
	AtEndOfSet          bool
	LacksLeader         bool
	HasOpenTransactions bool
}

// ShortensIdleWait reports whether a wait for idle nodes is given up after 1 s without progress, and not after 10 s. It
// is if the bank is stuck, or the last such wait has timed out and the set has not ended.
// While a leader is missing, only a bank that was found stuck in this mid-flight set gets the short time.
func (l Timeouts) ShortensIdleWait(wait IdleWait) bool {
	// An election shows no progress until it ends, so it gets its time unless the set has already failed.
	if wait.LacksLeader {
		return l.History.midflightSetIsStuck
	}

	// In the middle of a set, a wait that has timed out is not repeated in full. At the end it is, because that one
	// decides.
	repeatsTimeout := l.History.idleTimedOut && !wait.AtEndOfSet

	// A mid-flight set that has failed waits only for locks, which its last request may still release.
	hasNothingToWaitFor := l.History.midflightSetIsStuck && !wait.HasOpenTransactions

	return repeatsTimeout || hasNothingToWaitFor
}
