package load

import (
	"fmt"
	"io/fs"
	"path"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// watchWindow is the time between two looks at the processes.
	watchWindow = 500 * time.Millisecond
	// shortWait and longWait are the times that a thread has waited within a window. The first can decide a race,
	// and the second is a usual election timeout.
	shortWait, longWait = 50 * time.Millisecond, 150 * time.Millisecond
	// slowed is how many times faster the processes must have been able to run alone.
	slowed = 2
)

// Delay says how badly processes were held up.
type Delay int

// The delays.
const (
	NoDelay Delay = iota
	ShortDelay
	LongDelay
)

// Watch notices when other programs hold up a tree of processes. The kernel counts how long each thread has
// waited for a processor, so that costs no test computation, and covers all of a run. Waiting that the processes
// cause each other does not count: they would have it alone too. The zero value is ready, and nil does nothing.
type Watch struct {
	// OnHeavy is called at every look that finds the tree too heavy to run beside others. It may be nil, and must not
	// block.
	OnHeavy func()

	pid  atomic.Int64 // that is followed, or 0
	mu   sync.Mutex
	look func()                   // takes a sample now, or is nil
	seen [LongDelay + 1]time.Time // when each delay was seen last
}

// Follow watches a process and its descendants until stop is called. One is followed at a time.
func (w *Watch) Follow(pid int) (stop func()) {
	if w == nil {
		return func() {}
	}
	r := machine()
	last := r.sample(pid)
	w.pid.Store(int64(pid))
	w.mu.Lock()
	defer w.mu.Unlock()
	var timer *time.Timer
	var busy burst
	w.look = func() {
		now := r.sample(pid)
		if busy.add(&last, &now, r.CPUs); busy.isHeavy() && w.OnHeavy != nil {
			w.OnHeavy()
		}
		w.seen[now.delay(&last)], last = time.Now(), now
		timer.Reset(watchWindow)
	}
	timer = time.AfterFunc(watchWindow, func() { w.Delay(time.Time{}) })
	return func() {
		w.Delay(time.Time{})
		w.mu.Lock()
		defer w.mu.Unlock()
		w.look = nil
		w.pid.Store(0)
		timer.Stop()
	}
}

// ProcessorTime returns what the processes have used. It is 0 while none is followed, and where the system does not tell.
func (w *Watch) ProcessorTime() (used time.Duration) {
	if pid := w.pid.Load(); pid != 0 {
		used, _ = TreeCPU([]int{int(pid)})
	}
	return used
}

// Delay returns the worst one between a moment and now.
func (w *Watch) Delay(since time.Time) Delay {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.look != nil {
		w.look()
	}
	d := LongDelay
	for d > NoDelay && !w.seen[d].After(since) {
		d--
	}
	return d
}

// times are those that a thread has had a processor, and has waited for one.
type times struct{ ran, waited time.Duration }

type sample struct {
	at      time.Time
	threads map[string]times
	used    time.Duration // by all programs
}

func (r *Resources) sample(roots ...int) sample {
	s := sample{at: time.Now(), threads: map[string]times{}, used: r.used()}
	var dirs []string
	for _, pid := range roots {
		dirs = append(dirs, fmt.Sprintf("proc/%d/task", pid))
	}
	for ; len(dirs) > 0; dirs = dirs[1:] {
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

// delay says how long a thread has waited since an earlier sample, if other programs are the reason.
func (s *sample) delay(before *sample) Delay {
	var ran, waited, longest time.Duration
	for id, now := range s.threads {
		then := before.threads[id]
		ran, waited, longest = ran+now.ran-then.ran, waited+now.waited-then.waited, max(longest, now.waited-then.waited)
	}
	// Alone, they would have had what they waited for, as far as others have used it.
	lost := min(waited, s.used-before.used-ran)
	switch wait := min(longest, lost); {
	case wait < shortWait || ran+lost < slowed*ran:
		return NoDelay
	case wait < longWait:
		return ShortDelay
	}
	return LongDelay
}
