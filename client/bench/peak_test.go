package bench_test

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"paxbank/client/bench/peak"
)

// bank returns the trial of a load.
type bank func(load int) peak.Trial

var usual = peak.Search{First: 1024, Most: 131_072, Deadline: 5 * time.Second, Budget: time.Minute}

// saturating answers in some seconds, until it has reached its capacity.
func saturating(seconds, capacity float64) bank {
	return func(load int) peak.Trial {
		t := peak.Trial{PerSecond: min(float64(load)/seconds, capacity)}
		t.Overloaded = float64(load)/t.PerSecond > usual.Deadline.Seconds()
		t.Drowned = t.Overloaded
		return t
	}
}

// changed returns a bank whose trials are those of b after a change.
func (b bank) changed(change func(load int, t *peak.Trial)) bank {
	return func(load int) peak.Trial {
		t := b(load)
		change(load, &t)
		return t
	}
}

// run searches to the end, with trials of one second.
func run(t *testing.T, s peak.Search, b bank) (peak.Step, []peak.Trial) {
	t.Helper()
	var trials []peak.Trial
	for {
		step := s.Next(trials)
		if step.Done {
			return step, trials
		}
		repeated := slices.ContainsFunc(trials, func(t peak.Trial) bool { return t.Load == step.Load })
		if repeated || step.Load < 1 || step.Load > s.Most {
			t.Fatalf("it tries %d after %+v", step.Load, trials)
		}
		trial := b(step.Load)
		trial.Load, trial.Took = step.Load, time.Second
		trials = append(trials, trial)
	}
}

func TestSearch(t *testing.T) {
	fast := saturating(0.01, 300_000)
	for name, c := range map[string]struct {
		bank  bank
		load  int
		limit peak.Limit
	}{
		"saturates":            {fast, 4096, peak.None},
		"saturates late":       {saturating(0.6, 22_000), 16_384, peak.None},
		"saturates early":      {saturating(0.01, 1500), 16, peak.None},
		"drowns at first":      {saturating(0.05, 100), 8, peak.None},
		"serves one at a time": {saturating(0.01, 100), 1, peak.None},
		"never saturates":      {saturating(0.6, 1e9), usual.Most, peak.MostLoad},
		"slow, with room":      {saturating(3, 1e9), usual.Most, peak.MostLoad},
		"near its deadline":    {saturating(2, 400), 1024, peak.Deadline},
		"collapses": {fast.changed(func(load int, t *peak.Trial) {
			t.PerSecond /= max(float64(load)/2048, 1)
		}), 2048, peak.None},
		"aborts under load":         {fast.changed(func(load int, t *peak.Trial) { t.Overloaded = load > 40 }), 32, peak.None},
		"refuses any load":          {fast.changed(func(_ int, t *peak.Trial) { t.Overloaded, t.Drowned = true, true }), 1, peak.None},
		"cannot be checked":         {fast.changed(func(_ int, t *peak.Trial) { t.Unusable = true }), usual.First, peak.Unusable},
		"is held back by paxbank":   {fast.changed(func(_ int, t *peak.Trial) { t.OwnCPU = 0.7 }), 4096, peak.OwnCPU},
		"stalls once on the way up": {saturating(0.2, 300_000).changed(stallAt(4096)), 65_536, peak.None},
	} {
		if step, trials := run(t, usual, c.bank); step.Load != c.load || step.Limit != c.limit {
			t.Errorf("%s: %+v, want the load %d and the limit %q; trials: %+v", name, step, c.load, c.limit, trials)
		}
	}
}

func stallAt(stalled int) func(int, *peak.Trial) {
	return func(load int, t *peak.Trial) {
		if load == stalled {
			t.PerSecond /= 10
		}
	}
}

func TestNoisyBanks(t *testing.T) {
	for seed := range uint64(500) {
		random := rand.New(rand.NewPCG(seed, 0))
		capacity := float64(int(200) << random.IntN(11))
		exact := saturating(0.001+0.2*random.Float64(), capacity)
		noisy := exact.changed(func(_ int, t *peak.Trial) { t.PerSecond *= 0.95 + 0.1*random.Float64() })

		step, trials := run(t, usual, noisy)
		if got := exact(step.Load); got.Overloaded || got.PerSecond < 0.85*capacity || step.Limit != peak.None {
			t.Errorf("seed %d: %+v gives %.0f of %.0f; trials: %+v", seed, step, got.PerSecond, capacity, trials)
		}
	}
}

func TestBudget(t *testing.T) {
	short := usual
	short.Budget = 2 * time.Second
	if step, trials := run(t, short, saturating(0.6, 1e9)); len(trials) != 2 || step != (peak.Step{Load: 4096, Done: true, Limit: peak.Time}) {
		t.Errorf("a growing throughput: %+v after %+v", step, trials)
	}
	if step, trials := run(t, short, saturating(0.05, 100)); len(trials) != 3 || step.Limit != peak.Time {
		t.Errorf("a bank that drowned: %+v after %+v", step, trials)
	}

	short.Budget = time.Second
	if step, _ := run(t, short, saturating(0.05, 250)); step.Load != 256 {
		t.Errorf("a queue of four seconds: %+v", step)
	}

	short.Budget = 3 * time.Second
	if step, _ := run(t, short, saturating(0.01, 300_000)); step != (peak.Step{Load: 4096, Done: true, Limit: peak.None}) {
		t.Errorf("a peak between two trials: %+v", step)
	}
}
