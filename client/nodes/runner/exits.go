package runner

import (
	"fmt"
	"maps"
	"slices"
)

// exitMonitor notices when the process of a node has crashed: it has ended, and no command of the set has killed it.
type exitMonitor struct {
	// processes is nil if paxbank cannot see the processes of the nodes.
	processes Processes
	nodes     *nodeStates
	record    *recorder
}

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

		if m.record.set.Crashed == nil {
			m.record.set.Crashed = map[string]string{}
		}
		m.record.set.Crashed[id] = reasons[id]
		m.record.note(noLine, "the process of node %s exited unexpectedly (%s)", id, reasons[id])
	}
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
