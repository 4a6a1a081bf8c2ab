package runner

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"paxbank/client/internal/nodes/progress"

	"paxbank/client/outcome"
	"paxbank/client/record"
)

// watchUnsettled watches a transfer whose outcome a bank at rest does not tell. A bank need not offer Resolve, so this
// is a lack of progress only if it does settle another request of the same client.
func (s *setRun) watchUnsettled(ctx context.Context) {
	atRest := s.waits().AtRest() && s.allQuorum() && s.cuts.None()
	at := slices.IndexFunc(s.open, func(o openCall) bool { return o.call >= 0 })
	if at < 0 || !atRest || !s.res.Set.Midflight() || !s.patient() || !s.mayWatch() || s.wantsRoster.Load() {
		return
	}
	o := s.open[at]
	call := &s.res.Calls[o.call]
	if !s.settlesUnsent(ctx, &o) {
		return
	}
	settled := false
	what := fmt.Sprintf("the outcome of line %d %s", call.Command.Line, call.Command.Text)
	w := s.watchProgress(ctx, []int{o.cluster}, what, func(deadline time.Duration) bool {
		began := time.Now()
		settled = s.resolve(ctx, &call.Command, call, &o, deadline)
		declined := time.Since(began) < deadline/2 // it may have forgotten the client
		return settled || declined
	})
	if settled {
		s.open = slices.Delete(s.open, at, at+1)
	}
	if w.Answer == progress.Stuck {
		s.recordStuck(record.Problem{Kind: record.NoAnswer}, w, []int{o.cluster}, "Resolve did not tell "+what)
	}
}

// settlesUnsent reports whether the bank resolves a request like an open one that was never sent.
func (s *setRun) settlesUnsent(ctx context.Context, like *openCall) bool {
	client, c := cmp.Or(like.client, s.session), &like.was.Command
	unsent := client.NewTransfer(c.From, c.To, c.Amount)
	defer unsent.Close()
	return client.Resolve(ctx, unsent.Request, stallAtEnd).Outcome == outcome.Aborted
}
