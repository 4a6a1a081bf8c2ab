package harness

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"paxbank/client/console"
	"paxbank/client/internal/consoles/handout"
	"paxbank/client/internal/consoles/operator"
	"paxbank/client/internal/consoles/operator/trust"
	"paxbank/client/internal/judge"
	"paxbank/client/internal/reporting/mergedlog"
	"paxbank/client/internal/support/format"
	"paxbank/client/internal/support/load"
	"paxbank/client/plan"
	"paxbank/client/record"
	"paxbank/client/runner"
	"paxbank/client/transcript"
)

// ConsoleFile is what the submission's own console printed, in the run directory.
const ConsoleFile = "nodes/console.log"

// GivenInput names the input of a plan that a console gets in place of the test set, if its items were renamed.
const GivenInput = "given.csv"

// consoleRun runs the sets with the submission's own console. It chooses the sets that a start is given and makes
// their records. The operator starts the program, and says whether a set counts.
type consoleRun struct {
	*run
	Progress   func(string) // in place of the run's, which only the set loop may call
	step       string       // what is being done, for progress messages
	logs, data string       // directories below Scratch

	operator    *operator.Operator
	session     *operator.Session   // or nil
	output      *mergedlog.Follower // of the session
	first, last int                 // positions of the sets that the session was given
	given       []int               // their numbers in the test set
	closeErr    error               // of a session that the operator has stopped

	bank    transcript.Bank
	idle    int            // number of the first set, if no balance has changed since
	endings map[int]ending // with kept balances: of the sets that did not pass, by position

	ahead   *consoleAhead
	taken   *aheadTry // the next set, if it has run ahead
	release func()    // ends the hold on ahead for a set that is measured, or is nil
	dropped time.Time // when sets that ran ahead were stopped

	watch    *load.Watch
	since    time.Time // when the program was started, or its last set ended
	beside   bool      // this is a twin, which always shares the machine
	try      tryKind
	executed sharing // of the last set
}

func newConsoleSource(x *run) *consoleRun {
	// The program decides both, whatever fault the test set needs.
	x.Order, x.Fault = cmp.Or(x.Order, record.OrderFree), cmp.Or(x.Fault, record.FaultPause)
	if x.Machine == nil {
		x.Machine = onlyRun{load.NewGate()}
	}
	c := &consoleRun{run: x, Progress: x.Progress, logs: "nodes", data: "data", bank: x.consoleBank(), endings: map[int]ending{}, watch: x.newWatch()}
	o := ConsoleOptions(x.plan, x.Console, x.Scratch)
	o.Sandbox, o.Follow, o.Progress = x.Sandbox, c.watch.Follow, c.detail
	o.StartDeadline, o.Project, o.Host = x.StartDeadline, x.WorkDir, x.ConsoleHost
	c.operator = operator.New(o, operator.Setting{
		Calibration: func() (*transcript.Calibration, error) {
			return transcript.NewCalibration(x.plan.File, o.TestSet, o.Topology, x.plan.KeepState)
		},
		Kept:       x.plan.KeepState && len(x.plan.Sets) > 1,
		Copies:     c.copiesApart(),
		CrossShard: operator.HasCrossShard(x.plan),
		Memory:     x.Memory,
		Stop:       func() { c.closeErr = errors.Join(c.closeErr, c.stop()) },
		Step:       func(text string) { c.do("%s", text) },
		Notice:     x.notice,
		HeldUp:     func(since time.Time) bool { return c.sharing(since, load.LongDelay) == heldUp },
		Alone:      func(ctx context.Context) func() { return c.repeat(ctx, true) },
		Launched:   x.countLaunched,
	})
	return c
}

func (x *run) consoleBank() transcript.Bank {
	return transcript.Bank{Order: x.Order, Semantics: x.Semantics, Keep: x.plan.KeepState, Rules: x.plan.Rules}
}

// ConsoleOptions returns the options of a session that runs a plan, with its files and logs below dir.
func ConsoleOptions(p *plan.Plan, c *transcript.Console, dir string) console.Options {
	o := console.Options{Console: c, Topology: p.Sets[0].Topology, Name: filepath.Base(p.Path), Dir: filepath.Join(dir, "data"), Logs: filepath.Join(dir, "nodes")}
	if stem, ok := strings.CutSuffix(o.Name, ".xlsx"); ok { // the program gets the sheet as text
		o.Name = stem + ".csv"
	}
	for _, in := range p.Inputs {
		if in.Name == plan.TestSetInput && o.TestSet == nil || in.Name == GivenInput {
			o.TestSet = handout.Mend(p.File, in.Data)
		}
	}
	return o
}

// do shows that a step begins. What the program is waited for is shown after its name.
func (c *consoleRun) do(format string, args ...any) {
	c.step = fmt.Sprintf(format, args...)
	c.Progress(c.step)
}

