package harness

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"paxbank/client/check"
	"paxbank/client/console"
	"paxbank/client/plan"
	"paxbank/client/record"
	"paxbank/client/runner"
	"paxbank/client/transcript"
)

// ConsoleFile is what the submission's own console printed, in the run directory.
const ConsoleFile = "nodes/console.log"

// GivenInput names the input of a plan that a console gets in place of the test set, if its items were renamed.
const GivenInput = "given.csv"

// consoleRun runs the sets with the submission's own console.
type consoleRun struct {
	*run
	bank        transcript.Bank
	session     *console.Session
	first, last int  // positions of the sets that the session was given
	started     bool // the program has come up once
	idle        int  // number of the first set, if no balance has changed since

	// What sets that passed have shown: balances are read correctly, and `next` goes on to another set.
	reads, advances bool

	doubted    bool           // the output alone does not show that the description works
	calibrated bool           // it was tried
	trial      *console.Trial // nil if that was not possible
}

func newConsoleSource(x *run) *consoleRun {
	return &consoleRun{run: x, bank: x.consoleBank()}
}

func (x *run) consoleBank() transcript.Bank {
	return transcript.Bank{Order: x.Order, Semantics: x.Semantics, Keep: x.plan.KeepState, Rules: x.plan.Rules}
}

// open starts the program with the sets that are left, unless it is running and may go on.
func (c *consoleRun) open(ctx context.Context, i int) error {
	if c.Console.SkipNext && c.Console.Type == nil && c.plan.KeepState && len(c.plan.Sets) > 1 {
		return &NodesError{errors.New("`next: None` starts the program for each set, so balances cannot be kept from set to set")}
	}
	fresh := c.Console.RestartEachSet && !c.plan.KeepState
	otherBank := c.Console.Servers != nil && c.plan.Sets[i].Topology != c.plan.Sets[c.first].Topology
	if c.session != nil && !fresh && !otherBank {
		return nil
	}
	if err := c.stop(); err != nil {
		return err
	}
	// Later, the calibration could not have the ports without ending a bank that keeps its balances.
	// And a program that reads another file than `testset` can look like one that is only wrong.
	if c.plan.KeepState && len(c.plan.Sets) > 1 || c.Console.TestSet != "" {
		c.doubted = true
		c.calibrate(ctx)
	}
	if c.first, c.last = i, len(c.plan.Sets)-1; fresh && c.Console.RunsWholeFile() {
		c.last = i
	}
	err := c.start(ctx)
	if err != nil && c.started && ctx.Err() == nil { // a race at the start must not cost all sets that are left
		err = cmp.Or(c.stop(), c.start(ctx))
	}
	if err != nil {
		return &NodesError{err}
	}
	c.started = true
	return nil
}

func (c *consoleRun) start(ctx context.Context) (err error) {
	c.Progress("starting " + c.Console.Start)
	o := c.options("nodes")
	o.Topology = c.plan.Sets[c.first].Topology
	var numbers []int
	for _, s := range c.plan.Sets[c.first : c.last+1] {
		if !s.Midflight() { // the program could not read these
			numbers = append(numbers, s.Number)
		}
	}
	whole, highest := o.TestSet, slices.Max(numbers)
	if c.renumbers() {
		o.TestSet, highest = transcript.Renumbered(c.plan.File, whole, numbers), len(numbers)
		o.Note = fmt.Sprintf("paxbank: started for set %d, which is set 1 in the program's file", numbers[0])
	}
	if o.TestSet, err = c.plan.File.Cut(o.TestSet, func(number int) bool { return slices.Contains(numbers, number) }); err != nil {
		return fmt.Errorf("%s: %w", c.plan.Path, err)
	}
	if c.Console.RunsInCopy() && !c.Console.TakesTestSet() && numbers[0] != c.plan.File.Sets[0].Number {
		return fmt.Errorf("the program cannot be started at set %d; %s", numbers[0], console.Uncalibrated(c.Console))
	}
	if c.Console.RunsInCopy() && !c.Console.RunsWholeFile() {
		o.TestSet = transcript.Padded(c.plan.File, whole, o.TestSet, highest+1, o.Topology)
	}
	c.session, err = console.Start(ctx, o)
	return err
}

// renumbers reports whether the sets of the session are numbered from 1 in the program's file.
func (c *consoleRun) renumbers() bool {
	return c.Console.RunsInCopy() && c.last-c.first+1 < len(c.plan.File.Sets)
}

// options returns those of a session whose logs go to a directory of the run.
func (c *consoleRun) options(logs string) console.Options {
	o := ConsoleOptions(c.plan, c.Console, c.Scratch)
	o.Logs, o.Sandbox, o.Progress = filepath.Join(c.Scratch, logs), c.Sandbox, c.Progress
	if c.trial != nil {
		o.WarmUp = c.trial.WarmUp
	}
	return o
}

