package machine

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"paxbank/client/grade/gradetest"
)

func TestWhoSharesTheMachine(t *testing.T) {
	for name, c := range map[string]struct {
		running []Use
		next    Use
		want    bool
	}{
		"consoles beyond the jobs":        {[]Use{Tolerant, Tolerant, Tolerant}, Tolerant, true},
		"nodes within the jobs":           {[]Use{Tolerant}, Timely, true},
		"nodes beyond the jobs":           {[]Use{Tolerant, Tolerant}, Timely, false},
		"a console that crowds nodes":     {[]Use{Timely, Tolerant}, Tolerant, false},
		"a measurement beside a console":  {[]Use{Tolerant}, Exclusive, false},
		"a console beside a measurement":  {[]Use{Exclusive}, Tolerant, false},
		"a measurement on a free machine": {nil, Exclusive, true},
	} {
		synctest.Test(t, func(t *testing.T) {
			m := &Turns{Jobs: 2}
			for _, u := range c.running {
				m.Take(u)
			}
			taken := gradetest.Proceeds(func() { m.Take(c.next) })
			if taken() != c.want {
				t.Errorf("%s: want %t", name, c.want)
			}
			for _, u := range c.running {
				m.Give(u)
			}
			if !taken() {
				t.Errorf("%s: it never gets its turn", name)
			}
		})
	}
}

func TestMoreSubmissionsBeginWhileThereIsRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m, room := &Turns{Jobs: 1}, make(chan struct{}, 9)
		begin := func() {
			m.Begin(t.Context(), 3, func(ctx context.Context) error {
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
		step("the first", gradetest.Proceeds(begin), true)
		room <- struct{}{}
		second := gradetest.Proceeds(begin)
		step("beside a build or nodes", second, false)
		m.AsConsole()
		step("beside a console", second, true)
		m.AsConsole()
		third := gradetest.Proceeds(begin)
		step("on a busy machine", third, false)
		give := m.Hold(Exclusive)
		synctest.Wait()
		room <- struct{}{}
		step("beside a measurement", third, false)
		give()
		step("after it", third, true)
		done := m.AsConsole()
		room <- struct{}{}
		fourth := gradetest.Proceeds(begin)
		step("beyond the bound", fourth, false)
		done()
		m.End()
		step("after one has ended", fourth, true)
	})
}

// Waiting for other submissions does not use up the time of a submission.
func TestNothingIsAdmittedBesideAHeavyStep(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m, room := &Turns{Jobs: 1}, make(chan struct{})
		findRoom := func(ctx context.Context) error {
			select {
			case <-room:
			case <-ctx.Done():
			}
			return ctx.Err()
		}
		m.Begin(t.Context(), 3, findRoom)
		defer m.AsConsole()()
		defer m.Hold(Tolerant)()
		copied := gradetest.Proceeds(func() { _ = m.Admit(t.Context(), findRoom) }) // its context does not end
		begun := gradetest.Proceeds(func() { m.Begin(t.Context(), 3, findRoom) })
		synctest.Wait() // both look for room before the step turns out to be heavy
		done := m.AsHeavy()
		close(room)
		if copied() || begun() {
			t.Errorf("beside it: a copy %t, a submission %t", copied(), begun())
		}
		done()
		if !copied() || !begun() {
			t.Errorf("after it: a copy %t, a submission %t", copied(), begun())
		}
	})
}

func TestAllowance(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		begin, spent := time.Now(), make(chan time.Duration, 1)
		a := NewAllowance(time.Minute, func() { spent <- time.Since(begin) })
		time.Sleep(20 * time.Second)
		a.Stop()
		time.Sleep(time.Hour)
		a.Start()
		if got, want := <-spent, time.Hour+time.Minute; got != want {
			t.Errorf("the time was used up after %s, want %s", got, want)
		}
		a.Stop()
		a.Start()
		time.Sleep(time.Hour)
		if len(spent) > 0 {
			t.Error("the time was used up twice")
		}
	})
}
