package runner

import (
	"context"
	"slices"
	"time"

	"paxbank/client/internal/nodes/progress"

	"google.golang.org/grpc/codes"

	"paxbank/client/outcome"
	"paxbank/client/record"
	pb "paxbank/proto/paxbank/v1"
)

// settle resolves what is unknown at the end of a set, and waits until the nodes are idle.
func (s *setRun) settle(ctx context.Context) {
	hurried := s.limits().Lost()
	s.resolveOpen(ctx)
	s.awaitIdle(ctx, stallAtEnd)
	if hurried && !s.limits().Lost() { // the nodes have come to rest after all, so they get their full time
		s.settle(ctx)
	}
	s.watchUnsettled(ctx)
}

// watchSilent watches a node that does not even answer Status, as in a deadlock. paxbank itself and the other clusters
// show that the machine runs. That says nothing about a node that paxbank has not started here.
func (s *setRun) watchSilent(ctx context.Context) {
	_, startedHere := s.opt.Processes.(errorLogs)
	if len(s.res.Problems) == 0 || !startedHere || s.recordedStuck() || !s.patient() || !s.demandsProgress() {
		return
	}
	running := s.nodesWhere(func(id string) bool {
		notExecuted := func(p record.Problem) bool { return p.Kind == record.NotExecuted && slices.Contains(p.Nodes, id) }
		return !s.ended[id] && (s.live[id] || slices.ContainsFunc(s.res.Problems, notExecuted))
	})
	at := slices.Index(s.statuses(ctx, running), nil)
	if at < 0 {
		return
	}
	id := running[at]
	answering := s.clustersWhere(func(c int) bool { return !slices.Contains(s.statuses(ctx, s.liveIn(c)), nil) })
	w := s.watchProgress(ctx, answering, statusOf+id, func(deadline time.Duration) bool {
		ctx, cancel := context.WithTimeout(ctx, deadline)
		defer cancel()
		_, err := s.opt.Nodes.Control(id).Status(ctx, &pb.StatusRequest{}, waitForReady)
		return !failedWith(err, codes.DeadlineExceeded)
	})
	if s.recordExits(); w.Answer == progress.Stuck && !s.ended[id] {
		p := record.Problem{Kind: record.NoAnswer, Reason: outcome.NoStatus, Nodes: []string{id}, Watched: record.Duration(w.Prompt)}
		p.Logged = s.firstLogged(p.Nodes)
		s.problem(p, "the process of %s was running, but gave no status in a further %.0f s", id, w.Stall.Seconds())
	}
}
