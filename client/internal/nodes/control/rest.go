package control

import (
	"context"
	"fmt"
	"slices"
	"time"

	"paxbank/client/internal/nodes/waiting"
	pb "paxbank/proto/paxbank/v1"
)

// A node that does not implement Status.quiet counts as idle if its log indexes have not changed for idlePolls polls. On
// a busy machine polls are slow and the wait could time out, so minIdlePolls polls are sufficient if they took idleTime.
const (
	idlePolls    = 20
	minIdlePolls = 5
	idleTime     = time.Second
)

// StatusOf begins what a wait misses if a node does not answer.
const StatusOf = "the status of node "

// standstill records for how long polls have found the same.
type standstill struct {
	Since time.Time
	at    string
	polls int
}

// Observe adds the result of a poll.
func (s *standstill) Observe(at string) {
	s.polls++
	if at != s.at {
		*s = standstill{at: at, Since: time.Now()}
	}
}

// Idle reports whether it has lasted long enough.
func (s standstill) Idle() bool {
	return s.polls >= idlePolls || s.polls >= minIdlePolls && time.Since(s.Since) >= idleTime
}

// Rest follows the nodes through one wait until they are idle.
type Rest struct {
	// QuietOffered is set once a node has reported Status.quiet. From then on, only that counts.
	QuietOffered bool
	// LogsSuffice lets a log that stands still count all the same.
	LogsSuffice bool

	logs map[string]standstill
	// states has the log and the open transactions of each node, and changed is when one of them last did.
	states  map[string]string
	changed time.Time
}

// Observe adds the status of a node.
func (r *Rest) Observe(st *pb.StatusReply) {
	if r.logs == nil {
		r.logs, r.states = map[string]standstill{}, map[string]string{}
	}
	r.QuietOffered = r.QuietOffered || st.GetQuiet()
	log := r.logs[st.GetNodeId()]
	log.Observe(Indexes(st))
	r.logs[st.GetNodeId()] = log
	if state := Indexes(st) + Unfinished(st); state != r.states[st.GetNodeId()] {
		r.states[st.GetNodeId()], r.changed = state, time.Now()
	}
}

// Lasted returns for how long no log and no open transaction has changed.
func (r *Rest) Lasted() time.Duration { return time.Since(r.changed) }

// Missing names what is to be waited for, or is "" if the observed replicas of a cluster are equal and idle. behind says
// that one of them lacks entries. Only then can a read help: otherwise it may add an entry, and prolong the wait.
func (r *Rest) Missing(cluster string, replicas []*pb.StatusReply) (what string, behind bool) {
	for _, st := range replicas {
		if what := waiting.Behind(cluster, st, replicas[0]); what != "" {
			return what, true
		}
	}
	needsQuiet := r.QuietOffered && !r.LogsSuffice
	for _, st := range replicas {
		if !st.GetQuiet() && (needsQuiet || !r.logs[st.GetNodeId()].Idle()) {
			return fmt.Sprintf("node %s to become idle (last %d, committed %d, applied %d, %d requests)", st.GetNodeId(),
				st.GetLastIndex(), st.GetCommitIndex(), st.GetAppliedIndex(), st.GetRequests()), false
		}
	}
	return "", false
}

// Indexes returns a text that changes with a node's log.
func Indexes(st *pb.StatusReply) string {
	return fmt.Sprint(st.GetLastIndex(), st.GetCommitIndex(), st.GetAppliedIndex())
}

// Unfinished names the transactions that a node has open, or is "".
func Unfinished(st *pb.StatusReply) string {
	if max(st.GetLocks(), st.GetUndoRecords(), st.GetPrepared(), st.GetDecided()) == 0 {
		return ""
	}
	return fmt.Sprintf("node %s to finish two-phase commit (%d locks, %d undo records, %d prepared, %d decided)",
		st.GetNodeId(), st.GetLocks(), st.GetUndoRecords(), st.GetPrepared(), st.GetDecided())
}

// Look asks nodes for their status, and adds it to a wait. silent is the first node that does not answer, or "".
func (b *Bank) Look(ctx context.Context, r *Rest, ids []string) (replies []*pb.StatusReply, silent string) {
	replies = b.Statuses(ctx, ids)
	if at := slices.Index(replies, nil); at >= 0 {
		return nil, ids[at]
	}
	for _, st := range replies {
		r.Observe(st)
	}
	return replies, ""
}
