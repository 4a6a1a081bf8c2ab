package onconsole

import (
	"cmp"
	"maps"
	"slices"

	"paxbank/client/internal/judge/indexed"
	"paxbank/client/oracle"
	"paxbank/client/record"
	"paxbank/client/testset"
	"paxbank/internal/topology"
)

// A console is a student's own program, which runs a test set by itself and prints balances. This file works out what
// each set starts from if the balances of the items (accounts) are kept from set to set. A witness is one correct
// execution of the set that explains all that was printed.
//
// A node is current if it must have applied the whole set. Other nodes may lag, and their balances are then stale. For
// example, item 1 goes from 10 to 7 in a set while n3 is down throughout. The next set starts from 7, and notes that n3
// may still have 10. If n3 had to be current and printed 9, the item is disputed, and the 9 is remembered as n3's
// error.
//
// Where a node has printed nothing, only a balanceRange is known: the lowest and the highest balance that it may have.

// Carry follows a bank on a console whose balances are kept from set to set. Each set starts from what was printed
// after the set before, so a mistake fails only one set. Call Begin before a set is judged, and End afterwards. The
// zero value is a new bank.
type Carry struct {
	start        map[int64]int64 // by item: what the next set starts from; nil until a set has ended
	unknownStart map[int64]bool  // the items for which that balance is not known
	disputed     map[int64]bool  // the items on which current nodes have disagreed

	stale    map[string]map[int64]balanceRange // by node and item: what the node may have instead of start
	hadError map[string]map[int64]bool         // by node and item: the node had it wrong while it had to be current

	pending []testset.Command // the transfers that may still commit in a later set
	past    pastSets          // the sets that lagging nodes have missed
}

// Pending returns the transfers of earlier sets that may still commit.
func (c *Carry) Pending() []testset.Command { return c.pending }

// Balances returns the known balances that the next set starts from, by item.
func (c *Carry) Balances() map[int64]int64 { return maps.Clone(c.start) }

// Follows reports whether an item's balance is tracked from earlier sets, either with a known value or marked as
// unknown.
func (c *Carry) Follows(item int64) bool {
	_, hasBalance := c.start[item]
	return hasBalance || c.unknownStart[item]
}

// Begin writes into the record of a set what the earlier sets have left: the start balances, the items that are unknown
// or on which nodes disagree, the transfers that may still commit, and the balances of lagging or stopped nodes. It
// does nothing for the first set. The record must already have the printed balances.
func (c *Carry) Begin(set *record.Set) {
	if c.start == nil {
		return
	}

	set.StartBalances = c.Balances()
	set.Disputed = slices.Sorted(maps.Keys(c.disputed))
	set.Console.Open = slices.Sorted(maps.Keys(c.unknownStart)) // the items with an unknown start
	set.Console.Pending = c.pending
	set.Console.Passed = maps.Clone(c.past.reached) // the balances that a lagging node may pass while it catches up

	c.describeLaggingNodes(set)
	set.Console.NeverHad = c.nodesWithStateNeverHad(set)
	set.Down = record.DownBalances(&set.Set, set.Topology, func(node string, item int64) (balance int64, known bool) {
		if old, lags := c.stale[node][item]; lags {
			return old[0], isExact(old)
		}
		return set.StartBalance(item), !c.unknownStart[item]
	})
}

// describeLaggingNodes writes into the record of a set which nodes begin it with other balances than their clusters.
func (c *Carry) describeLaggingNodes(set *record.Set) {
	set.Console.Stale = map[string]map[int64]balanceRange{}
	set.Outdated = map[string]map[int64]int64{}
	set.Deviations = nil

	for node, ranges := range c.stale {
		if len(ranges) == 0 {
			continue
		}
		set.Console.Stale[node] = maps.Clone(ranges)

		exact := map[int64]int64{}
		for item, old := range ranges {
			if !isExact(old) {
				continue
			}
			exact[item] = old[0]
			if c.disputed[item] && c.hadError[node][item] {
				set.Deviate(node, item, old[0])
			}
		}

		if len(exact) < len(ranges) {
			exact = nil // this says that the node's balances are not known
		}
		set.Outdated[node] = exact
	}
}

