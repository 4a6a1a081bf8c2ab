package runner

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"paxbank/client/internal/nodes/control"
	"paxbank/client/internal/nodes/progress"
	"paxbank/client/internal/nodes/timeouts"
	"paxbank/client/internal/nodes/waiting"

	"paxbank/client/testset"
	pb "paxbank/proto/paxbank/v1"
)

const (
	// A bank is quiet when its logs have stood still for settleReads times the duration of a read,
	// within these bounds. The lower one is above the usual delays of batching. A longer pause would
	// let election timeouts expire while a link is held.
	settleReads          = 3
	minSettle, maxSettle = 30 * time.Millisecond, 250 * time.Millisecond
	// maxSettles ends the wait for a bank that writes to its log all the time.
	maxSettles = 10
	// heldTimeout: a node sends something into a held link. It covers an election timeout.
	heldTimeout = 3 * time.Second
	// rejoinTimeout covers the pause of a gRPC client before it connects again, and a heartbeat.
	rejoinTimeout = 1500 * time.Millisecond
	// pastDeadline lets a node notice that the deadline of a request has passed.
	pastDeadline = 60 * time.Millisecond
)

// calibrate measures how long a step of the bank takes, by a read in each cluster. That also
// makes nodes connect, and elect a leader, if they do so only on demand.
func (f *flight) calibrate(ctx context.Context) {
	began := time.Now()
	f.readIn(ctx, f.clustersWhere(f.quorum))
	f.settle = min(max(settleReads*time.Since(began), minSettle), maxSettle)
}

// wait executes a Wait.
func (f *flight) wait(ctx context.Context, step *testset.Step, nodes, to []string) (what string, err error) {
	switch step.Until {
	case testset.UntilHeld:
		return f.awaitHeld(ctx, nodes, to, step)
	case testset.UntilLeader:
		if step.Millis == 0 {
			return f.awaitSuccessor(ctx, nodes, max(timeouts.Election, f.opt.Deadline))
		}
		if nodes = slices.DeleteFunc(nodes, f.lacksMajority); len(nodes) == 0 {
			return "", missedError("none of them reaches a majority")
		}
		return f.awaitSuccessor(ctx, nodes, step.Duration())
	case testset.UntilQuiet:
		f.awaitQuiet(ctx)
		return "the logs stand still", nil
	}
	// The waits above look at messages and logs, which a read would change.
	defer f.askMeanwhile(ctx, f.running())()
	if step.Until == testset.UntilElapsed {
		waiting.Pause(ctx, step.Duration())
		return "the time has passed", nil
	}
	if f.latest == nil {
		return "", missedError("no request was started")
	}
	if step.Until == testset.UntilDeadline {
		waiting.Pause(ctx, f.latest.deadline+pastDeadline-f.now())
		return "the deadline of the request has passed", nil
	}
	var limit <-chan time.Time
	if step.Millis != 0 {
		limit = time.After(step.Duration())
	}
	select {
	case <-f.latest.done:
		return "the request has ended: " + string(f.latest.Outcome), nil
	case <-limit:
		return "", missedError("the request is still under way")
	}
}

// lacksMajority reports whether the faults keep a node from leading, whatever it believes.
func (f *flight) lacksMajority(id string) bool {
	running, members := f.running(), f.topology.Clusters[f.cluster[id]].Nodes
	reached := 0
	for _, other := range members {
		_, there := f.holds[direction{id, other.ID}]
		_, back := f.holds[direction{other.ID, id}]
		if !there && !back && slices.Contains(running, other.ID) {
			reached++
		}
	}
	return !slices.Contains(running, id) || reached <= len(members)/2
}

// inBackground runs work until stop is called, which waits for its end.
func inBackground(ctx context.Context, work func(context.Context)) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var worker sync.WaitGroup
	worker.Go(func() { work(ctx) })
	return func() {
		cancel()
		worker.Wait()
	}
}

