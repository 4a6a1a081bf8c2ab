package load

import (
	"fmt"
	"io/fs"
	"path"
	"strings"
	"sync"
	"time"
)

const (
	// watchWindow is the time between two looks at the processes.
	watchWindow = 500 * time.Millisecond
	// longWait is the time that a thread must have waited within a window. It is the shortest election timeout
	// that the Raft paper recommends (section 5.2).
	longWait = 150 * time.Millisecond
	// slowed is how many times faster the processes must have been able to run alone.
	slowed = 2
)

// Watch notices when other programs hold up a tree of processes. The kernel counts how long each thread has
// waited for a processor, so that costs no test computation, and covers all of a run. Waiting that the processes
// cause each other does not count: they would have it alone too. The zero value is ready, and nil does nothing.
type Watch struct {
	mu     sync.Mutex
	look   func() // takes a sample now, or is nil
	heldAt time.Time
}

// Follow watches a process and its descendants until stop is called. One is followed at a time.
func (w *Watch) Follow(pid int) (stop func()) {
	if w == nil {
		return func() {}
	}
	r := machine()
	last := r.sample(pid)
	w.mu.Lock()
	defer w.mu.Unlock()
	var timer *time.Timer
	w.look = func() {
		now := r.sample(pid)
		if now.heldUp(&last) {
			w.heldAt = time.Now()
		}
		last = now
		timer.Reset(watchWindow)
	}
	timer = time.AfterFunc(watchWindow, func() { w.HeldUp(time.Time{}) })
	return func() {
		w.HeldUp(time.Time{})
		w.mu.Lock()
		defer w.mu.Unlock()
		w.look = nil
		timer.Stop()
	}
}

// HeldUp reports whether the processes were held up between a moment and now.
func (w *Watch) HeldUp(since time.Time) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.look != nil {
		w.look()
	}
	return w.heldAt.After(since)
}

// times are those that a thread has had a processor, and has waited for one.
type times struct{ ran, waited time.Duration }

type sample struct {
	threads map[string]times
	used    time.Duration // by all programs
}

func (r *Resources) sample(pid int) sample {
	s := sample{threads: map[string]times{}, used: r.used()}
	for dirs := []string{fmt.Sprintf("proc/%d/task", pid)}; len(dirs) > 0; dirs = dirs[1:] {
		threads, _ := fs.ReadDir(r.root, dirs[0]) // it may have ended
		for _, t := range threads {
			if f := strings.Fields(readText(r.root, path.Join(dirs[0], t.Name(), "schedstat"))); len(f) > 1 {
				s.threads[t.Name()] = times{time.Duration(number(f[0])), time.Duration(number(f[1]))}
			}
			for child := range strings.FieldsSeq(readText(r.root, path.Join(dirs[0], t.Name(), "children"))) {
				dirs = append(dirs, "proc/"+child+"/task")
			}
		}
	}
	return s
}

// heldUp reports whether a thread has waited long since an earlier sample, and other programs are the reason.
func (s *sample) heldUp(before *sample) bool {
	var ran, waited, longest time.Duration
	for id, now := range s.threads {
		then := before.threads[id]
		ran, waited, longest = ran+now.ran-then.ran, waited+now.waited-then.waited, max(longest, now.waited-then.waited)
	}
	// Alone, they would have had what they waited for, as far as others have used it.
	lost := min(waited, s.used-before.used-ran)
	return min(longest, lost) >= longWait && ran+lost >= slowed*ran
}
