package bench

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/gocarina/gocsv"
	"github.com/google/go-cmp/cmp"

	"paxbank/client/bench/workload"
	"paxbank/internal/testenv"
)

// idle returns an engine that has never run, with the clock at 0.
func idle(t *testing.T, l load) *engine {
	t.Helper()
	b := fake(t)
	bank, err := connect(b.Topology(), nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(bank.close)
	l.clients, l.inflight, l.deadline = 1, 1, time.Second
	e := newEngine(l, bank)
	e.warmEnd = int64(l.warmup)
	e.finish = e.warmEnd + int64(l.duration)
	return e
}

const ms = int64(time.Millisecond)

func TestSamplesAreAlignedWithTheWindow(t *testing.T) {
	for _, c := range []struct {
		name             string
		warmup, duration time.Duration
		from, want       int64
	}{
		{"the first", 2 * time.Second, time.Second, 0, 100 * ms},
		{"the first of an odd warm-up", 2030 * time.Millisecond, time.Second, 0, 130 * ms},
		{"on time", 2 * time.Second, time.Second, 100*ms + 1, 200 * ms},
		{"late", 2 * time.Second, time.Second, 180 * ms, 300 * ms},
		{"the last", 2 * time.Second, 1030 * time.Millisecond, 2900 * ms, 3030 * ms},
		{"a long run", 0, time.Hour, 600 * ms, 1200 * ms},
	} {
		e := idle(t, load{warmup: c.warmup, duration: c.duration})
		if got := e.series.next(c.from); got != c.want {
			t.Errorf("%s: after %d ms the sample ends at %d ms, want %d", c.name, c.from/ms, got/ms, c.want/ms)
		}
	}
	e := idle(t, load{transactions: 10})
	e.finish = 1 << 62
	e.series.samples = make([]Sample, maxSamples)
	if got := e.series.next(0); got != 200*ms {
		t.Errorf("after %d samples, one of a run without a known end takes %d ms, want 200", maxSamples, got/ms)
	}
}

func TestSampleHasWhatEndedSinceTheLast(t *testing.T) {
	e := idle(t, load{warmup: time.Second, duration: 3 * time.Minute})
	end := func(cluster int, out outcome, latency int64) {
		w := e.workers[cluster]
		w.record.end(&workload.Op{Kind: workload.Intra, Cluster: int32(cluster), Peer: int32(cluster)}, out, latency, false)
		if out == committed {
			w.record.ledBy(cluster, 1)
		}
	}
	end(0, committed, 2*ms)
	e.series.take(0, 100*ms) // in the warm-up
	for range 20 {
		end(0, committed, 4*ms)
	}
	end(1, aborted, ms)
	e.series.take(1000*ms, 1100*ms)
	e.series.take(61_000*ms, 61_200*ms)
	n2 := e.bank.clusters[0][1].id
	got := e.series.samples
	if len(got) != 3 || got[0].From != -1 || got[0].To != -0.9 || got[0].Committed != 1 || got[0].P50 != nil || *got[0].Max < 1980 || *got[0].Max > 2020 {
		t.Fatalf("the warm-up: %+v, want one commit of 2 ms, without a median", got)
	}
	if s := got[1]; s.From != 0 || s.Committed != 20 || s.Aborted != 1 || s.P50 == nil || *s.P50 < 3960 || *s.P50 > 4040 || !slices.Equal(s.Leaders, words{n2, nobody}) {
		t.Errorf("%+v, want 20 commits of 4 ms by %s, and an abort", s, n2)
	}
	if s := got[2]; s.Committed != 0 || s.Max != nil || !slices.Equal(s.Leaders, words{nobody, nobody}) {
		t.Errorf("%+v, want nothing", s)
	}
	periods := e.series.overTime()
	if len(periods) != 2 || periods[0].CommittedPerS != 200 || periods[0].LatencyMicros.Count != 20 || periods[1].FromSeconds != 60 || periods[1].LatencyMicros != nil {
		t.Errorf("periods %+v, want 20 commits in 0.1 s, without the warm-up, and nothing in the next minute", periods)
	}
}

// TestSeriesIsComplete: every operation is in one sample, however it was sent, and what is
// read from the files is what was measured.
func TestSeriesIsComplete(t *testing.T) {
	testenv.Long(t)
	for name, change := range map[string]func(*Command){
		"streams": func(*Command) {},
		"reads":   func(c *Command) { c.Read = new(50.0) },
		"unary":   func(c *Command) { c.Unary = true },
	} {
		t.Run(name, func(t *testing.T) {
			c, dir := small(), t.TempDir()
			change(c)
			c.Repeat = 2
			b := fake(t)
			code, err := c.Run(t.Context(), Env{Stdout: io.Discard, Stderr: os.Stderr, Topology: b.Topology(), Attach: true, Dir: dir})
			if err != nil || code != exitPass {
				t.Fatalf("exit code %d: %v", code, err)
			}
			data, err := os.ReadFile(filepath.Join(dir, seriesFile))
			if err != nil {
				t.Fatal(err)
			}
			var samples []Sample
			if err := gocsv.UnmarshalBytes(data, &samples); err != nil {
				t.Fatal(err)
			}
			sums, led := map[int]int64{}, map[string]bool{}
			for _, s := range samples {
				sums[s.Run] += s.Committed
				for _, node := range s.Leaders {
					led[node] = true
				}
			}
			if sums[1] != 400 || sums[2] != 400 {
				t.Errorf("committed by run: %v, want 400 in both", sums)
			}
			if !led["n1"] || !led["n4"] {
				t.Errorf("leaders %v, want n1 and n4", led)
			}
			r, err := readResult(dir)
			if err != nil {
				t.Fatal(err)
			}
			if n := r.Runs[1].record.joint().TotalCount(); n != 400 || len(r.Runs[0].series)+len(r.Runs[1].series) != len(samples) {
				t.Errorf("%d latencies, want 400; %d and %d samples of %d", n, len(r.Runs[0].series), len(r.Runs[1].series), len(samples))
			}
			written, err := os.ReadFile(filepath.Join(dir, "bench.json"))
			if err != nil {
				t.Fatal(err)
			}
			var again bytes.Buffer
			if err := r.json(&again); err != nil || cmp.Diff(string(written), again.String()) != "" {
				t.Errorf("bench.json changes when it is read and written (%v):\n%s", err, cmp.Diff(string(written), again.String()))
			}
		})
	}
}
