package runner

import (
	"context"
	"fmt"
	"slices"
	"time"

	"paxbank/client/internal/nodes/waiting"
	"paxbank/client/internal/reading/dialect"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// A coordinator may first ask who leads the other cluster. A Hold would catch that answer instead of the vote. So before
// the first mid-flight command, one unit goes to the other cluster and back. These transfers are recorded and judged like
// any others, since they are in the logs, but the rows of an expected file are judged as if they had not been sent.

// warmUpTries allows for a coordinator that aborts once for each node of three that turns out not to lead.
const warmUpTries = 3

// warmUp lets the clusters find each other that the set's transfers connect, from the command at a position on.
func (f *flight) warmUp(ctx context.Context, at int) {
	commands := f.res.Set.Commands
	// The plan of a bank depends on the transfers that it has seen.
	reshards := slices.ContainsFunc(f.affected(), func(c testset.Command) bool { return c.Kind == testset.Reshard })
	for _, c := range f.firstCrossings(commands[at:]) {
		if reshards || !f.exchange(ctx, at, &c) {
			there, back := dialect.Transfer(f.topology, c.From, c.To, 1), dialect.Transfer(f.topology, c.To, c.From, 1)
			f.advice = fmt.Sprintf("; the clusters may not have found each other: add the rows %s and %s before the first Hold",
				there.Text, back.Text)
		}
	}
	if f.warmUps > 0 && len(f.res.Crashed) == 0 {
		f.awaitIdle(ctx, stallBetween)
	}
}

// affected returns the commands whose results a warm-up must not change.
func (f *flight) affected() []testset.Command {
	commands := slices.Clone(f.res.Set.Commands)
	for i := range f.opt.KeptSets {
		commands = append(commands, f.opt.KeptSets[i].Commands...)
	}
	return commands
}

// firstCrossings returns the first transfer between each two clusters.
func (f *flight) firstCrossings(commands []testset.Command) (first []testset.Command) {
	seen := map[[2]int]bool{}
	for _, c := range commands {
		if !c.ValidTransfer(f.topology) {
			continue
		}
		clusters, _ := f.clustersOf(&c)
		pair := [2]int{slices.Min(clusters), slices.Max(clusters)}
		if len(clusters) == 2 && !seen[pair] {
			seen[pair] = true
			first = append(first, c)
		}
	}
	return first
}

// exchange sends one unit between the clusters of a transfer, and back. It reports whether both have committed.
func (f *flight) exchange(ctx context.Context, at int, like *testset.Command) bool {
	if !f.connected(&record.Call{Command: *like}) {
		return false
	}
	a, b := f.spareItem(like.From), f.spareItem(like.To)
	if a == 0 || b == 0 {
		return false
	}
	lent, open := false, len(f.open)
	for tries, again := 0, true; again && tries < warmUpTries; tries++ {
		lent, again = f.sendWarmUp(ctx, at, a, b)
	}
	returned := lent && f.giveBack(ctx, at, b, a)
	if lent && !returned || len(f.open) > open {
		f.borrowed[a], f.borrowed[b] = f.res.StartBalance(a), f.res.StartBalance(b)
	}
	return returned
}

// firstWarmUpPause is doubled after each refusal of the unit's return.
const firstWarmUpPause = 20 * time.Millisecond

// giveBack returns the unit, and reports whether that has committed. Its way there may keep the items locked for some time
// after the answer, and a bank need not report its locks.
func (f *flight) giveBack(ctx context.Context, at int, from, to int64) bool {
	until := f.now() + f.opt.Deadline
	for tries, pause := 1, firstWarmUpPause; ; tries, pause = tries+1, 2*pause {
		committed, again := f.sendWarmUp(ctx, at, from, to)
		if !again || tries >= warmUpTries && f.now() > until {
			return committed
		}
		f.awaitIdle(ctx, stallBetween)
		waiting.Pause(ctx, pause)
	}
}

// spareItem returns an item of the same cluster that has money, and that neither a command nor an open question of an earlier
// set is about; or 0.
func (f *flight) spareItem(like int64) int64 {
	cluster, _ := f.clusterOf(like)
	uses := countUses(f.affected())
	for item := range f.topology.Items.Of(cluster) {
		home, _ := f.clusterOf(item)
		_, borrowed := f.res.Borrowed[item]
		inDoubt := borrowed || f.carries(item) || slices.Contains(f.res.Disputed, item)
		if uses[item] == 0 && home == cluster && !inDoubt && f.res.StartBalance(item) > 0 {
			return item
		}
	}
	return 0
}

// sendWarmUp adds a transfer before the command that had a position in the file. again says that it was refused, and may be
// repeated. The bank is not watched for it, so neither a refusal nor a timeout fails the set.
func (f *flight) sendWarmUp(ctx context.Context, at int, from, to int64) (committed, again bool) {
	if ctx.Err() != nil || f.waits().Halted() || len(f.res.Crashed) > 0 {
		return false, false
	}
	commands, position := f.res.Set.Commands, at+f.warmUps
	c := dialect.WarmUp(f.topology, commands[position].Line, from, to)
	f.res.Set.Commands = slices.Insert(slices.Clone(commands), position, c)
	f.warmUps++

	// It is not among f.requests, so no Resend means it.
	q := &request{call: len(f.res.Calls), client: f.session, transfer: f.session.NewTransfer(from, to, c.Amount)}
	f.res.Calls = append(f.res.Calls, record.Call{Command: c, Batch: f.batch, Kind: f.kindOf(&c), Start: f.now()})
	f.attempt(ctx, q, f.opt.Deadline)
	f.conclude(q)
	f.resolveOpen(ctx)
	call := &f.res.Calls[q.call]
	return call.Outcome == outcome.Committed, f.mayRepeat(call)
}

// awaitPresentLeaders returns the leader of each cluster, or "". A second election may have followed the one that the set
// has waited for, and a fault that is aimed at a leader would then be left out.
func (f *flight) awaitPresentLeaders(ctx context.Context) []string {
	leaders := f.presentLeaders(ctx)
	electing := func(c int) bool { return leaders[c] == "" && f.quorumResponding(c) && f.waits().AwaitsLeader(c) }
	waiting.Until(ctx, exactly(f.waitLimit(leaderTimeout)), func(ctx context.Context) (bool, string) {
		for _, c := range f.clustersWhere(electing) {
			leaders[c] = f.leaderOf(ctx, c)
		}
		return f.clustersWhere(electing) == nil, "leaders"
	})
	return leaders
}
