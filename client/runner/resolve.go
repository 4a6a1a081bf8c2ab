package runner

import (
	"cmp"
	"context"
	"time"

	"golang.org/x/sync/errgroup"

	"paxbank/client/internal/nodes/timeouts"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/session"
	"paxbank/client/testset"
)

// resolve determines the outcome of an unknown command and reports whether it succeeded. c is its
// call, or nil.
func (s *setRun) resolve(ctx context.Context, cmd *testset.Command, c *record.Call, o *openCall, timeout time.Duration) bool {
	q := o.request
	if cluster, known := s.topology.Items.Cluster(q.From); known && s.stalled(ctx, cluster) {
		timeout = min(timeout, s.limits().Stalled())
	}
	began := time.Now()
	r := cmp.Or(o.client, s.session).Resolve(ctx, q, timeout)
	if r.Outcome == outcome.Unknown {
		if time.Since(began) >= timeouts.Resolve*9/10 { // not a node that declines to tell
			s.happened(timeouts.Unresolved)
		}
		return false
	}
	if r.Outcome == outcome.Committed && cmd.Kind == testset.Move {
		s.arrived(cmd.Item, cmd.Cluster)
	}
	if c != nil {
		c.Asked = cmp.Or(c.Asked, c.Node)
		c.Outcome, c.Resolved, c.ResolvedAt, c.Node = r.Outcome, true, s.now(), r.Node
		c.Message += "; resolved later"
	}
	return true
}

// askAgain is resolve for a bank whose Resolve does not tell: it sends a transfer again under the same name.
func (s *setRun) askAgain(ctx context.Context, c *record.Call, o *openCall, deadline time.Duration) bool {
	if cluster, _ := s.clusterOf(o.request.From); cluster != o.cluster { // only the one that was asked knows the name
		return false
	}
	if c.Command.Kind == testset.Move { // a second move to the same cluster does no harm
		again := *c
		if s.send(ctx, &again, deadline); again.Outcome == outcome.Committed {
			*c = again
		}
		return c.Outcome == outcome.Committed
	}
	answer := s.resendOpen(ctx, c, o, deadline)
	return s.isFinal(&answer)
}

// resendOpen sends a transfer again under the same name. If the answer is final, it becomes the outcome of the call.
func (s *setRun) resendOpen(ctx context.Context, c *record.Call, o *openCall, deadline time.Duration) session.Result {
	r := s.session.Resend(ctx, o.request, s.knowsName(c), c.Command.To, c.Command.Amount, deadline)
	if s.isFinal(&r) {
		r.Attempts += c.Attempts
		c.Reply, c.Errored, c.End = r.Reply, false, s.now()
		c.Index, c.PeerIndex = r.Indexes()
	}
	return r
}

// callOf returns the record of an open call, or nil if the set has none.
func (s *setRun) callOf(o *openCall) *record.Call {
	switch {
	case o.call >= 0:
		return &s.res.Calls[o.call]
	case o.carried >= 0:
		return &s.res.Carried[o.carried]
	}
	return nil
}

// resolveOpen resolves the outcomes that are still unknown, in clusters with a quorum.
func (s *setRun) resolveOpen(ctx context.Context) {
	if ctx.Err() != nil || len(s.open) == 0 {
		return
	}
	timeout := s.limits().ResolveOpen(len(s.res.Problems) > 0)
	resolved := make([]bool, len(s.open))
	var calls errgroup.Group
	calls.SetLimit(s.opt.Outstanding)
	for i := range s.open {
		o := &s.open[i]
		if !s.quorum(o.cluster) {
			continue
		}
		calls.Go(func() error {
			resolved[i] = s.resolve(ctx, &o.was.Command, s.callOf(o), o, timeout)
			return nil
		})
	}
	_ = calls.Wait() // none fails
	var rest []openCall
	for i, o := range s.open {
		if !resolved[i] {
			rest = append(rest, o)
		}
	}
	s.open = rest
}
