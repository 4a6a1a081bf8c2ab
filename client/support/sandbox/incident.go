package sandbox

import (
	"path/filepath"
	"strings"
	"sync"
)

// This file carries the failures of sandboxes to the grader.
//
// Between the two lie callers that go on after a failed start: a package manager is left out, a node stays down, a
// calibration is skipped. Each would have to pass the error on, and one that forgot it would cost a student points.
// So the sandbox reports here, and the grader watches.

type watcher struct {
	prefix string
	first  error
}

var (
	mu       sync.Mutex
	watchers = map[*watcher]bool{}
)

// Anywhere is the argument of Watch for a process that serves only one submission.
const Anywhere = ""

// WatchIncidents collects the failures of sandboxes that work below a directory. stop returns the first one, or nil.
func WatchIncidents(dir string) (stop func() error) {
	w := &watcher{}
	if dir != Anywhere {
		w.prefix = dir + string(filepath.Separator)
	}
	mu.Lock()
	defer mu.Unlock()
	watchers[w] = true
	return func() error {
		mu.Lock()
		defer mu.Unlock()
		delete(watchers, w)
		return w.first
	}
}

// ReportIncident says that a sandbox has failed through no fault of its program. work is the program's directory.
func ReportIncident(work string, err error) {
	mu.Lock()
	defer mu.Unlock()
	for w := range watchers {
		if w.first == nil && strings.HasPrefix(work, w.prefix) {
			w.first = err
		}
	}
}
