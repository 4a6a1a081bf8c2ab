package runner

import (
	"context"
	"slices"
	"sync"
	"time"

	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// Limits of the audit.
const (
	// auditItems bounds the number of items of a cluster. Of more items, a regular sample
	// is read.
	auditItems = 200
	// auditTimeout is the deadline of each read. It is longer if the deadline of commands
	// divided by auditDivisor is, as on a slow machine.
	auditTimeout = 2 * time.Second
	auditDivisor = 2.5
	// auditReads is the number of reads in flight, so that a slow bank can answer each in
	// time. No further reads are sent after auditRounds times their deadline.
	auditReads  = 64
	auditRounds = 5
)

// audit reads the items that the set names through the bank, as any client would. The
// balances that nodes report about themselves (collect) are then compared with the answers.
func (s *setRun) audit(ctx context.Context) {
	if ctx.Err() != nil {
		return
	}
	for c, items := range s.namedItems() {
		if !s.quorumResponding(c) {
			continue
		}
		for _, item := range sample(items, auditItems) {
			s.res.Audit = append(s.res.Audit, record.AuditRead{Item: item, ByBank: !s.wantsRoster.Load()})
		}
	}
	slices.SortFunc(s.res.Audit, func(a, b record.AuditRead) int { return int(a.Item - b.Item) })
	bound := max(auditTimeout, time.Duration(float64(s.opt.Deadline)/auditDivisor))
	// Those that are not answered in time are read once more.
	for range 2 {
		s.readItems(ctx, bound)
		if s.anyStalled(ctx) || s.waits().Halted() || s.opt.Hasty {
			break
		}
	}
	until := time.Now().Add(s.limits().Watch())
	for i, a := range s.res.Audit { // they are the only requests after a fault that ends a set
		if a.Outcome != outcome.Value && time.Now().Before(until) {
			s.res.Audit[i].Reply = s.insistOnRead(ctx, a.Item, a.Reply)
		}
	}
	// A bank may write reads to its log, so wait until it is idle again, unless the wait
	// before already timed out.
	if s.waits().AtRest() {
		s.awaitIdle(ctx, 0)
	}
}

// insistOnRead watches a read that is no command of the set, after a try has got no balance. It returns the last answer.
func (s *setRun) insistOnRead(ctx context.Context, item int64, tried outcome.Reply) outcome.Reply {
	read := testset.Command{Kind: testset.Read, Item: item, Text: "a read of item " + s.topology.ItemName(item)}
	c := &record.Call{Command: read, Kind: "read", Reply: tried}
	s.insist(ctx, c, func(deadline time.Duration) bool {
		s.send(ctx, c, deadline)
		return !s.mayRepeat(c)
	})
	return c.Reply
}

// readItems sends the reads of the audit that have no answer yet.
func (s *setRun) readItems(ctx context.Context, bound time.Duration) {
	until := time.Now().Add(auditRounds * bound)
	slots := make(chan struct{}, s.auditWindow())
	var wg sync.WaitGroup
	for i := range s.res.Audit {
		if s.res.Audit[i].Outcome == outcome.Value {
			continue
		}
		slots <- struct{}{}
		if time.Now().After(until) {
			break
		}
		wg.Go(func() {
			defer func() { <-slots }()
			a := &s.res.Audit[i]
			a.Reply = s.session.Read(ctx, a.Item, bound).Reply
		})
	}
	wg.Wait()
	// What was not sent tells nothing.
	s.res.Audit = slices.DeleteFunc(s.res.Audit, func(a record.AuditRead) bool { return a.Outcome == "" })
}

// sample returns at most n of the items, at regular distances.
func sample(items []int64, n int) []int64 {
	if len(items) <= n {
		return items
	}
	sorted := slices.Sorted(slices.Values(items))
	out := make([]int64, n)
	for i := range out {
		out[i] = sorted[i*len(sorted)/n]
	}
	return out
}
