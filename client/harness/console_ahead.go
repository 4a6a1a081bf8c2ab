package harness

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"sync"
	"time"
)

// maxCopies bounds the copies of a project that run ahead at a time.
const maxCopies = 10

// consoleAhead observes later sets of a console while the set loop is at an earlier one, each in a copy of the
// project with a network of its own. It decides nothing: the loop takes the observations in the order of the plan,
// and runs a set itself that has not been started by then. A nil *consoleAhead has no sets.
type consoleAhead struct {
	model  consoleRun // what was known of the description when it began
	cancel context.CancelFunc
	jobs   sync.WaitGroup

	mu      sync.Mutex
	waiting []int               // positions of the sets that are to be started, ascending
	tries   map[int][]*aheadTry // that were started and not taken, by position
	repeats map[int]bool        // the set was queued a second time
	running int
	limit   int       // of running
	holds   int       // no set starts while there are any
	lastRan time.Time // when a try ended
	taking  bool      // the set loop waits for a try, and so has no copy of its own
}

// aheadTry is one observation of a set. The lock of its consoleAhead guards doing and ended; the rest may be read
// once it has ended.
type aheadTry struct {
	doing    string
	ended    bool
	set      *consoleSet // nil if the program did not start
	position int
	complete bool // the set was observed to its end
	logs     string
	panicked string // with its stack
}

// newConsoleAhead begins to start the sets at these positions, as far as the machine has room.
func newConsoleAhead(ctx context.Context, c *consoleRun, sets []int) *consoleAhead {
	a := &consoleAhead{model: *c, waiting: sets, tries: map[int][]*aheadTry{}, repeats: map[int]bool{}, limit: maxCopies}
	a.model.operator = c.operator.Twin()
	ctx, a.cancel = context.WithCancel(ctx)
	a.jobs.Go(func() {
		for a.await(ctx, a.wants) && a.model.Machine.Admit(ctx) == nil {
			a.startNext(ctx)
		}
	})
	return a
}

// await waits for a condition, which is called with the lock. It returns false if ctx ends first.
func (a *consoleAhead) await(ctx context.Context, condition func() bool) bool {
	for ctx.Err() == nil {
		a.mu.Lock()
		holds := condition()
		if a.mu.Unlock(); holds {
			return true
		}
		time.Sleep(lookEvery)
	}
	return false
}

// wants reports whether another set may start. REQUIRES: mu is held.
func (a *consoleAhead) wants() bool {
	return len(a.waiting) > 0 && a.running < a.limit && a.holds == 0 && a.allLaunched() && !a.model.heavy.Load()
}

// allLaunched reports whether the machine bears the load of all copies. While one is prepared or removed, the
// processors only seem to be free. REQUIRES: mu is held.
func (a *consoleAhead) allLaunched() bool {
	copies := a.running
	if !a.taking {
		copies++
	}
	return int(a.model.launched.Load()) >= copies
}

func (a *consoleAhead) startNext(ctx context.Context) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if !a.wants() {
		return
	}
	i := a.waiting[0]
	name := fmt.Sprintf("ahead-%d", a.model.twins.Add(1))
	t := &aheadTry{position: i, logs: filepath.Join(a.model.Scratch, "nodes", name)}
	a.waiting, a.tries[i], a.running = a.waiting[1:], append(a.tries[i], t), a.running+1
	c := a.model.twin(name, func(text string) {
		a.mu.Lock()
		defer a.mu.Unlock()
		t.doing = text
	})
	if a.repeats[i] {
		c.try = repeatedTry
	}
	a.jobs.Go(func() {
		again := false
		defer func() {
			if v := recover(); v != nil {
				t.panicked = fmt.Sprintf("%v\n%s", v, debug.Stack())
			}
			a.finish(i, t, again)
		}()
		if t.set = c.observeOnce(ctx, i); t.set != nil {
			t.complete = ctx.Err() == nil
			again = t.set.sharing == heldUp && c.verdict(&t.set.record).Void
		}
	})
}

// finish enters the end of a try. again: it will not count, so the next one need not wait for its turn.
func (a *consoleAhead) finish(i int, t *aheadTry, again bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if again { // the processors were free only when the sets were started
		a.limit = max(1, min(a.limit, a.running)-1)
	}
	t.ended, a.running, a.lastRan = true, a.running-1, time.Now()
	if again && !a.repeats[i] {
		at, _ := slices.BinarySearch(a.waiting, i)
		a.repeats[i], a.waiting = true, slices.Insert(a.waiting, at, i)
	}
}

// take waits for the next try of the set at position i. If it is nil, the caller runs the set.
func (a *consoleAhead) take(i int, progress func(string)) *aheadTry {
	if a == nil {
		return nil
	}
	for shown := ""; ; time.Sleep(lookEvery) {
		t, doing := a.next(i)
		switch {
		case doing != "":
			if doing != shown {
				shown = doing
				progress(doing)
			}
			continue
		case t != nil && t.panicked != "":
			panic(t.panicked)
		case t != nil && t.set == nil: // the caller's own start will show whether the program is at fault
			_ = os.RemoveAll(t.logs) // what is left only has the output of that start
			return nil
		}
		return t
	}
}

// next removes the first try of a set if it has ended, and else says what it is doing.
func (a *consoleAhead) next(i int) (t *aheadTry, doing string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.taking = false
	if len(a.tries[i]) == 0 {
		a.waiting = slices.DeleteFunc(a.waiting, func(k int) bool { return k == i })
		return nil, ""
	}
	if t = a.tries[i][0]; !t.ended {
		a.taking = true
		return nil, fmt.Sprintf("[%d running] %s", a.running, t.doing)
	}
	a.tries[i] = a.tries[i][1:]
	return t, ""
}

// ranSince reports whether a set has been running at any moment since then.
func (a *consoleAhead) ranSince(moment time.Time) bool {
	if a == nil {
		return false
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.running > 0 || a.lastRan.After(moment)
}

// hold lets the running sets end, and starts none until release is called.
func (a *consoleAhead) hold(ctx context.Context) (release func()) {
	if a == nil {
		return func() {}
	}
	add := func(n int) {
		a.mu.Lock()
		defer a.mu.Unlock()
		a.holds += n
	}
	add(1)
	a.await(ctx, func() bool { return a.running == 0 })
	return func() { add(-1) }
}

// end stops all sets. It returns the tries that were not taken, in the plan's order.
func (a *consoleAhead) end() (left []*aheadTry) {
	if a == nil {
		return nil
	}
	a.cancel()
	a.jobs.Wait()
	for _, i := range slices.Sorted(maps.Keys(a.tries)) {
		left = append(left, a.tries[i]...)
	}
	return left
}