// endedSet is what Carry has to know of a set that has ended.
type endedSet struct {
	// asPrinted has the balances as the console has printed them, including the old errors of nodes.
	asPrinted *Evidence
	solution  *Solution
	// reachable has the balances that the items of transfers can have had during the set.
	reachable map[int64]balanceRange
	// ambiguous has the items that end with another balance in another witness.
	ambiguous map[int64]bool
	// predicted has the final balances that the oracle is certain of.
	predicted map[int64]int64
}

// End remembers what a finished set leaves to the next one: each item's balance, which nodes lag or disagree, and which
// transfers may still commit. It does nothing if the oracle cannot predict the set.
func (c *Carry) End(set *record.Set) {
	corrected := indexed.WithoutEarlierErrors(set, nil)
	ev, err := gatherAndSolve(corrected, solvePreferringNoLateCommits)
	if err != nil {
		return
	}
	if c.start == nil {
		c.initialise(set.Topology)
	}

	solution := ev.Best
	if hasFailed := len(solution.Refuted) > 0; hasFailed {
		solution = cmp.Or(solveIgnoringStaleNodes(ev), solution)
	}
	if isLenient := set.Semantics == record.SemanticsCourse; isLenient {
		c.pending = transfersThatMayStillCommit(ev, solution)
	}

	asPrinted := NewEvidence(ev.Index, ev.Oracle, set.Console)
	problem := asPrinted.Problem(solution.Hypothesis)
	ended := &endedSet{
		asPrinted: asPrinted,
		solution:  solution,
		reachable: reachableBalances(problem),
		ambiguous: ambiguousItems(ev, solution),
		predicted: ev.Oracle.After().Start,
	}

	// A node that is current has caught up. Only its errors stay.
	for _, replica := range solution.Hypothesis.Replicas {
		if ev.MustBeUpToDate(replica.Replica) {
			maps.DeleteFunc(c.stale[replica.ID], func(item int64, _ balanceRange) bool { return !c.disputed[item] })
		}
	}

	items := slices.AppendSeq(problem.Items(), maps.Keys(asPrinted.Printed))
	slices.Sort(items)
	for _, item := range slices.Compact(items) {
		c.takeOverBalance(ended, item)
		c.takeOverLag(ended, item)
	}

	if c.anyNodeLags() {
		c.past.add(corrected, ev.Best.explainsAll(), ended.reachable)
	} else {
		c.past = pastSets{}
	}
}

