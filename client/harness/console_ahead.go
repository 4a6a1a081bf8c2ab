package harness

import (
	"context"
	"errors"
	"os"
	"time"

	"paxbank/client/console/operator"
	"paxbank/client/console/transcript"
	"paxbank/client/console/trust"
	"paxbank/client/input/plan"
)

// consoleAhead saves time when sets are run through a console, which is the client program of a student's project.
// While set 1 runs on the first copy of the project, sets 2 and 3 can run ahead, each on an extra copy with its own
// network and files. consoleAhead chooses these sets, and cleans up after the ones whose results are never used.
//
// Only the goroutine that reports the sets in their order may call its methods.
type consoleAhead struct {
	plan        *plan.Plan
	description *transcript.Console // says what to type into the console, and how to read its output
	logDir      string              // of the first copy
	setJudge    *setJudge
	results     *resultStore
	copies      *consoleCopies // creates the extra copies

	// queue runs the sets. While none are to run ahead, it is an empty queue that was never started.
	queue *aheadQueue
	// lastDropped is when dropOutdatedSets was last called.
	lastDropped time.Time
}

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

// startAfter lets the sets after a position in the plan run ahead. op operates the console, and the extra copies are
// started in the way that op has found to work. Sets that measure speed or inject faults during a transfer (Midflight)
// are left out. It does nothing if it has begun already, or copies cannot run side by side.
func (a *consoleAhead) startAfter(ctx context.Context, position int, op *operator.Operator) {
	onlyOneCopyAtATime := op.Known().Copies == trust.InTurn
	if a.queue.wasStarted() || onlyOneCopyAtATime {
		return
	}

	var positions []int
	for later := position + 1; later < len(a.plan.Sets); later++ {
		consoleCanRunIt := !a.plan.Sets[later].Midflight()
		if consoleCanRunIt && !consoleMeasuresSpeed(a.plan, a.description, later) {
			positions = append(positions, later)
		}
	}

	opSnapshot := op.CopyForAnotherSet() // keeps what op knows now, for isOutdated to compare
	a.queue = startAheadQueue(ctx, positions, a.copies, opSnapshot, a.setJudge)
}

// isOutdated reports whether the sets that run ahead were started in a way that is now known to be wrong. op, which
// types into the console, learns during the run how to do so: for example, that the console needs a pause after its
// start. Sets that were started before such a discovery must run again.
func (a *consoleAhead) isOutdated(op *operator.Operator) bool {
	if !a.queue.wasStarted() {
		return false
	}

	versionAtStart := a.queue.operator.Known().Version // each discovery changes the version
	return op.Known().Version != versionAtStart
}

// dropOutdatedSets stops all sets that run ahead, and empties the queue, after isOutdated has returned true. For each
// set that is worth storing, it calls storeUncounted, which moves its logs away and saves its result as one that gives
// no points. It deletes the logs of the others, because these sets will run again.
func (a *consoleAhead) dropOutdatedSets(storeUncounted func(*aheadSet, discardReason)) {
	for _, set := range a.queue.stop() {
		if a.isWorthStoring(set) {
			storeUncounted(set, discardedBeforeCalibration) // it ran before paxbank knew how to operate the console
		}
		_ = os.RemoveAll(set.logDir) // what is left belongs to no verdict
	}

	a.queue = &aheadQueue{}
	a.lastDropped = time.Now()
}

// keepLeftOverSets handles the sets that were still in the queue when the run ended. For each one that is worth
// storing, it calls storeUncounted, which moves its logs away and saves its result as one that gives no points. The
// others will not run again, so it keeps what they have printed, with the logs of the first copy.
func (a *consoleAhead) keepLeftOverSets(sets []*aheadSet, storeUncounted func(*aheadSet, discardReason)) (err error) {
	for _, set := range sets {
		if a.isWorthStoring(set) {
			storeUncounted(set, discardedAtEarlyEnd)
		} else {
			_, moveErr := operator.MoveLogs(set.logDir, a.logDir)
			err = errors.Join(err, moveErr)
		}
		err = errors.Join(err, os.RemoveAll(set.logDir))
	}
	return err
}

// isWorthStoring reports whether to keep the result of a set that has run ahead. It is kept if the set ran to its end,
// and the run has no other result for that set yet.
func (a *consoleAhead) isWorthStoring(set *aheadSet) bool {
	reported := a.results.result.Run.Sets
	alreadyHasResult := set.position < len(reported) && !reported[set.position].Skipped
	return set.complete && !alreadyHasResult
}

// hasRunSince reports whether any set has been running ahead at any time since a moment.
func (a *consoleAhead) hasRunSince(moment time.Time) bool {
	earlierQueueHasRun := a.lastDropped.After(moment) // its sets may have run until they were dropped
	return a.queue.hasRunSince(moment) || earlierQueueHasRun
}
