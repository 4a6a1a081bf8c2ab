package runner

import (
	"sync"
	"time"

	"paxbank/client/nodes/progress"
)

// waitLimits tells how long each wait of a set may last. That depends on how the earlier waits have ended: a bank that
// may be right gets its full time, and a bank that is known to be wrong is not waited for twice.
//
// Package progress has the rules. This type gives them the clock and a lock, so its methods may be called concurrently.
type waitLimits struct {
	clock runClock
	// settings has all inputs of the rules that do not change during the set.
	settings progress.Settings
	// These two say whether the bank has failed another set, and how. Each may be nil.
	wrongInOtherSet, stuckInOtherSet func() bool

	mu     sync.Mutex
	events progress.History
}

// addToHistory adds an event, such as a timed-out election or an executed request, to the history from which the time
// limits of later waits follow. clusters are the ones that it concerns, and may be empty.
func (l *waitLimits) addToHistory(kind progress.EventKind, clusters ...int) {
	l.addEventsToHistory(progress.Event{Kind: kind, Clusters: clusters})
}

// addEventsToHistory adds events, such as a commit or a timeout, to the history from which the time limits of later
// waits follow. It adds them in one step, so that no other goroutine sees only some of them.
func (l *waitLimits) addEventsToHistory(events ...progress.Event) {
	l.mu.Lock()
	defer l.mu.Unlock()

	for _, event := range events {
		l.events = l.events.After(event)
	}
}

// retryRefusalsIn notes that a wait has ended without seeing some clusters ready for requests. These clusters may then
// refuse a command only because they are slow, so such a command is tried again.
func (l *waitLimits) retryRefusalsIn(clusters ...int) {
	l.addToHistory(progress.NotSeenReady, clusters...)
}

// history returns a summary of the events of this set so far.
func (l *waitLimits) history() progress.History {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.events
}

// current returns a snapshot from which the time limit of any wait can be computed: the settings, the events of this
// set so far, the present time, and whether the bank was wrong or stuck in another set.
func (l *waitLimits) current() progress.Timeouts {
	holds := func(condition func() bool) bool { return condition != nil && condition() }

	return progress.Timeouts{
		Settings: l.settings,
		History:  l.history(),
		Now:      l.clock.now(),

		WrongInOtherSet: holds(l.wrongInOtherSet),
		StuckInOtherSet: holds(l.stuckInOtherSet),
	}
}

// shortenedIfShrinking returns the time limit of a wait, which is normally the usual one. A run that searches for a
// smaller failing set gets at most two command deadlines, and half a second once the set has a problem.
func (l *waitLimits) shortenedIfShrinking(usual time.Duration, setHasProblems bool) time.Duration {
	return l.current().ShortenedIfShrinking(usual, setHasProblems)
}
