package replicas

import (
	"maps"
	"slices"

	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// History follows a bank whose balances are kept. A set starts from what the committed transfers of the sets before it
// give, whichever nodes have applied them. Only where the bank has made a mistake does it start from what the nodes show,
// so that the mistake counts once.
//
// It writes into each record what the judge needs of the earlier sets, so a record can be judged by itself. The zero value
// is a new bank.
type History struct {
	// last is the latest set. It is taken over only when the next one begins, since further commands may extend it.
	last *record.Set
	// balances have all transfers that are known to have committed.
	balances map[int64]int64
	// undecided are transfers with an outcome that one of their clusters may not know yet.
	undecided []record.Call
	// evident are the transfers without an answer that the balances have proved committed.
	evident map[indexed.Request]bool
	nodes   map[string]*replica
	past
}

// replica is what is known of a node after a set.
type replica struct {
	// balances are those that it has listed; nil if it did not answer.
	balances map[int64]int64
	// current: it had to have all that its cluster had decided.
	current bool
	// wrong are the items on which it differs from its cluster by a mistake.
	wrong []int64
	// earliest is the first stage whose states it can show until it rebuilds its state.
	earliest int
	live     bool
}

// rebuilds reports whether a node may rebuild its state from its log in the next set.
func (r *replica) rebuilds(next *Progression, id string) bool {
	return next.bounds[id].restarted || !r.live && next.x.Set.Set.StartsLive(id)
}

// End notes the state that was collected after a set, and fills in record.Set.Former.
func (h *History) End(set *record.Set) {
	if set.StartBalances != nil {
		h.recall(set)
	}
	h.last = new(*set)
}

// Begin writes into a record what its set starts from. Carried has the requests whose outcome was unknown after the last
// set, with what was found out since. finished reports whether the clusters of a request have had the time and the
// majorities to finish it. REQUIRES: End was called for the set before.
func (h *History) Begin(set *record.Set, finished func(*testset.Command) bool) {
	h.takeOver(h.last)
	for i := range set.Carried {
		c := &set.Carried[i]
		if h.evident[indexed.RequestOf(c)] {
			c.Outcome, c.Resolved = outcome.Committed, true
		}
	}
	book(set, h.balances, set.Carried, 1)
	pending := func(c record.Call) bool { return !c.Outcome.Definite() || !finished(&c.Command) }
	set.Carried = lists.Filtered(slices.Concat(set.Carried, h.undecided), pending)
	book(set, h.balances, set.Carried, -1)

	set.StartBalances = h.balances
	set.Former, set.Outdated = map[string]map[int64]int64{}, map[string]map[int64]int64{}
	h.closeStage(h.last, set)
	h.describeNodes(set)
}

// book adds the committed ones among some calls to balances, or with the sign -1 takes them out.
func book(set *record.Set, balances map[int64]int64, calls []record.Call, sign int64) {
	for i := range calls {
		if c := &calls[i].Command; c.Kind == testset.Transfer && calls[i].Outcome == outcome.Committed {
			balances[c.From] = set.BalanceIn(balances, c.From) - sign*c.Amount
			balances[c.To] = set.BalanceIn(balances, c.To) + sign*c.Amount
		}
	}
}

// describeNodes records how the nodes differ from the start of a set.
func (h *History) describeNodes(set *record.Set) {
	x := indexed.New(h.last)
	for id, r := range h.nodes {
		other := h.differing(x, id, r.balances)
		mayLag := !r.current || !slices.Contains(set.Live, id)
		if r.balances == nil {
			set.Outdated[id] = nil
		} else if mayLag && len(other) > 0 {
			set.Outdated[id] = other
		}
		for _, item := range r.wrong {
			set.Deviate(id, item, set.BalanceIn(r.balances, item))
		}
		set.Disputed = lists.Merged(set.Disputed, r.wrong)
	}
	set.Down = record.DownBalances(&set.Set, set.Topology, func(node string, item int64) (int64, bool) {
		had := h.nodes[node].balances
		return set.BalanceIn(had, item), had != nil && !h.moved[item]
	})
}

// differing returns the balances of a node that are not those of its cluster.
func (h *History) differing(x *indexed.Index, id string, listed map[int64]int64) map[int64]int64 {
	other := maps.Clone(h.balances)
	for item, right := range other {
		home, _ := x.OwnerAtEnd(item)
		other[item] = x.Set.BalanceIn(listed, item)
		if home != x.ClusterOfNode[id] || other[item] == right {
			delete(other, item)
		}
	}
	return other
}
