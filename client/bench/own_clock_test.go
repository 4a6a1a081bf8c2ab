package bench

import (
	"math"
	"runtime"
	"testing"
	"time"
)

func TestAPauseOfPaxbankMakesARunVoid(t *testing.T) {
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		pause, used    time.Duration
		inWarmup, busy bool
		want           string
	}{
		"a short one":           {pause: 100 * ms, want: Pass},
		"a standstill":          {pause: 200 * ms, want: Void},
		"in the warm-up":        {pause: 200 * ms, inWarmup: true, want: Pass},
		"on a busy machine":     {pause: 200 * ms, busy: true, want: Pass},
		"its own work":          {pause: 200 * ms, used: 190 * ms, want: Pass},
		"a suspension, however": {pause: 16 * time.Second, inWarmup: true, busy: true, want: Void},
	} {
		m := &measurement{engine: &engine{}}
		began := time.Now()
		m.engine.pauses.note(moment{at: began})
		m.engine.pauses.note(moment{began.Add(c.pause), c.used, !c.inWarmup})

		r := &Run{Counts: Counts{Committed: 9}, record: &recorder{committedInWindow: 9}, OtherCPUPercent: new(0.0), Busy: c.busy}
		r.setVerdict(&audit{money: new(true), replicas: new(true), balances: new(true), commits: new(true), ownFault: m.ownFault(r)}, true)
		if r.Verdict != c.want {
			t.Errorf("%s: %s, %q", name, r.Verdict, r.Problems)
		}
	}
}

func TestARateThatPaxbankCannotSendBlamesNoBank(t *testing.T) {
	processors := time.Duration(runtime.GOMAXPROCS(0))
	for used, want := range map[time.Duration]bool{400 * time.Millisecond: false, 900 * time.Millisecond: true} {
		m := &measurement{engine: &engine{load: load{unary: true}}}
		m.after.at, m.after.driver = m.before.at.Add(time.Second), used*processors
		if behind, keptUp := m.ownFault(&Run{Behind: true}), m.ownFault(&Run{}); (behind != remark{}) != want || keptUp != (remark{}) {
			t.Errorf("with %s a second: %q and %q", used, behind, keptUp)
		}
	}
}

// The values are counted: 2 of the 924 ways, 2 of 20, and the 3 ways of 9 in which the single 1 is among the three.
func TestTheTestOfRanksIsExact(t *testing.T) {
	for _, c := range []struct {
		a, b []float64
		want float64
	}{
		{[]float64{1, 2, 3, 4, 5, 6}, []float64{7, 8, 9, 10, 11, 12}, 2.0 / 924},
		{[]float64{4, 5, 6}, []float64{1, 2, 3}, 2.0 / 20},
		{[]float64{1, 2, 2}, []float64{2, 2, 2, 2, 2, 2}, 3.0 / 9},
		{[]float64{2, 2}, []float64{2, 2, 2}, 1},
	} {
		if got := exactP(c.a, c.b); math.Abs(got-c.want) > 1e-12 {
			t.Errorf("%v and %v: %v, want %v", c.a, c.b, got, c.want)
		}
	}
}
