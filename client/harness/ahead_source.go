package harness

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"paxbank/client/plan"
	"paxbank/client/runner"
)

// pollInterval is how often a wait for sets that run ahead updates the progress message and looks for more work.
const pollInterval = 25 * time.Millisecond

// noMeasuredLoad is stored with an attempt that is discarded for another reason than the load on the machine.
const noMeasuredLoad = 0

// aheadSource executes sets for the main loop, which asks for them one after the other by their position in the plan.
// It wraps a nodeSource, which executes one set at a time on one copy of the bank.
//
// Most sets mostly wait, for an election or a timeout. To save time, aheadSource lets later sets run ahead meanwhile:
// they start before their turn, on additional copies of the bank. It keeps each attempt (an execution with its verdict)
// until the loop asks for it, so the loop sees the same order as without it.
//
// The rules, with the details in ahead_rules.go:
//
//   - A set runs alone, on the wrapped source, if its speed matters, if it needs other nodes, or if it is a repetition.
//   - An attempt is discarded if its copy of the bank did not work, or if a mid-flight fault (one that must hit a
//     transfer in progress) came too late because of the other sets. It is stored, but does not count, and the set runs
//     again, alone.
//   - Running ahead ends for good once the copies disturb each other, or one set affects the next.
type aheadSource struct {
	plan    *plan.Plan
	options *Options
	results *resultStore
	output  *userOutput

	wrapped *nodeSource // has the original copy of the bank, which is also the pool's first worker
	pool    *workerPool // has one worker for each copy
	jobs    *jobRunner  // runs sets in the background

	// finished has the attempts that have run ahead and that the loop has not asked for yet, by position.
	finished map[int]*finishedSet
	// poolIsSized says that the first nodes have shown how many copies fit on the machine.
	poolIsSized bool
	// bankIsSlow says that a set has taken more than twice the deadline of a command.
	bankIsSlow bool
	// faultsMissEvenAlone says that a mid-flight fault has missed its moment although no other set was running.
	faultsMissEvenAlone bool
}

// finishedSet is an attempt that has run ahead, with the notices that were held back while it ran.
type finishedSet struct {
	attempt *attempt
	notices []string
}

// newAheadSource returns a source that executes later sets on additional copies of the bank while an earlier set still
// runs. It starts nothing yet.
func newAheadSource(parts *sharedParts) *aheadSource {
	scratch := parts.options.Scratch
	wrapped := newNodeSource(parts, firstBankDirs(scratch))
	jobs := &jobRunner{cpuTurns: parts.cpuTurns, results: make(chan func())}
	newExtraSource := func(number int) *nodeSource { return newNodeSource(parts, extraNodesDirs(scratch, number)) }
	pool := &workerPool{
		jobs:              jobs,
		newExtraSource:    newExtraSource,
		measureContention: parts.options.contention,
		workers:           []*worker{{nodes: wrapped}},
	}

	return &aheadSource{
		plan:     parts.plan,
		options:  parts.options,
		results:  parts.results,
		output:   parts.output,
		wrapped:  wrapped,
		pool:     pool,
		jobs:     jobs,
		finished: map[int]*finishedSet{},
	}
}

// executeAndJudge returns the judged result of the set at a position. Where it can, it runs that set and later ones
// side by side on copies of the bank. Otherwise it waits for the other sets, and runs this one alone. It also reruns
// the set alone if it passed beside others with a fault left out, which their load may have caused.
func (s *aheadSource) executeAndJudge(ctx context.Context, position int) (*attempt, error) {
	s.sizePoolOnce()

	if set := s.waitForSet(ctx, position); set != nil {
		s.output.clearProgress()

		a := set.attempt

		// A mid-flight set can pass only because its fault missed the intended moment. If the load of other sets may be
		// the reason, the set deserves a run alone.
		needsRunAlone := a.overlapped && passedWithoutItsFault(a) && !s.faultsMissEvenAlone
		if !needsRunAlone {
			for _, text := range set.notices {
				s.output.noticeOnce(text) // every copy of the bank gives the same notices
			}
			return a, nil
		}
		s.results.discard(a, discardedForMissedFault, noMeasuredLoad)
	}

	s.pool.shrink() // waits for the other sets, and stops their nodes
	return s.wrapped.executeAndJudge(ctx, position)
}

