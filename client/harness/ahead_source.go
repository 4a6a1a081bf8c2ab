package harness

import (
	"context"

	"paxbank/client/harness/schedule"
	"paxbank/client/nodes/runner"
)

// noMeasuredLoad is stored with an attempt that is discarded for another reason than the load on the machine.
const noMeasuredLoad = 0

// aheadSource runs sets on several copies of the nodes at once, as package schedule decides. If that yields no
// trustworthy result for a set, the set runs alone, on the first copy. ahead_rules.go has the conditions.
type aheadSource struct {
	// nodeSource runs sets on the first copy, when the loop has it.
	*nodeSource
	results *resultStore
	copies  *nodeCopies

	// pool is nil until the first nodes have shown how many copies fit on the machine, and after sets have interacted.
	pool    *pool[nodeResult]
	isSized bool
}

// newAheadSource starts nothing yet.
func newAheadSource(parts *sharedParts) *aheadSource {
	first := newNodeSource(parts, firstBankDirs(parts.options.Scratch))
	return &aheadSource{nodeSource: first, results: parts.results, copies: newNodeCopies(parts, first)}
}

// executeAndJudge returns the first attempt of the set at a position, from the pool if that has one.
func (s *aheadSource) executeAndJudge(ctx context.Context, position int) (*attempt, error) {
	s.startPoolOnce(ctx, position)
	s.pool.reach(position)

	if ranAhead := s.pool.take(); ranAhead != nil {
		a := ranAhead.result.attempt
		a.overlapped = ranAhead.overlapped
		switch {
		case ranAhead.result.isUnreliable && ctx.Err() == nil:
			s.results.discard(a, discardedWithItsNodes, noMeasuredLoad)
		case lacksItsSpeed(s.plan, position, a):
			s.results.discard(a, discardedForItsSpeed, noMeasuredLoad)
		case faultMayBeLostToLoad(a):
			s.results.discard(a, discardedForMissedFault, noMeasuredLoad)
		default:
			return a, nil
		}
	}

	s.waitForOtherSets()
	return s.nodeSource.executeAndJudge(ctx, position)
}

// startPoolOnce starts the pool once the first copy is running, if further ones fit on the machine.
func (s *aheadSource) startPoolOnce(ctx context.Context, position int) {
	if s.isSized || s.bank == nil {
		return
	}
	s.isSized = true

	rules := schedule.Rules{
		Room: s.bank.roomForCopies(), Processors: s.options.Host.Processors(), Startup: s.bank.Startup,
		Reuses: true, EndsAtFailure: s.options.EndsAtFailure,
	}
	for i := range s.plan.Sets {
		rules.Sets = append(rules.Sets, placeOf(s.plan, i))
	}
	if rules.Room > 0 {
		s.pool = startPool(ctx, position, rules, s.copies, s.userOutput)
	}
}

// faultMayBeLostToLoad reports whether a set has passed without one of its faults, and the load of other sets may be
// the reason. For example, a Kill must hit a transfer in progress, and is left out if the transfer has already ended.
// A bank that would not survive the Kill then passes.
func faultMayBeLostToLoad(a *attempt) bool {
	return a.overlapped && passedWithFaultLeftOut(a)
}

// waitForOtherSets lets all running sets finish, and then stops all copies but the first, which the loop has from then on.
func (s *aheadSource) waitForOtherSets() {
	s.pool.alone()
	s.copies.stopFurther()
}

// repeat executes and judges a set again, on the first copy. If its failure was put down to sets that ran at the same
// time, and it passes now, all further sets run one after the other.
func (s *aheadSource) repeat(ctx context.Context, r repetition) (*attempt, error) {
	a, err := s.nodeSource.repeat(ctx, r)
	if err == nil && r.blamesOtherSets && !r.last.passed() && a.passed() {
		s.pool.hear(0, schedule.Enough{}) // the copies of this bank disturb each other
	}
	return a, err
}

// noteCounted takes the attempt that gives a set its verdict. If it shows that one set can affect the next, the results
// of later sets are discarded, and all of them will run in order.
func (s *aheadSource) noteCounted(a *attempt) {
	if showsThatSetsInteract(s.plan, a) {
		s.closePool(discardedWithItsNodes)
		s.copies.stopFurther()
	}
	s.nodeSource.noteCounted(a)
}

// abandonRemainingSets cancels the sets that were started before their turn, and stores the finished ones as results
// that do not count.
func (s *aheadSource) abandonRemainingSets() { s.closePool(discardedAtEarlyEnd) }

// closePool cancels the sets that are running in the pool, and stores the finished ones as results that do not count.
// No set runs ahead afterwards.
func (s *aheadSource) closePool(reason discardReason) {
	left := s.pool.close()
	s.pool, s.isSized = nil, true
	for _, ranAhead := range left {
		// A cancelled set has no verdict that is worth storing.
		if a := ranAhead.result.attempt; !a.record.CutShort() {
			a.overlapped = ranAhead.overlapped
			s.results.discard(a, reason, noMeasuredLoad)
		}
	}
}

// runnerForHooks returns nil. The caller's callbacks must not query the nodes, which may already be running
// another set.
func (s *aheadSource) runnerForHooks() *runner.Runner { return nil }

// close stops all copies of the bank, and merges their logs into one file for each node.
func (s *aheadSource) close() (err error) {
	// This is deferred because the pool passes on the panic of a job.
	defer func() { err = s.copies.close() }()

	s.pool.close()
	return nil
}
