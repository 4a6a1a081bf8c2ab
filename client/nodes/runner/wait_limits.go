package runner

import (
	"sync"
	"time"

	"paxbank/client/nodes/progress"
)

// waitLimits tells how long each wait of a set may last. That depends on how its earlier waits have ended.
//
// Package progress has the rules. This type gives them a lock, so its methods may be called concurrently.
type waitLimits struct {
	// settings has all inputs of the rules that do not change during the set.
	settings progress.Settings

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

// current returns a snapshot from which the time limit of any wait can be computed.
func (l *waitLimits) current() progress.Timeouts {
	return progress.Timeouts{Settings: l.settings, History: l.history()}
}

// shortenedIfShrinking returns the time limit of a wait, which is normally the usual one. A run that searches for a
// smaller failing set gets at most two command deadlines, and half a second once the set has a problem.
func (l *waitLimits) shortenedIfShrinking(usual time.Duration, setHasProblems bool) time.Duration {
	return l.current().ShortenedIfShrinking(usual, setHasProblems)
}
