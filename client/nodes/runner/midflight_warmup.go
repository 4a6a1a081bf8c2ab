package runner

import (
	"context"
	"fmt"
	"slices"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/nodes/readiness"
)

const (
	// warmUpTries allows for a coordinator that aborts once for each of three nodes that turns out not to lead.
	warmUpTries = 3
	// firstWarmUpPause is the pause after the bank has first refused to send the money back. It doubles with each
	// refusal.
	firstWarmUpPause = 20 * time.Millisecond
)

// warmUp lets the clusters find each other's leaders before the first mid-flight command, which is a command such as
// Start or Hold that sets up a fault in the middle of a transfer.
//
// At its first transfer, a coordinator may ask who leads the other cluster. A Hold that is meant for the vote would
// catch that answer instead. So the warm-up first sends an amount of 1 to the other cluster and back, between items
// that the set does not use. These transfers are in the nodes' logs, so they are recorded and judged like any others.
// Only the rows of an expected file ignore them.
type warmUp struct {
	deadline time.Duration

	nodes      *nodeStates
	items      *itemLocations
	record     *recorder
	limits     *waitLimits
	retryRules *retryRules
	resolver   *resolver
	idleWaiter *idleWaiter
	sender     *midflightSender
	spares     *spareFinder

	unknown      *unknownCalls
	keptBalances *keptBalances

	// firstMidflightCommand is the position of the first mid-flight command in the set, without the added commands.
	firstMidflightCommand int
	// addedCommands counts the transfers that the warm-up has inserted into the record's list of commands.
	addedCommands int
	// advice tells the author of the set which rows to add, if some warm-up was not possible. Otherwise it is "".
	advice string
}

// run makes clusters connect to each other before faults begin. For each pair of clusters between which the set has a
// transfer from the given position on, it sends an amount of 1 there and back between unused items. It then waits until
// the nodes are idle.
func (w *warmUp) run(ctx context.Context, position int) {
	w.firstMidflightCommand = position

	for _, transfer := range w.firstTransferOfEachPair(w.record.set.Set.Commands[position:]) {
		if !w.sendThereAndBack(ctx, w.items.routeOf(&transfer)) {
			there := testset.NewTransfer(w.nodes.topology, transfer.From, transfer.To, 1)
			back := testset.NewTransfer(w.nodes.topology, transfer.To, transfer.From, 1)
			w.advice = fmt.Sprintf("; the clusters may not have found each other: "+
				"add the rows %s and %s before the first Hold", there.Text, back.Text)
		}
	}

	if w.addedCommands > 0 && !w.record.hasCrashes() {
		w.record.addProblems(w.idleWaiter.waitUntilIdle(ctx, betweenCommands))
	}
}

// firstTransferOfEachPair returns the first of the commands that is a transfer between two clusters, for each pair of
// clusters.
func (w *warmUp) firstTransferOfEachPair(commands []testset.Command) (transfers []testset.Command) {
	seenPairs := map[[2]int]bool{}

	for _, command := range commands {
		if !command.ValidTransfer(w.nodes.topology) {
			continue
		}

		clusters := w.items.routeOf(&command).clusters
		pair := [2]int{slices.Min(clusters), slices.Max(clusters)}
		if len(clusters) == 2 && !seenPairs[pair] {
			seenPairs[pair] = true
			transfers = append(transfers, command)
		}
	}
	return transfers
}

// sendThereAndBack sends an amount of 1 from the first cluster of a route to the second and back, between two items
// that no command names. It reports whether both transfers have committed. It sends nothing if the clusters cannot work
// together or lack such items. If the balances may have changed, it notes the old ones for later sets.
func (w *warmUp) sendThereAndBack(ctx context.Context, route route) bool {
	if !w.nodes.mustExecute(route) {
		return false
	}

	lender, hasLender := w.spares.in(route.first(), noBorrower)
	borrower, hasBorrower := w.spares.in(route.last(), noBorrower)
	if !hasLender || !hasBorrower {
		return false
	}

	unknownBefore := len(w.unknown.calls)
	wasLent := w.lend(ctx, lender, borrower)
	wasReturned := wasLent && w.giveBack(ctx, borrower, lender)

	// If the two balances may not be what they were, later sets have to know the old ones.
	hasUnknownOutcome := len(w.unknown.calls) > unknownBefore
	isStillLent := wasLent != wasReturned
	if isStillLent || hasUnknownOutcome {
		w.keptBalances.borrowed[lender] = w.record.set.StartBalance(lender)
		w.keptBalances.borrowed[borrower] = w.record.set.StartBalance(borrower)
	}
	return wasReturned
}

// lend sends an amount of 1, up to three times if the bank refuses it, and reports whether it has committed.
func (w *warmUp) lend(ctx context.Context, from, to int64) bool {
	for tries := 1; ; tries++ {
		committed, wasRefused := w.sendTransfer(ctx, from, to)
		if !wasRefused || tries == warmUpTries {
			return committed
		}
	}
}

// giveBack sends the amount of 1 back, and reports whether that has committed. It tries for as long as one deadline,
// because the first transfer may keep the items locked after its answer, and a bank need not report its locks.
func (w *warmUp) giveBack(ctx context.Context, from, to int64) bool {
	giveUpAt := w.record.clock.now() + w.deadline
	pause := firstWarmUpPause

	for tries := 1; ; tries++ {
		committed, wasRefused := w.sendTransfer(ctx, from, to)
		hasTriedEnough := tries >= warmUpTries && w.record.clock.now() > giveUpAt
		if !wasRefused || hasTriedEnough {
			return committed
		}

		w.record.addProblems(w.idleWaiter.waitUntilIdle(ctx, betweenCommands))
		readiness.Pause(ctx, pause)
		pause *= 2
	}
}

// sendTransfer inserts a transfer of 1 into the set's commands, before the first one such as Start or Hold, sends it
// once, and records the outcome. wasRefused says that it had no effect and may be sent again. It does nothing after an
// interrupt or a crash, or if the bank has proved to be stuck.
func (w *warmUp) sendTransfer(ctx context.Context, from, to int64) (committed, wasRefused bool) {
	if ctx.Err() != nil || w.limits.history().MidflightSetIsStuck() || w.record.hasCrashes() {
		return false, false
	}

	set := w.record.set
	position := w.firstMidflightCommand + w.addedCommands
	transfer := testset.WarmUp(w.nodes.topology, set.Set.Commands[position].Line, from, to)
	set.Set.Commands = slices.Insert(slices.Clone(set.Set.Commands), position, transfer)
	w.addedCommands++

	r := w.sender.newRequest(transfer, w.sender.session)
	w.sender.tryOnce(ctx, r, w.deadline)
	w.sender.recordOutcome(r)
	w.resolver.resolveAll(ctx)

	call := &set.Calls[r.callIndex]
	return call.Outcome == outcome.Committed, w.retryRules.canSendAgain(call)
}
