package bench

import (
	"context"
	"fmt"
	"slices"

	"paxbank/client/nodes/readiness"
	"paxbank/client/nodes/rpc"
	pb "paxbank/proto/paxbank/v1"
)

// audit contains the checks of the nodes' state after a run. A check is nil when it could
// not be determined.
type audit struct {
	cutOff   []string // nodes that the load could not reach
	ownFault remark   // says how paxbank has spoiled the run, or is empty
	// Why no check could be made.
	hasAbsentNodes, neverIdle bool

	money    *bool // the balances add up to the initial total
	replicas *bool // live replicas of a cluster are equal
	balances *bool // every balance matches the committed transfers
	commits  *bool // the nodes applied an entry for every committed transfer
	problems []string
}

// note returns what a check says after one more finding: it passes while all its findings are ok. A finding that is
// not ok becomes a problem.
func (a *audit) note(soFar *bool, ok bool, format string, args ...any) *bool {
	if !ok {
		a.problem(format, args...)
	}
	return new(ok && (soFar == nil || *soFar))
}

func (a *audit) problem(format string, args ...any) {
	a.problems = append(a.problems, fmt.Sprintf(format, args...))
}

// passed reports whether all checks could be determined and passed.
func (a *audit) passed() bool {
	return !slices.Contains(a.answers(), nil) && !a.failed() && len(a.problems) == 0
}

// failed reports whether a check failed.
func (a *audit) failed() bool {
	return slices.ContainsFunc(a.answers(), func(v *bool) bool { return v != nil && !*v })
}

func (a *audit) answers() []*bool { return []*bool{a.money, a.replicas, a.balances, a.commits} }

// applied returns the applied index of every live node.
func (b *bank) applied(ctx context.Context) (map[string]uint64, error) {
	applied := map[string]uint64{}
	for c := range b.clusters {
		for _, p := range b.liveIn(c) {
			st, err := b.status(ctx, p)
			if err != nil {
				return nil, fmt.Errorf("node %s: Status: %w", p.id, err)
			}
			applied[p.id] = st.GetAppliedIndex()
		}
	}
	return applied, nil
}

// audit waits until the nodes are idle and checks their state. before has the applied indices at the start of the
// load, and commits the committed transfers of each cluster.
func (e *engine) audit(ctx context.Context, before map[string]uint64, commits []int64) *audit {
	a := &audit{}
	e.reads.report(a)
	if n := e.resolver.left(); n > 0 {
		a.problem("the outcome of %d transfers is unknown, so the balances cannot be checked", n)
	}
	if absent := e.bank.absentNodes(ctx); absent != nil {
		a.problems, a.hasAbsentNodes = append(absent, a.problems...), true
		return a
	}
	if err := e.bank.awaitIdle(ctx); err != nil {
		a.problem("%v", err)
		a.neverIdle = true
		return a
	}

	// While items move, it is not known which cluster took part in a transfer, so only the whole bank's entries count.
	itemsMove := e.places != nil
	var money, entries, transfers int64
	allSummed := true
	for c := range e.bank.clusters {
		transfers += commits[c]
		if !e.bank.quorum(c) {
			a.problem("cluster %s has no majority, so its balances are unknown", e.bank.topology.Clusters[c].ID)
			allSummed = false
			continue
		}

		live := e.bank.liveIn(c)
		sum, ok := e.auditCluster(ctx, a, c, live)
		money, allSummed = money+sum, allSummed && ok

		for _, p := range live {
			applied, known := e.appliedSince(ctx, a, p, before[p.id], commits[c])
			if itemsMove {
				entries += applied / int64(len(live)) // each replica applies the same entries, so this adds up to their mean
			} else if known {
				a.commits = a.note(a.commits, applied >= commits[c],
					"node %s applied %d log entries, but its cluster took part in %d committed transfers", p.id, applied, commits[c])
			}
		}
	}

	if itemsMove {
		a.commits = a.note(a.commits, entries >= transfers, "the clusters applied %d log entries, but %d transfers were committed", entries, transfers)
	}
	if want := e.bank.topology.Total(); allSummed {
		a.money = a.note(a.money, money == want, "the balances add up to %d, expected %d", money, want)
	}
	return a
}

