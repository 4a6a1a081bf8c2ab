package runner

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"paxbank/client/internal/nodes/timeouts"

	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/session"
	"paxbank/client/testset"
	pb "paxbank/proto/paxbank/v1"
)

// commands runs the set's commands: the batches and the fault commands between them. After
// an interrupt the remaining transfers and reads are recorded with the outcome unknown.
func (s *setRun) commands(ctx context.Context) {
	if s.res.Set.Midflight() {
		s.midflight(ctx)
		return
	}
	// The reads of a small set stay calls of Read, which every bank must have.
	s.session.StreamReads(len(s.res.Set.Commands) > record.TraceLimit)
	defer s.session.StreamReads(false)
	s.res.Calls = slices.Grow(s.res.Calls, len(s.res.Set.Commands))
	batch := 0
	for commands := s.res.Set.Commands; len(commands) > 0 && !s.cut(); {
		at := len(s.res.Set.Commands) - len(commands)
		s.printTables(ctx, at)
		if commands[0].Marker() {
			if ctx.Err() == nil {
				s.awaitIdle(ctx, stallBetween)
				s.barrier(ctx, at)
			}
			commands = commands[1:]
			continue
		}
		n := slices.IndexFunc(commands, testset.Command.Marker)
		if n < 0 {
			n = len(commands)
		}
		if n = min(n, s.untilTable(at)); at == 0 || s.res.Set.Commands[at-1].Marker() { // a table does not end a batch
			batch++
		}
		s.opt.Progress(fmt.Sprintf("set %d: batch %d, %d commands", s.res.Set.Number, batch, n))
		limited, end := s.whileUsable(ctx)
		s.batch(limited, batch, commands[:n])
		end()
		s.checkSupport(ctx)
		commands = commands[n:]
	}
}

// batch runs commands concurrently, as far as the order allows, and returns when all have
// ended.
func (s *setRun) batch(ctx context.Context, number int, commands []testset.Command) {
	base := len(s.res.Calls)
	for i := range commands {
		s.res.Calls = append(s.res.Calls, record.Call{Command: commands[i], Batch: number, Kind: s.kindOf(&commands[i])})
	}
	calls := s.res.Calls[base:]
	s.uses = sync.OnceValue(func() map[int64]int { return countUses(commands) })
	after, missing := dependencies(s.opt.Order, commands)
	startable := make(chan int32, len(commands)) // sending does not block: each command is sent once
	for i := range missing {
		if missing[i].Load() == 0 {
			startable <- int32(i)
		}
	}
	clock := s.newBatchClock(ctx)
	var left atomic.Int64
	left.Store(int64(len(commands)))
	var mu sync.Mutex // guards s.open
	var wg sync.WaitGroup
	for range min(s.opt.Outstanding, len(commands)) {
		wg.Go(func() {
			for i := range startable {
				if open := clock.call(ctx, &calls[i]); open != nil {
					open.call, open.carried, open.was = base+int(i), -1, calls[i]
					mu.Lock()
					s.open = append(s.open, *open)
					mu.Unlock()
				}
				for _, j := range after[i] {
					if j != 0 && missing[j].Add(-1) == 0 {
						startable <- j
					}
				}
				if left.Add(-1) == 0 {
					close(startable)
				}
			}
		})
	}
	stopReporting := inBackground(ctx, func(ctx context.Context) { s.showBatch(ctx, commands, &left) })
	wg.Wait()
	stopReporting()
	clock.charge(calls, after)
	s.noteRoutes(base)
	s.caughtUp(calls)
}

// progressEvery is how often a batch tells how far it has come.
const progressEvery = 500 * time.Millisecond

// caughtUp ends the excuse of nodes that came back: a transfer that their cluster committed since has
// to bring them up to date.
func (s *setRun) caughtUp(calls []record.Call) {
	for i := range calls {
		if len(s.back)+len(s.waits().Doubted()) == 0 {
			return
		}
		c := &calls[i]
		if c.Command.Kind != testset.Transfer || c.Outcome != outcome.Committed {
			continue
		}
		clusters, _ := s.clustersOf(&c.Command)
		s.happened(timeouts.Ready, clusters...)
		maps.DeleteFunc(s.back, func(id string, _ comeback) bool { return slices.Contains(clusters, s.cluster[id]) })
	}
}

// call runs a command. If its outcome is unknown and the sender's cluster has a quorum, it
// is resolved immediately, so that dependent commands start after its effect. Otherwise the
// request is returned, and the outcome is resolved later.
//
// On a busy machine a correct bank may miss the deadline. A command that certainly had no
// effect until then, although its clusters have a quorum, is therefore sent again, as a new
// request.
func (s *setRun) call(ctx context.Context, c *record.Call) *openCall {
	c.Start = s.now()
	if ctx.Err() != nil {
		c.End, c.Outcome, c.Message = c.Start, outcome.Unknown, "interrupted before it was sent"
		return nil
	}
	if silent := s.waits().IgnoredFor(c.Start); silent >= s.silenceLimit {
		c.End, c.Outcome, c.Message = c.Start, outcome.Unknown, fmt.Sprintf("not sent: no command was answered for %s", silent.Round(time.Second))
		return nil
	}
	c.Kind = s.kindOf(&c.Command) // items may have moved since the batch began
	if s.futile(ctx, c) {
		c.End, c.Outcome, c.Message = c.Start, outcome.Unknown, "not sent: its cluster still has no leader"
		return nil
	}
	defer s.noteAnswer(c)
	open, timedOut := s.attempts(ctx, c)
	again := func(deadline time.Duration) bool {
		began := s.now()
		if open != nil && (s.resolve(ctx, &c.Command, c, open, timeouts.Resolve) || s.askAgain(ctx, c, open, deadline)) {
			open = nil
		}
		if s.mayRepeat(c) {
			open = s.send(ctx, c, deadline)
		}
		return open == nil && !s.mayRepeat(c) || !s.late(s.now()-began)
	}
	if timedOut {
		s.insist(ctx, c, again)
	} else if s.refusedByDelay(ctx, c) {
		refusedAt := c.End
		s.insistAfterRefusal(ctx, c, again)
		if s.mayRepeat(c) { // the first answer stands, and it was no timeout
			c.End = refusedAt
		}
	}
	return open
}

