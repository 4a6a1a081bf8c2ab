package grade

import (
	"context"
	"encoding/json"
	"io"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"paxbank/client/console"
	"paxbank/client/internal/load"
	"paxbank/client/sandbox"
)

// proceeds starts a call, and returns a function that reports whether it has returned by the time that all else waits.
func proceeds(call func()) func() bool {
	var returned atomic.Bool
	go func() {
		call()
		returned.Store(true)
	}()
	return func() bool {
		synctest.Wait()
		return returned.Load()
	}
}

func TestWhoSharesTheMachine(t *testing.T) {
	for name, c := range map[string]struct {
		running []use
		next    use
		want    bool
	}{
		"consoles beyond the jobs":        {[]use{tolerant, tolerant, tolerant}, tolerant, true},
		"nodes within the jobs":           {[]use{tolerant}, timely, true},
		"nodes beyond the jobs":           {[]use{tolerant, tolerant}, timely, false},
		"a console that crowds nodes":     {[]use{timely, tolerant}, tolerant, false},
		"a measurement beside a console":  {[]use{tolerant}, exclusive, false},
		"a console beside a measurement":  {[]use{exclusive}, tolerant, false},
		"a measurement on a free machine": {nil, exclusive, true},
	} {
		synctest.Test(t, func(t *testing.T) {
			m := &turns{jobs: 2}
			for _, u := range c.running {
				m.take(u)
			}
			taken := proceeds(func() { m.take(c.next) })
			if taken() != c.want {
				t.Errorf("%s: want %t", name, c.want)
			}
			for _, u := range c.running {
				m.give(u)
			}
			if !taken() {
				t.Errorf("%s: it never gets its turn", name)
			}
		})
	}
}

func TestMoreSubmissionsBeginWhileThereIsRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m, room := &turns{jobs: 1}, make(chan struct{}, 9)
		begin := func() {
			m.begin(t.Context(), 3, func(ctx context.Context) error {
				select {
				case <-room:
				case <-ctx.Done():
				}
				return ctx.Err()
			})
		}
		step := func(when string, begun func() bool, want bool) {
			if t.Helper(); begun() != want {
				t.Fatalf("%s: want %t", when, want)
			}
		}
		step("the first", proceeds(begin), true)
		room <- struct{}{}
		second := proceeds(begin)
		step("beside a build or nodes", second, false)
		m.asConsole()
		step("beside a console", second, true)
		m.asConsole()
		third := proceeds(begin)
		step("on a busy machine", third, false)
		give := m.hold(exclusive)
		synctest.Wait()
		room <- struct{}{}
		step("beside a measurement", third, false)
		give()
		step("after it", third, true)
		done := m.asConsole()
		room <- struct{}{}
		fourth := proceeds(begin)
		step("beyond the bound", fourth, false)
		done()
		m.end()
		step("after one has ended", fourth, true)
	})
}

func TestRepetitionAloneWaitsForOthersAndCostsNoTime(t *testing.T) {
	for _, dies := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			m, began := &turns{jobs: 1}, time.Now()
			var spent atomic.Bool
			clock := newAllowance(time.Minute, func() { spent.Store(true) })
			replies, out := io.Pipe()
			defer out.Close()
			grader := &responder{turns: m, clocks: []*allowance{clock}, out: out}
			worker := &remoteMachine{send: func(e event) { grader.receive(t.Context(), e.Question) }, replies: map[int]chan bool{}}
			go worker.listen(json.NewDecoder(replies))

			if m.take(tolerant); worker.Shared(began) {
				t.Error("shared with nobody")
			}
			endOther := m.hold(tolerant)
			var done func()
			alone := proceeds(func() { done = worker.Repeat(t.Context(), true) })
			if time.Sleep(time.Hour); alone() {
				t.Fatal("alone beside another run")
			}
			endOther()
			next := proceeds(func() { m.take(tolerant) })
			if !alone() || next() || spent.Load() {
				t.Fatalf("alone: %t, the next run: %t, time spent: %t", alone(), next(), spent.Load())
			}
			if !dies {
				done()
			}
			grader.close()
			if time.Sleep(2 * time.Minute); !next() || !spent.Load() || !worker.Shared(began) {
				t.Errorf("afterwards, the next run: %t, time spent: %t", next(), spent.Load())
			}
		})
	}
}

func TestConsolesAreGradedSideBySide(t *testing.T) {
	k := votingClass(t, "", map[string]int{"right": 2, "other": 2})
	write(t, k.dir, texts{"a.csv": "1,\"(5, 6, 2)\",\"[n1, n2, n3]\"\n2,\"(7, 8, 3)\",\"[n1, n2, n3]\"\n"})
	o := k.options()
	if o.Sandbox == sandbox.None || !load.Measurable() {
		t.Skip("submissions cannot run side by side here")
	}
	var together atomic.Bool
	o.Jobs, o.MoreJobs, o.Overlap, o.Machine.CPUs = 1, true, true, 1
	o.admit = func(ctx context.Context) error { return ctx.Err() }
	o.Progress = func(text string) {
		if strings.Contains(text, "right: ") && strings.Contains(text, "other: ") {
			together.Store(true)
		}
	}
	c := k.grade(t.Context(), o)
	for _, name := range []string{"right", "other"} {
		if expectGrade(t, c, name, 1, ""); find(t, c, name).Majority.Result != console.MajorityShown {
			t.Errorf("%s: %+v", name, find(t, c, name).Majority)
		}
	}
	if !together.Load() {
		t.Error("one was graded after the other")
	}
}
