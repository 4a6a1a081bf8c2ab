package readiness

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"paxbank/client/support/textfmt"
	pb "paxbank/proto/paxbank/v1"
)

// A node says that it is idle by the field quiet of its status. A node that does not implement that field counts as
// idle if its log has not changed for 20 polls. On a busy machine polls are slow, and the wait could time out. So 5
// polls are enough if they took a second.
const (
	idlePolls    = 20
	minIdlePolls = 5
	idleTime     = time.Second
)

// StatusOf, followed by the id of a node, says what a wait is waiting for when that node does not answer.
const StatusOf = "the status of node "

// standstill measures for how long the log of one node has not changed.
type standstill struct {
	indexes string    // of the log, at the last poll
	since   time.Time // when a poll first found these indexes
	polls   int       // how many further polls have found them
}

// observe takes a node's log indexes from one poll. If they are the same as before, it counts one more poll without a
// change. Otherwise it stores them, and restarts the count and the clock.
func (s *standstill) observe(indexes string) {
	if indexes == s.indexes {
		s.polls++
		return
	}
	*s = standstill{indexes: indexes, since: time.Now()}
}

// isLongEnough reports whether a node's log indexes have stayed the same for long enough that it counts as idle: for a
// fixed number of polls, or for fewer polls that span a minimum time.
func (s standstill) isLongEnough() bool {
	enoughSlowPolls := s.polls >= minIdlePolls && time.Since(s.since) >= idleTime
	return s.polls >= idlePolls || enoughSlowPolls
}

// IdleTracker collects the statuses of nodes during one wait, and tells when the nodes are idle. The zero value is
// ready to use.
type IdleTracker struct {
	// NodesReportIdleness is set once a node has reported quiet. The bank then implements that field, so a log that
	// stands still no longer makes a node idle.
	NodesReportIdleness bool
	// LogsSuffice lets a log that stands still make a node idle even then.
	LogsSuffice bool

	standstills map[string]standstill // by node
	// states has a text for each node that changes with its log and its open transactions.
	states map[string]string
	// lastChange is when one of these texts last changed.
	lastChange time.Time
}

// Observe adds the status that a poll has got from one node.
func (r *IdleTracker) Observe(status *pb.StatusReply) {
	if r.standstills == nil {
		r.standstills = map[string]standstill{}
		r.states = map[string]string{}
	}
	if status.GetQuiet() {
		r.NodesReportIdleness = true
	}

	node := status.GetNodeId()
	nodeStandstill := r.standstills[node]
	nodeStandstill.observe(Indexes(status))
	r.standstills[node] = nodeStandstill

	state := Indexes(status) + DescribeOpenTransactions(status)
	if state != r.states[node] {
		r.states[node] = state
		r.lastChange = time.Now()
	}
}

// GoOnFrom counts the time for which logs have stood still during an earlier wait, unless they have changed since.
func (r *IdleTracker) GoOnFrom(earlier *IdleTracker) {
	r.standstills, r.states = maps.Clone(earlier.standstills), map[string]string{}
}

// UnchangedFor returns for how long no node's log and no open transaction has changed.
func (r *IdleTracker) UnchangedFor() time.Duration { return time.Since(r.lastChange) }

// WhatKeepsBusy says in words what the replicas of a cluster still have to do, such as "node n2 to become idle (...)".
// It returns "" if they are equal and idle. Their statuses must have been passed to Observe.
//
// behind says that a replica lacks log entries. The caller may then send a read, which makes some banks bring that
// replica up to date. At other times a read could add an entry, and so prolong the wait.
func (r *IdleTracker) WhatKeepsBusy(cluster string, replicas []*pb.StatusReply) (what string, behind bool) {
	for _, replica := range replicas {
		if lag := Behind(cluster, replica, replicas[0]); lag != "" {
			return lag, true
		}
	}

	for _, replica := range replicas {
		if !r.isIdle(replica) {
			return fmt.Sprintf("node %s to %s", replica.GetNodeId(), workLeft(replica)), false
		}
	}
	return "", false
}

// workLeft names the figure of a node's status that is not at rest. It completes the words "waiting for node n1 to".
func workLeft(status *pb.StatusReply) string {
	last, committed, applied := status.GetLastIndex(), status.GetCommitIndex(), status.GetAppliedIndex()
	switch {
	case committed < last:
		return fmt.Sprintf("commit its log (%d of %d entries)", committed, last)
	case applied < committed:
		return fmt.Sprintf("apply its log (%d of %d entries)", applied, committed)
	case status.GetRequests() > 0:
		return "finish " + textfmt.Count(int(status.GetRequests()), "request")
	case status.GetLocks() > 0:
		return "release " + textfmt.Count(int(status.GetLocks()), "lock")
	}
	return "become idle"
}

// isIdle reports whether a node's status says that it has no work left. A node whose log indexes have stayed the same
// for several polls is idle too, if the bank does not report idleness or r.LogsSuffice is set.
func (r *IdleTracker) isIdle(status *pb.StatusReply) bool {
	if status.GetQuiet() {
		return true
	}

	standstillCounts := !r.NodesReportIdleness || r.LogsSuffice
	return standstillCounts && r.standstills[status.GetNodeId()].isLongEnough()
}

// Indexes returns a node's last, committed and applied log index as a text, for comparing one poll with the next.
func Indexes(status *pb.StatusReply) string {
	return fmt.Sprint(status.GetLastIndex(), status.GetCommitIndex(), status.GetAppliedIndex())
}

// DescribeOpenTransactions says in words what a node still holds of two-phase commits, such as "node n1 to finish
// two-phase commit (it has 2 locks)". It returns "" if the node has no open transaction.
func DescribeOpenTransactions(status *pb.StatusReply) string {
	var held []string
	add := func(count uint64, thing string) {
		if count > 0 {
			held = append(held, textfmt.Count(int(count), thing))
		}
	}
	add(status.GetLocks(), "lock")
	add(status.GetUndoRecords(), "undo record")
	add(status.GetPrepared(), "undecided transfer")
	add(status.GetDecided(), "unacknowledged decision")
	return textfmt.If(held != nil, "node %s to finish two-phase commit (it has %s)", status.GetNodeId(), strings.Join(held, ", "))
}

// PollForIdleness asks some nodes for their status, passes the replies to r.Observe, and returns them. If a node does
// not answer, it returns only that node's id, as silent.
func (b *Bank) PollForIdleness(
	ctx context.Context, r *IdleTracker, ids []string,
) (replies []*pb.StatusReply, silent string) {
	replies = b.Statuses(ctx, ids)
	if i := slices.Index(replies, nil); i >= 0 {
		return nil, ids[i]
	}

	for _, reply := range replies {
		r.Observe(reply)
	}
	return replies, ""
}
