package harness

import (
	"context"
	"errors"
	"os"
	"time"

	"paxbank/client/internal/consoles/operator"
	"paxbank/client/internal/consoles/operator/trust"
	"paxbank/client/internal/support/load"
	"paxbank/client/plan"
	"paxbank/client/sandbox"
	"paxbank/client/transcript"
)

// consoleAhead decides which sets of a console run ahead, each on a copy of the project with a network of its own. It
// also cleans up after sets that have run ahead in vain. Only the goroutine of the loop may call its methods.
type consoleAhead struct {
	plan        *plan.Plan
	description *transcript.Console
	logDir      string // of the first copy
	setJudge    *setJudge
	results     *resultStore
	copies      *consoleCopies

	// queue runs the sets. While none are to run ahead, it is an empty queue that was never started.
	queue *aheadQueue
	// lastDropped is when outdated sets were last stopped.
	lastDropped time.Time
}

// newConsoleAhead returns the part that runs later sets early, each on its own copy of a student's client program. It
// starts nothing yet.
func newConsoleAhead(parts *sharedParts, copies *consoleCopies) *consoleAhead {
	return &consoleAhead{
		plan:        parts.plan,
		description: parts.options.Console,
		logDir:      firstBankDirs(parts.options.Scratch).logs,
		setJudge:    parts.setJudge,
		results:     parts.results,
		copies:      copies,
		queue:       &aheadQueue{},
	}
}

// startAfter begins to run the sets after a position in the background, each on its own copy of the student's project,
// started in the way that op has found to work. It leaves out sets that measure speed or inject faults during a
// transfer. It does nothing if it has begun already, or copies cannot run side by side.
func (a *consoleAhead) startAfter(ctx context.Context, position int, op *operator.Operator) {
	if a.queue.wasStarted() || op.Known().Copies == trust.InTurn {
		return
	}

	var positions []int
	for later := position + 1; later < len(a.plan.Sets); later++ {
		if !a.plan.Sets[later].Midflight() && !consoleMeasuresSpeed(a.plan, a.description, later) {
			positions = append(positions, later)
		}
	}
	a.queue = startAheadQueue(ctx, positions, a.copies, op.Twin(), a.setJudge)
}

// isOutdated reports whether later sets were started early, and op has since discovered something that changes how a
// set must be run, such as a pause that the program needs after its start.
func (a *consoleAhead) isOutdated(op *operator.Operator) bool {
	return a.queue.wasStarted() && a.queue.operator.Known().Version != op.Known().Version
}

// dropOutdatedSets stops all sets that were started before their turn, and empties the queue. It calls discard for each
// one that has finished and has no verdict yet, and deletes the output of the others.
func (a *consoleAhead) dropOutdatedSets(discard func(*aheadSet, discardReason)) {
	for _, set := range a.queue.stop() {
		if a.isWorthStoring(set) {
			discard(set, discardedBeforeCalibration)
		}
		_ = os.RemoveAll(set.logDir) // what is left belongs to no verdict
	}

	a.queue = &aheadQueue{}
	a.lastDropped = time.Now()
}

// keepLeftOverSets handles the sets that were still in the queue when the run ended. It calls discard for each one that
// has finished and has no verdict yet. Of the others, it moves the output to the logs of the first copy.
func (a *consoleAhead) keepLeftOverSets(sets []*aheadSet, discard func(*aheadSet, discardReason)) (err error) {
	for _, set := range sets {
		if a.isWorthStoring(set) {
			discard(set, discardedAtEarlyEnd)
		} else {
			_, moveErr := operator.MoveLogs(set.logDir, a.logDir)
			err = errors.Join(err, moveErr)
		}
		err = errors.Join(err, os.RemoveAll(set.logDir))
	}
	return err
}

// isWorthStoring reports whether to keep the result of a set that was run early, on an extra copy of the console. It is
// kept if the set ran to its end, and the run has no other result for that set yet.
func (a *consoleAhead) isWorthStoring(set *aheadSet) bool {
	reported := a.results.result.Run.Sets
	otherExecutionCounts := set.position < len(reported) && !reported[set.position].Skipped
	return set.complete && !otherExecutionCounts
}

// hasRunSince reports whether any set has been running on an additional copy of the project at any time since a moment.
func (a *consoleAhead) hasRunSince(moment time.Time) bool {
	return a.queue.hasRunSince(moment) || a.lastDropped.After(moment)
}

// isolationOfCopies says how copies of a student's project that run sets at the same time are kept apart: by sandboxes
// (Sandboxed), or by a network and files of their own (TryingSeparate). It returns InTurn, one set after the other, if
// neither is possible, the options forbid overlaps or repeats, or the sets depend on each other.
func isolationOfCopies(p *plan.Plan, o *Options) trust.Copies {
	wanted := o.Overlap && len(p.Sets) > 1 && !o.asksBeforeEachSet()
	setsAreIndependent := o.Console.RestartEachSet && o.Console.TakesTestSet() && !p.KeepState
	canRepeatHeldUpSets := !o.Once && load.Measurable()
	if !wanted || !setsAreIndependent || !canRepeatHeldUpSets {
		return trust.InTurn
	}

	sandboxed := o.Sandbox != nil && o.Sandbox.Mode != sandbox.None
	switch {
	case sandboxed && o.Sandbox.HasOwnFiles():
		return trust.Sandboxed
	case !sandboxed && operator.CanSeparate() == nil:
		return trust.TryingSeparate // each copy gets its own network and files, unless the project then fails
	default:
		return trust.InTurn
	}
}

// consoleMeasuresSpeed reports whether the speed of the set at a position is checked or shown. Such a set runs alone.
func consoleMeasuresSpeed(p *plan.Plan, description *transcript.Console, position int) bool {
	speedIsShown := description.ShowsSpeed() && len(p.Sets[position].Commands) > smallSetCommands
	return speedIsShown || hasExpectedSpeed(p, position)
}
