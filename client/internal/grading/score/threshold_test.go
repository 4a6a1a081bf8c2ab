package score

import (
	"math"
	"slices"
	"testing"
)

func TestThresholdWords(t *testing.T) {
	slow := Threshold{Measure: "p99", Kind: "cross", Want: 20_000}
	if got, want := slow.missed(31_500, true, 1.5), "p99 cross <= 20ms (30ms on this machine): got 31.5ms"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	few := Threshold{Measure: "throughput", Want: 500}
	if got, want := few.missed(499.5, true, 1), "throughput >= 500/s: got 499.5/s"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestMeanInterval(t *testing.T) {
	// Calculated by hand: the logarithms to base 2 are 1, 2, 3, with mean 2 and standard
	// deviation 1; t(2) = 4.303, so the interval is 2 ± 4.303/√3.
	m, low, high := meanInterval([]float64{2, 4, 8})
	if math.Abs(m-4) > 1e-9 || math.Abs(math.Log2(low)-(2-2.4843)) > 1e-3 || math.Abs(math.Log2(high)-(2+2.4843)) > 1e-3 {
		t.Errorf("%v, %v to %v", m, low, high)
	}
	// With many values the quantile of the normal distribution is used.
	many := slices.Repeat([]float64{1, math.Exp(2)}, 50)
	if _, low, high = meanInterval(many); math.Abs(math.Log(high/low)-2*1.960*math.Sqrt(100.0/99/100)) > 1e-9 {
		t.Errorf("%v to %v", low, high)
	}
}