// initialise prepares the maps for a bank's first set.
func (c *Carry) initialise(bank *topology.Topology) {
	c.start = map[int64]int64{}
	c.unknownStart = map[int64]bool{}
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

// rangeOf returns the balances that an item can have had during the set.
func (s *endedSet) rangeOf(item int64) balanceRange {
	if reach, hasTransfers := s.reachable[item]; hasTransfers {
		return reach
	}
	return exactly(s.asPrinted.StartBalance(item))
}

// takeOverBalance notes the balance that an item starts the next set with, and whether current nodes disagree on it.
func (c *Carry) takeOverBalance(ended *endedSet, item int64) {
	votes := countVotes(ended, item)
	switch {
	case votes.disagree:
		c.disputed[item] = true
	case votes.unanimous:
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

// finalBalance returns the balance that an item has in its cluster after a set. It prefers what up-to-date nodes have
// printed, then what the execution that explains the output gives, then what the oracle predicts.
func finalBalance(ended *endedSet, item int64, votes balanceVotes) (balance int64, known bool) {
	solution := ended.solution
	inWitness, hasWitness := solution.final[item]
	reach := ended.rangeOf(item)

	switch {
	case hasWitness && votes.byBalance[inWitness] > 0:
		return inWitness, true
	case len(votes.byBalance) > 0:
		return votes.winner, true
	case ended.asPrinted.UnknownStart[item]:
		return 0, false
	case isExact(reach):
		return reach[0], true
	case solution.explainsAll() && solution.compared > 0: // the witness rests on some printed balances
		return inWitness, hasWitness && !ended.ambiguous[item]
	}

	balance, known = ended.predicted[item]
	return balance, known
}

// balanceVotes says which balances the current nodes have printed for an item.
type balanceVotes struct {
	byBalance map[int64]int // how many nodes show each balance
	winner    int64         // the balance that most of them show
	unanimous bool          // every node of the cluster shows it
	disagree  bool          // some nodes show different balances
}

// countVotes counts the balances that the current nodes have printed for an item. A node that is still off by its error
// from an earlier set has no vote.
func countVotes(ended *endedSet, item int64) balanceVotes {
	ev, hypothesis := ended.asPrinted, ended.solution.Hypothesis
	votes := balanceVotes{byBalance: map[int64]int{}}

	most := 0
	for _, replica := range hypothesis.Replicas {
		printed := ev.Printed[item][replica.ID]
		if printed == nil || !ev.MustBeUpToDate(replica.Replica) || !holdsItem(ev, &replica, item) {
			continue
		}
		if showsOldError(ev, printed) {
			votes.disagree = true
			continue
		}

		votes.byBalance[printed.Balance]++
		count := votes.byBalance[printed.Balance]

		// In a tie, the balance that has not changed loses, because its nodes are more likely to lag.
		winsTie := count == most && votes.winner == ev.StartBalance(item)
		if count > most || winsTie {
			votes.winner = printed.Balance
			most = count
		}
		if most == len(hypothesis.scenarios[replica.Cluster].Replicas) {
			votes.unanimous = true
		}
	}

	votes.disagree = votes.disagree || len(votes.byBalance) > 1
	return votes
}

// showsOldError reports whether a printed balance is off by its node's error from an earlier set. In that case the
// record that was judged, which is ev.Set, has a corrected balance in its place.
func showsOldError(ev *Evidence, printed *record.Printed) bool {
	if _, hadError := ev.Set.Deviations[printed.Node][printed.Item]; !hadError {
		return false
	}

	judged := ev.Set.Console.Balances
	position := slices.IndexFunc(judged, func(p record.Printed) bool {
		return p.Node == printed.Node && p.Item == printed.Item
	})
	return position >= 0 && judged[position].Balance != printed.Balance
}

// takeOverLag notes which nodes may start the next set with another balance for an item than their cluster.
// takeOverBalance must have been called for the item.
func (c *Carry) takeOverLag(ended *endedSet, item int64) {
	ev := ended.asPrinted
	cluster, known := ev.Oracle.Cluster(item)
	if !known {
		return
	}

	for _, replica := range ended.solution.Hypothesis.scenarios[cluster].Replicas {
		node := replica.ID

		var possible balanceRange
		switch printed := ev.Printed[item][node]; {
		case printed != nil:
			possible = exactly(printed.Balance)
			lagIsNoExcuse := ev.MustBeUpToDate(replica) || c.hadError[node][item]
			c.hadError[node][item] = lagIsNoExcuse && printed.Balance != c.start[item]
		case ev.MustBeUpToDate(replica):
			continue
		default:
			possible = c.rangeOnSilentNode(ended, replica, item)
		}

		if isLikeCluster := !c.unknownStart[item] && possible == exactly(c.start[item]); isLikeCluster {
			delete(c.stale[node], item)
		} else {
			c.stale[node][item] = possible
		}
	}
}

// rangeOnSilentNode returns the balances that an item may have on a replica that lags and has not printed the item.
func (c *Carry) rangeOnSilentNode(ended *endedSet, replica oracle.Replica, item int64) balanceRange {
	possible := ended.rangeOf(item)
	switch wasDownThroughout := replica.Until == 0; {
	case ended.asPrinted.UnknownStart[item]:
		possible = balanceRange{0, hugeBalance}
	case wasDownThroughout:
		possible = exactly(ended.asPrinted.StartBalance(item))
	}

	if old, laggedBefore := c.stale[replica.ID][item]; laggedBefore {
		return covering(possible, old)
	}
	return possible
}
