package bench

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"paxbank/client/nodes/launch"
	"paxbank/client/nodes/stall"
	"paxbank/client/record"
	machineload "paxbank/client/support/load"
	"paxbank/client/support/textfmt"
)

// measurement is one load on the bank, and the audit that follows it.
type measurement struct {
	*setup
	engine        *engine
	nemesis       *nemesis
	resharding    *resharding
	profiler      *profiler // nil without --profile
	before, after usage
	begun         time.Time
	others        machineload.Others
	seesNodes     bool                           // others does not count the nodes
	lastCommit    time.Time                      // as far as the progress line has seen
	stalled       *record.Stall                  // the facts that the user has seen last, or nil
	printed       func(id string) launch.Printed // nil for attached nodes

	// What take has found.
	record *recorder
	checks *audit
}

// newMeasurement prepares a load without faults, which continues with the balances that the last one has left.
func (s *setup) newMeasurement(l load) *measurement {
	e := newEngine(l, s.bank)
	if s.delta == nil {
		s.delta = e.delta
	}
	e.delta = s.delta
	return &measurement{setup: s, engine: e, nemesis: &nemesis{engine: e}, resharding: &resharding{engine: e, at: l.reshard}}
}

// take runs the load, and audits the bank. With an error there is nothing to report.
func (m *measurement) take(ctx context.Context, title string) error {
	applied, err := m.bank.applied(ctx)
	if err != nil {
		return err
	}
	m.lastCommit, m.seesNodes = time.Now(), m.findsNodes()
	if m.nodes.Processes != nil {
		m.printed = m.nodes.Processes.Printed()
	}
	defer m.explainInterrupt(ctx)
	runErr := m.run(ctx, title)
	if ctx.Err() != nil {
		return ctx.Err()
	}

	m.env.Progress("checking balances and replicas")
	m.record = m.engine.result()
	m.checks = m.engine.audit(ctx, applied, m.record.commits)
	if !m.checks.passed() {
		m.awaitCause(ctx)
	}
	if ctx.Err() != nil { // the checks were cut short
		return ctx.Err()
	}
	if runErr != nil {
		m.checks.problems = append(m.checks.problems, runErr.Error())
	}

	if m.checks.failed() {
		return nil
	}
	return m.undelayed(m.record) // its figures would claim a delay that it did not have
}

func (m *measurement) pids() []int {
	if m.nodes.Processes == nil {
		return nil
	}
	return m.nodes.Processes.PIDs()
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
			m.others.Start(m.ownProcesses)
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
	var watch stall.Watch
	began := m.lastCommit
	every(ctx, progressInterval, func() {
		n, now := m.engine.completed.Load(), time.Now()
		phase := title
		if m.engine.now() < m.engine.warmEnd {
			phase += ", warm-up"
		}
		m.env.Progress(fmt.Sprintf("%s: %s, %s committed, %s/s, %d in flight", phase,
			time.Duration(m.engine.now()).Round(100*time.Millisecond), textfmt.Thousands(n),
			textfmt.Thousands(int64(float64(n-last)/now.Sub(lastAt).Seconds())), m.engine.active.Load()))
		if n > last {
			m.lastCommit, m.stalled = now, nil
		}
		last, lastAt = n, now

		isOwed := m.engine.active.Load() > 0 && len(m.bank.working()) == len(m.bank.clusters)
		if watch.Step(stall.Observation{Now: now.Sub(began), ProgressAt: m.lastCommit.Sub(began), IsOwed: isOwed}).IsDue {
			m.showStall(ctx)
		}
	})
}
