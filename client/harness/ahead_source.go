package harness

import (
	"context"
	"maps"
	"slices"
	"time"

	"paxbank/client/input/plan"
	"paxbank/client/nodes/runner"
)

// pollInterval is how often a wait for sets that run ahead updates the progress message and looks for more work.
const pollInterval = 25 * time.Millisecond

// noMeasuredLoad is stored with an attempt that is discarded for another reason than the load on the machine.
const noMeasuredLoad = 0

// aheadSource saves time by running several sets at once, each on its own copy of the bank. Most sets mostly wait, for
// an election or a timeout. While set 3 waits, sets 4 and 5 can run ahead on two additional copies. Their results are
// kept until the main loop asks for them, so the loop still sees 3, 4, 5.
//
// The pool of copies is only a shortcut. If it yields no trustworthy result for a set, that set runs alone, on the
// original copy. ahead_start.go starts the sets, and ahead_rules.go has the conditions.
type aheadSource struct {
	plan    *plan.Plan
	options *Options
	results *resultStore
	output  *userOutput

	original *nodeSource // runs sets on the original copy of the bank, which is also the pool's first worker
	pool     *workerPool // has one worker for each copy
	jobs     *jobRunner  // runs sets in the background

	// finished has the pool's results that the loop has not asked for yet, by the set's position in the plan.
	finished map[int]*finishedSet
	// poolIsSized says that the first nodes have shown how many copies fit on the machine.
	poolIsSized bool
}

// finishedSet is the result of a set that has run in the pool, with the notices that were held back while it ran.
type finishedSet struct {
	attempt *attempt
	notices []string
	crashes []func() // each shows one
}

// newAheadSource starts nothing yet.
func newAheadSource(parts *sharedParts) *aheadSource {
	scratch := parts.options.Scratch
	original := newNodeSource(parts, firstBankDirs(scratch))
	jobs := &jobRunner{cpuTurns: parts.cpuTurns, results: make(chan func())}
	newExtraSource := func(number int) *nodeSource { return newNodeSource(parts, extraNodesDirs(scratch, number)) }
	pool := &workerPool{
		jobs:              jobs,
		newExtraSource:    newExtraSource,
		measureContention: parts.options.contention,
		processors:        parts.options.processors,
		workers:           []*worker{{nodes: original}},
	}

	return &aheadSource{
		plan:     parts.plan,
		options:  parts.options,
		results:  parts.results,
		output:   parts.output,
		original: original,
		pool:     pool,
		jobs:     jobs,
		finished: map[int]*finishedSet{},
	}
}

// executeAndJudge returns the record and the verdict of the set at a position. It runs that set in the pool, side by
// side with later sets, if it can. Otherwise it runs the set alone.
func (s *aheadSource) executeAndJudge(ctx context.Context, position int) (*attempt, error) {
	s.sizePoolOnce()

	set := s.runInPool(ctx, position)
	if set == nil {
		return s.runAlone(ctx, position)
	}
	s.output.clearProgress()

	if faultMayBeLostToLoad(set.attempt) {
		s.results.discard(set.attempt, discardedForMissedFault, noMeasuredLoad)
		return s.runAlone(ctx, position)
	}

	for _, text := range set.notices {
		s.output.noticeOnce(text) // every copy of the bank gives the same notices
	}
	for _, show := range set.crashes {
		show()
	}
	return set.attempt, nil
}

// runAlone lets the running sets finish, and then executes and judges the set at a position on the original copy.
func (s *aheadSource) runAlone(ctx context.Context, position int) (*attempt, error) {
	s.pool.waitAndStopExtraWorkers()
	return s.original.executeAndJudge(ctx, position)
}

// faultMayBeLostToLoad reports whether a set has passed without one of its faults, and the load of other sets may be
// the reason. For example, a Kill must hit a transfer in progress, and is left out if the transfer has already ended.
// A bank that would not survive the Kill then passes.
func faultMayBeLostToLoad(a *attempt) bool {
	return a.overlapped && passedWithFaultLeftOut(a)
}

