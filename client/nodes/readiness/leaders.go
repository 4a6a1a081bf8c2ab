package readiness

import (
	"context"
	"strings"
	"time"

	"paxbank/client/nodes/rpc"
)

// lazyElectionTimeout is the wait for a leader on a bank that is known to elect one only when a transfer arrives. A
// longer wait would bring no leader either.
const lazyElectionTimeout = time.Second

// Leader asks some nodes for their status, and returns the first one that claims to be a ready leader, or "".
func (b *Bank) Leader(ctx context.Context, among []string) string {
	for _, status := range b.Statuses(ctx, among) {
		if status.GetReady() {
			b.HadLeader.Store(true)
			return status.GetNodeId()
		}
	}
	return ""
}

// Election describes a wait for the leaders of some clusters.
//
// Many banks elect a leader only when a request arrives. So the wait prompts them in two ways: first by reads
// (AfterFailedPoll), and after the timeout by naming a node that takes transfers until there is a leader
// (NameStandIns).
type Election struct {
	Clusters []int
	Timeout  time.Duration
	// PossibleLeaders returns the nodes of a cluster that can reach a majority, and so could lead.
	PossibleLeaders func(cluster int) []string
	// Await calls poll until that succeeds or the timeout has passed. It returns why it has given up, or "".
	Await func(ctx context.Context, timeout time.Duration, poll Poll) string
	// AfterFailedPoll is called after each poll with the clusters that still lack a leader. It may read one of their
	// items.
	AfterFailedPoll func(ctx context.Context, missing []int)
	// NameStandIns lets transfers reach the clusters that lack a leader. It is called only for banks behind an adapter.
	NameStandIns func(ctx context.Context, missing []int) error
	// Purpose is appended to "a leader in c1" in the message of a timeout.
	Purpose string
}

// ElectionResult is the result of an Election.
type ElectionResult struct {
	// Leaders has the leader of each cluster, or "" if it has none.
	Leaders map[int]string
	// Missing are the clusters without a leader.
	Missing []int
	// Timeout says why the wait was given up. It is "" after a success.
	Timeout string
}

// AwaitLeaders waits until each cluster of an election has a ready leader, or the wait times out. If it times out and
// the nodes are behind translating programs (adapters), it has one node per leaderless cluster act as the leader, and
// polls again. If that works, later calls wait only briefly before they do the same.
func (b *Bank) AwaitLeaders(ctx context.Context, e Election) ElectionResult {
	result := ElectionResult{Leaders: map[int]string{}}
	poll := func(ctx context.Context) (done bool, awaited string) {
		// The polls that time a failover are more frequent than these, so they may find a leader first.
		PollAgainOn(ctx, b.timer.signalNextLeader())

		result.Missing = b.updateLeaders(ctx, &e, result.Leaders)
		if result.Missing == nil {
			return true, ""
		}
		e.AfterFailedPoll(ctx, result.Missing)
		return false, "a leader in " + b.clusterNames(result.Missing) + e.Purpose
	}

	timeout := e.Timeout
	if b.ElectsOnlyOnTransfer {
		timeout = lazyElectionTimeout
	}
	result.Timeout = e.Await(ctx, timeout, poll)

	canUseStandIns := b.BehindAdapter.Load() && ctx.Err() == nil
	if result.Timeout == "" || !canUseStandIns {
		return result
	}

	// A stand-in claims to lead at once, so one status call is time enough.
	if err := e.NameStandIns(ctx, result.Missing); err != nil {
		return result
	}
	if gaveUp := e.Await(ctx, b.StatusTimeout, poll); gaveUp == "" {
		b.ElectsOnlyOnTransfer = true
		result.Timeout = ""
	}
	return result
}

// updateLeaders asks each cluster of an election for its leader, and stores the answers in leaders. It returns the
// clusters that have none.
func (b *Bank) updateLeaders(ctx context.Context, e *Election, leaders map[int]string) (missing []int) {
	for _, cluster := range e.Clusters {
		// If the end of the wait has cut the question short, the answer of the poll before still holds.
		leader := b.Leader(ctx, e.PossibleLeaders(cluster))
		if leader != "" || !rpc.CutShort(ctx) {
			leaders[cluster] = leader
		}

		if leaders[cluster] == "" {
			missing = append(missing, cluster)
		}
	}
	return missing
}

// clusterNames returns the ids of some clusters for a message, such as "c1, c3".
func (b *Bank) clusterNames(clusters []int) string {
	var names []string
	for _, cluster := range clusters {
		names = append(names, b.Topology.Clusters[cluster].ID)
	}
	return strings.Join(names, ", ")
}

const (
	// FirstPromptDelay is how long a wait usually lasts before its first prompt.
	FirstPromptDelay = 300 * time.Millisecond
	// PromptTimeout limits the read of one prompt.
	PromptTimeout = time.Second
	// firstPromptPause is the time between the first prompt and the second.
	firstPromptPause = 700 * time.Millisecond
)

// PromptSchedule is the schedule of the prompts in one wait. A prompt is a read that paxbank sends because some banks
// elect a leader, or catch up, only with the next request.
//
// The pauses double: 0.7 s, 1.4 s, 2.8 s and so on. A read may add a log entry, and some nodes count as idle only when
// their log has stood still for a while.
type PromptSchedule struct {
	// Next is when the next prompt is due.
	Next  time.Time
	pause time.Duration
}

// NewPromptSchedule returns a schedule for the reads that trigger an election or a catch-up. The first read is due
// after the given time, and the pauses between the later ones double.
func NewPromptSchedule(first time.Duration) *PromptSchedule {
	return &PromptSchedule{Next: time.Now().Add(first), pause: firstPromptPause}
}

// IfDue calls read if the schedule's next time has come, and then sets the time after it, with a pause that doubles
// each time. It reports whether it has called read.
func (n *PromptSchedule) IfDue(read func()) bool {
	if time.Now().Before(n.Next) {
		return false
	}

	read()
	n.Next = time.Now().Add(n.pause)
	n.pause *= 2
	return true
}
