package runner

import (
	"context"
	"fmt"
	"slices"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/nodes/progress"
	"paxbank/client/nodes/session"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// maxLockChecks is the most items that are checked after one wait. A check takes up to two transfers, in turn.
const maxLockChecks = 20

// lockChecker shows that the locks which a blocked two-phase commit was allowed to keep are gone, once its clusters
// reach each other again.
//
// A bank that counts its locks has shown that by becoming idle. Any other bank is asked with a request that needs the
// lock: an amount of 1 goes from a spare item of the same cluster to the item, and back. A read would not do, because
// it need not wait for locks. Neither would an overdraft, which a bank may refuse before it looks at the lock.
type lockChecker struct {
	nodes      *nodeStates
	items      *itemLocations
	control    *nodeControl
	session    *session.Session
	record     *recorder
	limits     *waitLimits
	checker    *stuckChecker
	unfinished *unfinishedTransfers
	unknown    *unknownCalls
	sender     *sender
	idleWaiter *idleWaiter
	spares     *spareFinder
	loans      *hiddenLoans

	// callsAwaited is the number of the record's calls that awaitReceivers has dealt with.
	callsAwaited int
}

// awaitReceivers reads the receivers of the latest transfers across clusters, if the bank does not count its locks.
// Such a bank may look idle although a participant has yet to apply a decision, and a fault would leave it so. A read
// has to wait for that. The nodes must be idle, and are idle again afterwards.
func (c *lockChecker) awaitReceivers(ctx context.Context) {
	calls := c.record.set.Calls[c.callsAwaited:]
	c.callsAwaited += len(calls)
	if c.control.bank.CountsLocks.Load() || !c.limits.history().NodesBecameIdle() {
		return
	}

	var receivers []int64
	for i := len(calls) - 1; i >= 0 && len(receivers) < maxLockChecks; i-- {
		command := &calls[i].Command
		isNew := calls[i].Kind == record.CrossCall && !slices.Contains(receivers, command.To)
		if isNew && c.nodes.mustExecute(c.items.routeOf(command)) {
			receivers = append(receivers, command.To)
		}
	}

	if len(receivers) == 0 {
		return
	}

	tables := c.lockTables(ctx)
	receivers = lists.Filtered(receivers, func(item int64) bool { return tables.mayList(c.items, item) })
	inParallel(len(receivers), maxLockChecks, func(i int) {
		answer := c.session.Read(ctx, receivers[i], c.limits.settings.Deadline)
		if answer.Outcome != outcome.Value {
			c.sender.retryRead(ctx, receivers[i], answer.Reply)
		}
	})
	if len(receivers) > 0 {
		c.record.addProblems(c.idleWaiter.waitUntilIdle(ctx, betweenCommands))
	}
}

// checkExcusedLocks checks the items whose locks must be gone by now, and records a problem for the first that stays
// locked. The nodes must be idle, and are idle again afterwards.
func (c *lockChecker) checkExcusedLocks(ctx context.Context) {
	isWorthAsking := c.limits.history().NodesBecameIdle() && c.checker.couldFindNewBug()
	hasOneCluster := len(c.nodes.topology.Clusters) == 1
	if c.control.bank.CountsLocks.Load() || hasOneCluster || !isWorthAsking {
		return
	}

	tables := c.lockTables(ctx)
	items := lists.Merged(c.unfinished.uncheckedItems(), c.listedWithoutExcuse(tables))
	items = lists.Filtered(items, func(item int64) bool { return !c.unknown.names(item) })

	sent := 0
	for _, item := range items {
		if !tables.mayList(c.items, item) {
			c.unfinished.noteFree(item, 0, c.record.clock.now())
			continue
		}

		spare, hasSpare := c.spares.forLoanTo(item)
		if !hasSpare || sent == maxLockChecks || c.loans.isOwedBy(item) {
			continue
		}
		sent++
		if !c.lendAndTakeBack(ctx, spare, item) {
			break
		}
		c.unfinished.noteFree(item, spare, c.record.clock.now())
	}

	if sent > 0 {
		c.record.addProblems(c.idleWaiter.waitUntilIdle(ctx, betweenCommands))
	}
}

// lockTables returns the lock tables of the clusters that must make progress.
func (c *lockChecker) lockTables(ctx context.Context) lockTables {
	return c.control.lockTables(ctx, c.nodes.clustersWhere(c.nodes.mustMakeProgress))
}

// listedWithoutExcuse returns the items that their cluster lists as locked, although no blocked transfer may hold them.
func (c *lockChecker) listedWithoutExcuse(tables lockTables) (items []int64) {
	allowance := c.unfinished.whatMayStayOpen()
	for cluster, locked := range tables {
		items = append(items, lists.Filtered(locked, func(item int64) bool {
			owner, exists := c.items.clusterOf(item)
			return exists && owner == cluster && !allowance[cluster].Locked[item]
		})...)
	}
	return items
}

// lendAndTakeBack sends an amount of 1 from a spare item to an item and back, and reports whether both transfers have
// committed. If they may have left a change behind, the record lists them as carried over, so that the judge allows for
// that change in this set and in later ones.
func (c *lockChecker) lendAndTakeBack(ctx context.Context, spare, item int64) bool {
	set := c.record.set
	c.loans.hide(spare, item, set.StartBalance(spare))

	var withEffect []record.Call
	for _, leg := range [][2]int64{{spare, item}, {item, spare}} {
		call := record.Call{Command: testset.NewTransfer(c.nodes.topology, leg[0], leg[1], 1), Kind: record.IntraCall}
		unknown := c.sendUntilCommitted(ctx, &call, item)
		if call.Outcome == outcome.Committed {
			withEffect = append(withEffect, call)
			continue
		}

		set.Carried = append(set.Carried, withEffect...)
		if unknown != nil {
			c.unknown.addCarried(unknown, &call, set)
		}
		if unknown != nil || withEffect != nil {
			c.loans.noteNotRepaid(spare)
		}
		return false
	}
	return true
}

// sendUntilCommitted sends one transfer of the check of an item, and gives the bank a stuck check if it does not commit.
// It records a problem if even that does not help. The result is nil unless the outcome stays unknown.
func (c *lockChecker) sendUntilCommitted(ctx context.Context, call *record.Call, item int64) *unknownCall {
	call.Start = c.record.clock.now()
	unknown := c.sender.sendOnce(ctx, call, c.limits.settings.Deadline)
	if call.Outcome == outcome.Committed || ctx.Err() != nil {
		return unknown
	}

	cluster, _ := c.items.clusterOf(item)
	name := "item " + c.nodes.topology.ItemName(item)
	commits := func(ctx context.Context, deadline time.Duration) bool {
		unknown, _ = c.sender.retryOnce(ctx, call, unknown, deadline)
		return call.Outcome == outcome.Committed
	}
	waitingFor := "the lock of " + name + " to be released"
	result := c.checker.check(ctx, stuckCheck{clusters: []int{cluster}, waitingFor: waitingFor, attempt: commits})

	problem := record.Problem{Kind: record.NotIdle, Reason: outcome.OpenTransactions}
	switch result.Answer {
	case progress.Done, progress.Waiting: // the second after an interrupt, or if the set was lost in another way
	case progress.Stuck:
		failure := fmt.Sprintf("they did not release the lock of %s", name)
		problem = c.checker.stuckProblem(problem, result, []int{cluster}, failure)
		problem.Text += fmt.Sprintf("; paxbank's own transfer %s got the result %s",
			call.Command.Text, call.Outcome)
		if isRepayment := call.Command.From == item; isRepayment {
			problem.Text += fmt.Sprintf(", so %s keeps the 1 that item %s has lent it",
				name, c.nodes.topology.ItemName(call.Command.To))
		}
		c.record.addProblem(problem)
	default:
		problem.Clusters, problem.Disturbed, problem.Text = c.nodes.clusterIDs(cluster), true, result.Timeout()
		c.record.addProblem(problem)
	}
	return unknown
}
