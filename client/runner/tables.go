package runner

import (
	"context"
	"math"
	"slices"

	"paxbank/client/internal/judge/speed"
	"paxbank/client/record"
	pb "paxbank/proto/paxbank/v1"
)

// untilTable returns how many commands can run from a position before a row asks for a table.
func (s *setRun) untilTable(at int) int {
	if next := len(s.res.Tables); s.opt.Render != nil && next < len(s.res.Set.Prints) {
		return s.res.Set.Prints[next].After - at
	}
	return math.MaxInt
}

// printTables renders the tables that the test set asks for before the command at a position.
func (s *setRun) printTables(ctx context.Context, at int) {
	if s.untilTable(at) > 0 {
		return
	}
	known := len(s.res.Problems)
	s.awaitIdle(ctx, stallBetween)
	s.res.Problems = s.res.Problems[:known] // asking for a table excuses nothing
	now := *s.res
	now.Nodes, now.LiveAtEnd, now.Busy, now.Ended = make([]record.Node, len(s.nodes)), nil, speed.Busy(now.Calls), s.now()
	named, views := s.namedItems(), make([][]*pb.NewView, len(s.nodes))
	_ = s.each(ctx, s.nodes, collectTimeout, func(ctx context.Context, i int, id string) error {
		now.Nodes[i] = record.Node{ID: id, Cluster: s.topology.Clusters[s.cluster[id]].ID, Live: s.live[id]}
		views[i], _, _ = s.node(ctx, &now.Nodes[i], named[s.cluster[id]])
		return nil // the table shows which nodes did not answer
	})
	s.grant() // the final state still has its whole allowance
	now.Views, now.NoViews = s.mergeViews(views), !slices.ContainsFunc(views, func(list []*pb.NewView) bool { return list != nil })
	now.LiveAtEnd = slices.DeleteFunc(slices.Clone(s.nodes), func(id string) bool { return !s.live[id] })
	for s.untilTable(at) <= 0 {
		s.res.Tables = append(s.res.Tables, s.opt.Render(&now, now.Set.Prints[len(s.res.Tables)]))
	}
}
