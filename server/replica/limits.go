package replica

import (
	"paxbank/server/bank"
	"paxbank/server/ids"
)

// Limits contains the timeouts, bounds and queue sizes of a replica.
type Limits struct {
	Timeouts
	// CheckpointEvery is the number of applied entries between two checkpoints.
	CheckpointEvery uint64
	// PieceBytes is how much of a checkpoint is encoded in one step, apart from what the
	// step itself changes. It takes a fraction of a millisecond.
	PieceBytes int
	// Sessions bounds what the bank remembers of its clients. There are twice as many
	// sessions as requests in progress, so that a client is hardly ever forgotten during
	// a request.
	Sessions bank.Bounds
	// FilterPages is the size of the filter of forgotten clients. With 0, clients without
	// since are refused once any client was forgotten.
	FilterPages uint32
	// MaxFrameEntries and MaxFrameBytes bound one ACCEPT or CATCH-UP message. Each
	// is one record on disk and one element of a peer's queue. One megabyte keeps
	// both fast without reducing throughput.
	MaxFrameEntries uint64
	MaxFrameBytes   int
	// MaxInFlight bounds the entries sent to a follower and not yet acknowledged,
	// and so the memory that a slow follower can use.
	MaxInFlight uint64
	// ChunkBytes bounds the data in one CHECKPOINT chunk. Chunks are smaller on a narrow
	// link, so that they do not delay the heartbeats on the same connection for long.
	ChunkBytes uint64
	// MaxGap is the largest gap above the last stored entry that an acceptor
	// accepts. A node that is further behind waits for CATCH-UP or a checkpoint
	// instead of storing a log that is mostly empty. It is at least MaxFrameEntries.
	MaxGap uint64
	// MaxRequests bounds the client requests in progress at a leader, including
	// reads.
	MaxRequests int
	// MaxWaiters bounds the requests that wait for one item.
	MaxWaiters int
	// MaxCalls bounds the calls that wait for one request. A client sends it a few
	// times, and may resolve it as often.
	MaxCalls int
	// MaxPendingAborts bounds the aborts that are repeated until the participant
	// acknowledges them. While a cluster is unreachable every attempt adds one, and
	// each is sent once every MaxRetryInterval.
	MaxPendingAborts int
	// MaxDeadline bounds the deadline of a client's call.
	MaxDeadline ids.Duration
	// MaxTimelines bounds the recorded lock timelines.
	MaxTimelines int
}

// DefaultLimits returns the limits of a node that is not configured otherwise.
func DefaultLimits() Limits {
	return Limits{
		Timeouts:         DefaultTimeouts(),
		CheckpointEvery:  50_000,
		PieceBytes:       64 << 10,
		Sessions:         bank.Bounds{Sessions: 131_072, Outcomes: 262_144, PerClient: 65_536},
		FilterPages:      bank.MaxFilterPages,
		MaxFrameEntries:  4096,
		MaxFrameBytes:    1 << 20,
		MaxInFlight:      32_768,
		ChunkBytes:       512 << 10,
		MaxGap:           1 << 18,
		MaxRequests:      65_536,
		MaxWaiters:       20_000,
		MaxCalls:         1024,
		MaxPendingAborts: 4096,
		MaxDeadline:      600 * Second,
		MaxTimelines:     10_000,
	}
}
