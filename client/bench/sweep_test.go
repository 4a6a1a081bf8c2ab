package bench

import (
	"bytes"
	"context"
	"encoding/xml"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"paxbank/client/bench/peak"
	"paxbank/client/bench/workload"
)

func TestSweepSetsItsFlag(t *testing.T) {
	for sweep, of := range map[string]func(*Settings) float64{
		"rate":              func(s *Settings) float64 { return s.TargetPerS },
		"cross":             func(s *Settings) float64 { return s.CrossPercent },
		"read":              func(s *Settings) float64 { return s.ReadPercent },
		"clients":           func(s *Settings) float64 { return float64(s.Clients) },
		"inflight":          func(s *Settings) float64 { return float64(s.Inflight) },
		"clusters":          func(s *Settings) float64 { return float64(s.Clusters) },
		"nodes-per-cluster": func(s *Settings) float64 { return float64(s.Nodes / s.Clusters) },
		"items":             func(s *Settings) float64 { return float64(s.Items) },
	} {
		c := small()
		c.Sweep = []string{sweep + "=9, 7"}
		points, err := c.points(Env{})
		if err != nil || of(&points[0].plan.settings) != 7 || of(&points[1].plan.settings) != 9 {
			t.Errorf("%s does not give 7 and 9 (%v)", c.Sweep, err)
		}
	}
}

func TestWrongSweep(t *testing.T) {
	for sweep, want := range map[string]string{
		"rate": "write a flag and its values", "colour=1,2": "the flags are clients", "rate=1,,2": "not a number", "rate=NaN": "not a number",
		"rate=1,000": "write 1000", "rate=5,5": "twice", "rate=0": "above 0", "clients=1.5": "whole number", "cross=0,101": "cross=101: --cross must be",
		"read=1,2": "leave --read out", "clusters=1,2": "leave --topology",
	} {
		c := small()
		c.Sweep = []string{sweep}
		if err := c.Check(Env{Flags: []string{"--read", "--topology"}}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("--sweep %s: error %v, want %q in it", sweep, err, want)
		}
	}
}

func TestSweepFiles(t *testing.T) {
	s := &sweep{Flag: "rate", Values: []float64{1000, 2000, 4000, 8000, 9000}}
	for i, run := range []*Run{answered(workload.Intra, 1000, 900*time.Microsecond), answered(workload.Intra, 2000, 2*time.Millisecond), answered(workload.Intra, 2500, 300*time.Millisecond),
		{Verdict: Void, Problems: []string{"void: 9 % got no answer in time."}}} {
		run.Behind, run.LatencyGrows = i >= 2, i >= 2
		r := resultOf(run)
		r.Settings = Settings{Mix: "transfers", TargetPerS: s.Values[i], DurationSeconds: 1, Clusters: 3, Nodes: 9, Items: 90, InitialBalance: 10, Repeat: 1, Host: "<test>"}
		s.Points = append(s.Points, sweepPoint{Value: s.Values[i], Result: r})
	}
	golden(t, "sweep.txt", s.print)
	golden(t, "sweep.csv", s.csv)
	golden(t, "sweep.svg", s.plot)
	for _, points := range [][]sweepPoint{s.Points, s.Points[:1], s.Points[3:]} {
		var b bytes.Buffer
		s.Points = points
		if err := s.plot(&b); err != nil || xml.Unmarshal(b.Bytes(), new(struct{})) != nil {
			t.Errorf("the plot of %d points is no XML (%v):\n%s", len(points), err, &b)
		}
	}
}

func TestInterruptKeepsFinishedRuns(t *testing.T) {
	b, c := fake(t), small()
	c.Sweep, c.Repeat, c.JSON, c.Transactions = []string{"clients=1,2,4"}, 2, false, new(int64(30))
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	resets := 0
	progress := func(text string) {
		if strings.HasSuffix(text, "resetting the nodes") {
			if resets++; resets == 4 {
				cancel()
			}
		}
	}
	var out bytes.Buffer
	dir := t.TempDir()
	code, err := c.Run(ctx, Env{Stdout: &out, Progress: progress, Topology: b.Topology(), Attach: true, Dir: dir})
	if code != exitInterrupted || err != nil || !strings.Contains(out.String(), "stopped after 1 of 2 runs") {
		t.Fatalf("exit code %d (%v):\n%s", code, err, &out)
	}
	for name, runs := range map[string]int{"clients-1": 2, "clients-2": 1} {
		if r, err := readResult(filepath.Join(dir, name)); err != nil || len(r.Runs) != runs {
			t.Errorf("%s does not have %d runs (%v)", name, runs, err)
		}
	}
	if data, err := os.ReadFile(filepath.Join(dir, "sweep.csv")); err != nil || bytes.Count(data, []byte("\n")) != 1+2 {
		t.Errorf("sweep.csv (%v):\n%s", err, data)
	}
}

