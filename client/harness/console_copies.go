package harness

import (
	"sync/atomic"
	"time"

	"paxbank/client/internal/consoles/operator"
	"paxbank/client/internal/support/load"
	"paxbank/client/plan"
)

// consoleCopies creates the copies of a project that a run uses, and keeps track of the load that they put on the
// machine. It is safe for concurrent use.
type consoleCopies struct {
	plan               *plan.Plan
	options            *Options
	runStarted         time.Time
	freeOrderRequested bool
	setJudge           *setJudge
	mergedLog          *mergedLog
	output             *userOutput
	machine            Machine

	// extraCopies is the number of further copies that were created so far.
	extraCopies atomic.Int64
	// launched is the number of copies whose processes are running.
	launched atomic.Int64
	// tooHeavy says that one copy has needed the whole machine, so none may start beside it.
	tooHeavy atomic.Bool
}

// newConsoleCopies returns the state of a run that has no copy yet.
func newConsoleCopies(parts *sharedParts, machine Machine) *consoleCopies {
	return &consoleCopies{
		plan:               parts.plan,
		options:            parts.options,
		runStarted:         parts.started,
		freeOrderRequested: parts.freeOrderRequested,
		setJudge:           parts.setJudge,
		mergedLog:          parts.mergedLog,
		output:             parts.output,
		machine:            machine,
	}
}

// newFirstCopy returns the observer of the project's main copy, on which sets run in their turn. Its messages go to the
// user. The caller must still give its program an operator. otherSetsRanSince tells it whether sets have run on other
// copies.
func (c *consoleCopies) newFirstCopy(otherSetsRanSince func(time.Time) bool) *consoleObserver {
	observer := c.newCopy(firstBankDirs(c.options.Scratch), c.output.progress, otherSetsRanSince)
	observer.notice = c.output.notice
	return observer
}

// newExtraCopy returns the observer of a further copy of the project, for one set that runs before its turn. The copy
// has directories of its own, knows what op knows about the program, and sends its progress messages to showProgress.
func (c *consoleCopies) newExtraCopy(op *operator.Operator, showProgress func(string)) *consoleObserver {
	dirs := extraConsoleDirs(c.options.Scratch, c.extraCopies.Add(1))
	alwaysBesideOthers := func(time.Time) bool { return true }

	observer := c.newCopy(dirs, showProgress, alwaysBesideOthers)
	observer.program.operator = op.Twin()
	return observer
}

// newCopy returns the observer of a copy that has no operator yet, and gives no notices.
func (c *consoleCopies) newCopy(
	dirs bankDirs, showProgress func(string), otherSetsRanSince func(time.Time) bool,
) *consoleObserver {
	monitor := &loadMonitor{
		machine:           c.machine,
		watch:             &load.Watch{OnHeavy: c.noteTooHeavy},
		measureDelay:      c.options.delay,
		otherSetsRanSince: otherSetsRanSince,
	}
	program := &consoleProgram{
		plan:             c.plan,
		description:      c.options.Console,
		dirs:             dirs,
		mergedLog:        c.mergedLog,
		load:             monitor,
		progress:         &stepProgress{show: showProgress},
		hasRealProcesses: c.options.ConsoleHost == nil,
	}

	return &consoleObserver{
		plan:               c.plan,
		options:            c.options,
		runStarted:         c.runStarted,
		freeOrderRequested: c.freeOrderRequested,
		setJudge:           c.setJudge,
		mergedLog:          c.mergedLog,
		machine:            c.machine,
		notice:             func(string) {},
		program:            program,
		bank:               newConsoleBank(c.plan, c.options),
		load:               monitor,
	}
}

// countLaunch counts a copy as running until ended is called.
func (c *consoleCopies) countLaunch() (ended func()) {
	c.launched.Add(1)
	return func() { c.launched.Add(-1) }
}

// noteTooHeavy remembers that a copy needs the whole machine. The first time, it also tells the Machine, so that no
// other run starts either.
func (c *consoleCopies) noteTooHeavy() {
	alreadyKnown := c.tooHeavy.Swap(true)
	listener, listens := c.machine.(load.HeavyListener)
	if listens && !alreadyKnown {
		listener.Heavy()
	}
}
