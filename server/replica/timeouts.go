package replica

import "paxbank/server/ids"

// Millisecond and Second are durations in nanoseconds.
const (
	Millisecond ids.Duration = 1_000_000
	Second                   = 1000 * Millisecond
)

// Timeouts contains the election timeout and all other times of a replica.
type Timeouts struct {
	// HeartbeatEvery: a leader that has sent a follower nothing else for this long
	// sends a heartbeat. Five per second keep nine idle nodes at 2 % of a core: on
	// the machine where this was measured, a heartbeat and its answer cost half a
	// millisecond of wake-ups.
	HeartbeatEvery ids.Duration
	// CommitNotifyDelay: followers learn the commit index from the next ACCEPT, or
	// after this delay from a COMMIT. Only balances read from a follower show the
	// difference. It is longer than the usual pause between the transfers of a single
	// caller, or a COMMIT would be in the way of most ACCEPTs.
	CommitNotifyDelay ids.Duration
	// ThriftyDelay: followers whose answers a quorum does not need are sent
	// proposals this much later.
	ThriftyDelay ids.Duration
	// BatchDelay bounds how long proposals wait for the round before them. It is the most
	// that batching adds to a round between distant nodes.
	BatchDelay ids.Duration
	// ElectionMin is the election timeout. A follower that has heard no leader for a
	// random time in [ElectionMin, 1.5·ElectionMin) starts an election; a leader
	// that has heard no quorum for ElectionMin steps down. Connections lose no
	// messages while they last, so the timeout tolerates two late heartbeats, or a
	// leader that is not scheduled for a quarter of a second. A failed leader is
	// still replaced within three quarters of a second.
	ElectionMin ids.Duration
	// FirstElection: on an empty log the node of rank r in its cluster starts an
	// election after (r+1)·FirstElection, so that the lowest live node becomes the
	// leader.
	FirstElection ids.Duration
	// PrepareTimeout bounds the wait for a participant's vote. It is longer than an
	// election in the participant's cluster.
	PrepareTimeout ids.Duration
	// RetryInterval: an unanswered message of two-phase commit is sent again after
	// this time, to another node of the cluster if the last one did not answer.
	RetryInterval ids.Duration
	// MaxRetryInterval bounds the doubling of RetryInterval for messages that are
	// repeated until they are acknowledged (commit, abort, inquiry).
	MaxRetryInterval ids.Duration
	// AckTimeout: a coordinator answers the client and releases its lock this long
	// after C, even without the participant's acknowledgement. Delivery continues.
	AckTimeout ids.Duration
	// InquiryDelay: a participant that has been prepared for this long asks for the
	// decision.
	InquiryDelay ids.Duration
	// NoQuorumTimeout: a coordinator whose participant reports that it has no quorum
	// gives up after this time instead of PrepareTimeout.
	NoQuorumTimeout ids.Duration
	// BackoffMin and BackoffMax: an attempt that lost a conflict is retried after a
	// random pause, which doubles from BackoffMin to BackoffMax.
	BackoffMin, BackoffMax ids.Duration
	// StarvationDelay: younger cross-shard requests yield to an intra-shard transfer
	// that has waited this long for its items, and stop waiting for a lock that has been
	// held this long without a decision.
	StarvationDelay ids.Duration
	// EndDelay: an acknowledged decision is removed by an END entry after at most
	// this delay, so that many share one entry.
	EndDelay ids.Duration
}

// DefaultTimeouts returns the timeouts of a node that is not configured otherwise.
func DefaultTimeouts() Timeouts {
	return Timeouts{
		HeartbeatEvery:    200 * Millisecond,
		CommitNotifyDelay: 5 * Millisecond,
		ThriftyDelay:      10 * Millisecond,
		BatchDelay:        5 * Millisecond,
		ElectionMin:       480 * Millisecond,
		FirstElection:     150 * Millisecond,
		PrepareTimeout:    2 * Second,
		RetryInterval:     100 * Millisecond,
		MaxRetryInterval:  1 * Second,
		AckTimeout:        400 * Millisecond,
		InquiryDelay:      500 * Millisecond,
		NoQuorumTimeout:   300 * Millisecond,
		BackoffMin:        2 * Millisecond,
		BackoffMax:        100 * Millisecond,
		StarvationDelay:   200 * Millisecond,
		EndDelay:          20 * Millisecond,
	}
}
