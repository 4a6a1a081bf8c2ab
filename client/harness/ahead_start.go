package harness

import (
	"context"
	"time"
)

// This file decides when the next sets of the plan start, and on which copy of the bank. Each worker of the pool has
// one copy. Sets start in the order of the plan, except that they may overtake a set which has to run alone.

// sizePoolOnce finds out how many additional copies of the bank fit on the machine. It does so once, and not before the
// original copy is running. If none fits, the sets run one after the other.
func (s *aheadSource) sizePoolOnce() {
	if s.poolIsSized || s.pool.disabled || s.original.bank == nil {
		return
	}

	s.poolIsSized = true
	s.pool.maxExtraWorkers = s.options.copies(s.original.bank.processes)
	s.pool.disabled = s.pool.maxExtraWorkers == 0
}

// startSetsFrom starts as many sets as it can on idle workers, beginning with the set that the main loop is waiting
// for. next is the position of that set in the plan.
func (s *aheadSource) startSetsFrom(ctx context.Context, next int) {
	poolIsUsable := s.poolIsSized && !s.pool.disabled
	if !poolIsUsable || s.secondSetGoesFirst(next) || ctx.Err() != nil {
		return
	}

	end := min(next+maxSetsAhead, len(s.plan.Sets))
	for position := next; position < end; position++ {
		hasStarted := s.finished[position] != nil || s.pool.isExecuting(position)
		if hasStarted {
			continue
		}

		if mustRunAlone(s.plan, position) {
			if len(s.pool.busyWorkers()) == 0 {
				return // the pool stays idle, so that this set can have the machine
			}
			continue // this set has to wait for the running sets anyway, so later sets may overtake it
		}

		w := s.findWorkerOrGrow(ctx, position)
		if w == nil {
			return
		}
		s.startSet(ctx, w, position)
	}
}

// secondSetGoesFirst reports whether the next set is the second set of the plan, and must run alone before any later
// set starts. The second set is usually the first that begins on used nodes, so it shows whether the bank can be reset.
func (s *aheadSource) secondSetGoesFirst(next int) bool {
	const secondSet = 1
	return next == secondSet && mustRunAlone(s.plan, secondSet)
}

// findWorkerOrGrow returns the worker on which the set at a position can start now, or nil if the set has to wait. If
// all workers are busy, it may begin to add one in the background.
func (s *aheadSource) findWorkerOrGrow(ctx context.Context, position int) *worker {
	// A mid-flight set injects faults while a transfer is in progress. Under load, the faults would come too late.
	tooBusyForMidflight := len(s.pool.busyWorkers()) >= maxRunningWithMidflight
	if s.plan.Sets[position].Midflight() && tooBusyForMidflight {
		return nil
	}

	w := s.pool.idleWorker()
	if w == nil {
		if s.pool.hasSetLongerThanStartup() { // so starting more nodes is likely to save time
			s.pool.growIfMachineIsIdle(ctx)
		}
		return nil
	}

	// The pool never restarts the nodes of a worker. If no other worker takes the set, runAlone gives it new nodes.
	if !w.isReadyFor(position) {
		return nil
	}
	return w
}

// startSet executes and judges the set at a position on an idle worker, in the background.
func (s *aheadSource) startSet(ctx context.Context, w *worker, position int) {
	nodesAreNew := w.began.IsZero()
	w.busy = true
	w.position = position
	w.began = time.Now()
	w.overlapped = s.pool.growing || len(s.pool.workers) > 1
	w.nodes.bankOutput.hold() // its notices are shown when the loop asks for the set

	s.jobs.start(ctx, func(ctx context.Context) (applyResult func()) {
		a := w.nodes.attemptOnce(ctx, position)
		return func() { s.collect(ctx, w, a, nodesAreNew) }
	})
}