// sizePoolOnce finds out how many additional copies of the bank fit on the machine. It does so once, and not before the
// original copy is running. If none fits, the sets run one after the other.
func (s *aheadSource) sizePoolOnce() {
	if s.poolIsSized || s.pool.startsNoMoreSets || s.wrapped.bank == nil {
		return
	}

	s.poolIsSized = true
	s.pool.maxExtraWorkers = s.options.copies(s.wrapped.bank.processes)
	s.pool.startsNoMoreSets = s.pool.maxExtraWorkers == 0
}

// waitForSet waits until the set at a position has finished on some copy of the bank, and returns its result. Meanwhile
// it starts that set and later ones on idle copies, and shows their progress. It returns nil if the set has not run and
// nothing is running any more.
func (s *aheadSource) waitForSet(ctx context.Context, position int) *finishedSet {
	ticker := time.NewTicker(pollInterval)
	defer ticker.Stop()

	shownProgress := ""
	for {
		s.startSetsFrom(ctx, position)
		if set := s.finished[position]; set != nil {
			delete(s.finished, position)
			return set
		}
		if s.jobs.pending == 0 {
			return nil
		}

		select {
		case applyResult := <-s.jobs.results:
			applyResult()
			if s.jobs.hasPanicked() {
				s.pool.close() // passes the panic on, once the other nodes have stopped
			}
		case <-ticker.C:
			if progress := s.pool.progressOfEarliestSet(); progress != shownProgress {
				shownProgress = progress
				s.output.progress(progress)
			}
		}
	}
}

// startSetsFrom starts the sets from the position next on, in the order of the plan, on idle copies of the bank, and
// may start a further copy. It does nothing if the number of copies is not decided yet, sets may no longer overlap, or
// next is the second set and must run alone.
func (s *aheadSource) startSetsFrom(ctx context.Context, next int) {
	// The second set is the first one that begins on used nodes, so it shows whether the bank can be reset at all. If
	// it has to run alone, no later set starts before it.
	const secondSet = 1
	const assumeSlowBank = false
	waitsForSecondSet := next == secondSet && mustRunAlone(s.plan, secondSet, assumeSlowBank)
	if s.pool.startsNoMoreSets || !s.poolIsSized || waitsForSecondSet || ctx.Err() != nil {
		return
	}
	if s.pool.hasSetLongerThan(2 * s.options.commandDeadline()) {
		s.bankIsSlow = true
	}

	end := min(next+maxSetsAhead, len(s.plan.Sets))
	for position := next; position < end; position++ {
		laterSetsMayStart := s.startSetIfPossible(ctx, position)
		if !laterSetsMayStart {
			return
		}
	}
}