func TestBenchstatTellsWorkloadsApart(t *testing.T) {
	seen := map[string]bool{}
	for _, s := range []Settings{{}, {TargetPerS: 0.5}, {Mix: "reads"}, {Clients: 2}, {Inflight: 2}, {Nodes: 3}, {Items: 9}, {Hot: "80:20"}} {
		var b strings.Builder
		if err := (&Result{Settings: s}).goBench(&b); err != nil || seen[b.String()] {
			t.Errorf("%+v has the configuration lines of another workload (%v)", s, err)
		}
		seen[b.String()] = true
	}
}

func TestServeRefusesALoadAndARunningBank(t *testing.T) {
	c := small()
	c.Serve = true
	for flag, refused := range map[string]bool{"--clusters": false, "--rate": true, "--attach": true} {
		if err := c.Check(Env{Flags: []string{"--serve", flag}}); (err != nil) != refused {
			t.Errorf("--serve %s: %v", flag, err)
		}
	}
}

func TestTwoSweeps(t *testing.T) {
	c := small()
	c.Sweep = []string{"read=50,0", "delay=10ms,0"}
	points, err := c.points(Env{})
	if err != nil {
		t.Fatal(err)
	}

	s := newSweep(c.sweptFlags(), points)
	var dirs []string
	for i, p := range points {
		at := p.inSweep()
		at.Result = withLightLoad(time.Duration(i+1)*50*time.Millisecond, time.Millisecond)
		if p.plan.settings.ReadPercent != at.Value || p.plan.delay.Within != time.Duration(*at.SecondValue)*time.Millisecond {
			t.Errorf("%s has the settings %+v", s.name(at), p.plan.settings)
		}
		s.Points, dirs = append(s.Points, at), append(dirs, s.dirOf(at))
	}
	if got := strings.Join(dirs, " "); got != "read-0_delay-0ms read-50_delay-0ms read-0_delay-10ms read-50_delay-10ms" {
		t.Errorf("the directories are %s", got)
	}

	s.Points[3].Result.Settings.PeakLimit = string(peak.Time)
	golden(t, "sweep-two.txt", s.print)
	golden(t, "sweep-two.csv", s.csv)
	golden(t, "sweep-two.svg", s.plot)

	for want, sweeps := range map[string][]string{"twice": {"read=1", "read=2"}, "third": {"read=1", "cross=1", "skew=1"}} {
		c.Sweep = sweeps
		if err := c.Check(Env{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v: %v", sweeps, err)
		}
	}
}

// sweepOf returns a sweep of some flags, whose results come from the settings of each point.
func sweepOf(t *testing.T, measure func(*Settings) *Result, sweeps ...string) *sweep {
	t.Helper()
	c := small()
	c.Sweep = sweeps
	points, err := c.points(Env{})
	if err != nil {
		t.Fatal(err)
	}
	s := newSweep(c.sweptFlags(), points)
	for _, p := range points {
		at := p.inSweep()
		at.Result = measure(&p.plan.settings)
		at.Result.Settings = p.plan.settings
		s.Points = append(s.Points, at)
	}
	return s
}

func written(t *testing.T, write func(io.Writer) error) string {
	t.Helper()
	var text strings.Builder
	if err := write(&text); err != nil {
		t.Fatal(err)
	}
	return text.String()
}

func TestQueueingIsMarkedAlikeInAnyOrderOfTheFlagsAndInThePlot(t *testing.T) {
	measure := func(s *Settings) *Result { // reads are slow, but do not queue
		latency := time.Duration(s.Inflight*(1+int(s.ReadPercent))) * time.Millisecond
		return resultOf(answered(workload.Intra, 2000, latency))
	}
	for _, sweeps := range [][]string{{"inflight=1,8", "read=0,50"}, {"read=0,50", "inflight=8,1"}} {
		s := sweepOf(t, measure, sweeps...)
		for _, p := range s.Points {
			want := p.Result.Settings.Inflight == 8
			dot := s.dot(p, fullLatency(statP50))
			if s.queued(p) != want || strings.HasSuffix(dot.Label, "*") != want {
				t.Errorf("%v: %s is queued: %t, with the label %q", sweeps, s.name(p), s.queued(p), dot.Label)
			}
		}
	}
}

func TestPlotHasTheFiguresToReport(t *testing.T) {
	s := sweepOf(t, func(*Settings) *Result { return withLightLoad(time.Second, time.Millisecond) }, "read=0,50", "clusters=1,2")
	s.Points[0].Result.Settings.PeakLimit = string(peak.Time)

	plot := written(t, s.plot)
	for text, want := range map[string]int{`class="at-least"`: 1, ">clusters:<": 1, "mean latency under a light load": 1, "time in a queue": 0, "log scale": 0} {
		if got := strings.Count(plot, text); got != want {
			t.Errorf("the plot has %s %d times, want %d", text, got, want)
		}
	}
}

func TestAdviceTellsTheTimeOfAllRuns(t *testing.T) {
	twice := func(*Settings) *Result {
		r := withLightLoad(time.Second, 5*time.Millisecond)
		r.Runs = append(r.Runs, r.Run)
		return r
	}
	if text := written(t, sweepOf(t, twice, "read=0,50,90").print); !strings.Contains(text, "That takes about 1m0s.") {
		t.Errorf("want 3 rows of 2 runs of 2,000 operations of 5 ms:\n%s", text)
	}
}

func TestSweepNamesAMissedThresholdInNarrowTables(t *testing.T) {
	s := sweepOf(t, func(*Settings) *Result {
		r := resultOf(answered(workload.Intra, 2000, 50*time.Millisecond))
		r.Busy, r.OtherCPUPercent, r.Thresholds = true, new(80.0), []threshold{{Verdict: Fail}}
		return r
	}, "inflight=1,1024", "clusters=1,2")

	text := written(t, s.print)
	if !strings.Contains(text, "Every row: machine busy.") || strings.Count(written(t, s.markdown), "machine busy |") != 4 {
		t.Errorf("the rows do not name the busy machine:\n%s", text)
	}
	if !strings.HasSuffix(text, "fail (threshold missed): 4 of 4 rows measured\n") || strings.Contains(text, `"pass"`) {
		t.Error(text)
	}
	for line := range strings.SplitSeq(text, "\n") {
		if strings.Contains(line, "-+-") && len(line) > 80 {
			t.Errorf("a table has %d columns", len(line))
		}
	}
}

func TestASweepShowsTheTimeLeft(t *testing.T) {
	for want, p := range map[string]sweepProgress{
		"1 of 6, 6 min left": {points: 6, planned: time.Minute},
		"3 of 6, 70 s left":  {points: 6, done: 2, planned: time.Minute, spent: 40 * time.Second},
		"1 of 6":             {points: 6},
	} {
		if got := p.text(10 * time.Second); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestASweepIsLimitedPointByPoint(t *testing.T) {
	withSpeeds := func(speeds map[float64]float64, sweep string) *Stored {
		s := sweepOf(t, func(s *Settings) *Result { return sixRuns(speeds[s.CrossPercent], 0.01) }, sweep)
		return &Stored{sweep: s}
	}
	before := withSpeeds(map[float64]float64{0: 4, 50: 1}, "cross=0,50")
	limited := &Command{Threshold: []string{"throughput >=-10%"}}
	for want, now := range map[int]*Stored{
		exitPass:    withSpeeds(map[float64]float64{0: 4, 50: 1}, "cross=0,50"),
		exitUnknown: withSpeeds(map[float64]float64{50: 1}, "cross=50"),
		exitFail:    withSpeeds(map[float64]float64{0: 2, 50: 2}, "cross=0,50"),
		exitUsage:   withSpeeds(map[float64]float64{20: 9}, "cross=20"),
	} {
		var screen strings.Builder
		code, err := limited.CompareStored(Env{Stdout: &screen, Dir: t.TempDir(), Before: before}, now)
		if code != want || strings.Contains(screen.String(), "-50.0 % | MISSED") != (want == exitFail) {
			t.Errorf("exit code %d (%v), want %d:\n%s", code, err, want, &screen)
		}
	}
}
