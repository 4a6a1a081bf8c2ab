package bench

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"paxbank/client/bench/workload"
	"paxbank/client/nodes/progress"
	"paxbank/client/nodes/readiness"
	"paxbank/client/nodes/rpc"
	pb "paxbank/proto/paxbank/v1"
)

const (
	// leaderTimeout is how long a bank may take to elect its leaders before it gets stand-ins, as in a test set.
	leaderTimeout = 10 * time.Second
	// idleTimeout limits the time from the last answer until all nodes are idle.
	idleTimeout = 30 * time.Second
)

// electionError reports that a cluster has found no leader.
type electionError struct{ error }

// reset gives all nodes a fresh bank in a new epoch, makes them live and waits for the leader of every cluster.
func (b *bank) reset(ctx context.Context) error {
	b.control.Topology = b.topology
	epoch, err := b.control.Reset(ctx, readiness.Epoch{Number: b.epoch})
	if err != nil {
		return err
	}
	b.epoch, b.hash = epoch.Number, epoch.Fingerprint
	if err := rpc.Each(b.nodes, func(_ int, p *peer) error { return b.setLive(ctx, p, true) }); err != nil {
		return err
	}
	if err := b.sendLiveList(ctx, true); err != nil {
		return err
	}
	if err := b.awaitLeaders(ctx); err != nil {
		return err
	}
	if b.missesPorts() { // the proxy may have refused calls, so the bank begins again
		if _, err := b.proxy.MirrorPorts(); err != nil {
			return err
		}
		return b.reset(ctx)
	}
	return b.awaitSubmit(ctx)
}

// rehearseElection finds out whether a bank behind adapters needs stand-ins to replace a leader, and resets it. That takes
// leaderTimeout, which must not fall into the measurement.
func (b *bank) rehearseElection(ctx context.Context) error {
	if !b.control.BehindAdapter.Load() || b.control.ElectsOnlyOnTransfer {
		return nil
	}
	// A bank that cannot do this shows it in the measurement.
	_ = b.setLive(ctx, b.clusters[0][b.leader(0)], false)
	_ = b.sendLiveList(ctx, false)
	_ = b.awaitLeaders(ctx)
	return b.reset(ctx)
}

// setLive connects or disconnects a node.
func (b *bank) setLive(ctx context.Context, p *peer, live bool) error {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	if err := b.control.SetLive(ctx, p.id, live); err != nil {
		return err
	}
	b.markLive(p, live)
	p.unreachable.Store(false)
	return nil
}

func (b *bank) liveIDs(cluster int) (ids []string) {
	for _, p := range b.liveIn(cluster) {
		ids = append(ids, p.id)
	}
	return ids
}

// able returns the live nodes of a cluster, if they are a majority.
func (b *bank) able(cluster int) []string {
	if !b.quorum(cluster) {
		return nil
	}
	return b.liveIDs(cluster)
}

// working returns the clusters that have a majority.
func (b *bank) working() (clusters []int) {
	for c := range b.clusters {
		if b.quorum(c) {
			clusters = append(clusters, c)
		}
	}
	return clusters
}

// sendLiveList tells the live nodes who they are. The first of each unled cluster stands in for its leader.
func (b *bank) sendLiveList(ctx context.Context, beginsSet bool, unled ...int) error {
	liveList := &pb.Roster{BeginsSet: beginsSet}
	for c := range b.clusters {
		live := b.liveIDs(c)
		liveList.Live = append(liveList.Live, live...)
		if slices.Contains(unled, c) {
			liveList.StandIns = append(liveList.StandIns, live[0])
		}
	}
	return b.control.SendLiveList(ctx, liveList.Live, liveList)
}

// awaitLeaders waits until every cluster with a majority has a leader, or the proxy turns out to be in their way. Some
// banks work and name no leader, so after the first wait a cluster that answers a read will do.
func (b *bank) awaitLeaders(ctx context.Context) error {
	nudges := readiness.NewPromptSchedule(readiness.FirstPromptDelay)
	election := readiness.Election{
		Clusters:        b.working(),
		Timeout:         leaderTimeout,
		PossibleLeaders: b.able,
		AfterFailedPoll: func(ctx context.Context, missing []int) { nudges.IfDue(func() { b.unreadable(ctx, missing) }) },
		NameStandIns:    func(ctx context.Context, missing []int) error { return b.sendLiveList(ctx, false, missing...) },
		Await: func(ctx context.Context, timeout time.Duration, poll readiness.Poll) string {
			return readiness.Until(ctx, progress.Limits{WithoutProgress: timeout, Total: timeout}, func(ctx context.Context) (bool, string) {
				done, missing := poll(ctx)
				return done || b.missesPorts(), missing
			}).Timeout()
		},
	}
	elected := b.control.AwaitLeaders(ctx, election)
	if elected.Timeout != "" {
		election.Clusters, election.Timeout = b.unreadable(ctx, elected.Missing), progress.StuckAfter
		elected = b.control.AwaitLeaders(ctx, election)
	}
	if elected.Timeout != "" {
		return electionError{errors.New(elected.Timeout)}
	}
	for c, leader := range elected.Leaders {
		b.leaders[c].Store(int32(max(0, slices.IndexFunc(b.clusters[c], func(p *peer) bool { return p.id == leader }))))
	}
	return ctx.Err()
}

// unreadable reads an item at the live nodes of some clusters, and returns the clusters that give no balance. Some banks
// elect a leader, or catch up, only with such a request.
func (b *bank) unreadable(ctx context.Context, clusters []int) []int {
	items := workload.NewLayout(b.topology)
	return slices.DeleteFunc(slices.Clone(clusters), func(c int) bool {
		ctx, cancel := context.WithTimeout(ctx, readiness.PromptTimeout)
		defer cancel()
		q := &pb.ReadRequest{Epoch: b.epoch, Topology: b.hash, Item: items.Clusters[c].Item(0), DeadlineMs: uint32(readiness.PromptTimeout.Milliseconds())}
		return slices.ContainsFunc(b.liveIn(c), func(p *peer) bool {
			reply, _ := pb.NewBankClient(p.connection()).Read(ctx, q) // nil with an error
			return reply.GetResult() == pb.Result_RESULT_COMMITTED
		})
	})
}

// awaitIdle waits until the live nodes of every cluster with a majority have applied the same entries and are idle. If a
// cluster has none, transfers with it may stay prepared or decided, so awaitIdle does not wait for these.
func (b *bank) awaitIdle(ctx context.Context) error {
	working := b.working()
	whole := len(working) == len(b.clusters)
	rest, nudges := readiness.IdleTracker{LogsSuffice: !whole}, readiness.NewPromptSchedule(readiness.FirstPromptDelay)
	return await(ctx, idleTimeout, func(ctx context.Context) (missing string) {
		var lagging []int
		for _, c := range working {
			replies, silent := b.control.PollForIdleness(ctx, &rest, b.liveIDs(c))
			if silent != "" {
				return readiness.StatusOf + silent
			}
			for i := 0; whole && i < len(replies); i++ {
				missing = cmp.Or(missing, readiness.DescribeOpenTransactions(replies[i]))
			}
			what, behind := rest.WhatKeepsBusy(b.topology.Clusters[c].ID, replies)
			if behind {
				lagging = append(lagging, c)
			}
			missing = cmp.Or(missing, what)
		}
		nudges.IfDue(func() { b.unreadable(ctx, lagging) })
		return missing
	})
}