func (c *consoleRun) detail(text string) { c.Progress(c.step + ": " + text) }

func (c *consoleRun) takes(set *plan.Set) bool { return !set.Midflight() }

func (c *consoleRun) label(blank *record.Set) {
	blank.Console, blank.NoViews = &record.Console{}, !c.Console.ShowsViews()
}

// open starts the program with the sets that are left, unless it is running and may go on.
func (c *consoleRun) open(ctx context.Context, i int) (err error) {
	if limit := operator.CannotKeep(c.Console); limit != nil && c.plan.KeepState && len(c.plan.Sets) > 1 {
		return &NodesError{limit}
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
	c.operator.Prepare(ctx)
	c.runAhead(ctx, i) // anew, if the calibration has outdated them
	c.place(i)
	if c.taken = c.ahead.take(i, c.Progress); c.taken != nil {
		return nil
	}
	if c.measures(i) {
		c.release = c.ahead.hold(ctx)
	}
	if c.session, err = c.operator.Start(ctx, c.adjust); err != nil {
		return &NodesError{err}
	}
	return nil
}

// place chooses the sets that the program is given when it is started for the one at position i.
func (c *consoleRun) place(i int) {
	c.first, c.last = i, len(c.plan.Sets)-1
	if !c.plan.KeepState && c.Console.RunsWholeFile() {
		c.last = i
	}
}

// adjust gives a session its sets and its directories.
func (c *consoleRun) adjust(o *operator.Options) (err error) {
	c.do("starting for set %d", c.plan.Sets[c.first].Number)
	c.since = time.Now()
	o.Logs, o.Dir = filepath.Join(c.Scratch, c.logs), filepath.Join(c.Scratch, c.data)
	c.output.Close()          // of a start that has failed
	if c.ConsoleHost == nil { // which has a clock of its own
		c.output = mergedlog.Follow(o.Logs)
	}
	o.Topology, o.Progress, o.Follow = c.plan.Sets[c.first].Topology, c.detail, c.watch.Follow
	if o.Topology != c.plan.Sets[0].Topology { // other nodes have other ports
		o.Ports = trust.Ports{}
	}
	var numbers []int
	for _, s := range c.plan.Sets[c.first : c.last+1] {
		if !s.Midflight() { // the program could not read these
			numbers = append(numbers, s.Number)
		}
	}
	c.given = numbers
	whole, highest := o.TestSet, slices.Max(numbers)
	if c.renumbers() {
		o.TestSet, highest = transcript.Renumbered(c.plan.File, whole, numbers), len(numbers)
		o.Note = fmt.Sprintf("paxbank: started for set %d, which is set 1 in the program's file", numbers[0])
	}
	if o.TestSet, err = c.plan.File.Cut(o.TestSet, func(number int) bool { return slices.Contains(numbers, number) }); err != nil {
		return &operator.LimitError{Err: fmt.Errorf("%s: %w", c.plan.Path, err)}
	}
	if c.Console.RunsInCopy() && !c.Console.TakesTestSet() && numbers[0] != c.plan.File.Sets[0].Number {
		err := fmt.Errorf("the program cannot be started at set %d; %s", numbers[0], operator.Uncalibrated(c.Console))
		return &operator.LimitError{Err: err}
	}
	if c.Console.RunsInCopy() && !c.Console.RunsWholeFile() {
		o.TestSet = transcript.Padded(c.plan.File, whole, o.TestSet, highest+1, o.Topology)
	}
	return nil
}

// renumbers reports whether the sets of the session are numbered from 1 in the program's file.
func (c *consoleRun) renumbers() bool {
	return c.Console.RunsInCopy() && c.last-c.first+1 < len(c.plan.File.Sets)
}

// numbersInFile returns the numbers by which the program knows the sets of its session.
func (c *consoleRun) numbersInFile() []int {
	numbers := slices.Clone(c.given)
	if c.renumbers() {
		for k := range numbers {
			numbers[k] = k + 1
		}
	}
	return numbers
}

func (c *consoleRun) unfit() bool { return c.operator.Known().Standing() == trust.Unfit }

// execute runs a set until the operator lets it count.
func (c *consoleRun) execute(ctx context.Context, i int) (record.Set, error) {
	for {
		s := c.next(ctx, i)
		c.executed = s.sharing
		if _, untyped := errors.AsType[*operator.UntypedError](s.failed); untyped { // the bank is as it was
			c.executed = unhindered
			c.depart("set %d was not run", s.set.Number)
			return s.record, nil
		}
		action := trust.Accept
		if ctx.Err() == nil {
			action = c.operator.Weigh(ctx, s.Session, s.facts(i))
		}
		if action != trust.RunAgain {
			c.conclude(ctx, s, i, action)
			failed := errors.Join(s.failed, c.closeErr)
			c.closeErr = nil
			return s.record, failed
		}
		c.setAsideEarly(s, i, tooLittleKnown)
		if err := cmp.Or(c.stop(), c.open(ctx, i)); err != nil {
			s.record.Console.Doubt = err.Error()
			return s.record, err
		}
	}
}

// next runs a set, unless it has run ahead.
func (c *consoleRun) next(ctx context.Context, i int) *consoleSet {
	taken := c.taken
	if taken == nil {
		return c.observe(ctx, i)
	}
	c.taken = nil
	return c.adopt(taken)
}

// conclude adds to the record of a set that counts why it cannot be judged, if that is so, and goes on to the next.
func (c *consoleRun) conclude(ctx context.Context, s *consoleSet, i int, action trust.Action) {
	r, known := &s.record, c.operator.Known()
	// Neither a calibration nor a changed balance has shown that `next` runs a set.
	unconfirmed := known.Calibration() != trust.Works && known.Standing() != trust.Unfit
	switch {
	case action == trust.Withhold:
		r.Console.Doubt = "not judged, since the description fails its calibration; " + c.operator.Fault().String()
		c.executed = min(c.executed, unhindered)
	case unconfirmed && c.bank.Unchanged(r) && (i > c.first || !c.Console.RunsFirst):
		c.idle = cmp.Or(c.idle, r.Set.Number)
		r.Console.NoEffect = &record.NoEffect{Typed: c.Console.Next, Answer: c.Console.Answer(s.Log[:min(1, len(s.Log))]), Since: c.idle}
	}
	if ctx.Err() == nil {
		s.testSuspects(ctx)
	}
	r.Console.Worked = c.Graded && s.showsThatItWorks()
	if r.Console.Outlasted > 0 && !s.replay {
		c.notice(fmt.Sprintf("set %d took longer than `deadline` (%s): if it is only slow, raise that field of the description", r.Set.Number, r.Console.Outlasted))
	}
	if s.TimedOut() && !s.replay && s.assessed().Verdict != judge.Pass {
		c.notice(fmt.Sprintf("set %d did not end, so `on_timeout` was typed: what the program then skipped counts as not executed", r.Set.Number))
	}
	c.bank.Ended(r)
	if c.plan.KeepState && !s.replay {
		delete(c.endings, i)
		if s.assessed().Verdict != judge.Pass {
			c.endings[i] = ending{operator.Balances(r.Console.Balances), s.Changed}
		}
	}
}

// logTry has nothing left to do: a set that runs ahead is judged long after its end, so observe logs it.
func (c *consoleRun) logTry(*record.Set, *judge.SetVerdict) {}

func (c *consoleRun) shared() sharing { return c.executed }

func (c *consoleRun) discard() error {
	if c.plan.KeepState {
		c.bank, c.idle = c.consoleBank(), 0
	}
	return c.stop()
}

func (c *consoleRun) recover(i int, failed error, quit bool) error {
	if err := c.stop(); err != nil || quit {
		return err
	}
	passed := slices.ContainsFunc(c.res.Verdicts, func(v judge.SetVerdict) bool { return v.Verdict == judge.Pass })
	_, slow := errors.AsType[*operator.TimeoutError](failed)
	works := passed || slow && c.operator.Known().Standing() == trust.Proven
	hopeless := c.failedSets >= maxFailedSets && (c.unfit() || !works) && !c.hasWorked()
	if left := len(c.plan.Sets) - i - 1; left > 0 && (hopeless || c.plan.KeepState) {
		if !c.plan.KeepState { // the other sets do not depend on this one, and are left out to save time
			failed = &operator.LimitError{Err: failed}
		}
		unrun := format.Count(left, "set")
		return &NodesError{fmt.Errorf("%s did not run, since the program stopped in set %d: %w", unrun, c.plan.Sets[i].Number, failed)}
	}
	return nil
}

func (c *consoleRun) inspector() *runner.Runner { return nil }

// close keeps the sets that have run ahead of a run that ends early. Of those that were still running it keeps the output.
func (c *consoleRun) close() error {
	ahead := c.ahead.end()
	err := c.stop()
	for _, t := range ahead {
		var moving error
		if c.awaitsTurn(t) {
			c.setAsideEarly(c.adopt(t), t.position, endedEarly)
		} else {
			_, moving = operator.MoveLogs(t.logs, filepath.Join(c.Scratch, c.logs))
		}
		err = errors.Join(err, moving, os.RemoveAll(t.logs))
	}
	c.ahead = nil
	return err
}

// stop ends the program, and lets other sets start if it was measured.
func (c *consoleRun) stop() error {
	if c.release != nil {
		defer c.release()
		c.release = nil
	}
	defer c.logRest(c.output)
	c.output = nil
	if c.session == nil {
		return nil
	}
	err := c.session.Close()
	c.session = nil
	return err
}
