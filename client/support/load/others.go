package load

import (
	"maps"
	"sync"
)

// Others measures the share of the processors that programs outside some trees of processes use between Start and Stop.
// A process of these that ends in between counts as another program, unless Keep was called. The zero value is ready.
type Others struct {
	mu            sync.Mutex
	roots         func() []int // nil outside of a measurement
	before, after sample
}

// Start begins to measure. roots returns the processes that, with their descendants, are no others at that moment.
func (o *Others) Start(roots func() []int) {
	o.mu.Lock()
	defer o.mu.Unlock()
	r := machine()
	o.roots, o.before, o.after = roots, r.sample(roots()...), sample{}
}

// Keep notes the times of the tree's processes, before one of them is killed.
func (o *Others) Keep() {
	o.mu.Lock()
	defer o.mu.Unlock()
	if r := machine(); o.roots != nil {
		o.advance(r.sample(o.roots()...))
	}
}

// Stop ends the measurement.
func (o *Others) Stop() {
	o.Keep()
	o.mu.Lock()
	defer o.mu.Unlock()
	o.roots = nil
}

// advance makes a sample the last one. Threads that have ended keep their times.
func (o *Others) advance(now sample) {
	threads := map[string]times{}
	maps.Copy(threads, o.after.threads)
	maps.Copy(threads, now.threads)
	now.threads = threads
	o.after = now
}

// Share returns a fraction of 1. It is not known if the system does not tell, or the time is too short for its counters.
func (o *Others) Share() (share float64, known bool) { return o.share(machine().CPUs) }

func (o *Others) share(cpus float64) (share float64, known bool) {
	elapsed := o.after.at.Sub(o.before.at)
	if len(o.before.threads) == 0 || o.after.used == 0 || elapsed < watchWindow {
		return 0, false
	}
	used := o.after.used - o.before.used
	for id, thread := range o.after.threads {
		used -= thread.ran - o.before.threads[id].ran
	}
	return min(max(used.Seconds()/elapsed.Seconds()/cpus, 0), 1), true
}
