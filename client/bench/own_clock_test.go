package bench

import (
	"math"
	"testing"
	"time"
)

func TestALongPauseOfPaxbankMakesARunVoid(t *testing.T) {
	for pause, want := range map[time.Duration]string{100 * time.Millisecond: Pass, 16 * time.Second: Void} {
		var pauses ownPauses
		began := time.Now()
		for _, at := range []time.Duration{0, tickInterval, tickInterval + pause, 2*tickInterval + pause} {
			pauses.note(began.Add(at))
		}

		r := &Run{Counts: Counts{Committed: 9}, record: &recorder{committedInWindow: 9}}
		r.setVerdict(&audit{money: new(true), replicas: new(true), balances: new(true), commits: new(true), ownPause: pauses.problem()}, true)
		if r.Verdict != want {
			t.Errorf("after %s: %s, %q", pause, r.Verdict, r.Problems)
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
