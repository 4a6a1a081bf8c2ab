package clock

import (
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

func TestACoarseClockKeepsTheOrder(t *testing.T) {
	var s sequence
	var got []time.Duration
	for _, reading := range []time.Duration{500, 500, 500, 1000, 500, 1500} {
		got = append(got, s.next(reading))
	}
	if want := []time.Duration{500, 501, 502, 1000, 1001, 1500}; !slices.Equal(got, want) {
		t.Errorf("got %d, want %d", got, want)
	}
}

func TestNoTwoGoroutinesGetOneTime(t *testing.T) {
	const each = 5000
	all := make([]time.Duration, 4*each)
	var wg sync.WaitGroup
	for own := range slices.Chunk(all, each) {
		wg.Go(func() {
			for i := range own {
				own[i] = Since(origin)
			}
			if !slices.IsSorted(own) {
				t.Error("the time has gone back")
			}
		})
	}
	wg.Wait()
	slices.Sort(all)
	if different := len(slices.Compact(all)); different != len(all) {
		t.Errorf("%d events have %d times", len(all), different)
	}
}

func TestVirtualTimeStaysExact(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := Now()
		time.Sleep(time.Hour)
		if took := Since(began); took != time.Hour {
			t.Errorf("an hour took %s", took)
		}
	})
}

// A busy machine stretches some steps, but not the smallest of many.
func TestTheClockIsFine(t *testing.T) {
	smallest, last := time.Hour, time.Duration(0)
	for steps := 0; steps < 200; {
		if reading := refine(time.Since(origin)); reading != last {
			smallest, last = min(smallest, reading-last), reading
			steps++
		}
	}
	if smallest <= 0 || smallest > 50*time.Microsecond {
		t.Errorf("the smallest step of the clock is %s", smallest)
	}
}
