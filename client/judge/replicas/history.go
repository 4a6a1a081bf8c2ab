package replicas

import (
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/judge/indexed"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// A run consists of test sets, and may keep the balances of the items from one set to the next. This file works out
// what each set then starts from, and writes that into the set's record.
//
// For example, item 1 starts with 10, and set 1 commits a transfer of 3 from it while n3 is down. Set 2 then starts
// with 7 for that item, and its record notes that n3 is outdated and still has 10.

// History follows a bank on nodes whose balances are kept from set to set. The zero value is a new bank.
//
// A set starts from the balances that the committed transfers of the earlier sets give, whichever nodes have applied
// them. Only if the bank has made a mistake does the set start from what the nodes show, so that a mistake fails only
// one set. History writes into each record what the judge needs to know of the earlier sets, so a record can be judged
// alone.
type History struct {
	// last is the latest set. It is taken over only when the next one begins, because further commands may extend it.
	last *record.Set

	balances map[int64]int64 // by item, with all transfers that are known to have committed
	// undecided are the transfers that have an outcome, which one of their clusters may not know yet.
	undecided []record.Call
	// provedCommitted is true for the transfers without an answer that the balances have proved to be committed.
	provedCommitted map[indexed.Request]bool
	nodes           map[string]*nodeAfterSet
	past            pastSets
}

// nodeAfterSet is what is known of a node after a set.
type nodeAfterSet struct {
	balances map[int64]int64 // as the node has listed them; nil if it did not answer
	live     bool
	// current is true if the node had to have all that its cluster had decided.
	current bool
	// wrong are the items on which the node differs from its cluster by a mistake, and not by lag.
	wrong []int64
	// earliestSet is the position of the first past set whose states the node can still show, unless it rebuilds its
	// state.
	earliestSet int
}

// mayRebuildIn reports whether the node with this name restarts at the beginning of the next set or during it, and so
// may rebuild its state from its log.
func (n *nodeAfterSet) mayRebuildIn(next *Progression, name string) bool {
	startsAgain := !n.live && next.index.Set.Set.StartsLive(name)
	return startsAgain || next.bounds[name].restarted
}

// End notes the state that was collected after a set. It writes into the record which nodes show a state of an earlier
// set.
func (h *History) End(set *record.Set) {
	if set.StartBalances != nil {
		set.Former = h.findStatesOfEarlierSets(set)
	}
	h.last = new(*set)
}

// Begin writes into a record what its set starts from. End must have been called for the set before.
//
// set.Carried must have the requests whose outcome was unknown after that set, with what was found out since. finished
// reports whether the clusters of a request have had the time and the majorities to finish it.
func (h *History) Begin(set *record.Set, finished func(*testset.Command) bool) {
	set.SearchGaveUp = h.takeOver(h.last) // fills in h from the results of the set before

	// Add the transfers of unknown outcome that have turned out to be committed.
	for i := range set.Carried {
		if call := &set.Carried[i]; h.provedCommitted[indexed.RequestOf(call)] {
			call.Outcome = outcome.Committed
			call.Resolved = true
		}
	}
	addCommits(set, h.balances, set.Carried)

	// set.Carried now changes its meaning: from the requests of unknown outcome to all transfers that are still
	// unfinished. A cluster may apply these only during this set, so the start balances must not include them.
	isUnfinished := func(call record.Call) bool { return !call.Outcome.Definite() || !finished(&call.Command) }
	set.Carried = lists.Filtered(slices.Concat(set.Carried, h.undecided), isUnfinished)
	subtractCommits(set, h.balances, set.Carried)

	set.StartBalances = h.balances
	set.Former = map[string]map[int64]int64{} // End fills it in
	h.past.noteGains(h.last, set)
	h.describeNodes(set)
}

// addCommits applies the committed transfers among some calls to balances.
func addCommits(set *record.Set, balances map[int64]int64, calls []record.Call) {
	bookCommits(set, balances, calls, +1)
}

// subtractCommits undoes addCommits.
func subtractCommits(set *record.Set, balances map[int64]int64, calls []record.Call) {
	bookCommits(set, balances, calls, -1)
}

// bookCommits applies the committed transfers among some calls to balances, with each amount multiplied by sign.
func bookCommits(set *record.Set, balances map[int64]int64, calls []record.Call, sign int64) {
	for i := range calls {
		if command := &calls[i].Command; command.Kind == testset.Transfer && calls[i].Outcome == outcome.Committed {
			balances[command.From] = set.BalanceIn(balances, command.From) - sign*command.Amount
			balances[command.To] = set.BalanceIn(balances, command.To) + sign*command.Amount
		}
	}
}

// describeNodes writes into the record of a set what its nodes begin with: the balances in which a lagging node differs
// from its cluster, the items that a node already has wrong, and the balances of nodes that are down.
func (h *History) describeNodes(set *record.Set) {
	lastIndex := indexed.New(h.last)
	set.Outdated = map[string]map[int64]int64{}

	for name, node := range h.nodes {
		differing := h.differingBalances(lastIndex, name, node.balances)
		mayLag := !node.current || !slices.Contains(set.Live, name)
		switch {
		case node.balances == nil:
			set.Outdated[name] = nil // this says that its balances are not known
		case mayLag && len(differing) > 0:
			set.Outdated[name] = differing
		}

		for _, item := range node.wrong {
			set.Deviate(name, item, set.BalanceIn(node.balances, item)) // notes the node's wrong balance
		}
		set.Disputed = lists.Merged(set.Disputed, node.wrong) // the items that some node has wrong
	}

	set.Down = record.DownBalances(&set.Set, set.Topology, func(name string, item int64) (balance int64, known bool) {
		listed := h.nodes[name].balances
		return set.BalanceIn(listed, item), listed != nil && !h.past.moved[item]
	})
}

// differingBalances returns the balances in which a node differs from its cluster. listed are the node's balances.
func (h *History) differingBalances(index *indexed.Index, node string, listed map[int64]int64) map[int64]int64 {
	differing := map[int64]int64{}
	for item, right := range h.balances {
		owner, _ := index.OwnerAtEnd(item)
		onNode := index.Set.BalanceIn(listed, item)
		if owner == index.ClusterOfNode[node] && onNode != right {
			differing[item] = onNode
		}
	}
	return differing
}
