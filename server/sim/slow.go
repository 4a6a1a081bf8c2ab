package sim

import (
	"paxbank/server/ids"
	"paxbank/server/paxos"
	"paxbank/server/replica"
)

// Faults end, but a slow machine stays slow, and the bank has to work on it all the same. So
// some seeds go on after their recovery, with slow disks or a narrow link.

const (
	// slowEvery: one of this many seeds gets slow disks, and one a narrow link.
	slowEvery = 8
	// narrowChunks is into how many chunks a checkpoint is cut for a narrow link. The state
	// stands for a much larger one.
	narrowChunks = 60
	// maxBackoff is the longest that a timeout of elections may become.
	maxBackoff = 16 * second
)

// checkSlowMachines is the last phase of a run. REQUIRES: the bank is idle.
func (w *world) checkSlowMachines() {
	switch w.plan.seed % slowEvery {
	case 3:
		w.checkSlowDisks()
	case 7:
		w.checkNarrowLink()
	}
}

// restartAll starts all nodes again, with the timeouts of the server and ordered links.
func (w *world) restartAll() {
	w.plan.faultless = false
	w.plan.limits.Timeouts = replica.DefaultTimeouts()
	w.plan.net.fifo, w.plan.work = true, 0
	for _, n := range w.nodes {
		n.crash()
	}
	for _, n := range w.nodes {
		n.rejoin()
	}
}

// checkSlowDisks requires elections and commits while most or all disks are slow.
func (w *world) checkSlowDisks() {
	sync := oneOf(w.rng, 300*millisecond, 900*millisecond, 1500*millisecond)
	share := oneOf(w.rng, 1, 0.7)
	w.cov.add("disk", "always slow")
	for _, n := range w.nodes {
		if w.chance(share) {
			w.trace.note("SLOW", n.id, "a sync takes %s", seconds(sync))
			n.disk.slowSync = sync
		}
	}
	w.restartAll()
	w.awaitIdle("a start with syncs of "+seconds(sync), 0)
	w.probe()
	w.checkIdle()
}

// narrowLink is the link into a node, which all senders share.
type narrowLink struct {
	perByte    ids.Duration
	freeAt     ids.Time
	chunkBytes uint64 // of checkpoints, that it has carried
	checkpoint uint64 // size of the largest one
}

// queue returns how long a message waits for the link and occupies it. Only checkpoints and
// entries take time.
func (l *narrowLink) queue(now ids.Time, m any) ids.Time {
	bytes := 0
	switch m := m.(type) {
	case *paxos.CheckpointChunk:
		bytes = len(m.Data)
		l.chunkBytes += uint64(bytes)
		l.checkpoint = max(l.checkpoint, m.Total)
	case *paxos.CatchUp:
		bytes = len(m.Entries)
	case *paxos.Accept:
		bytes = len(m.Entries)
	}
	l.freeAt = max(l.freeAt, now) + ids.Time(bytes)*ids.Time(l.perByte)
	return l.freeAt - now
}

// checkNarrowLink requires that a node with a new disk copies the bank over a narrow link, and is
// sent less than twice the checkpoint.
func (w *world) checkNarrowLink() {
	members := oneOf(w.rng, w.clusters...)
	n := oneOf(w.rng, members...)
	st, err := paxos.Replay(n.disk.synced)
	if err != nil || len(members) < 3 || st.Checkpoint == nil {
		return // there is nothing to copy, or nobody to let the new disk in
	}
	chunk := len(st.Checkpoint)/narrowChunks + 1
	w.plan.limits.ChunkBytes = uint64(chunk)
	w.plan.limits.CheckpointEvery = replica.DefaultLimits().CheckpointEvery // it stays the same
	n.narrow = &narrowLink{perByte: w.between(100*millisecond, 600*millisecond) / ids.Duration(chunk)}
	w.cov.add("network", "narrow")
	w.trace.note("NARROW", n.id, "a byte takes %s", seconds(n.narrow.perByte))
	n.crash()
	n.emptyDisk()
	w.restartAll()
	for limit := w.now + ids.Time(4*idleTimeout); n.core.Status().Applied == 0; w.next() {
		if l := n.narrow; w.now > limit || l.chunkBytes > 2*l.checkpoint {
			w.fail("narrow link", "%s was sent %d bytes of a checkpoint of %d, and still lacks it", n.name, l.chunkBytes, l.checkpoint)
		}
	}
	n.narrow.perByte /= narrowChunks // entries, unlike the state, have their real size
	w.awaitIdle("a checkpoint over a narrow link", 0)
	w.probe()
	w.checkIdle()
}
