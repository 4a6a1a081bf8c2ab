package harness

import (
	"context"
	"errors"
	"path/filepath"
	"time"

	"paxbank/client/check"
	"paxbank/client/console"
	"paxbank/client/internal/load"
	"paxbank/client/sandbox"
)

// planOverlap decides whether sets may run side by side, and how their copies are kept apart.
func (c *consoleRun) planOverlap() {
	independent := c.Console.RestartEachSet && c.Console.TakesTestSet() && !c.plan.KeepState
	switch {
	case !c.Overlap || !independent || len(c.plan.Sets) < 2 || c.Before != nil || c.Once || !load.Measurable():
	case c.Sandbox != nil && c.Sandbox.Mode != sandbox.None:
		c.overlapping = c.Sandbox.HasOwnFiles()
	case console.CanSeparate() == nil:
		c.overlapping, c.separate, c.unproven = true, true, true
	}
}

// runAhead lets the sets after position i run ahead, unless they do so already.
func (c *consoleRun) runAhead(ctx context.Context, i int) {
	if !c.overlapping || c.ahead != nil || c.alone {
		return
	}
	var sets []int
	for k := i + 1; k < len(c.plan.Sets); k++ {
		if !c.plan.Sets[k].Midflight() && !c.measures(k) {
			sets = append(sets, k)
		}
	}
	c.ahead = newConsoleAhead(ctx, c, sets)
}

// measures reports whether the speed of the set at position i is reported, so that it runs alone.
func (c *consoleRun) measures(i int) bool {
	return timed(c.plan, i) || c.Console.ShowsSpeed() && len(c.plan.Sets[i].Commands) > smallSet
}

// dropAhead forgets the sets that have run ahead. The next start of the program lets them run anew.
func (c *consoleRun) dropAhead() {
	if c.ahead.end(); c.ahead != nil {
		c.ahead, c.dropped = nil, time.Now()
	}
}

// twin returns a run for one set beside the others, with directories of that name.
func (c *consoleRun) twin(name string, progress func(string)) *consoleRun {
	return &consoleRun{
		run: c.run, Progress: progress, bank: c.consoleBank(), logs: filepath.Join("nodes", name), data: "data-" + name,
		separate: c.separate, doubted: c.doubted, trial: c.trial, watch: &load.Watch{}, beside: true,
	}
}

// observeOnce starts the program, observes a set and stops. It returns nil if the program does not start.
func (c *consoleRun) observeOnce(ctx context.Context, i int) (s *consoleSet) {
	defer func() {
		if err := c.stop(); s != nil {
			s.failed = errors.Join(s.failed, err)
		}
	}()
	if c.place(i); c.start(ctx) != nil {
		return nil
	}
	return c.observe(ctx, i)
}

// adopt makes a try that has run ahead the present one: its output becomes part of the run's logs.
func (c *consoleRun) adopt(t *aheadTry) *consoleSet {
	s := t.set
	renumber, err := console.MoveLogs(t.logs, filepath.Join(c.Scratch, c.logs))
	renumber(s.parts)
	s.reread()
	s.failed = errors.Join(s.failed, err)
	return s
}

// excuse returns the delay from which a try that does not pass is repeated. A mistake that shows a second time
// needs a better excuse.
func (c *consoleRun) excuse() load.Delay {
	if c.repeating {
		return load.LongDelay
	}
	return load.ShortDelay
}

// sharing says whether other sets or runs have caused the program at least some delay since a moment.
func (c *consoleRun) sharing(since time.Time, least load.Delay) sharing {
	shared := c.beside || c.ahead.ranSince(since) || c.dropped.After(since) || c.Machine.Shared(since)
	switch {
	case !shared || c.alone || !load.Measurable():
		return unshared
	case c.delay(c.watch, since) >= least:
		return heldUp
	}
	return unhindered
}

// repeat is called before work is repeated that others have held up, and done after it.
func (c *consoleRun) repeat(ctx context.Context, alone bool) (done func()) {
	c.idle = 0 // that nothing has happened so far must not shorten the next wait
	wasRepeating, wasAlone, release := c.repeating, c.alone, func() {}
	if alone = alone && !wasAlone; alone {
		c.Progress("waiting until nothing else runs")
		release = c.ahead.hold(ctx)
	}
	resume := c.Machine.Repeat(ctx, alone)
	c.repeating, c.alone = true, alone || wasAlone
	return func() {
		c.repeating, c.alone = wasRepeating, wasAlone
		resume()
		release()
	}
}

// confirm runs a step, and once more alone if it fails while others hold it up.
func (c *consoleRun) confirm(ctx context.Context, step func() (ok bool)) {
	if began := time.Now(); !step() && ctx.Err() == nil && c.sharing(began, load.LongDelay) == heldUp {
		defer c.repeat(ctx, true)()
		step()
	}
}

// worksSeparate reports whether the project is known to work without the machine's network and files: a set has
// passed with other balances than the initial ones, or else the calibration has. s is the present set.
func (c *consoleRun) worksSeparate(ctx context.Context, s *consoleSet) bool {
	if r := &s.record; c.unproven && c.verdict(r).Verdict == check.Pass && r.Console.Read > 0 && !c.bank.Unchanged(r) {
		c.unproven = false
	}
	if c.unproven && !c.calibrated {
		s.failed = errors.Join(s.failed, c.stop())
		c.calibrate(ctx)
	}
	return !c.unproven
}

// reopen is open without the separation, which may be why the project does not work: it may need a database of
// this machine. The calibration is forgotten, and the rest of the run is one set after the other.
func (c *consoleRun) reopen(ctx context.Context, i int) error {
	c.dropAhead()
	c.overlapping, c.separate, c.unproven = false, false, false
	c.started, c.calibrated, c.trial = false, false, nil
	if err := c.stop(); err != nil {
		return err
	}
	return c.open(ctx, i)
}
