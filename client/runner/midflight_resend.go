package runner

import (
	"context"
	"fmt"
	"slices"
	"time"

	"paxbank/client/internal/judge/sentence"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/session"
	"paxbank/client/testset"
)

// resend sends the latest transfer again, under the same name.
func (f *flight) resend(ctx context.Context, step *testset.Step, at []string) (what string, err error) {
	for _, q := range slices.Backward(f.requests) {
		if q.transfer != nil && !q.concluded {
			line := f.res.Calls[q.call].Command.Line
			return fmt.Sprintf("the transfer of line %d is sent again", line), f.sendAgain(ctx, q, step, at)
		}
	}
	return "", missedError("no transfer was sent")
}

// resendAll sends the transfers again whose senders are in the clusters of some nodes. One from before the
// last barrier is sent only if its outcome is final, since that is in the record already.
func (f *flight) resendAll(ctx context.Context, step *testset.Step, at, of []string) (what string, err error) {
	count := 0
	for _, q := range f.requests {
		c := &f.res.Calls[q.call]
		if q.transfer == nil || q.concluded && !q.final && !c.Resolved {
			continue
		}
		home, _ := f.clusterOf(c.Command.From)
		named := slices.ContainsFunc(of, func(id string) bool { return f.cluster[id] == home })
		if !named {
			continue
		}
		if err := f.sendAgain(ctx, q, step, at); err != nil {
			return "", err
		}
		count++
	}
	return fmt.Sprintf("paxbank sends %s again", sentence.Counted(count, "transfer")), nil
}

func (f *flight) sendAgain(ctx context.Context, q *request, step *testset.Step, at []string) error {
	if err := f.checkReceiver(&f.res.Calls[q.call].Command, at); err != nil {
		return err
	}
	f.disturbed = true
	f.noteResent(q)
	sent := f.send(ctx, q, step, at)
	sent.owed = len(f.holds) == 0
	return nil
}

func (f *flight) noteResent(q *request) {
	if !slices.Contains(f.rec.Resent, q.call) {
		f.rec.Resent = append(f.rec.Resent, q.call)
	}
}

// watchResend insists on an answer to a resend that has timed out. A client that lost the first answer depends on it.
func (f *flight) watchResend(ctx context.Context, q *request) {
	ignored := func(s *sending) bool { return s.owed && f.timedOut(s) }
	if !slices.ContainsFunc(q.sends, ignored) || f.wantsRoster.Load() {
		return
	}
	again := f.res.Calls[q.call]
	again.Command.Text += ", sent again,"
	f.insist(ctx, &again, func(deadline time.Duration) bool {
		sent := f.send(ctx, q, &testset.Step{Millis: deadline.Milliseconds()}, nil)
		timedOut := f.timedOut(sent)
		if again.Outcome = sent.Outcome; !wasExecuted(&again) { // an earlier send may have been executed
			again.Outcome = outcome.Unknown
		}
		return !timedOut
	})
}

// timedOut waits for a send, and reports whether it has used up the usual deadline without a result.
func (f *flight) timedOut(s *sending) bool {
	<-s.done
	return (s.Outcome == outcome.Unknown || s.Outcome == outcome.Unavailable) && f.late(s.end-s.start)
}

// isFinal reports whether an answer holds for all sends of a transfer. An adapter's refusal speaks for one node only.
func (s *setRun) isFinal(r *session.Result) bool {
	return r.Outcome == outcome.Committed || r.Outcome == outcome.InsufficientFunds || r.Final && !s.wantsRoster.Load()
}

// checkFinal waits for the sends of a request, and reports those that contradict its recorded outcome.
func (f *flight) checkFinal(q *request) {
	c := &f.res.Calls[q.call]
	for _, s := range q.sends {
		<-s.done
		refused := c.Outcome == outcome.Committed && s.Outcome.WithoutEffect() && f.isFinal(&s.Result)
		executed := c.Outcome != outcome.Committed && s.Outcome == outcome.Committed
		if refused || executed {
			f.addViolation(s.Node, "Submit", "result", contradiction(c, s), "all sends of a request have the same final outcome")
		}
	}
	q.sends = nil
}

// contradiction sets the answer to a send against the recorded one, and says which came first.
func contradiction(c *record.Call, s *sending) string {
	order := "after"
	if s.end < max(c.End, c.ResolvedAt) {
		order = "before"
	}
	return fmt.Sprintf("%s for line %d, %s %s answered it with %s", s.Outcome, c.Command.Line, order, c.Node, c.Outcome)
}
