package bench

import (
	"io"
	"strings"
	"testing"
	"time"

	"paxbank/client/bench/peak"
	"paxbank/client/bench/workload"
)

// sixRuns returns a benchmark of a speed, whose runs differ by a share of it from one to the next.
func sixRuns(speed, step float64) *Result {
	var runs []*Run
	for i := range 6 {
		v := speed * (1 + step*(float64(i)-2.5))
		run := answered(workload.Intra, 100, time.Duration(1e6/v))
		run.CommittedPerS = new(1000 * v)
		runs = append(runs, run)
	}
	r := resultOf(runs...)
	r.Settings = Settings{Mix: "transfers", Clients: 16, Inflight: 64, Repeat: 6}
	return r
}

func stored(r *Result) *Stored {
	if r == nil {
		return nil
	}
	return &Stored{single: r}
}

func compareResults(w io.Writer, dir string, before, now *Result, thresholds ...string) (int, error) {
	return (&Command{Threshold: thresholds}).CompareStored(Env{Stdout: w, Dir: dir, Before: stored(before)}, stored(now))
}

func TestAChangeWithinNoiseAsksForMoreRuns(t *testing.T) {
	var screen strings.Builder
	code, err := compareResults(&screen, "", sixRuns(1, 0.1), sixRuns(0.85, 0.1), "throughput >=-10%")
	if code != exitUnknown || err != nil || !strings.Contains(screen.String(), "Raise --repeat") {
		t.Errorf("exit code %d (%v):\n%s", code, err, &screen)
	}
}

func busy(r *Result) *Result {
	r.Runs[0].Busy, r.Runs[0].OtherCPUPercent = true, new(80.0)
	return r
}

func TestALimitOnAChangeHasThreeAnswers(t *testing.T) {
	searched := func(r *Result, inflight int) *Result {
		r.Settings.Searched, r.Settings.PeakLimit, r.Settings.Inflight = true, string(peak.Time), inflight
		return r
	}
	with := func(change func(*Settings)) *Result {
		r := sixRuns(2, 0.01)
		change(&r.Settings)
		return r
	}
	stalled := sixRuns(1, 0.01)
	stalled.Runs[5] = sixRuns(0.5, 0.01).Runs[5]
	void := sixRuns(1, 0.01)
	void.Runs[3].Verdict = Void
	void.summarise()

	for name, c := range map[string]struct {
		before, now *Result
		want        string
	}{
		"unchanged":                {sixRuns(1, 0.01), sixRuns(1, 0.01), Pass},
		"faster":                   {sixRuns(1, 0.01), sixRuns(2, 0.01), Pass},
		"within the limit":         {sixRuns(1, 0.001), sixRuns(0.95, 0.001), Pass},
		"within noise":             {sixRuns(1, 0.1), sixRuns(0.85, 0.1), Unknown},
		"within the limit, noisy":  {sixRuns(1, 0.1), sixRuns(0.95, 0.1), Pass},
		"halved, after a stall":    {stalled, sixRuns(0.5, 0.01), Fail},
		"another workload":         {sixRuns(1, 0.01), with(func(s *Settings) { s.Mix = "reads" }), Unknown},
		"another load":             {sixRuns(1, 0.01), with(func(s *Settings) { s.Inflight = 512 }), Unknown},
		"another bank":             {with(func(s *Settings) { s.Nodes = 9 }), with(func(s *Settings) { s.Nodes = 1 }), Unknown},
		"a faster network":         {with(func(s *Settings) { s.Delay = "5ms" }), with(func(*Settings) {}), Unknown},
		"a slower network":         {with(func(*Settings) {}), with(func(s *Settings) { s.Delay = "5ms" }), Pass},
		"a third slower":           {sixRuns(1, 0.05), sixRuns(0.67, 0.05), Fail},
		"slower on a busy machine": {sixRuns(1, 0.01), busy(sixRuns(0.67, 0.01)), Unknown},
		"as fast though busy":      {sixRuns(1, 0.01), busy(sixRuns(1, 0.01)), Pass},
		"busy before":              {busy(sixRuns(1, 0.01)), sixRuns(1, 0.01), Unknown},
		"slower than a busy one":   {busy(sixRuns(1, 0.01)), sixRuns(0.67, 0.01), Fail},
		"a void run":               {sixRuns(1, 0.01), void, Unknown},
		"the load of a search":     {searched(sixRuns(1, 0.01), 64), sixRuns(0.67, 0.01), Fail},
		"two open searches":        {searched(sixRuns(1, 0.01), 64), searched(sixRuns(0.67, 0.01), 8), Unknown},
	} {
		for _, text := range []string{"throughput >=-10%", "p50 <= +10 %"} {
			code, err := compareResults(io.Discard, "", c.before, c.now, text)
			if code != exitCodes[c.want] || err != nil {
				t.Errorf("%s, %s: exit code %d (%v), want %s", name, text, code, err, c.want)
			}
		}
	}
}

