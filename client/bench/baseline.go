package bench

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sync/errgroup"

	"paxbank/client/bench/workload"
	"paxbank/internal/clock"
	"paxbank/internal/topology"
)

// baselineDuration is the duration of each measurement.
const baselineDuration = time.Second

// syncBytes is the number of bytes that are written before each fsync: a page.
const syncBytes = 4096

// measureBaseline measures the best that the machine can do: syncs of files in dir, and
// messages to an echo process with as many transfers in flight as the load l has. Each
// measurement takes the duration each.
func measureBaseline(ctx context.Context, dir string, files int, l load, each time.Duration, progress func(string)) (*Baseline, error) {
	f := &Baseline{Files: files}
	progress("baseline: fsync")
	var err error
	if f.FsyncMicros, f.FsyncsPerS, err = syncFiles(ctx, dir, 1, each); err != nil {
		return nil, err
	}
	if _, f.FilesFsyncsPerS, err = syncFiles(ctx, dir, files, each); err != nil {
		return nil, err
	}
	echo, err := startEcho(ctx)
	if err != nil {
		return nil, err
	}
	defer echo.stop()
	progress("baseline: unary calls")
	if f.UnaryPerS, _, err = echo.measure(ctx, l, true, each); err != nil {
		return nil, err
	}
	progress("baseline: stream")
	if f.StreamTransfersPerS, f.StreamMessagesPerS, err = echo.measure(ctx, l, false, each); err != nil {
		return nil, err
	}
	return f, nil
}

// compare sets the shares of the baseline that a run of the load l reached. The echo
// process accepts transfers only, so there is no share for a load with reads.
func (f *Baseline) compare(r *Run, l *load) {
	best := f.StreamTransfersPerS
	if l.unary {
		best = f.UnaryPerS
	}
	if r.CommittedPerS != nil && best > 0 && !l.mix.HasReads() {
		f.Share = new(*r.CommittedPerS / best)
	}
	if r.FsyncsPerS != nil && f.FilesFsyncsPerS > 0 {
		f.FsyncShare = new(*r.FsyncsPerS / f.FilesFsyncsPerS)
	}
}

// syncFiles repeatedly appends a page to each of n files and syncs it, all files
// concurrently.
func syncFiles(ctx context.Context, dir string, n int, each time.Duration) (latency *Percentiles, perSecond float64, err error) {
	tmp, err := os.MkdirTemp(dir, "fsync-")
	if err != nil {
		return nil, 0, fmt.Errorf("--floor: %w", err)
	}
	defer os.RemoveAll(tmp)
	ctx, cancel := context.WithTimeout(ctx, each)
	defer cancel()
	records, began := make([]*recorder, n), clock.Now()
	var files errgroup.Group
	for i := range records {
		records[i] = newRecorder(0)
		files.Go(func() error { return syncFile(ctx, filepath.Join(tmp, fmt.Sprint(i)), records[i]) })
	}
	if err := files.Wait(); err != nil {
		return nil, 0, fmt.Errorf("--floor: %w", err)
	}
	took, all := clock.Since(began), records[0]
	for _, r := range records[1:] {
		all.merge(r)
	}
	return percentiles(all.latency[workload.Intra]), float64(all.latency[workload.Intra].TotalCount()) / took.Seconds(), nil
}

func syncFile(ctx context.Context, path string, r *recorder) error {
	file, err := os.OpenFile(path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	defer file.Close()
	page := make([]byte, syncBytes)
	for ctx.Err() == nil {
		began := clock.Now()
		if _, err := file.Write(page); err != nil {
			return err
		}
		if err := syncData(file); err != nil {
			return err
		}
		_ = r.latency[workload.Intra].RecordValue(latencyOf(0, int64(clock.Since(began)))) // in range
	}
	return nil
}

// measure runs transfers on the echo process, with as many in flight as the load l has.
func (p *echoProcess) measure(ctx context.Context, l load, unary bool, each time.Duration) (transfers, messages float64, err error) {
	t, err := topology.Uniform(1, 1, 1000, 1_000_000)
	if err != nil {
		return 0, 0, err
	}
	t.Clusters[0].Nodes[0].Address = p.address
	b, err := connect(t, nil)
	if err != nil {
		return 0, 0, err
	}
	defer b.close()
	b.epoch, b.hash = 1, t.Hash()
	e := newEngine(load{
		clients: l.clients, inflight: l.inflight, unary: unary,
		duration: each, warmup: each / 4, deadline: l.deadline, seed: l.seed,
	}, b)
	var before, after int64
	count := func() int64 { return e.workers[0].messages.Load() }
	err = e.run(ctx, hooks{begin: func() { before = count() }, end: func() { after = count() }})
	if err != nil {
		return 0, 0, fmt.Errorf("--floor: echo process: %w", err)
	}
	r := e.result()
	return float64(r.committedInWindow) / each.Seconds(), float64(after-before) / each.Seconds(), nil
}
