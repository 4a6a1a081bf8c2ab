package runner

import (
	"context"
	"maps"
	"slices"

	pb "paxbank/proto/paxbank/v1"

	"paxbank/client/record"
)

// With KeepState a set continues with the balances that were collected after the previous
// set. These may have changed since: a transfer with an unknown outcome may have taken effect
// later, and a prepared transfer may have been undone.

// uncertainItems returns the items whose balance may still change after the end of the set,
// without a further command.
func (s *setRun) uncertainItems() map[int64]bool {
	items := map[int64]bool{}
	for i := range s.open {
		for _, item := range s.open[i].was.Command.Items() {
			items[item] = true
		}
	}
	if slices.ContainsFunc(s.res.Nodes, func(n record.Node) bool { return n.Prepared > 0 || n.Decided > 0 }) {
		maps.Copy(items, s.uncertain) // the transaction may belong to an earlier set
		for i := range s.res.Calls {
			if c := &s.res.Calls[i]; c.Kind == "cross" {
				items[c.Command.From], items[c.Command.To] = true, true
			}
		}
	}
	return items
}

// outdated returns the nodes that are not live, or have just come back, and have other balances than
// the set starts with.
func (s *setRun) outdated() map[string]map[int64]int64 {
	nodes := map[string]map[int64]int64{}
	for id, balances := range s.differing {
		if _, back := s.back[id]; back || !slices.Contains(s.res.Live, id) {
			nodes[id] = balances
		}
	}
	return nodes
}

// noteDeviations records the wrong balances that replicas begin the set with, other than by lagging.
func (s *setRun) noteDeviations() {
	for id, balances := range s.differing {
		if _, lags := s.res.Outdated[id]; lags {
			continue
		}
		for _, item := range s.res.Disputed {
			if balance, wrong := balances[item]; wrong {
				s.res.Deviate(id, item, balance)
			}
		}
	}
}

// collected returns the balance that a node had after the previous set, unless it may have changed since.
func (s *setRun) collected(node string, item int64) (balance int64, known bool) {
	own, differs := s.differing[node]
	if differs && own == nil || s.uncertain[item] || s.res.StartOwners[item] != "" {
		return 0, false
	}
	if balance, listed := own[item]; listed {
		return balance, true
	}
	return s.res.BalanceIn(s.balances, item), true
}

// takeOverState prepares a set that continues with the state of the previous one. It resolves the
// open outcomes where possible, reads the uncertain balances again from idle replicas, and
// records the calls whose outcome is still unknown in the set's result.
func (s *setRun) takeOverState(ctx context.Context) {
	s.awaitIdle(ctx, stallBetween)
	before := len(s.open)
	s.resolveOpen(ctx)
	if len(s.open) < before {
		s.awaitIdle(ctx, stallBetween)
	}
	s.updateBalances(ctx)
	for i := range s.open {
		s.open[i].carried = len(s.res.Carried)
		s.res.Carried = append(s.res.Carried, s.open[i].was)
	}
}

// updateBalances updates the uncertain start balances of the set, in clusters with a quorum.
func (s *setRun) updateBalances(ctx context.Context) {
	byCluster := map[int][]int64{}
	for _, item := range slices.Sorted(maps.Keys(s.uncertain)) {
		if c, ok := s.clusterOf(item); ok && s.quorumResponding(c) {
			byCluster[c] = append(byCluster[c], item)
		}
	}
	if len(byCluster) == 0 {
		return
	}
	start := maps.Clone(s.res.StartBalances)
	for _, c := range slices.Sorted(maps.Keys(byCluster)) {
		ids := s.responding(c)
		best := -1
		replies := s.statuses(ctx, ids)
		for i, st := range replies {
			if st != nil && (best < 0 || st.GetAppliedIndex() > replies[best].GetAppliedIndex()) {
				best = i
			}
		}
		if best < 0 {
			continue
		}
		askCtx, cancel := context.WithTimeout(ctx, statusTimeout)
		reply, err := s.opt.Nodes.Inspect(ids[best]).Balance(askCtx, &pb.BalanceRequest{Items: byCluster[c]})
		cancel()
		if err != nil {
			s.problem(record.Problem{Kind: record.NoState, Clusters: []string{s.topology.Clusters[c].ID}}, "the balances after the previous set could not be updated from node %s: Balance: %v", ids[best], readable(err))
			continue
		}
		for _, b := range reply.GetItems() {
			item, now := b.GetItem(), b.GetBalance()
			was := s.res.BalanceIn(start, item)
			if start[item] = now; now != was {
				s.note(s.res.Set.Line, "item %s starts at %d, not %d: a transfer of an earlier set took effect or was undone after its end", s.topology.ItemName(item), now, was)
			}
		}
	}
	s.res.StartBalances = start
}
