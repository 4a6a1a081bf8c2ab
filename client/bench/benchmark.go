package bench

import (
	"context"
	"fmt"
	"time"

	"paxbank/client/bench/peak"
)

// point is one benchmark: the only one of a command, or that for one value of a sweep.
type point struct {
	command Command
	env     Env
	plan    *plan
	before  *Result   // its baseline, or nil
	values  []float64 // of the swept flags
	origin  string    // begins a message about these values

	// What the choice of the load has found so far.
	trials   []peak.Trial
	tried    []triedLoad // also those that a run has overruled
	overload *overload   // the first load, if the bank did not bear it
}

// measure starts the bank and executes the runs. If it has to stop early, it
// returns an exit code other than exitPass, and the result of the runs that have finished, if any.
func (p *point) measure(ctx context.Context) (result *Result, exitCode int, err error) {
	result = &Result{Schema: Schema, Started: time.Now().UTC().Truncate(time.Second)}
	var s *setup
	for err == nil && len(result.Runs) == 0 {
		// A lower load gets new nodes, since the old ones may still work on their backlog.
		if s, err = open(ctx, p.plan, p.env); err == nil {
			result.Runs, err = p.runs(ctx, s)
			if err != nil {
				s.awaitCause(ctx)
			}
			s.close()
		}
	}
	p.env.Progress("")
	switch {
	case crashOf(ctx) != nil:
		result.Runs = append(result.Runs, crashedRun(crashOf(ctx)))
		exitCode, err = exitFail, nil
	case ctx.Err() != nil:
		exitCode, err = whyEnded(ctx)
	case err != nil:
		exitCode = exitNodes
	case s.profiled != nil:
		exitCode, err = exitInternal, s.profiled
	}
	if len(result.Runs) == 0 {
		return nil, exitCode, err
	}
	result.summarise()
	p.blameLoad(result.Run)
	result.Settings, result.Trials = p.plan.settings, p.tried
	result.checkThresholds(p.plan.thresholds)
	for _, limit := range p.plan.changeLimits {
		result.Thresholds = append(result.Thresholds, (&comparison{p.before, result}).check(limit))
	}
	if exitCode != exitPass && exitCode != exitFail {
		result.Stopped = WhyStopped(err)
	}
	return result, exitCode, err
}

// runs chooses the load, and executes the runs. It returns none if it has to go on with new nodes and a lower load.
func (p *point) runs(ctx context.Context, s *setup) (runs []*Run, err error) {
	if p.searchesPeak() {
		found, wrong, err := p.findPeak(ctx, s)
		if wrong != nil {
			return []*Run{wrong}, nil
		}
		if !found {
			return nil, err
		}
	}

	for n := range p.command.Repeat {
		run, err := s.repetition(ctx, &p.command, n)
		if err != nil {
			return runs, err
		}
		if p.lowerLoad(run) {
			return nil, nil
		}
		runs = append(runs, run)
		if run.Hang != "" {
			break
		}
	}
	return runs, nil
}

// repetition executes one run on a fresh bank.
func (s *setup) repetition(ctx context.Context, c *Command, n int) (*Run, error) {
	baseline, err := s.baseline(ctx, c)
	if err != nil {
		return nil, err
	}
	l, err := s.freshBank(ctx, n == 0 && len(s.plan.events) > 0)
	if err != nil {
		return nil, err
	}

	title := fmt.Sprintf("run %d of %d", n+1, c.Repeat)
	full, err := s.measureFullLoad(ctx, c, l, title)
	if err != nil {
		return nil, err
	}
	run := full.result(full.checks)
	if trial := run.asTrial(&l); !c.choosesLoad() || !trial.Overloaded || trial.Load == 1 { // or less load is tried first
		full.noteHang(ctx, run)
	}

	if run.Verdict == Pass && c.measuresLightLoad() && !run.asTrial(&l).Overloaded {
		light, checks := s.measureLightLoad(ctx, l.lightened(run.Seconds), title+", light load")
		if crashOf(ctx) != nil {
			return nil, ctx.Err()
		}
		if checks.failed() {
			run = full.result(checks) // a wrong bank has no rates, whichever load has shown the mistake
		} else {
			run.LightLoad = light
		}
	}

	if baseline != nil {
		baseline.compare(run, &l)
		run.Baseline = baseline
	}
	if run.FsyncsPerS != nil {
		s.plan.settings.Fsync = "synced writes, as the nodes count them"
	}
	return run, nil
}

// baseline measures the machine without a bank. It returns nil without --floor.
func (s *setup) baseline(ctx context.Context, c *Command) (*Baseline, error) {
	if !c.Floor {
		return nil, nil
	}
	return measureBaseline(ctx, s.dir, len(s.bank.nodes), s.plan.load, baselineDuration, s.env.Progress)
}

// measureFullLoad measures a load with the faults and the profiles that the user has asked for.
func (s *setup) measureFullLoad(ctx context.Context, c *Command, l load, title string) (m *measurement, err error) {
	m = s.newMeasurement(l)
	m.nemesis.events = s.plan.events
	if c.Fault == faultKill {
		m.nemesis.kills, m.nemesis.beforeKill = s, m.others.Keep
	}
	if c.Profile != "" {
		if m.profiler, err = newProfiler(c.Profile, l.duration, s.logs(), s.bank.nodes); err != nil {
			return nil, err
		}
		defer m.profiler.stop()
	}
	return m, m.take(ctx, title)
}