// ConsoleOptions returns the options of a session that runs a plan, with its files and logs below dir.
func ConsoleOptions(p *plan.Plan, c *transcript.Console, dir string) console.Options {
	o := console.Options{Console: c, Topology: p.Sets[0].Topology, Name: filepath.Base(p.Path), Dir: filepath.Join(dir, "data"), Logs: filepath.Join(dir, "nodes")}
	if stem, ok := strings.CutSuffix(o.Name, ".xlsx"); ok { // the program gets the sheet as text
		o.Name = stem + ".csv"
	}
	for _, in := range p.Inputs {
		if in.Name == plan.TestSetInput && o.TestSet == nil || in.Name == GivenInput {
			o.TestSet = in.Data
		}
	}
	return o
}

// calibrate tests the description once. No session may be running.
func (c *consoleRun) calibrate(ctx context.Context) {
	if c.calibrated || !c.Console.TakesTestSet() {
		return
	}
	c.calibrated = true
	c.Progress("calibrating the description")
	o := c.options("nodes/calibration")
	calibration, err := transcript.NewCalibration(c.plan.File, o.TestSet, o.Topology, c.plan.KeepState)
	if err == nil {
		c.trial, err = console.Calibrate(ctx, o, calibration)
	}
	if err != nil && ctx.Err() == nil {
		c.notice(fmt.Sprintf("the description of the console was not calibrated: %v", err))
	} else if err == nil && c.trial.WarmUp > 0 {
		c.notice(c.trial.WarmUpNote())
	}
}

func (c *consoleRun) unfit() bool { return c.doubted && c.trial != nil && c.trial.Fault != nil }

func (c *consoleRun) execute(ctx context.Context, i int) (record.Set, error) {
	c.Progress(fmt.Sprintf("set %d", c.plan.Sets[i].Number))
	started, s := time.Since(c.res.Run.Started), &consoleSet{consoleRun: c, set: &c.plan.Sets[i]}
	failed := s.observe(ctx, i)
	r := &s.record
	r.Started, r.Ended = started, time.Since(c.res.Run.Started)
	// A failure stands only if the description is known to work.
	judged := c.verdict(r)
	verdict := judged.Verdict
	fails := ctx.Err() == nil && verdict == check.Fail
	if verdict == check.Pass && transcript.ShowsItRan(r) && !c.bank.Unchanged(r) {
		c.reads, c.advances = true, c.advances || i > c.first
	}
	proven := c.reads && (c.advances || c.Console.Announces(s.log, r.Set.Number))
	// The first set after a start may also have come too early.
	early := ctx.Err() == nil && i == c.first && !c.reads && judged.Mendable
	c.doubted = c.doubted || fails && !proven && r.Console.Crashed == "" && !transcript.ShowsItRan(r)
	if (early && r.Console.Crashed == "" || c.doubted) && !c.calibrated && c.Console.TakesTestSet() {
		failed = errors.Join(failed, c.stop())
		if c.calibrate(ctx); early && c.trial != nil && c.trial.WarmUp > 0 && c.open(ctx, i) == nil {
			return c.execute(ctx, i)
		}
	}
	switch {
	case c.unfit() && (fails || !transcript.ShowsItRan(r) && c.bank.Unchanged(r)):
		r.Console.Doubt = "not judged, since the description fails its calibration; " + c.trial.Fault.String()
	case (c.trial == nil || c.trial.Fault != nil && !c.doubted) && c.bank.Unchanged(r) && (i > c.first || !c.Console.RunsFirst):
		c.idle = cmp.Or(c.idle, r.Set.Number)
		r.Console.NoEffect = &record.NoEffect{Typed: c.Console.Next, Answer: c.Console.Answer(s.log[:min(1, len(s.log))]), Since: c.idle}
	}
	c.bank.Ended(r)
	return *r, failed
}

func (c *consoleRun) discard() error {
	if c.plan.KeepState {
		c.bank, c.idle = c.consoleBank(), 0
	}
	return c.stop()
}

func (c *consoleRun) recover(i int, failed error) error {
	if err := c.stop(); err != nil {
		return err
	}
	hopeless := c.failedSets >= maxFailedSets && (c.unfit() || !slices.ContainsFunc(c.res.Verdicts, func(v check.SetVerdict) bool { return v.Verdict == check.Pass }))
	if _, untyped := errors.AsType[*console.UntypedError](failed); untyped {
		hopeless = false
	}
	if left := len(c.plan.Sets) - i - 1; left > 0 && (hopeless || c.plan.KeepState) {
		return &NodesError{fmt.Errorf("%d sets were not run, since the program stopped in set %d: %w", left, c.plan.Sets[i].Number, failed)}
	}
	return nil
}

func (c *consoleRun) inspector() *runner.Runner { return nil }

func (c *consoleRun) close() error { return c.stop() }

// stop ends the program.
func (c *consoleRun) stop() error {
	if c.session == nil {
		return nil
	}
	err := c.session.Close()
	c.session = nil
	return err
}
