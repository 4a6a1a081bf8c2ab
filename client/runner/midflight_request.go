package runner

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/session"
	"paxbank/client/testset"
)

// request is a transfer or read of a flight, with all its sends.
type request struct {
	call      int // position in Calls
	client    *session.Session
	transfer  *session.Repeatable // nil for a read
	sends     []*sending          // since the last barrier
	concluded bool                // its outcome is in the record
	final     bool                // that outcome holds for later sends
	// unjudged: a read that an adapter answers during a fault. It takes the balance that the node has
	// stored, which a correct bank may still undo, so the answer says nothing about the bank.
	unjudged bool
}

// sending is one Start or Resend. Result and end are valid once done is closed.
type sending struct {
	session.Result
	start, deadline, end time.Duration
	done                 chan struct{}
	owed                 bool // a resend while nothing was held
}

// request executes a transfer or a read. It waits for the answer unless the command is a Start.
func (f *flight) request(ctx context.Context, c testset.Command) {
	var at []string
	if c.Step != nil {
		f.disturbed = true
	}
	if c.Step != nil && !f.abandoned {
		var err error
		if at, _, err = f.selected(ctx, &testset.Step{Nodes: c.Step.Nodes}); err == nil {
			err = f.checkReceiver(&c, at)
		}
		if err != nil && !f.skips(err) {
			f.abandon(c, err)
		}
	}
	q := &request{call: len(f.res.Calls), unjudged: c.Kind != testset.Transfer && f.disturbed && f.wantsRoster.Load()}
	q.client = f.clientOf(c)
	f.requests = append(f.requests, q)
	f.res.Calls = append(f.res.Calls, record.Call{Command: c, Batch: f.batch, Kind: f.kindOf(&c), Start: f.now()})
	due := !f.disturbed && f.allQuorum() && f.cuts.None() && len(f.res.Crashed) == 0 && !f.waits().Halted()
	if due {
		f.rec.Due = append(f.rec.Due, q.call)
	}
	if c.Kind == testset.Transfer {
		q.transfer = q.client.NewTransfer(c.From, c.To, c.Amount)
	}
	if c.Step != nil {
		f.send(ctx, q, c.Step, at)
		return
	}
	f.complete(ctx, q, due)
}

// complete sends a request and waits for its answer. due says that nothing hinders it, so the bank has to execute it.
func (f *flight) complete(ctx context.Context, q *request, due bool) {
	call := &f.res.Calls[q.call]
	took := f.attempt(ctx, q, f.firstDeadline(call))
	again := func(deadline time.Duration) bool { return !f.stillOwed(ctx, call, f.attempt(ctx, q, deadline)) }
	lacksStandIn := f.disturbed && f.wantsRoster.Load() // so the request may be unable to start an election
	if len(f.holds) == 0 && !lacksStandIn && !f.waits().Halted() && f.stillOwed(ctx, call, took) {
		f.insist(ctx, call, again)
	} else if due && f.owes(ctx, call) {
		f.insistAfterRefusal(ctx, call, again)
	}
	if due {
		f.caughtUp(f.res.Calls[q.call:])
	}
}

// firstDeadline is short for a cluster that has just elected no leader, as long as faults excuse any failure. A stuck
// bank would otherwise use up the deadline of every request before it is watched.
func (f *flight) firstDeadline(c *record.Call) time.Duration {
	clusters, _ := f.clustersOf(&c.Command)
	leaderless := slices.ContainsFunc(clusters, func(c int) bool { return slices.Contains(f.unelected, c) })
	if leaderless && f.improvising && len(f.holds) > 0 {
		return min(f.opt.Deadline, stallBetween)
	}
	return f.opt.Deadline
}

// attempt sends a request and waits for its answer. A transfer that certainly had no effect becomes a new request.
func (f *flight) attempt(ctx context.Context, q *request, deadline time.Duration) (took time.Duration) {
	call, began, latest := &f.res.Calls[q.call], f.now(), f.latest
	unknown := func(s *sending) bool { return s.Outcome == outcome.Unknown }
	final := func(s *sending) bool { return f.isFinal(&s.Result) }
	if q.transfer == nil {
		q.sends = nil
	} else if q.sends != nil && !slices.ContainsFunc(q.sends, unknown) || call.Outcome.Refused() && slices.ContainsFunc(q.sends, final) {
		q.transfer.Close()
		q.sends, q.transfer = nil, q.client.NewTransfer(call.Command.From, call.Command.To, call.Command.Amount)
	}
	sent := f.send(ctx, q, &testset.Step{Millis: deadline.Milliseconds()}, []string{f.knowsName(call)})
	<-sent.done
	call.Reply, call.Errored, call.Asked, f.latest = sent.Reply, sent.Errored, sent.Asked, latest
	call.End = sent.end
	return f.now() - began
}

