package onconsole

import (
	"cmp"
	"maps"
	"slices"

	"paxbank/client/judge/indexed"
	"paxbank/client/judge/oracle"
	"paxbank/client/judge/witness"
	"paxbank/client/record"
	"paxbank/client/support/lists"
	"paxbank/internal/topology"
)

// This file notes what a finished set leaves to the next one, if a console keeps the balances of its items from set to
// set. It goes by the printed balances, and by the witness.
//
// For example, item 1 starts with 10 and pays 3, and n3 is stopped at some time of the set. The cluster starts the next
// set with 7. If n3 has printed 10, it is noted as lagging with 10. If it has printed nothing, it is noted with the
// range from 7 to 10.

// endedSet is what Carry has to know of a set that has ended.
type endedSet struct {
	// asPrinted has the balances as the console has printed them, including the old errors of nodes.
	asPrinted *Evidence
	solution  *Solution
	// reachable has the balances that the items of transfers can have had during the set.
	reachable map[int64]balanceRange
	// prepared has the blocked transfers that the up-to-date nodes show in their balances.
	prepared blockedSides
	// ambiguous has the items that may end with another balance in another witness. See ambiguousItems.
	ambiguous map[int64]witness.Verdict
	// cutShort is true if a search ran out of steps, so that neither the solution nor its hypothesis is certain.
	cutShort bool
	// hypothesisIsGuess is true if the search was cut short, has passed over balances that speak about which nodes lag,
	// or has gone by nodes that paxbank has chosen for lines without names.
	hypothesisIsGuess bool
	// predicted has the final balances that the oracle is certain of.
	predicted map[int64]int64
}

// End remembers what a finished set leaves to the next one: each item's balance, which nodes lag or disagree, and which
// transfers may still commit. It does nothing if the oracle cannot predict the set.
func (c *Carry) End(set *record.Set) {
	corrected := indexed.WithoutEarlierErrors(set, nil) // as it was judged
	ev, err := gatherAndSolve(corrected, solvePreferringNoLateCommits)
	if err != nil {
		return
	}
	if isFirstSet := c.start == nil; isFirstSet {
		c.initialise(set.Topology)
	}

	solution := solutionToCarryOn(ev)
	prepared := shownAsPrepared(ev, solution)
	cutShort := ev.Best.cutShort || solution.cutShort
	pending, pendingIsProved := transfersThatMayStillCommit(ev, solution, prepared)
	c.pending = pending

	asPrinted := NewEvidence(ev.Index, ev.Oracle, set.Console)
	problem := asPrinted.Problem(solution.Hypothesis)
	ended := &endedSet{
		asPrinted: asPrinted,
		solution:  solution,
		reachable: reachableBalances(problem),
		prepared:  prepared,
		cutShort:  cutShort,
		ambiguous: ambiguousItems(ev, solution),
		predicted: ev.Oracle.After().Start,

		hypothesisIsGuess: cutShort || nodesDifferOnUnknownStart(asPrinted) || set.Console.NodesMatched,
	}

	// A node that is up to date has caught up. Only its balances of disputed items stay, since they may be errors.
	for _, replica := range ended.upToDateReplicas() {
		maps.DeleteFunc(c.stale[replica.ID], func(item int64, _ balanceRange) bool { return !c.disputed[item] })
	}

	printedItems := slices.Collect(maps.Keys(asPrinted.Printed))
	for _, item := range sortedUnion(problem.Items(), printedItems) {
		c.noteClusterBalance(ended, item)
		c.noteLaggingNodes(ended, item)
	}
	c.noteNodesWithPrepared(ended)
	c.noteUnsearchedItems(ended, pendingIsProved)

	// Earlier sets are needed only to check the states of nodes that have missed them.
	if c.anyNodeLags() {
		c.past.add(corrected, ev.Best.explainsAll(), ended.reachable)
		c.past.cutShort = c.past.cutShort || cutShort
	} else {
		c.past = pastSets{}
	}
}

// solutionToCarryOn returns the solution whose balances the next set starts from. If the set has failed, it prefers one
// that explains the output without the nodes that are wrong.
func solutionToCarryOn(ev *Evidence) *Solution {
	if hasFailed := len(ev.Best.Refuted) > 0; hasFailed {
		return cmp.Or(solveIgnoringSomeNodes(ev), ev.Best)
	}
	return ev.Best
}

// sortedUnion returns the items of several lists, ascending and without duplicates.
func sortedUnion(itemLists ...[]int64) []int64 {
	items := slices.Concat(itemLists...)
	slices.Sort(items)
	return slices.Compact(items)
}

// initialise prepares the maps for a bank's first set.
func (c *Carry) initialise(bank *topology.Topology) {
	c.start = map[int64]int64{}
	c.unknownStart = map[int64]bool{}
	c.unsearched = map[int64]bool{}
	c.disputed = map[int64]bool{}
	c.stale = map[string]map[int64]balanceRange{}
	c.hadError = map[string]map[int64]bool{}

	for _, node := range bank.Nodes() {
		c.stale[node.ID] = map[int64]balanceRange{}
		c.hadError[node.ID] = map[int64]bool{}
	}
}

// anyNodeLags reports whether some node may have other balances than its cluster.
func (c *Carry) anyNodeLags() bool {
	for _, ranges := range c.stale {
		if len(ranges) > 0 {
			return true
		}
	}
	return false
}

