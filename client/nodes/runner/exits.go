package runner

import (
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"paxbank/client/nodes/launch"
	"paxbank/client/nodes/running"
	"paxbank/client/record"
)

// exitListener hears at once when the process of a node ends by itself. It lasts for the whole run, and its methods may
// be called concurrently.
type exitListener struct {
	mu sync.Mutex
	// heard has each end that no set has recorded yet, by node.
	heard map[string]launch.Exit
	// loss is that of the set which an end would fail, or nil.
	loss *setLoss
}

// hear takes the end of a node.
func (l *exitListener) hear(exit launch.Exit) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.heard[exit.Node] = exit
	if l.loss != nil {
		l.loss.declare()
	}
}

// failOnExit makes the end of any node lose a set from now on. With nil it loses none.
func (l *exitListener) failOnExit(loss *setLoss) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.loss = loss
}

// take returns how a node has ended, and forgets that.
func (l *exitListener) take(id string) (exit launch.Exit, isKnown bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	exit, isKnown = l.heard[id]
	delete(l.heard, id)
	return exit, isKnown
}

// exitMonitor records that the process of a node has crashed: it has ended, and no command of the set has killed it.
type exitMonitor struct {
	// processes is nil if paxbank cannot see the processes of the nodes.
	processes running.Killer
	listener  *exitListener
	nodes     *nodeStates
	record    *recorder
	loss      *setLoss
}

// watch makes a crash end the waits of the set at once. Before that, the start of the set restarts any ended node.
func (m *exitMonitor) watch() { m.listener.failOnExit(m.loss) }

// recordCrashes records the nodes that have crashed since the last call. From then on, no wait waits for them.
func (m *exitMonitor) recordCrashes() {
	if m.processes == nil {
		return
	}

	reasons := m.processes.Ended()
	for _, id := range slices.Sorted(maps.Keys(reasons)) {
		if m.nodes.exited[id] {
			continue // it was killed on purpose, or has been recorded before
		}
		m.nodes.markExited(id)
		m.loss.declare()

		if m.record.set.Crashed == nil {
			m.record.set.Crashed = map[string]string{}
		}
		m.record.set.Crashed[id] = reasons[id]

		text := fmt.Sprintf("the process of node %s exited unexpectedly (%s)", id, reasons[id])
		m.record.noteAt(m.keepFactsOf(id), text)
	}
}

// keepFactsOf adds the exception of a node that has ended to the record, and returns when it ended. If that was not heard
// during the set, it returns the present time.
func (m *exitMonitor) keepFactsOf(id string) time.Duration {
	exit, isKnown := m.listener.take(id)
	at := exit.At.Sub(m.record.clock.started)
	if !isKnown || at < m.record.set.Started {
		at = m.record.clock.now()
	}

	if isKnown {
		crash := running.CrashOf(exit)
		crash.At, crash.Log = record.Duration(at), ""
		m.record.set.Crashes = append(m.record.set.Crashes, crash)
	}
	return at
}

// firstCrashed returns the first of some nodes that has crashed in this set, and how its process ended. id is "" if
// none has crashed.
func (m *exitMonitor) firstCrashed(among []string) (id, reason string) {
	for _, id := range among {
		if reason := m.record.set.Crashed[id]; reason != "" {
			return id, reason
		}
	}
	return "", ""
}

// withCrashedNode adds to an error that a node has crashed, if one has, because the crash is the likely cause.
func (m *exitMonitor) withCrashedNode(err error) error {
	m.recordCrashes()

	id, reason := m.firstCrashed(m.nodes.ids)
	if id == "" {
		return err
	}
	return fmt.Errorf("%w; %w", err, &crashError{node: id, how: reason})
}

// crashError says that the process of a node has ended by itself.
type crashError struct{ node, how string }

func (e *crashError) Error() string {
	return fmt.Sprintf("the process of %s ended by itself (%s), see nodes/%[1]s.log", e.node, e.how)
}

// Exit returns how the process has ended.
func (e *crashError) Exit() string { return e.how }