// appliedSince returns how many log entries a node has applied since an index. commits are those of its cluster.
func (e *engine) appliedSince(ctx context.Context, a *audit, p *peer, index uint64, commits int64) (entries int64, known bool) {
	st, err := e.bank.status(ctx, p)
	switch {
	case err != nil:
		a.problem("node %s: Status: %v", p.id, err)
		return 0, false
	case st.GetAppliedIndex() == 0 && commits > 0:
		a.problem("node %s does not report how many entries it applied (Status.applied_index)", p.id)
		return 0, false
	}
	return int64(st.GetAppliedIndex() - index), true
}

// auditCluster checks the balances of a cluster's first live node, and that the others have the same. It returns the
// sum of these balances. REQUIRES: a node is live.
func (e *engine) auditCluster(ctx context.Context, a *audit, cluster int, live []*peer) (sum int64, ok bool) {
	first, err := database(ctx, live[0])
	if err != nil {
		a.problem("node %s: Database: %v", live[0].id, err)
		return 0, false
	}
	sum = e.auditBalances(a, cluster, live[0].id, first)

	a.replicas = a.note(a.replicas, true, "") // a single replica agrees with itself
	for _, p := range live[1:] {
		other, err := database(ctx, p)
		if err != nil {
			a.problem("node %s: Database: %v", p.id, err)
			return 0, false
		}
		item, same := e.firstDifference(first, other)
		a.replicas = a.note(a.replicas, same, "item %d is %d on node %s and %d on node %s",
			item, e.balance(first, item), live[0].id, e.balance(other, item), p.id)
	}
	return sum, true
}

// auditBalances compares the balances of a node with the committed transfers, and returns their sum.
func (e *engine) auditBalances(a *audit, cluster int, node string, modified map[int64]int64) (sum int64) {
	wrong, firstWrong := 0, ""
	for ordinal := range e.layout.Total {
		item, home := e.layout.At(ordinal)
		if at, _ := e.places.Of(ordinal, home); at != cluster {
			continue
		}

		balance := e.balance(modified, item)
		sum += balance
		if want := e.bank.topology.Balance(item) + e.delta[ordinal].Load(); balance != want {
			if wrong++; wrong == 1 {
				firstWrong = fmt.Sprintf("item %d on node %s has the balance %d, expected %d after the committed transfers", item, node, balance, want)
			}
		}
	}

	if allOutcomesKnown := e.resolver.left() == 0; allOutcomesKnown {
		a.balances = a.note(a.balances, wrong == 0, "%s", firstWrong)
		if wrong > 1 {
			a.problem("and %d more items on node %s", wrong-1, node)
		}
	}
	return sum
}

// balance returns the balance of an item on a node with these modified items.
func (e *engine) balance(modified map[int64]int64, item int64) int64 {
	if v, ok := modified[item]; ok {
		return v
	}
	return e.bank.topology.Balance(item)
}

// firstDifference returns the first item whose balance differs between two replicas.
func (e *engine) firstDifference(a, b map[int64]int64) (item int64, same bool) {
	same = true
	for _, m := range []map[int64]int64{a, b} {
		for i := range m {
			if e.balance(a, i) != e.balance(b, i) && (same || i < item) {
				item, same = i, false
			}
		}
	}
	return item, same
}

// database returns the modified items of a node.
func database(ctx context.Context, p *peer) (map[int64]int64, error) {
	ctx, cancel := context.WithTimeout(ctx, readiness.ResetTimeout)
	defer cancel()
	items := map[int64]int64{}
	stream, err := pb.NewInspectClient(p.connection()).Database(ctx, &pb.DatabaseRequest{})
	err = rpc.Drain(stream, err, func(r *pb.DatabaseReply) {
		for _, it := range r.GetItems() {
			items[it.GetItem()] = it.GetBalance()
		}
	})
	return items, err
}
