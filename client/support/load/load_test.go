package load

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"
)

const ms = time.Millisecond

type system struct{ fstest.MapFS }

func (s system) write(name, format string, args ...any) {
	s.MapFS[name] = &fstest.MapFile{Data: fmt.Appendf(nil, format, args...)}
}

// use sets the time that the two allowed processors have worked. A third one is always busy.
func (s system) use(total time.Duration) {
	half := total / 2 / clockTick
	s.write("proc/stat", "cpu  9 9 9 9 9 9 9 9\ncpu0 %d 0 0 777 777 0 0 0\ncpu1 0 0 %d 777 0 0 0 0\ncpu2 %d 0 0 0 0 0 0 0\n", half, half, 50*half)
}

func newSystem() system {
	s := system{fstest.MapFS{}}
	s.write("proc/self/status", "Name:\tx\nCpus_allowed_list:\t0-1\n")
	s.write("proc/meminfo", "MemAvailable: 900 kB\n")
	s.use(time.Second)
	return s
}

func TestRoom(t *testing.T) {
	for name, c := range map[string]struct {
		used   time.Duration // in one second
		freeKB int
		want   bool
	}{
		"idle":            {0, 900, true},
		"most are free":   {800 * ms, 700, true},
		"busy":            {1400 * ms, 900, false},
		"memory is taken": {0, 500, false},
	} {
		s := newSystem()
		g := newGate(ReadResources(s, 2))
		before := g.used()
		s.use(time.Second + c.used)
		s.write("proc/meminfo", "MemAvailable: %d kB\n", c.freeKB)
		if got := g.hasRoom(before, time.Second); got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}

func TestQuotaIsFullOnAnIdleHost(t *testing.T) {
	s := newSystem()
	s.write("proc/self/cgroup", "0::/\n")
	s.write("sys/fs/cgroup/cpu.max", "50000 100000\n")
	s.write("sys/fs/cgroup/cpu.stat", "usage_usec 1000000\n")
	g := newGate(ReadResources(s, 2))
	before := g.used()
	for usec, want := range map[int]bool{1_100_000: true, 1_450_000: false} {
		if s.write("sys/fs/cgroup/cpu.stat", "usage_usec %d\n", usec); g.hasRoom(before, time.Second) != want {
			t.Errorf("after %d µs: want %t", usec, want)
		}
	}
}

func TestBanksPassOneAtATime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g, began, passed := newGate(ReadResources(newSystem(), 2)), time.Now(), make(chan error)
		for range 3 {
			go func() { passed <- g.Admit(t.Context()) }()
		}
		if err := errors.Join(<-passed, <-passed, <-passed); err != nil || time.Since(began) != 3*gateWindow {
			t.Errorf("after %s: %v", time.Since(began), err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if newGate(ReadResources(fstest.MapFS{}, 2)).Admit(ctx) == nil {
			t.Error("a system that tells nothing has room")
		}
	})
}

// briefLoad is a system that is idle, except for a window's work on both processors that ends at one moment.
type briefLoad struct {
	system
	end time.Time
}

func (s briefLoad) ReadFile(name string) ([]byte, error) {
	if !time.Now().Before(s.end) {
		s.use(time.Second + 2*gateWindow)
	}
	return s.system.ReadFile(name)
}

func TestBankThatCanWaitNeedsLastingRoom(t *testing.T) {
	for _, busyWindow := range []int{0, 1, 5, lastingWindows} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			s := briefLoad{newSystem(), began.Add(time.Duration(busyWindow) * gateWindow)}
			err := newGate(ReadResources(s, 2)).AdmitLater(t.Context())
			if want := time.Duration(busyWindow+lastingWindows+1) * gateWindow; err != nil || time.Since(began) != want {
				t.Errorf("window %d is busy: passed after %s, want %s: %v", busyWindow, time.Since(began), want, err)
			}
		})
	}
}

// fullLoad is a system whose two processors are full for some time, and idle afterwards.
type fullLoad struct {
	system
	began time.Time
	lasts time.Duration
}

func (s fullLoad) ReadFile(name string) ([]byte, error) {
	s.use(time.Second + 2*min(time.Since(s.began), s.lasts))
	return s.system.ReadFile(name)
}

func TestAPauseOfBusyBanksIsNoRoom(t *testing.T) {
	for lasts, want := range map[time.Duration]time.Duration{0: time.Second, 30 * time.Second: 36 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			s := fullLoad{newSystem(), time.Now(), lasts}
			err := newGate(ReadResources(s, 2)).AdmitBusy(t.Context())
			if err != nil || time.Since(s.began) != want {
				t.Errorf("full for %s: passed after %s, want %s: %v", lasts, time.Since(s.began), want, err)
			}
		})
	}
}

func TestHeldUp(t *testing.T) {
	for name, c := range map[string]struct {
		ran, waited time.Duration // each of a process and its child
		others      time.Duration
		want        Delay
	}{
		"sleeps on a busy machine":       {ms, 20 * ms, 1000 * ms, NoDelay},
		"waits for others":               {50 * ms, 300 * ms, 900 * ms, LongDelay},
		"waits for itself":               {480 * ms, 400 * ms, 40 * ms, NoDelay},
		"has most of the machine":        {350 * ms, 200 * ms, 300 * ms, NoDelay},
		"waits briefly for much of load": {10 * ms, 100 * ms, 980 * ms, ShortDelay},
	} {
		s := newSystem()
		r := ReadResources(s, 2)
		s.write("proc/7/task/7/schedstat", "%d %d 1\n", time.Second, time.Second)
		before := r.sample(7)
		s.write("proc/7/task/7/schedstat", "%d %d 1\n", time.Second+c.ran, time.Second+c.waited)
		s.write("proc/7/task/7/children", "8 ")
		s.write("proc/8/task/8/schedstat", "%d %d 1\n", c.ran, c.waited)
		s.use(time.Second + 2*c.ran + c.others)
		if now := r.sample(7); now.delay(&before) != c.want || len(now.threads) != 2 {
			t.Errorf("%s: want %d of %+v", name, c.want, now)
		}
	}
}

func TestOnlyALongBurstOfItsOwnIsHeavy(t *testing.T) {
	const long, short = 21, 15 // windows
	busy, idle := times{ran: watchWindow}, times{ran: watchWindow / 20}
	waiting := times{ran: watchWindow / 10, waited: watchWindow}
	for name, c := range map[string]struct {
		windows []times // of each of two threads
		cpus    float64
		want    bool
	}{
		"it takes both processors":  {slices.Repeat([]times{busy}, long), 2, true},
		"the machine has many more": {slices.Repeat([]times{busy}, long), 16, false},
		"it only sends heartbeats":  {slices.Repeat([]times{idle}, 10*long), 2, false},
		"it waits for others":       {slices.Repeat([]times{waiting}, long), 2, false},
		"it works now and then":     {slices.Repeat(append(slices.Repeat([]times{busy}, short), idle), 5), 2, false},
	} {
		var b burst
		var total times
		last, heavy := sample{}, false
		for _, window := range c.windows {
			total = times{total.ran + window.ran, total.waited + window.waited}
			now := sample{at: last.at.Add(watchWindow), threads: map[string]times{"1": total, "2": total}}
			b.add(&last, &now, c.cpus)
			last, heavy = now, heavy || b.isHeavy()
		}
		if heavy != c.want {
			t.Errorf("%s: heavy is %t", name, heavy)
		}
	}
}