// attempts sends a command until it has an answer in time, or the attempts are used up. open is as in send.
func (s *setRun) attempts(ctx context.Context, c *record.Call) (open *openCall, timedOut bool) {
	for try, futileTries := 1, 0; ; try++ {
		began := s.now()
		open = s.send(ctx, c, s.opt.Deadline)
		if try > 1 && !c.Errored { // the message of an error is quoted as the node's
			c.Message = strings.TrimSuffix(fmt.Sprintf("sent %d times, since nothing had happened by its deadline; %s", try, c.Message), "; ")
		}
		late := s.late(max(c.End, c.ResolvedAt) - began)
		if !late || !s.mayRepeat(c) || ctx.Err() != nil {
			return open, late && open != nil
		}
		if !s.queuedBehindOthers(began, s.opt.Deadline) {
			futileTries++
		}
		if futileTries == maxTries {
			s.happened(timeouts.Exhausted)
		}
		if !s.limits().Retries() || s.futile(ctx, c) {
			return nil, true
		}
	}
}

// maxTries bounds how often a command is sent as a new request. After a command that failed
// as often, none is sent again in the set, since the bank is not merely slow.
const maxTries = 3

// queuedBehindOthers reports whether a try that began at some time and took long may only have
// waited for its turn: commands share items, and the bank still committed others in the second half of that time.
// This ends with the batch.
func (s *setRun) queuedBehindOthers(began, took time.Duration) bool {
	return s.opt.Order == record.OrderFree && s.waits().CommittedAfter(began+took/2)
}

// noteAnswer records whether the bank answered a command. Only commands count whose clusters
// have a majority.
func (s *setRun) noteAnswer(c *record.Call) {
	if c.Outcome == outcome.Committed {
		s.enter(timeouts.Event{Kind: timeouts.Committed, At: c.End})
		s.served.Add(1)
	}
	if c.Outcome.Definite() || !s.hasMajority(c) {
		s.happened(timeouts.Answered)
	} else {
		s.enter(timeouts.Event{Kind: timeouts.Ignored, At: c.Start})
	}
}

// hasMajority reports whether the clusters of a command have a majority, and reach each other.
func (s *setRun) hasMajority(c *record.Call) bool {
	clusters, ok := s.clustersOf(&c.Command)
	if !ok || slices.ContainsFunc(clusters, func(cluster int) bool { return !s.quorum(cluster) }) {
		return false
	}
	return !s.apart(clusters[0], clusters[len(clusters)-1])
}

// mayRepeat reports whether a command that reached its deadline certainly had no effect, and
// should have been answered.
func (s *setRun) mayRepeat(c *record.Call) bool {
	if !s.hasMajority(c) {
		return false
	}
	if c.Kind == "read" {
		return c.Outcome != outcome.Value && c.Outcome != outcome.Invalid
	}
	return c.Outcome.Refused()
}

var readLevels = map[testset.Level]pb.ReadLevel{
	testset.Quorum:   pb.ReadLevel_READ_LEVEL_QUORUM,
	testset.Session:  pb.ReadLevel_READ_LEVEL_SESSION,
	testset.Eventual: pb.ReadLevel_READ_LEVEL_EVENTUAL,
}

// send runs a command once more. It returns the request if its outcome remains unknown.
func (s *setRun) send(ctx context.Context, c *record.Call, deadline time.Duration) (open *openCall) {
	cmd, earlier := &c.Command, c.Attempts
	c.Resolved, c.ResolvedAt = false, 0
	defer func() {
		c.Attempts += earlier
		s.noteLife(c)
	}()
	if cmd.Kind == testset.Read {
		r := s.session.ReadAt(ctx, cmd.Item, readLevels[cmd.Level], deadline)
		c.End = s.now()
		c.Reply, c.Errored, c.Asked = r.Reply, r.Errored, r.Asked
		return nil
	}
	var r session.Result
	item := cmd.Items()[0]
	if cmd.Kind == testset.Move {
		r = s.session.Move(ctx, item, cmd.Cluster, deadline)
	} else {
		r = s.session.Transfer(ctx, cmd.From, cmd.To, cmd.Amount, deadline)
	}
	if c.End = s.now(); !r.Answered.IsZero() {
		c.End = r.Answered.Sub(s.opt.Started)
	}
	c.Reply, c.Errored, c.Asked = r.Reply, r.Errored, r.Asked
	c.ClientID, c.Timestamp = r.Client, r.Timestamp
	c.Index, c.PeerIndex = r.Indexes()
	if c.Outcome == outcome.Committed && cmd.Kind == testset.Move {
		s.arrived(item, cmd.Cluster)
	}
	if c.Outcome != outcome.Unknown {
		return nil
	}
	q := session.Request{Client: r.Client, Timestamp: r.Timestamp, Epoch: r.Epoch, From: item}
	cluster, _ := s.clusterOf(item)
	open = &openCall{request: q, cluster: cluster}
	if s.quorum(cluster) && s.resolve(ctx, cmd, c, open, timeouts.Resolve) {
		return nil
	}
	return open
}
