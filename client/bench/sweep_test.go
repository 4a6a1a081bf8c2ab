package bench

import (
	"bytes"
	"context"
	"encoding/xml"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"paxbank/client/internal/measuring/workload"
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
		c.Sweep = sweep + "=9, 7"
		points, err := c.points(Env{})
		if err != nil || of(&points[0].plan.settings) != 7 || of(&points[1].plan.settings) != 9 {
			t.Errorf("%s does not give 7 and 9 (%v)", c.Sweep, err)
		}
	}
}

func TestWrongSweep(t *testing.T) {
	for sweep, want := range map[string]string{
		"rate": "write a flag and its values", "colour=1,2": "the flags are rate", "rate=1,,2": "not a number", "rate=NaN": "not a number",
		"rate=1,000": "write 1000", "rate=5,5": "twice", "rate=0": "above 0", "clients=1.5": "whole number", "cross=0,101": "cross=101: --cross must be",
		"read=1,2": "leave --read out", "clusters=1,2": "leave --topology",
	} {
		c := small()
		c.Sweep = sweep
		if err := c.Check(Env{Flags: []string{"--read", "--topology"}}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("--sweep %s: error %v, want %q in it", sweep, err, want)
		}
	}
}

func TestSweepFiles(t *testing.T) {
	s := &sweep{Flag: "rate", Values: []float64{1000, 2000, 4000, 8000, 9000}}
	for i, run := range []*Run{answered(workload.Intra, 1000, 900*time.Microsecond), answered(workload.Intra, 2000, 2*time.Millisecond), answered(workload.Intra, 2500, 300*time.Millisecond),
		{Verdict: Void, Problems: []string{"void: 9 % got no answer in time."}}} {
		run.Behind = i >= 2
		r := resultOf(run)
		r.Settings = Settings{Mix: "transfers", TargetPerS: s.Values[i], DurationSeconds: 1, Clusters: 3, Nodes: 9, Items: 90, InitialBalance: 10, Repeat: 1, Host: "<test>"}
		s.Points = append(s.Points, sweepPoint{s.Values[i], r})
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
	c.Sweep, c.Repeat, c.JSON, c.Transactions = "clients=1,2,4", 2, false, ptr(int64(30))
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

func TestSecondSweepIsRefused(t *testing.T) {
	c := small()
	c.Sweep = "read=10,90"
	if err := c.Check(Env{Flags: []string{"--json", "--sweep"}}); err != nil {
		t.Error(err)
	}
	if err := c.Check(Env{Flags: []string{"--sweep", "--json", "--sweep"}}); err == nil || !strings.Contains(err.Error(), "twice") {
		t.Errorf("two sweeps: %v", err)
	}
}