// stillOwed reports whether a request was not executed in time. Under a cut, a right coordinator may also abort at once
// while it looks for the other leader, but only until it has found it.
func (f *flight) stillOwed(ctx context.Context, c *record.Call, took time.Duration) bool {
	// The session gives up on nodes that say that they have no leader after half of the time.
	late := f.late(took) || c.Outcome == outcome.Unavailable && took >= f.opt.Deadline/2
	if late || f.disturbed || f.cuts.None() || c.Kind != "cross" {
		return late && (f.mayRepeat(c) || c.Outcome == outcome.Unknown)
	}
	return f.owes(ctx, c)
}

// checkReceiver reports a node after "at" that does not belong to the cluster of the request.
func (f *flight) checkReceiver(c *testset.Command, at []string) error {
	item := c.Items()[0]
	if cluster, _ := f.clusterOf(item); len(at) > 0 && f.cluster[at[0]] != cluster {
		return fmt.Errorf("%s does not belong to the cluster of item %s", at[0], f.topology.ItemName(item))
	}
	return nil
}

// send sends a request without waiting. step may be nil, and at empty.
func (f *flight) send(ctx context.Context, q *request, step *testset.Step, at []string) *sending {
	c, transfer, node, limit := f.res.Calls[q.call].Command, q.transfer, cmp.Or(at...), f.opt.Deadline
	if step != nil {
		limit = cmp.Or(step.Duration(), limit)
	}
	if len(f.res.Crashed) > 0 {
		limit = min(limit, stallBetween)
	}
	leave := f.awaitRoom(&c)
	s := &sending{start: f.now(), deadline: f.now() + limit, done: make(chan struct{})}
	if q.sends = append(q.sends, s); step != nil {
		f.latest = s
	}
	go func() {
		defer close(s.done)
		defer leave()
		switch {
		case f.waits().Halted():
			s.Outcome, s.Message = outcome.Unavailable, "not sent: the bank is stuck"
		case transfer != nil:
			s.Result = transfer.Send(ctx, node, limit)
		default:
			s.Result = f.session.ReadFrom(ctx, node, c.Item, readLevels[c.Level], limit)
		}
		s.end = f.now()
	}()
	return s
}

// weight orders the outcomes of the sends of one request. A final outcome holds for all of them,
// and the request is without effect only if each of them was.
func weight(o outcome.Outcome) int {
	return slices.Index([]outcome.Outcome{outcome.Unknown, outcome.Invalid, outcome.InsufficientFunds, outcome.Committed}, o)
}

// conclude waits for all sends of a request, and records what they say together.
func (f *flight) conclude(q *request) {
	c, attempts := &f.res.Calls[q.call], 0
	for _, s := range q.sends {
		<-s.done
		attempts += s.Attempts
	}
	best := slices.MaxFunc(q.sends, func(a, b *sending) int {
		return cmp.Or(cmp.Compare(weight(a.Outcome), weight(b.Outcome)), cmp.Compare(b.end, a.end))
	})
	c.Reply, c.End, c.ClientID, c.Timestamp = best.Reply, best.end, best.Client, best.Timestamp
	c.Attempts, c.Errored, c.Asked = attempts, best.Errored, best.Asked
	if first := q.sends[0]; first != best {
		c.Asked = cmp.Or(first.Asked, first.Node, best.Asked)
	}
	if q.unjudged && c.Outcome == outcome.Value {
		c.Message = fmt.Sprintf("not judged: the adapter answered %d from the stored balances during a fault", c.Value)
		c.Outcome, c.Value = outcome.Unavailable, 0
	}
	q.concluded, q.final = true, f.isFinal(&best.Result)
	switch {
	case q.transfer == nil:
	case c.Outcome == outcome.Unknown:
		cluster, _ := f.clusterOf(c.Command.From)
		f.open = append(f.open, openCall{
			client: q.client, request: q.transfer.Request, cluster: cluster, call: q.call, carried: -1, was: *c,
		})
	default:
		q.transfer.Close()
	}
}
