package pace

import (
	"math"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"paxbank/client/judge/result"
)

// program gives the time and the commits of a set; a negative time fails it.
type program func(size int) (seconds float64, committed int)

func atRate(rate, sleep float64) program {
	return func(size int) (float64, int) { return sleep + float64(size)/rate, size }
}

func duration(seconds float64) time.Duration { return time.Duration(seconds * float64(time.Second)) }

// measure runs a plan to its end. Each time is off by up to noise seconds.
func measure(p Plan, bank program, noise float64, seed uint64) (runs []Run, t Throughput, err error) {
	random := rand.New(rand.NewPCG(seed, 1))
	for r, more := p.Next(nil); more; r, more = p.Next(runs) {
		seconds, committed := bank(r.Size)
		r.Verdict, r.Committed, r.Took = result.Pass, committed, duration(seconds+noise*random.Float64())
		if r.Asking = time.Duration(r.Size) * time.Millisecond / 2; seconds < 0 {
			r.Verdict, r.Note = result.Fail, "money is lost"
		}
		runs = append(runs, r)
	}
	t, err = p.Estimate(runs)
	return runs, t, err
}

func TestKnownRatesAreFound(t *testing.T) {
	for name, c := range map[string]struct {
		bank     program
		rate     float64
		capacity int
		noise    float64
	}{
		"no sleep":                     {atRate(650, 0), 650, MaxSize, 0.1},
		"a long sleep":                 {atRate(650, 12), 650, MaxSize, 0.1},
		"slow":                         {atRate(0.8, 2), 0.8, MaxSize, 0.1},
		"fast":                         {atRate(20_000, 1), 20_000, MaxSize, 0.05},
		"a bank of ten items":          {atRate(40, 4), 40, 80, 0.02},
		"a sleep beside the transfers": {func(n int) (float64, int) { return max(5, float64(n)/300), n }, 300, MaxSize, 0.1},
		"refuses half, in no time":     {func(n int) (float64, int) { return 1 + float64(n/2)/200, n / 2 }, 200, MaxSize, 0.1},
		"a timeout in all but tiny sets": {func(n int) (float64, int) {
			return float64(min(n/100, 1)*5) + float64(n)/1000, n
		}, 1000, MaxSize, 0.1},
		"fails in large sets": {func(n int) (float64, int) {
			if n > 400 {
				return -1, 0
			}
			return 1 + float64(n)/100, n
		}, 100, MaxSize, 0.1},
	} {
		for seed := range uint64(20) {
			runs, got, err := measure(Plan{Capacity: c.capacity}, c.bank, c.noise, seed)
			if err != nil || math.Abs(got.PerSecond/c.rate-1) > 0.1 || got.Pairs < minPairs {
				t.Fatalf("%s, seed %d: got %+v (%v), want %g a second; runs: %+v", name, seed, got, err, c.rate, runs)
			}
		}
	}
}

func TestIntervalHoldsTheRate(t *testing.T) {
	held := 0
	for seed := range uint64(400) {
		if _, got, err := measure(Plan{Capacity: MaxSize, Pairs: 4}, atRate(500, 3), 0.4, seed); err == nil && got.Low <= 500 && 500 <= got.High {
			held++
		}
	}
	if held < 365 || held > 395 {
		t.Errorf("%d of 400 intervals hold the rate, want about 380", held)
	}
}

func TestFixedTimeAndGivenPairs(t *testing.T) {
	_, got, err := measure(Plan{Capacity: MaxSize, Pairs: 1}, atRate(100, 3), 0, 0)
	if err != nil || got.Pairs != 1 || got.High != 0 || got.Fixed.Round(time.Millisecond) != 3*time.Second {
		t.Errorf("got %+v, %v", got, err)
	}
}

func TestNothingIsMeasured(t *testing.T) {
	for want, c := range map[string]struct {
		bank     program
		capacity int
	}{
		"money allows at most 80 transfers": {func(n int) (float64, int) { return 5, n }, 80},
		"fixed waits hide the work":         {func(n int) (float64, int) { return 5, n }, MaxSize},
		"no two sizes":                      {atRate(10, 0), 4},
		"with 20 transfers: money is lost":  {func(int) (float64, int) { return -1, 0 }, MaxSize},
		"did not pass: money is lost":       {func(n int) (float64, int) { return float64(1 - n/30*2), n }, MaxSize},
		"no more than the 50 of":            {func(n int) (float64, int) { return float64(n) / 100, min(n, 50) }, MaxSize},
		// It sleeps away what a small set saves, so that the difference is tiny.
		"does not grow evenly": {func(n int) (float64, int) { return float64(min(n/30, 1)*60) + float64(n)/1e6, n }, MaxSize},
	} {
		if runs, got, err := measure(Plan{Capacity: c.capacity}, c.bank, 0, 0); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %+v (%v), want %q; runs: %+v", got, err, want, runs)
		}
	}
}

func TestOneSlowRunEndsNothing(t *testing.T) {
	for slow := range 6 {
		n := 0
		bank := func(size int) (float64, int) {
			n++
			if n == slow+1 {
				return 3 + float64(size)/40, size // an election
			}
			return float64(size) / 40, size
		}
		p := Plan{Capacity: 80}
		runs, got, err := measure(p, bank, 0.01, 1)
		rate := got.PerSecond
		if err != nil {
			rate = p.Roughly(runs).PerSecond
		}
		if math.Abs(rate/40-1) > 0.1 {
			t.Errorf("run %d is slow: %.1f a second (%v); runs: %+v", slow+1, rate, err, runs)
		}
	}
}