// nodesDifferOnUnknownStart reports whether nodes have printed different balances for an item whose start is not known.
// No search compares such balances.
func nodesDifferOnUnknownStart(ev *Evidence) bool {
	firstPrinted := map[int64]int64{}
	for _, printed := range ev.Set.Console.Balances {
		if first, seen := firstPrinted[printed.Item]; seen && first != printed.Balance {
			return true
		}
		if ev.UnknownStart[printed.Item] {
			firstPrinted[printed.Item] = printed.Balance
		}
	}
	return false
}

// isUpToDate reports whether a replica must have applied the whole set. If the hypothesis is only a guess, that must
// hold under every hypothesis.
func (s *endedSet) isUpToDate(replica oracle.Replica) bool {
	ev := s.asPrinted
	if !s.hypothesisIsGuess || replica.ID == unnamedNode {
		return ev.MustBeUpToDate(replica)
	}
	return ev.MustBeUpToDate(replica) && isCertainlyUpToDate(ev.Oracle, replica.ID)
}

// upToDateReplicas returns the replicas for which isUpToDate holds.
func (s *endedSet) upToDateReplicas() []Replica {
	return lists.Filtered(s.solution.Hypothesis.Replicas, func(r Replica) bool { return s.isUpToDate(r.Replica) })
}

// rangeOf returns the balances that an item can have had during the set.
func (s *endedSet) rangeOf(item int64) balanceRange {
	if reach, hasTransfers := s.reachable[item]; hasTransfers {
		return reach
	}
	return exactly(s.asPrinted.StartBalance(item))
}

// noteClusterBalance notes the balance that an item starts the next set with, and whether up-to-date nodes disagree on
// it.
func (c *Carry) noteClusterBalance(ended *endedSet, item int64) {
	votes := countVotes(ended, item)
	switch {
	case votes.disagree:
		c.disputed[item] = true
	case votes.unanimous: // a dispute ends only when every node is seen to agree
		delete(c.disputed, item)
	}

	if balance, known := finalBalance(ended, item, votes); known {
		c.start[item] = balance
		delete(c.unknownStart, item)
	} else {
		delete(c.start, item)
		c.unknownStart[item] = true
	}
}

// noteLaggingNodes notes which nodes may start the next set with another balance for an item than their cluster.
// noteClusterBalance must have been called for the item.
func (c *Carry) noteLaggingNodes(ended *endedSet, item int64) {
	ev := ended.asPrinted
	cluster, known := ev.Oracle.Cluster(item)
	if !known {
		return
	}

	for _, replica := range ended.solution.Hypothesis.scenarios[cluster].Replicas {
		node := replica.ID

		// A node that must be up to date, and has not printed the item, gives no news about it.
		switch printed := ev.Printed[item][node]; {
		case printed != nil && printed.ByPosition && !ended.isUpToDate(replica):
			c.setBalanceOnNode(node, item, ended.rangeOfUnnamedLines(printed, cluster))
		case printed != nil:
			differsFromCluster := printed.Balance != c.start[item]
			lagIsNoExcuse := ended.isUpToDate(replica) || c.hadError[node][item]
			c.hadError[node][item] = differsFromCluster && lagIsNoExcuse
			c.setBalanceOnNode(node, item, exactly(printed.Balance))
		case !ended.isUpToDate(replica):
			c.setBalanceOnNode(node, item, c.rangeOnSilentNode(ended, replica, item))
		}
	}
}

// rangeOfUnnamedLines returns the balances that a lagging node may have, if paxbank has chosen its line. The line of any
// other node that may lag could be its own.
func (s *endedSet) rangeOfUnnamedLines(chosen *record.Printed, cluster int) balanceRange {
	possible := exactly(chosen.Balance)
	for _, replica := range s.solution.Hypothesis.scenarios[cluster].Replicas {
		if other := s.asPrinted.Printed[chosen.Item][replica.ID]; other != nil && !s.isUpToDate(replica) {
			possible = rangeCovering(possible, exactly(other.Balance))
		}
	}
	return possible
}

// setBalanceOnNode notes the balances with which a node may start the next set for an item. It keeps them as stale
// unless they are just the balance of the cluster.
func (c *Carry) setBalanceOnNode(node string, item int64, possible balanceRange) {
	if isLikeCluster := !c.unknownStart[item] && possible == exactly(c.start[item]); isLikeCluster {
		delete(c.stale[node], item)
	} else {
		c.stale[node][item] = possible
	}
}

// rangeOnSilentNode returns the balances that an item may have on a replica that lags and has not printed the item. The
// replica may have stopped anywhere in this set, or may still have what it lagged with before.
func (c *Carry) rangeOnSilentNode(ended *endedSet, replica oracle.Replica, item int64) balanceRange {
	inThisSet := ended.rangeOnReplica(replica, item)
	if old, laggedBefore := c.stale[replica.ID][item]; laggedBefore {
		return rangeCovering(inThisSet, old)
	}
	return inThisSet
}

// rangeOnReplica returns the balances that an item can have had on a replica that began the set like its cluster.
func (s *endedSet) rangeOnReplica(replica oracle.Replica, item int64) balanceRange {
	if s.asPrinted.UnknownStart[item] {
		return balanceRange{lowest: 0, highest: hugeBalance}
	}
	if hasAppliedNothing := replica.Until == 0; hasAppliedNothing {
		return exactly(s.asPrinted.StartBalance(item))
	}
	return s.rangeOf(item)
}