// awaitHeld waits until a message is held. It may be a heartbeat, with the message that matters
// still to come, so the bank has to be quiet as well.
func (f *flight) awaitHeld(ctx context.Context, from, to []string, step *testset.Step) (what string, err error) {
	named, where := directions(from, to, step.Both), linkText(from, to, step.Both)
	if !slices.ContainsFunc(named, func(d direction) bool { _, held := f.holds[d]; return held }) {
		return "", missedError("no link " + where + " is held")
	}
	timeout := cmp.Or(step.Duration(), max(heldTimeout, f.opt.Deadline/2))
	queued := func() bool {
		return slices.ContainsFunc(named, func(d direction) bool { return f.opt.Links.Queued(d.from, d.to) })
	}
	if f.improvising && f.quiet && queued() { // transfers that advance together share one wait
		return "a message " + where + " waits", nil
	}
	// No node is called, so this wait need not back off, and the next step follows the message at once.
	w := waiting.Until(ctx, exactly(timeout), func(context.Context) (bool, string) { return queued(), "a message" })
	if w.Answer == progress.CannotTell {
		connected := func(d direction) bool { return f.opt.Links.Connected(d.from, d.to) }
		f.unused = !f.improvising && !slices.ContainsFunc(named, connected)
		return "", missedError(fmt.Sprintf("nothing was sent %s within %s", where, timeout))
	}
	f.awaitQuiet(ctx)
	f.quiet = true
	return "a message " + where + " waits", nil
}

// awaitQuiet waits until the bank has done what it can do without the held messages.
func (f *flight) awaitQuiet(ctx context.Context) {
	ids, before := f.running(), ""
	for range maxSettles {
		var now strings.Builder
		for _, st := range f.statuses(ctx, ids) {
			fmt.Fprintln(&now, st.GetLastIndex(), st.GetCommitIndex(), st.GetAppliedIndex(), st.GetLocks())
		}
		if now.String() == before || ctx.Err() != nil {
			return
		}
		before = now.String()
		waiting.Pause(ctx, f.settle)
	}
}

// awaitRejoin waits until the restarted nodes know a leader. A node that has missed no entry looks idle before the
// others have connected to it again, and would take no part in the next request. A timeout is no problem, since a bank
// without heartbeats reaches the node only with that request.
func (f *flight) awaitRejoin(ctx context.Context, limit time.Duration) {
	ids := slices.DeleteFunc(f.rebooted, func(id string) bool {
		return !slices.Contains(f.responding(f.cluster[id]), id) || !f.quorumResponding(f.cluster[id])
	})
	f.rebooted = nil
	knowsNone := func(st *pb.StatusReply) bool { return st.GetLeader() == "" }
	waiting.Until(ctx, exactly(limit), func(ctx context.Context) (bool, string) {
		return !slices.ContainsFunc(f.statuses(ctx, ids), knowsNone), "restarted nodes to know a leader"
	})
}

// awaitSuccessor waits until one of the nodes leads, in each of their clusters. Requests go there
// from then on.
func (f *flight) awaitSuccessor(ctx context.Context, ids []string, limit time.Duration) (what string, err error) {
	var electing []int
	for _, id := range ids {
		if !slices.Contains(electing, f.cluster[id]) {
			electing = append(electing, f.cluster[id])
			f.session.SetLeader(f.cluster[id], id) // for nudges
		}
	}
	f.unelected = slices.DeleteFunc(f.unelected, func(c int) bool { return slices.Contains(electing, c) })
	if f.opt.Nudge { // the strict rules want this election without a request
		defer f.askMeanwhile(ctx, ids)()
	}
	var found []string
	nudges := control.NudgesAfter(nudgeTimeout) // most banks elect by themselves
	clusters := slices.Clone(electing)
	stopNudging := f.keepNudging(ctx, nudges, clusters)
	w := waiting.Until(ctx, exactly(limit), func(ctx context.Context) (bool, string) {
		f.recordExits()
		able := slices.DeleteFunc(f.running(), func(id string) bool {
			return !slices.Contains(ids, id) || !slices.Contains(electing, f.cluster[id])
		})
		for i, st := range f.statuses(ctx, able) {
			c := f.cluster[able[i]]
			if at := slices.Index(electing, c); at >= 0 && st.GetReady() {
				f.roles.Successors[c], found, electing = able[i], append(found, able[i]+" leads"), slices.Delete(electing, at, at+1)
			}
		}
		return !slices.ContainsFunc(electing, f.quorumResponding), "a leader among " + strings.Join(ids, " ")
	})
	stopNudging()
	for _, c := range clusters {
		if !slices.Contains(electing, c) {
			f.session.SetLeader(c, f.roles.Successors[c])
		}
	}
	if f.unelected = append(f.unelected, electing...); len(electing) > 0 {
		return "", missedError(cmp.Or(w.Timeout(), "no leader was elected"))
	}
	return strings.Join(found, ", "), nil
}