func TestRoughEstimates(t *testing.T) {
	run := func(size int, seconds float64, verdict result.Verdict) Run {
		return Run{Step: Trial, Size: size, Committed: size, Took: duration(seconds), Verdict: verdict}
	}
	const pass, fail = result.Pass, result.Fail
	for name, c := range map[string]struct {
		runs []Run
		want Rough
	}{
		"one run":          {[]Run{run(20, 2, pass)}, Rough{PerSecond: 10, Low: 10, AtLeast: true, Runs: 1}},
		"too little money": {[]Run{run(10, 4, pass), run(80, 4.01, pass)}, Rough{PerSecond: 20, Low: 20, AtLeast: true, Runs: 2}},
		"two sizes":        {[]Run{run(100, 3, pass), run(400, 6, pass)}, Rough{PerSecond: 100, Low: 67, Runs: 2}},
		"with mistakes":    {[]Run{run(20, 2.21, pass), run(100, 2.98, fail), run(400, 6, fail), run(1000, 12, fail), {Size: 50}}, Rough{PerSecond: 100, Low: 99, High: 101, Runs: 4, Mistakes: 3}},
	} {
		got := *Plan{}.Roughly(c.runs)
		got.PerSecond, got.Low, got.High = math.Round(got.PerSecond), math.Round(got.Low), math.Round(got.High)
		if got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
	if got := (Plan{}).Roughly([]Run{{Size: 20, Verdict: fail}}); got != nil {
		t.Errorf("without a time: %+v", got)
	}
}

// Two runs cannot tell a delay from the bank's own time. Whichever of them is late, the rate is within what the
// estimate claims: no less than its lower end, and with no upper end.
func TestDelaysLeaveTheRateWithinARoughEstimate(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	for range 1000 {
		rate := math.Pow(2000, random.Float64())
		var runs []Run
		for _, size := range []int{firstSize, firstSize + 1 + random.IntN(1000)} {
			delay := random.ExpFloat64()
			took := duration(float64(size)/rate + delay)
			runs = append(runs, Run{Step: Trial, Size: size, Committed: size, Took: took, Verdict: result.Pass})
		}
		got := Plan{}.Roughly(runs)
		if got.Low > rate || got.High != 0 || got.PerSecond < got.Low {
			t.Fatalf("%.2f a second: got %+v; runs: %+v", rate, got, runs)
		}
	}
}

func TestSlowQuestionsLimitTheSize(t *testing.T) {
	runs := []Run{
		{Step: First, Size: 20, Committed: 20, Verdict: result.Pass, Took: time.Second, Asking: 2 * time.Second},
		{Step: Trial, Size: 121, Committed: 121, Verdict: result.Pass, Took: 1010 * time.Millisecond, Asking: 6 * time.Second},
	}
	if next, _ := (Plan{Capacity: MaxSize}).Next(runs); next.Step != Trial || next.Size != 302 {
		t.Errorf("got %+v, want a third of the 907 transfers that can be read in 45 s", next)
	}
}

// Whatever the start, the sleeps and the speed of a program: if the budget has room for the first set and a smaller
// one, the measurement ends with a rate, and not only with a lower bound.
func TestSlowProgramsGetARateWithinTheBudget(t *testing.T) {
	p, random, tried := Plan{Capacity: MaxSize, Budget: 165 * time.Second}, rand.New(rand.NewPCG(1, 1)), 0
	for range 1000 {
		start, sleep, rate := 70*random.Float64(), 10*random.Float64(), 0.2*math.Pow(25, random.Float64())
		if needed := 2*(start+sleep) + (firstSize+firstSize/shrinkage)/rate; duration(needed) > p.Budget {
			continue
		}
		tried++
		var runs []Run
		left := p.Budget
		for r, more := p.Next(nil); more; r, more = p.Next(runs) {
			r.Verdict, r.Committed, r.Took = result.Pass, r.Size, duration(sleep+float64(r.Size)/rate)
			r.Spent = duration(start) + r.Took
			if left -= r.Spent; left < 0 {
				break
			}
			runs = append(runs, r)
		}
		if got := p.Roughly(runs); got.AtLeast || math.Abs(got.PerSecond/rate-1) > 0.1 {
			t.Fatalf("%.2f a second, start %.0f s, sleep %.0f s: got %+v; runs: %+v", rate, start, sleep, got, runs)
		}
	}
	if tried < 500 {
		t.Errorf("only %d programs fit the budget", tried)
	}
}

func TestOutcomesInBulkAreNoLatency(t *testing.T) {
	for gap, want := range map[time.Duration]bool{10 * time.Millisecond: true, 100 * time.Microsecond: false} {
		var outcomes []Outcome
		for i := range 400 {
			outcomes = append(outcomes, Outcome{Printed: time.Second + time.Duration(i)*gap})
		}
		if err := AsTheyHappen(outcomes, 400, Throughput{PerSecond: 100}); (err == nil) != want {
			t.Errorf("outcomes %s apart: %v", gap, err)
		}
	}
	if AsTheyHappen(nil, 400, Throughput{PerSecond: 100}) == nil {
		t.Error("no outcome gives a latency")
	}
}
