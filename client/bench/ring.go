package bench

import "paxbank/client/bench/workload"

// The states of an entry.
const (
	entryDone    uint8 = iota // has a final outcome, or is unused
	entryWaiting              // has to be sent, or sent again
	entrySent                 // is in flight
	entryUnknown              // has expired without an outcome and is being resolved
)

// entry is a transfer of a client in one cluster.
type entry struct {
	workload.Op
	sent   int64 // time of the last attempt
	stream int32 // number of the stream of the last attempt
	state  uint8
	// unclear is set when an attempt ended without an answer. It may still take effect, so
	// only a final outcome counts from then on.
	unclear bool
}

// ringSize is the maximum distance between the oldest transfer without an outcome and the
// newest one, for a client in one cluster. At this distance the client waits for the oldest
// transfer. It is a power of two.
const ringSize = 4096

// ring contains the open transfers of a logical client in one cluster, where it has its own
// client_id. Timestamps are consecutive, so an answer is found by index. The low-water mark
// is sent as done_below, which lets nodes forget older outcomes.
type ring struct {
	client    uint64 // client_id
	next, low uint64 // next timestamp; low-water mark: the oldest without an outcome
	entries   []entry
}

// at returns the entry of a timestamp. REQUIRES: it is in [low, next).
func (r *ring) at(timestamp uint64) *entry { return &r.entries[timestamp&uint64(len(r.entries)-1)] }

// holds reports whether a timestamp is in [low, next).
func (r *ring) holds(timestamp uint64) bool { return r.low <= timestamp && timestamp < r.next }

func (r *ring) full() bool { return r.next-r.low == ringSize }

// open adds a transfer. REQUIRES: the ring is not full.
func (r *ring) open(o *workload.Op) (timestamp uint64, e *entry) {
	// Rings grow on demand, because there are many of them.
	if n := uint64(len(r.entries)); r.next-r.low == n {
		grown := make([]entry, max(2*n, 16))
		for t := r.low; t < r.next; t++ {
			grown[t&uint64(len(grown)-1)] = *r.at(t)
		}
		r.entries = grown
	}
	timestamp = r.next
	r.next++
	e = r.at(timestamp)
	*e = entry{Op: *o, state: entryWaiting}
	return timestamp, e
}

// close ends a transfer and advances the low-water mark.
func (r *ring) close(e *entry) {
	e.state = entryDone
	for r.low < r.next && r.at(r.low).state == entryDone {
		r.low++
	}
}
