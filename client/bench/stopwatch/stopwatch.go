// Package stopwatch measures a program by its console: it runs the sets that package pace chooses, times them
// until their balances are right, and has the judge say which runs count.
//
//	result, err := stopwatch.Measure(ctx, stopwatch.Options{Session: o, Plan: p, Shares: shares})
package stopwatch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"paxbank/client/bench/pace"
	"paxbank/client/bench/workload"
	"paxbank/client/console/operator"
	"paxbank/client/console/transcript"
	"paxbank/client/console/trust"
	"paxbank/client/input/plan"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/judge/result"
	"paxbank/client/support/load"
	"paxbank/client/support/textfmt"
)

// Options say what is measured.
type Options struct {
	// Session starts the program. Its TestSet is the course's, whose format the generated sets get. Each run has
	// a directory below Logs, with its set and the output.
	Session operator.Options
	// Plan has that test set, and the rules of its course.
	Plan      *plan.Plan
	Semantics string // "" means that of the plan, then course
	Shares    workload.Shares
	Seed      uint64
	Pairs     int // as in pace.Plan
	// Budget ends the measurement, if it is not 0.
	Budget time.Duration
	// BestEffort: runs with mistakes are timed too, and a measurement that is cancelled has a result.
	BestEffort bool
	// Trials are those of an earlier measurement of this program. They are not repeated.
	Trials []pace.Run
	// OnlyLostLogs removes the directories of the runs that count.
	OnlyLostLogs bool
	// Ran is called after each run. It may be nil.
	Ran func(number int, r pace.Run)
}

// SharesOf returns the workload with the shares of reads and of cross-shard transfers that a plan has.
func SharesOf(p *plan.Plan) workload.Shares {
	var reads, transfers, cross float64
	for _, set := range p.Sets {
		for _, c := range set.Commands {
			if c.Kind == testset.Read {
				reads++
			} else if c.Kind == testset.Transfer {
				if transfers++; crosses(&c, set.Topology) {
					cross++
				}
			}
		}
	}
	if transfers == 0 {
		return workload.Shares{}
	}
	return workload.Shares{Reads: reads / (reads + transfers), Cross: cross / transfers}
}

// Check says why the workload cannot be generated on the bank, or returns nil.
func (o *Options) Check() error {
	_, err := pace.NewSet(o.Session.Topology, o.Shares.Drawer, 1000, o.Seed)
	return err
}

// unfit says why a description allows no measurement, or returns nil.
func unfit(c *transcript.Console) error {
	switch fault := operator.Uncalibrated(c); {
	case fault != nil:
		return errors.New(fault.String())
	case c.Type != nil && c.Prompt == nil && !operator.SeesInput:
		return errors.New("without `prompt`, paxbank pauses after each transfer that it types, and would measure these pauses")
	}
	return nil
}

// measurement is the state of Measure.
type measurement struct {
	Options
	pace.Result
	dialect     *transcript.Calibration
	operator    *operator.Operator
	watch       load.Watch
	first, last *timed // the first run that counts, and the largest
	// unweighed is what went wrong in the current run, which does not count until the description is tested.
	unweighed string
}

var errBudget = errors.New("the time budget")

// Measure runs the program until its throughput is known, or cannot be. The error is a fault of this machine, or
// that of the context.
func Measure(ctx context.Context, o Options) (*pace.Result, error) {
	m, obstacle := newMeasurement(o)
	runs := ctx
	if o.Budget > 0 {
		var cancel func()
		runs, cancel = context.WithTimeoutCause(ctx, o.Budget, errBudget)
		defer cancel()
	}
	p, known := pace.Plan{Capacity: pace.Capacity(o.Session.Topology), Pairs: o.Pairs, Budget: o.Budget}, slices.Clone(o.Trials)
	for obstacle == nil {
		next, more := p.Next(m.planned(known))
		if !more {
			break
		}
		began := time.Now()
		t, err := m.run(runs, next, known)
		if runs.Err() != nil && (o.BestEffort || ctx.Err() == nil) {
			m.Stopped = "an interrupt"
			if ctx.Err() == nil {
				m.Stopped = fmt.Sprintf("%v of %s", errBudget, o.Budget)
			}
			break
		}
		if err != nil {
			return nil, err
		}
		if m.operator.Known().Calibration() == trust.Fails && t.Verdict != result.Pass {
			obstacle = fmt.Errorf("the description fails its calibration; %s", m.operator.Defect())
			t.Verdict, t.Took = result.Unknown, 0 // the bank is not at fault
		}
		t.Spent = time.Since(began)
		known = append(known, t.Run)
		m.add(t)
	}
	m.conclude(p, known, obstacle)
	return &m.Result, nil
}

