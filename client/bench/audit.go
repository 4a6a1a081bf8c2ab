package bench

import (
	"context"
	"fmt"
	"slices"

	"paxbank/client/internal/nodes/control"
	"paxbank/client/rpc"
	pb "paxbank/proto/paxbank/v1"
)

// audit contains the checks of the nodes' state after a run. A check is nil when it could
// not be determined.
type audit struct {
	cutOff []string // nodes that the load could not reach

	money    *bool // the balances add up to the initial total
	replicas *bool // live replicas of a cluster are equal
	balances *bool // every balance matches the committed transfers
	commits  *bool // the nodes applied an entry for every committed transfer
	problems []string
}

func (a *audit) note(answer **bool, ok bool, format string, args ...any) {
	if *answer == nil {
		*answer = new(true)
	}
	if !ok {
		**answer = false
		a.problems = append(a.problems, fmt.Sprintf(format, args...))
	}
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

// audit waits until the nodes are idle and checks their state. before has the applied
// indices at the start of the load.
func (e *engine) audit(ctx context.Context, before map[string]uint64, commits []int64) *audit {
	a := &audit{}
	e.reads.report(a)
	if n := e.resolver.left(); n > 0 {
		a.problems = append(a.problems, fmt.Sprintf("the outcome of %d transfers is unknown, so the balances cannot be checked", n))
	}
	if err := e.bank.awaitIdle(ctx); err != nil {
		a.problems = append(a.problems, err.Error())
		return a
	}
	var total, applied int64
	complete := true
	for c := range e.bank.clusters {
		live := e.bank.liveIn(c)
		if !e.bank.quorum(c) {
			a.problems = append(a.problems, fmt.Sprintf("cluster %s has no majority, so its balances are unknown", e.bank.topology.Clusters[c].ID))
			complete = false
			continue
		}
		sum, ok := e.auditCluster(ctx, a, c, live)
		total += sum
		complete = complete && ok
		for _, p := range live {
			st, err := e.bank.status(ctx, p)
			if err != nil {
				a.problems = append(a.problems, fmt.Sprintf("node %s: Status: %v", p.id, err))
				continue
			}
			if st.GetAppliedIndex() == 0 && commits[c] > 0 {
				a.problems = append(a.problems, fmt.Sprintf("node %s does not report how many entries it applied (Status.applied_index)", p.id))
				continue
			}
			got := int64(st.GetAppliedIndex() - before[p.id])
			if e.places != nil {
				applied += got / int64(len(live)) // which cluster took part changes when items move
				continue
			}
			a.note(&a.commits, got >= commits[c], "node %s applied %d log entries, but its cluster took part in %d committed transfers", p.id, got, commits[c])
		}
	}
	if e.places != nil {
		var want int64
		for _, n := range commits {
			want += n
		}
		a.note(&a.commits, applied >= want, "the clusters applied %d log entries, but %d transfers were committed", applied, want)
	}
	if want := e.bank.topology.Total(); complete {
		a.note(&a.money, total == want, "the balances add up to %d, expected %d", total, want)
	}
	return a
}

// auditCluster compares the replicas of a cluster with each other and with the committed
// transfers, and returns the sum of its balances.
func (e *engine) auditCluster(ctx context.Context, a *audit, cluster int, live []*peer) (sum int64, ok bool) {
	exact := e.resolver.left() == 0
	var first map[int64]int64
	for i, p := range live {
		got, err := database(ctx, p)
		if err != nil {
			a.problems = append(a.problems, fmt.Sprintf("node %s: Database: %v", p.id, err))
			return 0, false
		}
		if i > 0 {
			item, same := e.firstDifference(first, got)
			a.note(&a.replicas, same, "item %d is %d on node %s and %d on node %s", item,
				e.balance(first, item), live[0].id, e.balance(got, item), p.id)
			continue
		}
		first = got
		a.note(&a.replicas, true, "")
		wrong := 0
		for ordinal := range e.layout.Total {
			item, home := e.layout.At(ordinal)
			if at, _ := e.places.Of(ordinal, home); at != cluster {
				continue
			}
			balance := e.balance(got, item)
			sum += balance
			want := e.bank.topology.Balance(item) + e.delta[ordinal].Load()
			if exact && balance != want {
				if wrong++; wrong == 1 {
					a.note(&a.balances, false, "item %d on node %s has the balance %d, expected %d after the committed transfers", item, p.id, balance, want)
				}
			}
		}
		if exact {
			a.note(&a.balances, true, "")
		}
		if wrong > 1 {
			a.problems = append(a.problems, fmt.Sprintf("and %d more items on node %s", wrong-1, p.id))
		}
	}
	return sum, true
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
	ctx, cancel := context.WithTimeout(ctx, control.ResetTimeout)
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
