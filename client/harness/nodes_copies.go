package harness

import (
	"context"
	"errors"
	"maps"
	"os"
	"slices"
	"sync"
	"time"

	"paxbank/client/harness/schedule"
	"paxbank/client/record/events"
	"paxbank/client/support/load"
)

// maxContentionToGrow is the slowdown of the machine from which no further nodes are started. At 1.5, a computation takes
// half as long again as on an idle machine.
const maxContentionToGrow = 1.5

// nodeCopies is the copier for nodes. Each copy is a complete group of nodes with its own directories.
type nodeCopies struct {
	parts *sharedParts
	first *nodeSource

	mu sync.Mutex
	// further has the other copies by their number, and logDirs the log directories of all that were ever made.
	further map[int]*nodeSource
	logDirs []string
}

// nodeResult is the result of a set that has run in the pool.
type nodeResult struct {
	attempt *attempt
	// isUnreliable says that it must not count, because it ran on a further copy.
	isUnreliable bool
}

func newNodeCopies(parts *sharedParts, first *nodeSource) *nodeCopies {
	return &nodeCopies{parts: parts, first: first, further: map[int]*nodeSource{}}
}

// numbered returns a copy, which it makes if it is new.
func (c *nodeCopies) numbered(number int) *nodeSource {
	if number == 0 {
		return c.first
	}
	c.mu.Lock()
	defer c.mu.Unlock()

	if c.further[number] == nil {
		dirs := extraNodesDirs(c.parts.options.Scratch, number+1)
		c.further[number], c.logDirs = newNodeSource(c.parts, dirs), append(c.logDirs, dirs.logs)
	}
	return c.further[number]
}

func (c *nodeCopies) admit(ctx context.Context) bool {
	endTurn := load.BeginHeavyWork(c.parts.cpuTurns.Join(ctx)) // waits until no other set is timing a command
	defer endTurn()
	return c.parts.options.Host.Contention() < maxContentionToGrow
}

func (c *nodeCopies) run(ctx context.Context, run schedule.Run, sink events.Sink) (nodeResult, schedule.Ended) {
	ctx = c.parts.cpuTurns.Join(ctx) // the set asks for its turns through the context
	nodes := c.numbered(run.Copy)
	nodes.sendTo(sink)
	defer nodes.sendTo(c.showCrashes)

	if run.Starts && !c.startAnew(ctx, nodes, run.Position) {
		return nodeResult{}, schedule.Ended{NoResult: true, NotStarted: true, Unfit: true}
	}
	sink.Send(events.Started{})

	a := nodes.attemptOnce(ctx, run.Position)
	if a.failure != nil {
		nodes.stopBank()
	}
	if isError[*earlierDamageError](a.failure) {
		c.parts.output.noteEarlierDamage(a.setNumber())
		return nodeResult{}, schedule.Ended{NoResult: true, Unfit: true}
	}
	if showsThatSetsInteract(c.parts.plan, a) { // which includes every unreliable set
		sink.Send(schedule.Enough{})
	}

	result := nodeResult{attempt: a, isUnreliable: run.Copy != 0 && isUnreliableOnExtraNodes(a, run.Starts)}
	return result, schedule.Ended{Unfit: nodes.isUnfit(), Stalled: a.record.Stall != nil}
}

// showCrashes is the events.Sink of a copy between its sets.
func (c *nodeCopies) showCrashes(e events.Event) {
	if _, isCrash := e.(events.Crashed); isCrash {
		c.parts.output.show(e)
	}
}

// startAnew gives a copy new nodes for the set at a position, and reports whether they have started.
func (c *nodeCopies) startAnew(ctx context.Context, nodes *nodeSource, position int) bool {
	endTurn := load.BeginHeavyWork(ctx)
	defer endTurn()

	hasRunSets := nodes.hasStarted
	nodes.stopBank()
	if nodes.startBank(ctx, position) == nil {
		return true
	}

	nodes.stopBank()
	if !hasRunSets {
		_ = os.RemoveAll(nodes.launcher.dirs.logs) // the complaints of these nodes would only mislead a reader of the logs
	}
	return false
}

func (c *nodeCopies) processorTime(number int) time.Duration {
	return c.numbered(number).processorTime()
}

func (c *nodeCopies) firstIsUnfit() bool { return c.first.isUnfit() }

// stopFurther stops all copies but the first, whose events go to the screen again. No set may be running.
func (c *nodeCopies) stopFurther() {
	c.stop()
	c.first.sendTo(c.parts.output.show)
}

// stop stops the further copies and some more, all at once.
func (c *nodeCopies) stop(more ...*nodeSource) {
	c.mu.Lock()
	stopped := slices.AppendSeq(more, maps.Values(c.further))
	clear(c.further)
	c.mu.Unlock()

	var stopping sync.WaitGroup
	for _, nodes := range stopped {
		stopping.Go(nodes.stopBank)
	}
	stopping.Wait()
}

// close stops all copies, and appends the logs of the further ones to those of the first, which leaves one file for each
// node. No set may be running.
func (c *nodeCopies) close() (err error) {
	c.first.sendTo(c.parts.output.show)
	c.stop(c.first)
	for _, dir := range c.logDirs {
		err = errors.Join(err, moveLogs(dir, c.first.launcher.dirs.logs))
	}
	return err
}
