package runner

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"paxbank/client/record"
	"paxbank/client/testset"
	pb "paxbank/proto/paxbank/v1"
)

const (
	// planTimeout bounds the calls of Plan for one PrintReshard.
	planTimeout = 20 * time.Second
	// movesAtOnce is the number of items that PrintReshard moves at the same time.
	movesAtOnce = 64
)

// place is where an item is that has moved, and its version there.
type place struct {
	cluster int
	version uint32
}

// whereabouts has the places of the items that have moved since the last reset, as their moves
// came out.
type whereabouts struct {
	mu     sync.RWMutex
	places map[int64]place
}

// clusterOf returns the cluster that has an item now.
func (r *Runner) clusterOf(item int64) (cluster int, ok bool) {
	r.moved.mu.RLock()
	defer r.moved.mu.RUnlock()
	if p, moved := r.moved.places[item]; moved {
		return p.cluster, true
	}
	return r.topology.Items.Cluster(item)
}

// arrived records that a move is committed.
func (r *Runner) arrived(item int64, cluster string) {
	from, ok := r.clusterOf(item)
	to := r.topology.ClusterIndex(cluster)
	if !ok || to < 0 || from == to {
		return
	}
	r.moved.mu.Lock()
	defer r.moved.mu.Unlock()
	if r.moved.places == nil {
		r.moved.places = map[int64]place{}
	}
	r.moved.places[item] = place{to, max(r.moved.places[item].version, 1) + 1}
}

// elsewhere returns the items that are not in their first cluster, with the id of the cluster
// that has them.
func (r *Runner) elsewhere() map[int64]string {
	r.moved.mu.RLock()
	defer r.moved.mu.RUnlock()
	var out map[int64]string
	for item, p := range r.moved.places {
		if home, _ := r.topology.Items.Cluster(item); home != p.cluster {
			if out == nil {
				out = map[int64]string{}
			}
			out[item] = r.topology.Clusters[p.cluster].ID
		}
	}
	return out
}

// clustersOf returns the clusters that a command needs, without duplicates. ok is false if it
// names an item or a cluster that does not exist.
func (r *Runner) clustersOf(c *testset.Command) (clusters []int, ok bool) {
	add := func(cluster int, known bool) {
		ok = ok && known && cluster >= 0
		if !slices.Contains(clusters, cluster) {
			clusters = append(clusters, cluster)
		}
	}
	ok = true
	for _, item := range c.Items() {
		add(r.clusterOf(item))
	}
	if c.Kind == testset.Move {
		add(r.topology.ClusterIndex(c.Cluster), true)
	}
	return clusters, ok
}

// remember adds the valid transfers of commands that have run to the history of the next
// PrintReshard.
func (r *Runner) remember(commands []testset.Command) {
	r.history = record.History(r.topology, commands, len(commands), r.history)
}

// reshard executes PrintReshard: a node plans which items move, and then they do.
func (s *setRun) reshard(ctx context.Context, c testset.Command, at int) {
	commands := s.res.Set.Commands
	r := record.Reshard{}
	if !slices.ContainsFunc(commands[:at], func(c testset.Command) bool { return c.Kind == testset.Reshard }) {
		r.Earlier = s.history
	}
	s.opt.Progress(fmt.Sprintf("set %d: waiting for a plan", s.res.Set.Number))
	if err := s.plan(ctx, &r, record.History(s.topology, commands, at, r.Earlier)); err != nil {
		r.Failed, r.Message = true, clipText(err.Error())
		s.res.Reshards = append(s.res.Reshards, r)
		s.executed(c, nil, r.Message)
		return
	}
	seen := map[int64]bool{}
	for _, m := range r.Planned {
		from, ok := s.clusterOf(m.Item)
		if to := s.topology.ClusterIndex(m.To); !ok || to < 0 || to == from || seen[m.Item] {
			continue // package check says what is wrong with it
		}
		seen[m.Item] = true
		r.Moves = append(r.Moves, record.Call{Kind: "move", Command: testset.Command{
			Line: c.Line, Column: c.Column, Kind: testset.Move, Item: m.Item, Cluster: m.To, Text: testset.MoveText(s.topology.ItemName(m.Item), m.To)}})
	}
	s.opt.Progress(fmt.Sprintf("set %d: moving %d items", s.res.Set.Number, len(r.Moves)))
	s.move(ctx, r.Moves)
	s.res.Reshards = append(s.res.Reshards, r)
	s.executed(c, nil, fmt.Sprintf("%d of %d planned items moved", r.Moved(), len(r.Planned)))
}

// plan asks the live nodes, one after the other, which items should move.
func (s *setRun) plan(ctx context.Context, r *record.Reshard, history []record.Transferred) error {
	q := &pb.PlanRequest{Epoch: s.epoch, Topology: s.hash}
	for _, t := range history {
		q.Transfers = append(q.Transfers, &pb.Transfer{From: t[0], To: t[1], Amount: t[2]})
	}
	s.moved.mu.RLock()
	for _, item := range slices.Sorted(maps.Keys(s.moved.places)) {
		p := s.moved.places[item]
		q.Owners = append(q.Owners, &pb.ItemOwner{Item: item, Cluster: s.topology.Clusters[p.cluster].ID, ItemVersion: p.version})
	}
	s.moved.mu.RUnlock()
	ctx, cancel := context.WithTimeout(ctx, planTimeout)
	defer cancel()
	var without []string
	var last error
	for _, id := range s.nodes {
		if !s.live[id] || s.ended[id] || !s.waits().AwaitsNode(id) {
			continue
		}
		reply, err := s.opt.Nodes.Shards(id).Plan(ctx, q)
		switch {
		case status.Code(err) == codes.Unimplemented:
			without = append(without, id)
			continue
		case err != nil:
			last = fmt.Errorf("node %s: Plan: %w", id, readable(err))
			continue
		case reply.GetResult() != pb.Result_RESULT_COMMITTED:
			r.Refused = true
			last = fmt.Errorf("node %s: Plan: %s (%s)", id, reply.GetResult(), clipText(reply.GetMessage()))
			continue
		}
		r.Refused, r.Node, r.Message = false, id, clipText(reply.GetMessage())
		for _, m := range reply.GetMoves() {
			r.Planned = append(r.Planned, record.PlannedMove{Item: m.GetItem(), From: clipWord(m.GetFrom()), To: clipWord(m.GetTo())})
		}
		return nil
	}
	switch {
	case last != nil:
		return last
	case len(without) > 0:
		r.Refused = true
		return fmt.Errorf("not offered: Shards.Plan is not implemented by %s", strings.Join(without, " "))
	}
	return errors.New("no live node can plan")
}

// move makes the calls of a plan.
func (s *setRun) move(ctx context.Context, calls []record.Call) {
	open := make([]*openCall, len(calls))
	var movers errgroup.Group
	movers.SetLimit(movesAtOnce)
	for i := range calls {
		movers.Go(func() error {
			open[i] = s.call(ctx, &calls[i])
			return nil
		})
	}
	_ = movers.Wait() // none fails
	for i, o := range open {
		if c := &calls[i].Command; o != nil {
			s.open = append(s.open, openCall{request: o.request, cluster: o.cluster, call: -1, carried: -1, was: calls[i]})
			s.problem(record.Problem{Kind: record.NotExecuted, Clusters: s.clusterIDs(o.cluster)},
				"line %d: PrintReshard: it is not known whether item %s has moved to %s", c.Line, s.topology.ItemName(c.Item), c.Cluster)
		}
	}
}