// newMeasurement also says why nothing can be measured, if that is so.
func newMeasurement(o Options) (m *measurement, obstacle error) {
	if o.Session.Progress == nil {
		o.Session.Progress = func(string) {}
	}
	m = &measurement{Options: o, Result: pace.Result{Setting: o.Describe(), Shares: o.Shares, Typed: o.Session.Console.Type != nil}}
	if obstacle = cmp.Or(unfit(o.Session.Console), o.Check()); obstacle != nil {
		return m, obstacle
	}
	m.dialect, obstacle = transcript.NewCalibration(o.Plan.File, o.Session.TestSet, o.Session.Topology, false)
	session, description := o.Session, *o.Session.Console
	description.RestartEachSet = true // in a copy of the project, so that nothing is left of the run before
	session.Console, session.Follow = &description, m.watch.Follow
	calibration := func() (*transcript.Calibration, error) { return m.dialect, nil }
	m.operator = operator.New(session, operator.Setting{
		Calibration: calibration, Step: o.Session.Progress, OnlyOnDemand: true, CrossShard: o.Shares.Cross > 0,
	})
	return m, obstacle
}

// planned returns the runs as the plan is to see them.
func (m *measurement) planned(runs []pace.Run) []pace.Run {
	if m.BestEffort {
		return pace.Forgiven(runs)
	}
	return runs
}

func (m *measurement) add(t *timed) {
	m.unweighed = ""
	if m.Runs = append(m.Runs, t.Run); m.Ran != nil {
		m.Ran(len(m.Runs), t.Run)
	}
	if t.Verdict != result.Pass {
		return
	}
	if m.first = cmp.Or(m.first, t); m.last == nil || t.Size >= m.last.Size {
		m.last = t
	}
}

// run generates a set and times it.
func (m *measurement) run(ctx context.Context, r pace.Run, known []pace.Run) (*timed, error) {
	number := len(m.Runs) + 1
	set, err := pace.NewSet(m.Session.Topology, m.Options.Shares.Drawer, r.Size, m.Seed+uint64(number))
	if err != nil {
		return nil, err
	}
	logs := filepath.Join(m.Session.Logs, fmt.Sprintf("run-%02d", number))
	adjust := func(o *operator.Options) error {
		description := *o.Console
		description.Deadline += (2 * expected(m.planned(known), r.Size)).Round(time.Second)
		o.Console, o.TestSet, o.Timed, o.Logs = &description, m.dialect.FileOf(&description, &set.Set), true, logs
		o.Progress = func(text string) { m.Session.Progress(fmt.Sprintf("run %d, %d transfers: %s", number, r.Size, text)) }
		o.Progress("starting")
		return errors.Join(os.MkdirAll(logs, 0o755), os.WriteFile(filepath.Join(logs, plan.TestSetInput), o.TestSet, 0o644))
	}
	bank := transcript.Bank{Order: setting.Free, Semantics: m.semantics(), Rules: m.Plan.Rules}
	for {
		t := &timed{Run: r, set: set, bank: bank, forgiving: m.BestEffort, leastWait: longestPass(known)}
		again, err := t.run(ctx, m.operator, adjust)
		m.unweighed = cmp.Or(t.Note, m.unweighed)
		t.HeldUp = !t.began.IsZero() && m.watch.Delay(t.began) == load.LongDelay
		switch {
		case err != nil:
			return nil, err
		case again:
		case m.OnlyLostLogs && t.Verdict == result.Pass:
			return t, os.RemoveAll(logs)
		default:
			return t, nil
		}
	}
}

// longestPass returns the time of the slowest set that has passed.
func longestPass(runs []pace.Run) (longest time.Duration) {
	for _, r := range runs {
		if r.Verdict == result.Pass {
			longest = max(longest, r.Took)
		}
	}
	return longest
}

// expected returns how long a set may take if all the time of the largest so far went into its transfers.
func expected(runs []pace.Run, size int) (d time.Duration) {
	largest := 0
	for _, r := range runs {
		if r.Verdict == result.Pass && r.Size > largest {
			largest, d = r.Size, r.Took*time.Duration(size)/time.Duration(r.Size)
		}
	}
	return d
}

// estimate returns the usual figure. One that a stop has left without an interval gives way to the rough one, which has.
func (m *measurement) estimate(p pace.Plan, runs []pace.Run) (pace.Throughput, error) {
	t, err := p.Estimate(runs)
	if m.Stopped != "" && (err != nil || t.High == 0) {
		return t, fmt.Errorf("%s has ended the measurement after %d runs%s", m.Stopped, len(runs),
			textfmt.If(m.unweighed != "", "; in the unfinished run, %s", m.unweighed))
	}
	return t, err
}

// conclude fills in the figures, or why there are none.
func (m *measurement) conclude(p pace.Plan, runs []pace.Run, obstacle error) {
	if m.last != nil {
		m.SelfReported = m.last.record.Console.Performance
	}
	var t pace.Throughput
	if obstacle == nil {
		t, obstacle = m.estimate(p, runs)
	}
	if obstacle != nil && m.BestEffort {
		m.Estimate = p.Roughly(runs)
	}
	if obstacle != nil {
		lacking := "without a throughput"
		if m.Estimate != nil {
			lacking = "with only an estimate of the throughput"
		}
		m.NoThroughput, m.NoLatency = obstacle.Error(), lacking+", it is not known whether outcomes are printed as they happen"
		return
	}
	m.Throughput = &t
	if err := m.latencies(t); err != nil {
		m.NoLatency = err.Error()
	}
}
