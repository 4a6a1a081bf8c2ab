package harness

import (
	"context"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"paxbank/client/console/operator"
	"paxbank/client/harness/schedule"
	"paxbank/client/record/events"
	"paxbank/client/support/load"
)

// consoleCopies creates the copies of a student's project that a run uses. A copy is one instance of the project, with
// its own processes and directories, and a consoleObserver runs sets on it. Every run has a first copy. consoleCopies is
// safe for concurrent use.
type consoleCopies struct {
	parts   *sharedParts
	machine Machine // the scheduler that shares the machine with other runs

	// made is the number of further copies that were created so far.
	made atomic.Int64
	// watches has the *load.Watch of each copy that runs, by its number in the schedule.
	watches sync.Map
	// tooHeavy says that one copy has needed the whole machine, so none may start beside it.
	tooHeavy atomic.Bool
}

// newCopy returns the object that runs sets on the copy with some number, which has its files in dirs. It starts no
// process. The caller must still set its program.operator.
func (c *consoleCopies) newCopy(number int, dirs bankDirs, sink events.Sink, otherSetsRanSince func(time.Time) bool) *consoleObserver {
	parts := c.parts
	watch := &load.Watch{OnHeavy: c.noteTooHeavy}
	c.watches.Store(number, watch)
	monitor := &loadMonitor{machine: c.machine, watch: watch, host: parts.options.Host, otherSetsRanSince: otherSetsRanSince}

	program := &consoleProgram{
		plan:        parts.plan,
		description: parts.options.Console,
		host:        parts.options.Host,
		dirs:        dirs,
		mergedLog:   parts.mergedLog,
		load:        monitor,
		events:      sink,
		progress:    &stepProgress{show: sink.Progress},
	}

	return &consoleObserver{
		plan:               parts.plan,
		options:            parts.options,
		runStarted:         parts.started,
		freeOrderRequested: parts.freeOrderRequested,
		setJudge:           parts.setJudge,
		mergedLog:          parts.mergedLog,
		machine:            c.machine,
		events:             sink,
		program:            program,
		bank:               newConsoleBank(parts.plan, parts.options),
		load:               monitor,
	}
}

// noteTooHeavy remembers that one copy of the project needs the whole machine, so that no further copy starts. The
// first time, it also tells the scheduler that shares the machine with other runs, if there is one.
func (c *consoleCopies) noteTooHeavy() {
	alreadyKnown := c.tooHeavy.Swap(true)
	listener, listens := c.machine.(load.HeavyListener)
	if listens && !alreadyKnown {
		listener.Heavy()
	}
}

// consoleCopier is the copier for a console. It starts and reads each copy in the way that an operator has found to work.
type consoleCopier struct {
	*consoleCopies
	operator *operator.Operator
}

func (c *consoleCopier) admit(ctx context.Context) bool {
	return !c.tooHeavy.Load() && c.machine.Admit(ctx) == nil && !c.tooHeavy.Load()
}

func (c *consoleCopier) run(ctx context.Context, run schedule.Run, sink events.Sink) (consoleResult, schedule.Ended) {
	dirs := extraConsoleDirs(c.parts.options.Scratch, c.made.Add(1))
	alwaysBesideOthers := func(time.Time) bool { return true }
	observer := c.newCopy(run.Copy, dirs, sink, alwaysBesideOthers)
	defer c.watches.Delete(run.Copy)

	observer.program.operator = c.operator.CopyForAnotherSet()
	if run.Again {
		observer.load.mode = repeating // only a long wait for processors excuses a second failure
	}

	set := observer.startObserveAndStop(ctx, run.Position)
	if set == nil && ctx.Err() == nil {
		_ = os.RemoveAll(dirs.logs)
		return consoleResult{}, schedule.Ended{NoResult: true, NotStarted: true}
	}

	result := consoleResult{set: set, logDir: dirs.logs, isComplete: ctx.Err() == nil}
	if !result.isComplete {
		return result, schedule.Ended{}
	}
	spoiled := set.interference == wasHeldUp && c.parts.setJudge.previewWithExpected(&set.record).LoadCouldExplain
	return result, schedule.Ended{Spoiled: spoiled, Stalled: set.record.Stall != nil}
}

func (c *consoleCopier) processorTime(number int) time.Duration {
	watch, runs := c.watches.Load(number)
	if !runs {
		return 0
	}
	return watch.(*load.Watch).ProcessorTime()
}

func (c *consoleCopier) firstIsUnfit() bool { return false }
