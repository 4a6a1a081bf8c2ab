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
	"paxbank/client/internal/load"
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
	Progress    func(string) // in place of the run's, which only the set loop may call
	logs, data  string       // directories below Scratch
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

	step    string         // what is being done, for progress messages
	endings map[int]ending // with kept balances: of the sets that did not pass, by position
	untyped int            // with kept balances: number of the first set that could not be typed

	overlapping bool // later sets may run ahead
	separate    bool // as in console.Options
	unproven    bool // the project has not yet worked while it was separate
	ahead       *consoleAhead
	taken       *aheadTry // the next set, if it has run ahead
	release     func()    // ends the hold on ahead for a set that is measured, or is nil
	dropped     time.Time // when sets that ran ahead were stopped

	watch     *load.Watch
	since     time.Time // when the program was started, or its last set ended
	beside    bool      // this is a twin, which always shares the machine
	repeating bool      // a try that was held up
	alone     bool      // nothing else may run now
	executed  sharing   // of the last set
}

func newConsoleSource(x *run) *consoleRun {
	c := &consoleRun{run: x, Progress: x.Progress, logs: "nodes", data: "data", bank: x.consoleBank(), endings: map[int]ending{}, watch: &load.Watch{}}
	c.planOverlap()
	return c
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
	c.runAhead(ctx, i)
	// Later, the calibration could not have the ports without ending a bank that keeps its balances.
	// And a program that reads another file than `testset` can look like one that is only wrong.
	if c.plan.KeepState && len(c.plan.Sets) > 1 || c.Console.TestSet != "" {
		c.doubted = true
		c.calibrate(ctx)
		c.runAhead(ctx, i)
	}
	if c.unproven && c.calibrated && ctx.Err() == nil { // it may work with the machine's network and files
		return c.reopen(ctx, i)
	}
	c.place(i)
	if c.taken = c.ahead.take(i, c.Progress); c.taken != nil {
		return nil
	}
	if c.measures(i) {
		c.release = c.ahead.hold(ctx)
	}
	var err error
	c.confirm(ctx, func() bool {
		err = cmp.Or(c.closeSession(), c.start(ctx))
		if err != nil && c.started && ctx.Err() == nil { // a race at the start must not cost all sets that are left
			err = cmp.Or(c.closeSession(), c.start(ctx))
		}
		return err == nil
	})
	switch {
	case err != nil && c.needsPause(ctx, err):
		return c.open(ctx, i)
	case err != nil && c.unproven && ctx.Err() == nil:
		return c.reopen(ctx, i)
	case err != nil:
		return &NodesError{err}
	}
	c.started = true
	return nil
}

// needsPause reports whether a first start has failed only because the client came too soon after the servers.
func (c *consoleRun) needsPause(ctx context.Context, failed error) bool {
	_, crashed := errors.AsType[*console.CrashError](failed)
	_, ended := errors.AsType[*console.EndedError](failed)
	if !crashed && !ended || c.started || c.calibrated || !c.Console.HasProcesses() || c.stop() != nil {
		return false
	}
	c.calibrate(ctx)
	return c.trial != nil && c.trial.WarmUp > 0
}

// place chooses the sets that the program is given when it is started for the one at position i.
func (c *consoleRun) place(i int) {
	if c.first, c.last = i, len(c.plan.Sets)-1; !c.plan.KeepState && c.Console.RunsWholeFile() {
		c.last = i
	}
}

// do shows that a step begins. What the program is waited for is shown after its name.
func (c *consoleRun) do(format string, args ...any) {
	c.step = fmt.Sprintf(format, args...)
	c.Progress(c.step)
}

func (c *consoleRun) detail(text string) { c.Progress(c.step + ": " + text) }