// startSetIfPossible starts the set at a position on an idle copy of the bank, unless it has started already or must
// run alone. If no copy is idle, it may start a further one. It returns true if the set has started, now or earlier, or
// if it must run alone and other sets are still running.
func (s *aheadSource) startSetIfPossible(ctx context.Context, position int) (laterSetsMayStart bool) {
	if s.finished[position] != nil || s.pool.isExecuting(position) {
		return true
	}

	running := len(s.pool.busyWorkers())
	if mustRunAlone(s.plan, position, s.bankIsSlow) {
		// While this set has to wait for running sets anyway, later sets may overtake it. Once none runs, it is its
		// turn.
		mustWaitForOthers := running > 0
		return mustWaitForOthers
	}
	if s.plan.Sets[position].Midflight() && running >= maxRunningWithMidflight {
		return false
	}

	w := s.pool.idleWorker()
	if w == nil {
		// New nodes pay off if a set takes longer than their start, or if many sets will wait for elections.
		if hasManyMidflightSets(s.plan.Sets[position:]) || s.pool.hasSetLongerThanStartup() {
			s.pool.growIfMachineIsIdle(ctx)
		}
		return false
	}
	if !w.isReadyFor(position) {
		return false // the set will run alone, on new nodes
	}

	s.startSet(ctx, w, position)
	return true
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

// collect takes the attempt that a copy of the bank has just finished, and marks that copy as idle. It keeps the
// attempt for the main loop, unless the copy itself may have spoiled it. nodesWereNew says that this was the copy's
// first set.
func (s *aheadSource) collect(ctx context.Context, w *worker, a *attempt, nodesWereNew bool) {
	w.busy = false
	a.overlapped = w.overlapped
	notices := w.nodes.bankOutput.release()

	if isError[*damagedBankError](a.failure) {
		w.nodes.stopBank() // the set has not begun, and will get other nodes
		return
	}

	// A set whose attempt is not kept will run again.
	ranOnOriginalCopy := w == s.pool.first()
	if ranOnOriginalCopy || !isUnreliableOnExtraNodes(a, nodesWereNew) {
		s.finished[w.position] = &finishedSet{attempt: a, notices: notices}
	} else if ctx.Err() == nil {
		s.results.discard(a, discardedWithItsNodes, noMeasuredLoad)
	}

	if showsThatSetsInteract(a) {
		s.pool.startsNoMoreSets = true // new nodes would hide what one set leaves to the next
	}
	if a.failure != nil { // the nodes have broken down
		w.nodes.stopBank()
	}
}

// waitForOtherSets lets all running sets finish, and then stops all copies of the bank but the original one.
func (s *aheadSource) waitForOtherSets() { s.pool.shrink() }

// repeat executes and judges a set again, on the original copy of the bank. If its failure was put down to sets that
// ran at the same time, and it passes now, all further sets run one after the other.
func (s *aheadSource) repeat(ctx context.Context, r repetition) (*attempt, error) {
	a, err := s.wrapped.repeat(ctx, r)
	if err != nil {
		return nil, err
	}

	if r.blamesOtherSets && a.passed() {
		s.pool.startsNoMoreSets = true
	}
	return a, nil
}

// noteCounted checks the execution that gives a set its verdict. If the bank broke down in it, or its reset left old
// balances, the later sets that were started early are cancelled or discarded, and will run in order. It also notes if
// a fault was left out although the set ran alone, so that later sets are not rerun for that reason.
func (s *aheadSource) noteCounted(a *attempt) {
	if showsThatSetsInteract(a) {
		s.stopRunningAhead(discardedWithItsNodes)
	}
	if passedWithoutItsFault(a) && !a.overlapped {
		s.faultsMissEvenAlone = true
	}
	s.wrapped.noteCounted(a)
}

// abandonRemainingSets cancels the sets that were started before their turn, and stores the finished ones as results
// that do not count.
func (s *aheadSource) abandonRemainingSets() { s.stopRunningAhead(discardedAtEarlyEnd) }

// stopRunningAhead cancels the sets that were started before their turn, and stores the finished ones as results that
// do not count, with a reason. It stops the additional copies of the bank, and no further set starts early.
func (s *aheadSource) stopRunningAhead(reason discardReason) {
	s.pool.close()

	for _, position := range slices.Sorted(maps.Keys(s.finished)) {
		// A cancelled set has no verdict that is worth storing.
		if a := s.finished[position].attempt; !a.record.CutShort() {
			s.results.discard(a, reason, noMeasuredLoad)
		}
	}
	clear(s.finished)
}

// canExecute reports whether the bank supports all commands of a set. It passes the question to the original copy of
// the bank.
func (s *aheadSource) canExecute(set *plan.Set) bool { return s.wrapped.canExecute(set) }

// runnerForHooks returns nil. The caller's callbacks must not query the nodes, which may already be running
// another set.
func (s *aheadSource) runnerForHooks() *runner.Runner { return nil }

// recoverFrom returns an error if the run must end after a set has left the nodes unusable, because paxbank cannot
// replace them or new nodes have not helped. It leaves that decision to the original copy of the bank.
func (s *aheadSource) recoverFrom(failure error, position int, quitting bool) error {
	return s.wrapped.recoverFrom(failure, position, quitting)
}

// close stops all copies of the bank, and merges their logs into one file for each node.
func (s *aheadSource) close() (err error) {
	// This is deferred because closing the pool passes on the panic of a job.
	defer func() { err = errors.Join(s.wrapped.close(), s.pool.mergeLogs()) }()

	s.pool.close()
	return nil
}