// runInPool starts the set at a position and later sets on idle copies of the bank, shows their progress, and returns
// when that set has finished. The later sets go on. It returns nil if the pool has become idle without a result for the
// set, for example because the set must run alone.
func (s *aheadSource) runInPool(ctx context.Context, position int) *finishedSet {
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
				s.pool.cancelAndDisable() // passes the panic on, once the other nodes have stopped
			}
		case <-ticker.C:
			if w := s.pool.workerOf(position); w != nil && w.nodes.bankOutput.showFacts() {
				shownProgress = "" // the facts have erased it
			}
			if progress := s.pool.progressOfEarliestSet(); progress != shownProgress {
				shownProgress = progress
				s.output.progress(progress)
			}
		}
	}
}

// collect takes the result of the set that a worker has just finished, and marks the worker as idle. It keeps the
// result for the main loop, unless the worker's nodes may have spoiled it. nodesWereNew says that this was the worker's
// first set.
func (s *aheadSource) collect(ctx context.Context, w *worker, a *attempt, nodesWereNew bool) {
	w.busy = false
	a.overlapped = w.overlapped
	notices, crashes := w.nodes.bankOutput.release()

	// The set before has damaged these nodes, so this set could not even begin. It will get other nodes.
	if isError[*earlierDamageError](a.failure) {
		s.output.noteEarlierDamage(a.record.Set.Number)
		w.nodes.stopBank()
		return
	}

	ranOnOriginalCopy := w == s.pool.first()
	isReliable := ranOnOriginalCopy || !isUnreliableOnExtraNodes(a, nodesWereNew)
	if isReliable {
		s.finished[w.position] = &finishedSet{attempt: a, notices: notices, crashes: crashes}
	} else if ctx.Err() == nil {
		s.results.discard(a, discardedWithItsNodes, noMeasuredLoad)
	}

	// This includes every set that was discarded above. With the pool disabled, such a set runs again alone.
	if showsThatSetsInteract(s.plan, a) {
		s.pool.disabled = true
	}

	brokeDownInThisSet := a.failure != nil
	if brokeDownInThisSet {
		w.nodes.stopBank()
	}
}

// waitForOtherSets lets all running sets finish, and then stops all copies of the bank but the original one.
func (s *aheadSource) waitForOtherSets() { s.pool.waitAndStopExtraWorkers() }

// repeat executes and judges a set again, on the original copy of the bank. If its failure was put down to sets that
// ran at the same time, and it passes now, all further sets run one after the other.
func (s *aheadSource) repeat(ctx context.Context, r repetition) (*attempt, error) {
	a, err := s.original.repeat(ctx, r)
	if err != nil {
		return nil, err
	}

	if r.blamesOtherSets && !r.last.passed() && a.passed() {
		s.pool.disabled = true // the copies of this bank disturb each other
	}
	return a, nil
}

// noteCounted takes the execution that gives a set its verdict, and draws the conclusions for later sets. If it shows
// that one set can affect the next, the results of later sets are discarded, and all of them will run in order.
func (s *aheadSource) noteCounted(a *attempt) {
	if showsThatSetsInteract(s.plan, a) {
		s.discardSetsAhead(discardedWithItsNodes)
	}
	s.original.noteCounted(a)
}

// abandonRemainingSets cancels the sets that were started before their turn, and stores the finished ones as results
// that do not count.
func (s *aheadSource) abandonRemainingSets() {
	s.pool.close() // the run is over, and to stop all nodes at once is quicker
	s.discardSetsAhead(discardedAtEarlyEnd)
}

// discardSetsAhead cancels the sets that are running in the pool, and stores the finished ones as results that do not
// count, with a reason. The pool stays disabled for the rest of the run.
func (s *aheadSource) discardSetsAhead(reason discardReason) {
	s.pool.cancelAndDisable()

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
func (s *aheadSource) canExecute(set *plan.Set) bool { return s.original.canExecute(set) }

// runnerForHooks returns nil. The caller's callbacks must not query the nodes, which may already be running
// another set.
func (s *aheadSource) runnerForHooks() *runner.Runner { return nil }

// handleBreakdown returns an error if the run must end after a set has left the nodes unusable. It passes the question
// to the original copy of the bank.
func (s *aheadSource) handleBreakdown(failure error, position int, runEndsAnyway bool) error {
	return s.original.handleBreakdown(failure, position, runEndsAnyway)
}

// close stops all copies of the bank, and merges their logs into one file for each node.
func (s *aheadSource) close() (err error) {
	// This is deferred because the pool passes on the panic of a job.
	defer func() { err = s.pool.mergeLogs() }()

	s.pool.close()
	return nil
}
