package timeouts

import (
	"cmp"
	"slices"
	"time"

	"paxbank/client/internal/nodes/progress"
)

// The usual limits.
const (
	// Election: every cluster with a majority elects a leader.
	Election = 10 * time.Second
	// Rest: after the last command, the nodes become idle.
	Rest = 10 * time.Second
	// Resolve bounds one attempt to resolve an unknown outcome.
	Resolve = 5 * time.Second
	// Grace is left of a wait that repeats one that has timed out, and is what a stalled cluster gets after a fault command.
	Grace = time.Second

	// stepDown: nodes of a cluster without a majority notice that they have no leader.
	stepDown = 5 * time.Second
	// slowElection follows the first Election of a mid-flight set, whose faults are aimed at leaders.
	slowElection = 20 * time.Second
	// knownStuck is enough to watch a bank that was found stuck in an earlier set.
	knownStuck = 5 * time.Second
	// hastyRepeat is a wait in haste, once the set has a problem.
	hastyRepeat = 500 * time.Millisecond
	// fewPolls is enough to name what a stalled cluster lacks.
	fewPolls = 150 * time.Millisecond
)

// Limits gives the limits of a State at some time. The other fields are those of runner.Options.
type Limits struct {
	State
	Now time.Duration

	Deadline, StuckAfter        time.Duration
	Hasty, KeepState, Midflight bool
	// What other sets have shown of the bank.
	StaysStuck, KnownWrong, FoundStuck bool
}

// independent reports whether nothing later needs the bank to recover: neither a next set nor an aimed fault.
func (l Limits) independent() bool { return !l.KeepState && !l.Midflight }

// leftOf returns what remains of a time that the last fault command has begun.
func (l Limits) leftOf(d time.Duration) time.Duration {
	if !l.faulted {
		return 0
	}
	return max(0, l.lastFault+d-l.Now)
}

// MayHurry reports whether the waits of this set may be shortened.
func (l Limits) MayHurry() bool { return l.KnownWrong && l.independent() }

// Lost reports whether the set is stuck on a bank that is known not to get out of that. A long wait has timed out, and the
// last fault command, which may free the nodes, is a whole wait ago.
func (l Limits) Lost() bool {
	timedOut := l.notIdle || l.unresolved
	return timedOut && l.StaysStuck && l.independent() && l.leftOf(Rest) == 0
}

// Retries reports whether a command that had no effect by its deadline is sent again.
func (l Limits) Retries() bool { return !l.exhausted && !l.Lost() }

// MayStall reports whether a cluster counts as stalled as long as it has no leader.
func (l Limits) MayStall(cluster int) bool { return slices.Contains(l.unled, cluster) && l.MayHurry() }

// Stalled returns what is left of any wait while a cluster is stalled.
func (l Limits) Stalled() time.Duration { return max(fewPolls, l.leftOf(Grace)) }

// Wait returns how long a wait for leaders or for rest lasts. In haste that is one quick election, and next to nothing
// once the set has a problem.
func (l Limits) Wait(usual time.Duration, hasProblem bool) time.Duration {
	switch {
	case !l.Hasty:
		return usual
	case hasProblem:
		return hastyRepeat
	}
	return min(usual, 2*l.Deadline)
}

// Extended lets a wait go on while the bank gets nearer. After one has used up its total time, the set is unknown, and no
// other is extended.
func (l Limits) Extended(stall time.Duration) progress.Limits {
	if l.outlasted {
		return progress.Limits{Stall: stall, Total: stall}
	}
	return progress.Limits{Stall: stall, Total: max(stall, progress.Extension*cmp.Or(l.StuckAfter, progress.StuckAfter))}
}

// Watch returns how long a bank that does not go on is watched.
func (l Limits) Watch() time.Duration {
	limit := cmp.Or(l.StuckAfter, progress.StuckAfter)
	if l.FoundStuck {
		return min(limit, knownStuck)
	}
	return limit
}

// SlowElection returns how long the first election may go on after its wait has timed out.
func (l Limits) SlowElection() time.Duration {
	switch {
	case l.FoundStuck:
		return 0
	case l.Midflight:
		return max(slowElection, l.StuckAfter-Election)
	}
	return max(0, l.StuckAfter-Election)
}

// StepDown returns how long nodes get to notice that their majority is gone. missedBefore: some have not, in this run.
func (l Limits) StepDown(missedBefore bool) time.Duration {
	if missedBefore && l.MayHurry() {
		return Grace
	}
	return stepDown
}

// ResolveOpen returns the time for the outcomes that are still unknown at a barrier.
func (l Limits) ResolveOpen(hasProblem bool) time.Duration {
	if l.Lost() || l.halted || l.Hasty {
		return l.Wait(Grace, hasProblem)
	}
	return Resolve
}

// RestEndsEarly reports whether a wait until the nodes are idle is given up once they have got no nearer for Grace. An
// election shows no change, so it is waited for unless the set has halted. Then the last request may still release its lock.
func (l Limits) RestEndsEarly(atEnd, electing, unfinished bool) bool {
	if electing {
		return l.halted
	}
	repeated := l.notIdle && !atEnd || l.Lost()
	return repeated || l.halted && !unfinished
}
