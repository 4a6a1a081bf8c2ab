package harness

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"paxbank/client/check"
	"paxbank/client/console"
	"paxbank/client/plan"
	"paxbank/client/record"
	"paxbank/client/runner"
	"paxbank/client/sandbox"
	"paxbank/client/testset"
	"paxbank/client/transcript"
)

// ConsoleFile is what the submission's own console printed, in the run directory.
const ConsoleFile = "nodes/console.log"

const (
	// A console may be ready for commands before the set has ended on all nodes. If balances are
	// wrong, it is asked again after repeatAfter, as long as they change, up to maxAsked times.
	repeatAfter = time.Second
	maxAsked    = 10
)

// consoleRun runs the sets with the submission's own console.
type consoleRun struct {
	*run
	bank    transcript.Bank
	session *console.Session
	first   int // position of the first set that the session runs
	printed int // bytes of the session's text that are in ConsoleFile
	lines   int // of earlier sessions in ConsoleFile
	idle    int // number of the first set, if no balance has changed since
}

func newConsoleSource(x *run) *consoleRun {
	return &consoleRun{run: x, bank: x.consoleBank()}
}

func (x *run) consoleBank() transcript.Bank {
	return transcript.Bank{Order: x.Order, Semantics: x.Semantics, Keep: x.plan.KeepState}
}

// open starts the program with the sets that are left, unless it is running.
func (c *consoleRun) open(ctx context.Context, i int) error {
	if c.session != nil {
		return nil
	}
	return c.start(ctx, i)
}

func (c *consoleRun) execute(ctx context.Context, i int) (record.Set, error) {
	set, failed := c.set(ctx, i)
	c.bank.Ended(&set)
	return set, failed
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
	if left := len(c.plan.Sets) - i - 1; left > 0 && (c.failedSets >= maxFailedSets || c.plan.KeepState) {
		return &NodesError{fmt.Errorf("%d sets were not run, since the program stopped in set %d: %w", left, c.plan.Sets[i].Number, failed)}
	}
	return nil
}

func (c *consoleRun) inspector() *runner.Runner { return nil }

func (c *consoleRun) close() error { return c.stop() }

// start starts the program with the sets from position first.
func (c *consoleRun) start(ctx context.Context, first int) error {
	c.Progress("starting " + c.Console.Start)
	var data []byte
	for _, in := range c.plan.Inputs {
		if in.Name == plan.TestSetInput {
			data = in.Data
		}
	}
	data, err := c.plan.File.Cut(data, func(number int) bool {
		return slices.ContainsFunc(c.plan.Sets[first:], func(s plan.Set) bool { return s.Number == number })
	})
	if err != nil {
		return &NodesError{fmt.Errorf("%s: %w", c.plan.Path, err)}
	}
	c.session, err = console.Start(ctx, console.Options{
		Console: c.Console, TestSet: data, Name: filepath.Base(c.plan.Path), Dir: filepath.Join(c.Scratch, "data"), Sandbox: c.Sandbox,
	})
	c.first, c.printed = first, 0
	if err != nil {
		return &NodesError{err}
	}
	return nil
}

// stop ends the program.
func (c *consoleRun) stop() error {
	if c.session == nil {
		return nil
	}
	err := errors.Join(c.session.Close(), c.keep())
	for _, b := range c.session.Text() {
		if b == '\n' {
			c.lines++
		}
	}
	c.session = nil
	return err
}

// keep adds what was printed to ConsoleFile.
func (c *consoleRun) keep() error {
	text, path := c.session.Text(), filepath.Join(c.Scratch, ConsoleFile)
	err := os.MkdirAll(filepath.Dir(path), 0o755)
	var f *os.File
	if err == nil {
		f, err = os.OpenFile(path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	}
	if err != nil {
		return fmt.Errorf("writing results: %w", err)
	}
	_, err = f.Write(text[c.printed:])
	c.printed = len(text)
	return errors.Join(err, f.Close())
}

// set runs a set and returns its record, and why the program cannot go on.
func (c *consoleRun) set(ctx context.Context, i int) (record.Set, error) {
	set := &c.plan.Sets[i]
	c.Progress(fmt.Sprintf("set %d", set.Number))
	started := time.Since(c.res.Run.Started)
	parts, err := c.session.Run(ctx, i == c.first, i == len(c.plan.Sets)-1)
	answer := c.Console.Answer(parts)
	var r record.Set
	for asked := 1; ; asked++ {
		if err == nil {
			var tables []transcript.Part
			tables, err = c.session.Ask(ctx, set.Topology, c.items(set))
			parts = append(parts, tables...)
		}
		before := r.Console
		r = c.bank.Record(c.Console, &set.Set, set.Topology, c.placed(parts))
		if c.bank.Unchanged(&r) && (i > c.first || !c.Console.RunsFirst) {
			c.idle = cmp.Or(c.idle, set.Number)
			r.Console.NoEffect = &record.NoEffect{Typed: c.Console.Next, Answer: answer, Since: c.idle}
		}
		if err != nil || asked == maxAsked || c.session.Ended() || before != nil && same(before, r.Console) || check.Set(&r, nil).Verdict == check.Pass {
			break
		}
		select {
		case <-time.After(repeatAfter):
		case <-ctx.Done():
			err = ctx.Err()
		}
	}
	r.Started, r.Ended = started, time.Since(c.res.Run.Started)
	var ended *console.EndedError
	var reason interface{ Reason() string }
	switch {
	case err == nil || ctx.Err() != nil:
	case errors.As(err, &ended) && ended.How != sandbox.Success:
		r.Console.Exit = string(ended.How)
	case errors.As(err, &reason):
		r.Problems = []record.Problem{{Kind: record.NoPrompt, Text: reason.Reason()}}
	default:
		r.Problems = []record.Problem{{Kind: record.NoPrompt, Text: err.Error()}}
	}
	return r, errors.Join(err, c.keep())
}

// items returns the items that the set and its expected rows name.
func (c *consoleRun) items(set *plan.Set) (items []int64) {
	for _, cmd := range set.Commands {
		switch cmd.Kind {
		case testset.Transfer:
			items = append(items, cmd.From, cmd.To)
		case testset.Read:
			items = append(items, cmd.Item)
		}
	}
	for i := range c.plan.Expected {
		if e := &c.plan.Expected[i]; e.Check == testset.CheckBalance && e.Applies(set.Number) {
			items = append(items, e.Item)
		}
	}
	slices.Sort(items)
	return slices.DeleteFunc(slices.Compact(items), func(item int64) bool {
		_, owned := set.Topology.Items.Cluster(item)
		return !owned
	})
}

// placed returns the parts with their lines in ConsoleFile.
func (c *consoleRun) placed(parts []transcript.Part) []transcript.Part {
	parts = slices.Clone(parts)
	for i := range parts {
		parts[i].Line += c.lines
	}
	return parts
}

// same reports whether two records have the same balances.
func same(a, b *record.Console) bool {
	balance := func(p record.Printed) record.Printed {
		return record.Printed{Node: p.Node, Item: p.Item, Balance: p.Balance}
	}
	count := map[record.Printed]int{}
	for _, p := range a.Balances {
		count[balance(p)]++
	}
	for _, p := range b.Balances {
		count[balance(p)]--
	}
	for _, n := range count {
		if n != 0 {
			return false
		}
	}
	return true
}
