package replicas

import (
	"maps"
	"slices"

	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/states"
	"paxbank/client/record"
)

// past has the earlier sets of a run, in which the state of a node that lags is looked for.
type past struct {
	stages []stage
	// moved are the items that have ever changed their cluster.
	moved map[int64]bool
	// unexplained are the clusters that have had states which their transfers do not give.
	unexplained []int
}

// stage is an earlier set.
type stage struct {
	transfers []states.Transfer
	// gained has what items had more at the start of the next set than at its own.
	gained map[int64]int64
}

func (h *past) openStage(p *Progression) {
	maps.Copy(p.moved, h.moved)
	h.stages, h.moved = append(h.stages, stage{p.Transfers, map[int64]int64{}}), p.moved
}

func (h *past) closeStage(set, next *record.Set) {
	for item, balance := range next.StartBalances {
		if gain := balance - set.StartBalance(item); gain != 0 {
			h.stages[len(h.stages)-1].gained[item] = gain
		}
	}
}

// recall fills in Former. Whether a node may lag that far is for the judge to say.
func (h *History) recall(set *record.Set) {
	set.Former = map[string]map[int64]int64{}
	p, withMoves := Follow(indexed.New(set)), Follow(indexed.New(set))
	maps.Copy(withMoves.moved, h.moved)
	lagging := Standing{Bounded: p.FaultsExecuted(), Undecided: anyTransfer}
	for _, id := range p.x.NodesWhere((*record.Node).Complete) {
		n := p.x.Node(id)
		shown := p.Show(n, lagging)
		balances := p.differences(shown)
		unchanged := h.nodes[id].balances != nil && equals(set, shown, h.nodes[id].balances)
		verdict := states.Possible
		switch {
		case len(balances) == 0, !unchanged && p.Possible(shown):
			continue
		case !unchanged:
			verdict = h.search(withMoves, n, withMoves.Show(n, lagging))
		}
		if verdict == states.Possible {
			set.Former[id] = balances
		} else if verdict == states.TooMany || slices.Contains(h.unexplained, p.x.ClusterOfNode[id]) {
			set.Former[id] = nil
		}
	}
}

// equals reports whether the parts of a node have the listed balances, and otherwise the initial ones.
func equals(set *record.Set, shown Shown, listed map[int64]int64) bool {
	for _, part := range shown.Parts {
		for item, change := range part.Changes {
			if set.StartBalance(item)+change != set.BalanceIn(listed, item) {
				return false
			}
		}
	}
	return true
}

// search says whether the cluster of a node has had its balances.
func (h *History) search(p *Progression, n *record.Node, shown Shown) states.Verdict {
	earliest := h.nodes[n.ID].earliest
	if h.nodes[n.ID].rebuilds(p, n.ID) {
		earliest = 0
	}
	if earliest == 0 && equals(p.x.Set, shown, nil) { // the usual case, which would be found last
		return states.Possible
	}
	worst := states.Possible
	for _, part := range shown.Parts {
		if p.Possible(Shown{Parts: []states.Node{part}}) {
			continue
		}
		verdict := during(h.stages[earliest:], part)
		if verdict == states.Impossible {
			return verdict
		}
		worst = max(worst, verdict)
	}
	return worst
}

// during says whether one of the latest stages passes through a state. Its changes count from the end of the last.
func during(stages []stage, part states.Node) states.Verdict {
	verdict := states.Impossible
	part.Changes, part.Repeated = maps.Clone(part.Changes), anyTransfer
	for _, s := range slices.Backward(stages) {
		for item := range part.Changes {
			part.Changes[item] += s.gained[item]
		}
		part.Until = len(s.transfers)
		found := states.Decide(s.transfers, []states.Node{part})
		if found == states.Possible {
			return found
		}
		verdict = max(verdict, found)
	}
	return verdict
}
