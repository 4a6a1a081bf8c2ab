package harness

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"time"

	"paxbank/client/internal/consoles/operator"
	"paxbank/client/internal/consoles/operator/trust"
	"paxbank/client/internal/support/load"
	"paxbank/client/sandbox"
)

// tryKind says why the program is running.
type tryKind int

const (
	firstTry    tryKind = iota
	repeatedTry         // others have held up the one before
	tryAlone            // the same, and nothing else may run now
)

// copiesApart decides whether sets may run side by side, and how their copies are kept apart.
func (c *consoleRun) copiesApart() trust.Copies {
	independent := c.Console.RestartEachSet && c.Console.TakesTestSet() && !c.plan.KeepState
	sandboxed := c.Sandbox != nil && c.Sandbox.Mode != sandbox.None
	switch {
	case !c.Overlap || !independent || len(c.plan.Sets) < 2 || c.Before != nil || c.Once || !load.Measurable():
	case sandboxed && c.Sandbox.HasOwnFiles():
		return trust.Sandboxed
	case !sandboxed && operator.CanSeparate() == nil:
		return trust.TryingSeparate
	}
	return trust.InTurn
}

// countLaunched counts a copy as launched until ended is called.
func (x *run) countLaunched() (ended func()) {
	x.launched.Add(1)
	return func() { x.launched.Add(-1) }
}

// newWatch returns the watch of one copy at a time.
func (x *run) newWatch() *load.Watch { return &load.Watch{OnHeavy: x.noteHeavy} }

// noteHeavy lets nothing else start beside the run.
func (x *run) noteHeavy() {
	known := x.heavy.Swap(true)
	if machine, listens := x.Machine.(load.HeavyListener); listens && !known {
		machine.Heavy()
	}
}

// runAhead lets the sets after position i run ahead, unless they do so already with all that is known.
func (c *consoleRun) runAhead(ctx context.Context, i int) {
	known := c.operator.Known()
	if c.ahead != nil && c.ahead.model.operator.Known().Version != known.Version {
		c.dropAhead()
	}
	if known.Copies == trust.InTurn || c.ahead != nil || c.try == tryAlone {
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

// dropAhead sets aside the sets that have run ahead. The next start of the program lets them run anew.
func (c *consoleRun) dropAhead() {
	for _, t := range c.ahead.end() {
		if c.awaitsTurn(t) {
			c.setAsideEarly(c.adopt(t), t.position, tooLittleKnown)
		}
		_ = os.RemoveAll(t.logs) // what is left belongs to no verdict
	}
	c.ahead, c.dropped = nil, time.Now()
}

// awaitsTurn reports whether a try was observed to its end, and no other of its set counts.
func (c *consoleRun) awaitsTurn(t *aheadTry) bool {
	sets := c.res.Run.Sets
	return t.complete && (t.position >= len(sets) || sets[t.position].Skipped)
}

// twin returns a run for one set beside the others, with directories of that name.
func (c *consoleRun) twin(name string, progress func(string)) *consoleRun {
	return &consoleRun{
		run: c.run, Progress: progress, bank: c.consoleBank(), logs: filepath.Join("nodes", name), data: "data-" + name,
		operator: c.operator.Twin(), watch: c.newWatch(), beside: true,
	}
}

// observeOnce starts the program, observes a set and stops. It returns nil if the program does not start.
func (c *consoleRun) observeOnce(ctx context.Context, i int) (s *consoleSet) {
	defer func() {
		if err := c.stop(); s != nil {
			s.failed = errors.Join(s.failed, err)
		}
	}()
	c.place(i)
	var err error
	if c.session, err = c.operator.StartOnce(ctx, c.adjust); err != nil {
		return nil
	}
	return c.observe(ctx, i)
}

// adopt makes a try that has run ahead the present one: its output becomes part of the run's logs.
func (c *consoleRun) adopt(t *aheadTry) *consoleSet {
	s := t.set
	renumber, err := operator.MoveLogs(t.logs, filepath.Join(c.Scratch, c.logs))
	renumber(s.Log)
	renumber(s.Answers)
	s.c = c
	s.reread()
	s.failed = errors.Join(s.failed, err)
	return s
}

// excuse returns the delay from which a try counts as held up. A second try needs a longer one.
func (c *consoleRun) excuse() load.Delay {
	if c.try != firstTry {
		return load.LongDelay
	}
	return load.ShortDelay
}

// sharing says whether other sets or runs have caused the program at least some delay since a moment.
func (c *consoleRun) sharing(since time.Time, least load.Delay) sharing {
	shared := c.beside || c.ahead.ranSince(since) || c.dropped.After(since) || c.Machine.Shared(since)
	switch {
	case !shared || c.try == tryAlone || !load.Measurable():
		return unshared
	case c.delay(c.watch, since) >= least:
		return heldUp
	}
	return unhindered
}

// repeat is called before work is repeated that others have held up, and done after it.
func (c *consoleRun) repeat(ctx context.Context, alone bool) (done func()) {
	c.idle = 0 // that nothing has happened so far must not shorten the next wait
	before, release := c.try, func() {}
	alone = alone && before != tryAlone
	c.try = max(before, repeatedTry)
	if alone {
		c.try = tryAlone
		c.Progress("waiting until nothing else runs")
		release = c.ahead.hold(ctx)
	}
	resume := c.Machine.Repeat(ctx, alone)
	return func() {
		c.try = before
		resume()
		release()
	}
}
