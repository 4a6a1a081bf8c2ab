package paxos

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"paxbank/server/ids"
)

// Config is the configuration of a Node. Durations are in nanoseconds.
type Config struct {
	Self ids.Node
	// Nodes are all nodes of the cluster, ascending, Self included.
	Nodes []ids.Node
	// Disk is the number of this node's disk. It must not be 0.
	Disk uint64
	// AcceptLoss: the disks of all other nodes are lost for good, and the bank goes on from
	// what this one has. It has no effect if another disk has something, or if this one has
	// nothing. See acceptloss.go.
	AcceptLoss bool
	// Format is the newest format of the caller's entries that this node can read. Every answer
	// to a leader carries it.
	Format uint64
	// HeartbeatEvery is the heartbeat interval: a leader sends a heartbeat to a
	// follower that it has sent nothing else for this long.
	HeartbeatEvery ids.Duration
	// CommitNotifyDelay: followers learn the commit index from the next ACCEPT. If
	// none is sent within this delay, they are notified by a COMMIT. 0 notifies them
	// at once.
	CommitNotifyDelay ids.Duration
	// ThriftyDelay: proposals, and requests to confirm the leadership, are sent at
	// once only to as many followers as make a quorum with the leader, the active
	// ones. The others, the deferred ones, are sent what they lack after this delay,
	// in one message. 0 defers no follower. See thrifty.go.
	ThriftyDelay ids.Duration
	// BatchDelay: while entries are in flight, new proposals and leadership rounds wait
	// until those are chosen, at most this long. 0 sends them at once.
	BatchDelay ids.Duration
	// ElectionMin is the election timeout. A follower that has heard no leader for a
	// random time in [ElectionMin, 1.5·ElectionMin) starts an election; a leader
	// that has heard no quorum for ElectionMin steps down. It grows while elections
	// fail (backoff.go).
	ElectionMin ids.Duration
	// FirstElection: on an empty log the node of rank r starts an election after
	// (r+1)·FirstElection, so that the lowest node becomes the first leader.
	FirstElection ids.Duration
	// MaxFrameEntries and MaxFrameBytes bound one ACCEPT or CATCH-UP message. A
	// single entry is sent whatever its size.
	MaxFrameEntries uint64
	MaxFrameBytes   int
	// MaxInFlight bounds the entries sent to a follower and not yet acknowledged.
	// The message that reaches the bound may exceed it.
	MaxInFlight uint64
	// ChunkBytes bounds the data in one CHECKPOINT chunk.
	ChunkBytes uint64
	// MaxGap is the largest gap above the last stored entry that an acceptor
	// accepts. A frame that continues the log must always be accepted, so it is at
	// least MaxFrameEntries.
	MaxGap uint64
	// Rand is the only source of randomness. If nil, one is seeded with Self.
	Rand *rand.Rand
}

// Validate reports a node that does not belong to its cluster, and bounds that
// would prevent progress.
func (c *Config) Validate() error {
	switch {
	case !slices.Contains(c.Nodes, c.Self):
		return fmt.Errorf("n%d is not one of %v", c.Self, c.Nodes)
	case c.Disk == 0:
		return fmt.Errorf("the disk of n%d has no number", c.Self)
	case c.MaxFrameEntries < 1 || c.MaxFrameBytes < 1 || c.MaxInFlight < 1 || c.ChunkBytes < 1:
		return fmt.Errorf("%d entries and %d bytes a frame, %d entries in flight, %d bytes a chunk: want at least 1 of each",
			c.MaxFrameEntries, c.MaxFrameBytes, c.MaxInFlight, c.ChunkBytes)
	case c.MaxGap < c.MaxFrameEntries || c.MaxGap > maxReplayGap:
		return fmt.Errorf("gaps of up to %d entries: want at least the entries of a frame, %d, and at most %d",
			c.MaxGap, c.MaxFrameEntries, maxReplayGap)
	}
	return nil
}
