package bench

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync"
	"time"

	machineload "paxbank/client/internal/support/load"
)

// measurement is one run in progress.
type measurement struct {
	*setup
	engine        *engine
	nemesis       *nemesis
	resharding    *resharding
	profiler      *profiler // nil without --profile
	before, after usage
	begun         time.Time
	others        machineload.Others
}

func (m *measurement) pids() []int {
	if m.processes == nil {
		return nil
	}
	return m.processes.PIDs()
}

// run runs the load, injects the faults and shows the progress.
func (m *measurement) run(ctx context.Context, title string) error {
	sideCtx, cancel := context.WithCancel(ctx)
	var wg sync.WaitGroup
	defer wg.Wait()
	defer cancel()
	err := m.engine.run(ctx, hooks{
		started: func() {
			m.engine.outages.begin()
			wg.Go(func() { m.show(sideCtx, title) })
			wg.Go(func() { m.nemesis.run(sideCtx) })
			wg.Go(func() { m.resharding.run(sideCtx) })
		},
		begin: func() {
			m.others.Start(os.Getpid())
			m.begun = time.Now()
			m.before = m.engine.measureUsage(ctx, m.pids())
			if m.profiler != nil {
				m.profiler.start(ctx)
			}
		},
		end: func() {
			m.after = m.engine.measureUsage(ctx, m.pids())
			m.others.Stop()
		},
	})
	cancel()
	wg.Wait()
	if m.profiler != nil {
		m.profiled = m.profiler.wait()
	}
	return errors.Join(err, m.nemesis.err, m.resharding.err)
}

// progressInterval is the time between two updates of the progress line.
const progressInterval = 500 * time.Millisecond

func (m *measurement) show(ctx context.Context, title string) {
	last, lastAt := int64(0), time.Now()
	every(ctx, progressInterval, func() {
		n, now := m.engine.completed.Load(), time.Now()
		phase := title
		if m.engine.now() < m.engine.warmEnd {
			phase += ", warm-up"
		}
		m.env.Progress(fmt.Sprintf("%s: %s, %s committed, %s/s, %d in flight", phase,
			time.Duration(m.engine.now()).Round(100*time.Millisecond), count(n),
			count(int64(float64(n-last)/now.Sub(lastAt).Seconds())), m.engine.active.Load()))
		last, lastAt = n, now
	})
}