func TestALimitOnAChangeIsRefusedBeforeMeasuring(t *testing.T) {
	six := sixRuns(1, 0.01)
	for _, c := range []struct {
		threshold string
		before    *Result
		repeat    int
		want      string
	}{
		{"throughput >=-10%", six, 6, ""},
		{"mean <=10%", six, 6, ""},
		{"failed <=1%", nil, 1, ""},
		{"p50 <=+10%", nil, 6, "--compare"},
		{"p50 <=+10%", six, 5, "measure this benchmark with --repeat 6"},
		{"p50 <=+10%", measured(1), 6, "measure the earlier benchmark with --repeat 6"},
		{"p50 <=+10%", measured(1), 1, "measure both with --repeat 6"},
		{"p99 <=+10%", six, 6, "longer --duration"},
		{"p50 cross <=+10%", six, 6, "no operations of the kind cross"},
		{"throughput >=10%", six, 6, "'throughput >=-10%'"},
		{"throughput <=+10%", six, 6, "'throughput >=-10%'"},
		{"p50 >=-10%", six, 6, "'p50 <=+10%'"},
		{"p50 10%", six, 6, "'p50 <=+10%'"},
		{"speed >=-10%", six, 6, "begin with throughput"},
		{"failover <=+10%", six, 6, "only the change"},
	} {
		command := small()
		command.Threshold, command.Repeat = []string{c.threshold}, c.repeat
		err := command.Check(Env{Before: stored(c.before)})
		if (err == nil) != (c.want == "") || !strings.Contains(errorText(err), c.want) {
			t.Errorf("%s: %v, want %q", c.threshold, err, c.want)
		}
	}
}

func errorText(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}

func TestALimitOnAChangeTakesTheEarlierLoad(t *testing.T) {
	c := small()
	c.Clients, c.Inflight, c.Repeat, c.Threshold = nil, nil, 6, []string{"p50 <=+10%"}
	points, err := c.points(Env{Before: stored(sixRuns(1, 0.01))})
	if err != nil || points[0].plan.load.slots() != 1024 || points[0].command.choosesLoad() {
		t.Errorf("the load is not that of the earlier benchmark (%v)", err)
	}
}

func TestALimitThatIsNotMetSaysWhy(t *testing.T) {
	sparse := sixRuns(1, 0.01)
	sparse.Runs[0].LatencyMicros.P50 = nil
	for _, c := range []struct {
		before, now *Result
		limit, want string
	}{
		{busy(sixRuns(1, 0.1)), sixRuns(0.85, 0.1), "throughput >=-10%", "Measure a new baseline"},
		{sixRuns(1, 0.1), sixRuns(0.85, 0.1), "throughput >=-10%", "unknown (threshold not known: the runs vary too much)"},
		{sixRuns(1, 0.01), sparse, "p50 <=+10%", "too few operations in 1 of 6 runs"},
		{sixRuns(1, 0.001), sixRuns(0.8996, 0.001), "throughput >=-10%", "-10.04 %"},
	} {
		var screen strings.Builder
		if _, err := compareResults(&screen, "", c.before, c.now, c.limit); err != nil || !strings.Contains(screen.String(), c.want) {
			t.Errorf("no %q (%v):\n%s", c.want, err, &screen)
		}
	}
}

func TestSavingOnABusyMachineSavesNothingAndDoesNotPass(t *testing.T) {
	for want, r := range map[int]*Result{exitUnknown: busy(sixRuns(1, 0.01)), exitPass: sixRuns(1, 0.01)} {
		var screen strings.Builder
		saved := false
		env := &Env{Stdout: &screen, Save: func() error { saved = true; return nil }}
		code, err := r.ending(nil).conclude(env, false, exitPass, nil)
		if code != want || err != nil || saved != (want == exitPass) || saved == strings.Contains(screen.String(), notSavedCaution) {
			t.Errorf("exit code %d (%v), want %d; saved: %t\n%s", code, err, want, saved, &screen)
		}
	}
}
