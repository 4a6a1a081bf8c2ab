package onconsole

import (
	"slices"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/witness"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// MayStillPass reports whether transfers and messages that are under way could still make a console's set right:
// each balance is one that its item can have on the way, and no read has returned a wrong value for good.
func MayStillPass(set *record.Set) bool { return onTheWay(set, (*Evidence).underWay) }

// onTheWay reports whether a test holds for the balances of a set under some hypothesis, and no read is wrong.
func onTheWay(set *record.Set, holds func(*Evidence, *Hypothesis) bool) bool {
	set = indexed.WithoutEarlierErrors(set, nil)
	if readsRefuted(set) {
		return false
	}
	if anyHypothesis(set, holds) {
		return true
	}
	return set.Semantics == record.SemanticsCourse && leaderFailures(set) > 0 && anyHypothesis(withLeadersBack(set), holds)
}

// readsRefuted reports whether every read has its value, and no execution explains these values, whatever the
// balances and the outcomes of transfers will be. A read without a value may get a line that belongs to another one.
func readsRefuted(set *record.Set) bool {
	reads := lists.Count(set.Set.Commands, func(c testset.Command) bool { return c.Kind == testset.Read })
	values := slices.DeleteFunc(slices.Clone(set.Console.Answers), func(a record.Answer) bool { return a.Outcome != outcome.Value })
	if reads == 0 || len(values) < reads {
		return false
	}
	only, console := *set, *set.Console
	only.Console, console.Answers, console.Balances, console.Unread = &console, values, nil, nil
	p, err := searchPrinted(&only, wholeBudget)
	return err == nil && len(p.Best.Refuted) > 0 && len(p.Best.Unsettled) == 0 && !p.Best.incomplete
}

func anyHypothesis(set *record.Set, holds func(*Evidence, *Hypothesis) bool) bool {
	e, err := Predict(set)
	if err != nil {
		return false
	}
	v, tried := NewEvidence(indexed.New(set), e, &record.Console{Balances: set.Console.Balances, Open: set.Console.Open, Pending: set.Console.Pending}), 0
	for h := range v.Hypotheses {
		if tried++; tried > finding.MaxListed || holds(v, h) {
			return true
		}
	}
	return false
}

// underWay reports whether every balance is one that a right bank can show before it has come to rest.
func (v *Evidence) underWay(h *Hypothesis) bool {
	p := v.Problem(h)
	spans, touching := reachable(p), map[int64][]*witness.Transfer{}
	for i := range p.Transfers {
		t := &p.Transfers[i]
		touching[t.From], touching[t.To] = append(touching[t.From], t), append(touching[t.To], t)
	}
	for _, o := range p.Observations {
		for _, b := range o.Balances {
			// A node that catches up with earlier sets also shows the sums of their transfers.
			node, stale := h.ReplicaOf(&o).ID, v.Set.Console.Stale
			lags := len(stale[node]) > 0 || node == "" && len(stale) > 0
			span, named := spans[b.Item]
			moving := named && o.Until > 0 && span[0] <= b.Value && b.Value <= span[1] &&
				(lags || addsUp(touching[b.Item], b.Item, b.Value-v.StartBalance(b.Item), o.Until))
			catchingUp := lags && v.passed(b.Item, b.Value)
			if !moving && !catchingUp && b.Value != v.StartBalance(b.Item) && !v.MayBeStale(node, b.Item, b.Value) {
				return false
			}
		}
	}
	return true
}

// maxSums bounds the search of addsUp. An item with more possible balances can have nearly any in its span.
const maxSums = 256

// addsUp reports whether some of an item's transfers, each at most once, change it by so much on a node that was
// live until a phase. A later transfer across clusters counts too: a node that has prepared it may yet undo that.
func addsUp(transfers []*witness.Transfer, item, change int64, until int) bool {
	sums := []int64{0}
	for _, t := range transfers {
		side, amount := 1, min(t.Amount, plenty)
		if t.From == item {
			side, amount = 0, -amount
		}
		if t.Known == witness.Omit && !t.Prepares[side] || t.Phase > until && !t.Cross {
			continue
		}
		for _, sum := range sums {
			sums = append(sums, sum+amount)
		}
		slices.Sort(sums)
		if sums = slices.Compact(sums); len(sums) > maxSums {
			return true
		}
	}
	return slices.Contains(sums, change)
}
