package paxos

import "paxbank/server/ids"

// All messages to a follower share one connection. On a narrow link, a large message or a
// long queue holds up the heartbeats behind it, until the nodes take each other for dead. So
// a leader sends only as much as the link carries in a moment. Like TCP Vegas, it tells a
// queue from a distant node or a slow disk by comparing an answer's time with the shortest.

// window bounds the bytes that are under way to a follower. The zero value is fully open, and
// leaves only the bounds of Config.
type window struct {
	bytes    uint64       // 0: no bound
	shortest ids.Duration // time for an answer without a queue; 0: unknown
	latest   ids.Duration
}

// startSlowly prepares for sending much over a link whose rate is not known.
func (w *window) startSlowly() { w.bytes = minWindow }

// answered adapts the window to the time that an answer took.
func (w *window) answered(took ids.Duration) {
	w.latest = took
	if w.shortest == 0 || took < w.shortest {
		w.shortest = took
	}
	// An answer may wait for the sync before its own.
	unqueued := 2*w.shortest + queueDelay
	switch {
	case took <= unqueued:
		w.bytes *= 2
		if w.bytes >= maxWindow {
			w.bytes = 0
		}
	case w.bytes == minWindow:
		w.shortest = took / 2 // little is queued, so the follower itself has become slower
	case took > 2*unqueued:
		w.bytes = w.bound(maxWindow, 1) / 2
	}
}

// bound returns how many units of a size fit into the window, up to a limit.
func (w *window) bound(limit, unitBytes uint64) uint64 {
	if w.bytes == 0 {
		return limit
	}
	return min(limit, w.bytes/unitBytes)
}

func (n *Node) entriesInFlight(p *peer) uint64 {
	return p.window.bound(n.cfg.MaxInFlight, entryBytes)
}

func (n *Node) frameEntries(p *peer) uint64 {
	return p.window.bound(n.cfg.MaxFrameEntries, chunksAhead*entryBytes)
}

func (n *Node) chunkBytes(p *peer) uint64 {
	return p.window.bound(n.cfg.ChunkBytes, chunksAhead)
}

// fetched is the last answer to a candidate that lacks chosen entries. It asks for one after the other.
type fetched struct {
	bytes uint64
	at    ids.Time
}

// next returns the size of the next answer.
func (f *fetched) next(now ids.Time) uint64 {
	if now-f.at >= ids.Time(quickFetch) {
		f.bytes = 0
	}
	f.bytes, f.at = min(max(2*f.bytes, minFetched), maxWindow), now
	return f.bytes
}

// retry decides when a repair is repeated: not before an answer can be there, and later each
// time. Positions are indexes of the log, or offsets in a checkpoint.
type retry struct {
	repeats    uint // since the last progress
	progressAt ids.Time
	// stall is how long the last progress took that came after a repeat. Something was lost
	// then, or only slow. The next delay allows for the latter; if it expires too, it is loss.
	stall   ids.Duration
	timed   uint64   // the position whose answer is timed; 0: none
	timedAt ids.Time // when it was sent
	highest uint64   // position sent
}

// delay returns how long a repair may make no progress.
func (r *retry) delay(least ids.Duration, w *window) ids.Time {
	return ids.Time(min(max(least<<r.repeats, 2*w.latest, 2*r.stall), maxBackoff))
}

// repeat is called when something is sent again.
func (r *retry) repeat() {
	r.repeats, r.timed = min(r.repeats+1, maxRepeats), 0
}

// sent is called for a message that ends at a position. A repeated one is not timed, because
// the answer could be to either copy (Karn's algorithm).
func (r *retry) sent(now ids.Time, position uint64) {
	if r.highest == 0 {
		r.progressAt = now
	}
	if r.timed == 0 && position > r.highest {
		r.timed, r.timedAt = position, now
	}
	r.highest = max(r.highest, position)
}

// acknowledged is called when the follower has made progress, up to a position.
func (r *retry) acknowledged(now ids.Time, position uint64, w *window) {
	switch {
	case r.timed != 0 && position >= r.timed:
		w.answered(ids.Duration(now - r.timedAt))
		r.stall, r.timed = 0, 0
	case r.repeats > 0 && r.stall == 0:
		r.stall = ids.Duration(now - r.progressAt)
	case r.repeats > 0:
		r.stall = 0
	}
	r.repeats, r.progressAt = 0, now
}
