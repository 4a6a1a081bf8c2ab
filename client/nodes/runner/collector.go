package runner

import (
	"context"
	"fmt"
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/record"
	"paxbank/client/support/lists"
	pb "paxbank/proto/paxbank/v1"
)

// maxCollections limits how often the nodes are read, since some banks never stop writing to their logs.
const maxCollections = 3

// collector asks every node for its state at the end of a set, and writes the answers into the record.
type collector struct {
	nodes      *nodeStates
	items      *itemLocations
	control    *nodeControl
	record     *recorder
	reader     *nodeReader
	idleWaiter *idleWaiter

	lockHolds    *lockHolds
	keptBalances *keptBalances
	loans        *hiddenLoans
}

// collectNodeStates records the balances, the log, the locks and the counters of every node. It records a problem for
// each node that was not killed and does not give its status or its balances. A node may leave out all the rest. It
// also reads the balances a second way, records where the two differ, and hands them on if balances are kept.
func (c *collector) collectNodeStates(ctx context.Context) {
	set := c.record.set

	// A bank can look idle while a decision is on its way. If that arrives now, a follower may be read before it has
	// applied what its leader has.
	reports, secondBalances := c.readNodes(ctx)
	for reads := 1; reads < maxCollections && slices.ContainsFunc(reports, c.idleWaiter.hasMovedOn); reads++ {
		c.record.addProblems(c.idleWaiter.waitUntilIdle(ctx, afterAudit))
		reports, secondBalances = c.readNodes(ctx)
	}

	lockHolds := make([]*pb.Histogram, len(reports))
	for i := range reports {
		state := &reports[i].state
		lockHolds[i] = reports[i].lockHold
		c.record.addViolations(compareBalances(state.ID, state.Balances, secondBalances[i])...)

		if state.Err != "" && !c.nodes.killed[state.ID] {
			c.record.addProblem(record.Problem{
				Kind:   record.NoState,
				Reason: reports[i].failureReason,
				Nodes:  []string{state.ID},
				Text:   fmt.Sprintf("node %s: %s", state.ID, state.Err),
			})
		}
	}

	storeReports(set, reports, c.nodes.topology)
	c.loans.removeFrom(set)
	shareEqualLogs(set.Nodes)

	countsLocks := func(node record.Node) bool { return node.Locks > 0 }
	set.NoLockReported = !c.control.bank.CountsLocks.Load() && !slices.ContainsFunc(set.Nodes, countsLocks)
	set.LockHold = c.lockHolds.ofSet(c.nodes.ids, lockHolds)
	c.keptBalances.endSet(set)
}

// readNodes asks every node for its state, and for some of its balances in a second way.
func (c *collector) readNodes(ctx context.Context) (reports []nodeReport, secondBalances [][]*pb.BalanceReply_Item) {
	itemsByCluster := c.items.namedIn(c.record.set)

	reports = make([]nodeReport, len(c.nodes.ids))
	secondBalances = make([][]*pb.BalanceReply_Item, len(reports))
	inParallel(len(reports), len(reports), func(i int) {
		id := c.nodes.ids[i]
		if c.nodes.killed[id] {
			reports[i] = c.reader.emptyReport(id)
			reports[i].state.Err = record.KilledBySet
			return
		}

		items := itemsByCluster[c.nodes.clusterOf[id]]
		reports[i] = c.reader.read(ctx, id, items)
		secondBalances[i] = c.readBalancesAgain(ctx, &reports[i].state, sampleItems(items, maxAuditItems))
	})
	return reports, secondBalances
}

// readBalancesAgain asks a node with the call Balance for items that it has already reported with the call Database. It
// returns nil if the two answers may rightly differ, because the node has open transactions or has applied more
// entries.
func (c *collector) readBalancesAgain(ctx context.Context, state *record.Node, items []int64) []*pb.BalanceReply_Item {
	hasOpenTransactions := state.Locks+state.UndoRecords+state.Prepared > 0
	if state.Err != "" || len(items) == 0 || hasOpenTransactions {
		return nil
	}

	reply, err := c.control.connections.Inspect(state.ID).Balance(ctx, &pb.BalanceRequest{Items: items})
	if err != nil {
		return nil
	}

	status := c.control.statuses(ctx, []string{state.ID})[0]
	if status == nil || status.GetAppliedIndex() != state.AppliedIndex {
		return nil
	}
	return reply.GetItems()
}

// compareBalances returns one violation if a node has reported other balances through the call Database than through
// the call Balance, and otherwise none. The violation counts the items that differ, and quotes the first.
func compareBalances(
	node string, fromDatabase map[int64]int64, fromBalance []*pb.BalanceReply_Item,
) []outcome.Violation {
	differing := lists.Filtered(fromBalance, func(item *pb.BalanceReply_Item) bool {
		balance, isListed := fromDatabase[item.GetItem()]
		return isListed && balance != item.GetBalance()
	})
	if len(differing) == 0 {
		return nil
	}

	first := differing[0]
	return []outcome.Violation{{
		Node:  node,
		Call:  "Balance, Database",
		Field: "balance",
		Rule:  "Balance and Database return the same balances of the replica",
		Count: len(differing),
		Got: fmt.Sprintf("item %d: Balance returned %d, Database returned %d",
			first.GetItem(), first.GetBalance(), fromDatabase[first.GetItem()]),
	}}
}

// recordFaultyAnswers records what the connections have noticed about the answers of the nodes: answers that broke the
// protocol, and answers that were cut off because they were too large. The connections then forget these.
func (c *collector) recordFaultyAnswers() {
	connections := c.control.connections
	c.record.addViolations(connections.Violations()...)

	for _, id := range c.nodes.ids {
		exceededLimits := connections.Passed(id) // the limits on the size of replies that the node has gone past
		for _, limit := range exceededLimits {
			text := fmt.Sprintf("node %s: %s", id, limit)
			c.record.addProblem(record.Problem{Kind: record.NoState, Nodes: []string{id}, Text: text})
		}
	}
}