func (c *consoleRun) start(ctx context.Context) (err error) {
	c.do("starting for set %d", c.plan.Sets[c.first].Number)
	c.since = time.Now()
	o := c.options(c.logs)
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
	o.Logs, o.Dir, o.Progress = filepath.Join(c.Scratch, logs), filepath.Join(c.Scratch, c.data), c.detail
	o.Sandbox, o.Separate, o.Follow = c.Sandbox, c.separate, c.watch.Follow
	if c.trial != nil {
		o.WarmUp, o.BeforeClient = c.trial.WarmUp, c.trial.BeforeClient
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
	c.do("calibrating the description")
	o := c.options("nodes/calibration")
	calibration, err := transcript.NewCalibration(c.plan.File, o.TestSet, o.Topology, c.plan.KeepState)
	if err == nil {
		c.confirm(ctx, func() bool {
			c.trial, err = console.Calibrate(ctx, o, calibration)
			return err != nil || c.trial.Fault == nil
		})
	}
	if c.unproven = c.unproven && (err != nil || c.trial.Fault != nil); c.unproven {
		return
	}
	if err == nil && (c.trial.WarmUp > 0 || c.unfit()) { // the sets that run ahead do not know
		c.dropAhead()
	}
	if err != nil && ctx.Err() == nil {
		c.notice(fmt.Sprintf("the description of the console was not calibrated: %v", err))
	} else if err == nil && c.trial.WarmUp > 0 {
		c.notice(c.trial.WarmUpNote())
	}
}

func (c *consoleRun) unfit() bool { return c.doubted && c.trial != nil && c.trial.Fault != nil }

func (c *consoleRun) execute(ctx context.Context, i int) (record.Set, error) {
	var s *consoleSet
	if c.taken != nil {
		s, c.taken = c.adopt(c.taken), nil
	} else {
		s = c.observe(ctx, i)
	}
	r := &s.record
	if _, untyped := errors.AsType[*console.UntypedError](s.failed); untyped { // the bank is as it was
		if c.executed = unhindered; c.plan.KeepState {
			c.untyped = cmp.Or(c.untyped, r.Set.Number)
		}
		return *r, nil
	}
	calibratedBefore := c.calibrated
	if ctx.Err() == nil && !c.worksSeparate(ctx, s) && ctx.Err() == nil {
		if err := c.reopen(ctx, i); err != nil {
			r.Console.Doubt = err.Error()
			return *r, err
		}
		return c.execute(ctx, i)
	}
	failed := s.failed
	// A failure stands only if the description is known to work.
	judged := c.verdict(r)
	verdict := judged.Verdict
	fails := ctx.Err() == nil && verdict == check.Fail
	if verdict == check.Pass && transcript.ShowsItRan(r) && !c.bank.Unchanged(r) {
		c.reads, c.advances = true, c.advances || i > c.first
	}
	proven := c.reads && (c.advances || c.Console.Announces(s.log, r.Set.Number))
	// The first set after a start may also have come too early.
	early := ctx.Err() == nil && i == c.first && !c.reads && (judged.Mendable || r.Console.Crashed != "")
	c.doubted = c.doubted || fails && !proven && r.Console.Crashed == "" && !transcript.ShowsItRan(r)
	if (early || c.doubted) && !calibratedBefore && c.Console.TakesTestSet() {
		failed = errors.Join(failed, c.stop())
		if c.calibrate(ctx); early && c.trial != nil && c.trial.WarmUp > 0 && c.open(ctx, i) == nil {
			return c.execute(ctx, i)
		}
	}
	c.executed = s.sharing
	switch {
	case c.unfit() && (fails || !transcript.ShowsItRan(r) && c.bank.Unchanged(r)):
		r.Console.Doubt = "not judged, since the description fails its calibration; " + c.trial.Fault.String()
		c.executed = min(c.executed, unhindered)
	case fails && c.untyped != 0 && c.assess(r).Verdict != check.Fail:
		r.Console.Doubt = fmt.Sprintf("not judged, since the expected file counts on set %d, which was not run", c.untyped)
	case (c.trial == nil || c.trial.Fault != nil && !c.doubted) && c.bank.Unchanged(r) && (i > c.first || !c.Console.RunsFirst):
		c.idle = cmp.Or(c.idle, r.Set.Number)
		r.Console.NoEffect = &record.NoEffect{Typed: c.Console.Next, Answer: c.Console.Answer(s.log[:min(1, len(s.log))]), Since: c.idle}
	}
	if c.bank.Ended(r); c.plan.KeepState && i == len(c.res.Verdicts) { // no replay
		if delete(c.endings, i); s.assessed().Verdict != check.Pass {
			c.endings[i] = ending{balancesOf(r.Console), s.moved}
		}
	}
	return *r, failed
}

func (c *consoleRun) shared() sharing { return c.executed }

func (c *consoleRun) discard() error {
	if c.plan.KeepState {
		c.bank, c.idle, c.untyped = c.consoleBank(), 0, 0
	}
	return c.stop()
}

func (c *consoleRun) recover(i int, failed error) error {
	if err := c.stop(); err != nil {
		return err
	}
	hopeless := c.failedSets >= maxFailedSets && (c.unfit() || !slices.ContainsFunc(c.res.Verdicts, func(v check.SetVerdict) bool { return v.Verdict == check.Pass }))
	if left := len(c.plan.Sets) - i - 1; left > 0 && (hopeless || c.plan.KeepState) {
		return &NodesError{fmt.Errorf("%d sets were not run, since the program stopped in set %d: %w", left, c.plan.Sets[i].Number, failed)}
	}
	return nil
}

func (c *consoleRun) inspector() *runner.Runner { return nil }

func (c *consoleRun) close() error {
	c.dropAhead()
	return c.stop()
}

// stop ends the program, and lets other sets start if it was measured.
func (c *consoleRun) stop() error {
	if c.release != nil {
		defer c.release()
		c.release = nil
	}
	return c.closeSession()
}

func (c *consoleRun) closeSession() error {
	if c.session == nil {
		return nil
	}
	err := c.session.Close()
	c.session = nil
	return err
}
