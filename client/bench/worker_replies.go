package bench

import (
	"paxbank/client/bench/wire"
	"paxbank/client/bench/workload"
	"paxbank/client/nodes/replies"
	"paxbank/client/nodes/rpc"
	pb "paxbank/proto/paxbank/v1"
)

// handleReplies processes one message and appends the clients whose operations ended to
// freed.
func (w *worker) handleReplies(s *stream, batch []byte, freed []int32) ([]int32, int64, error) {
	var r wire.Reply
	w.mu.Lock()
	defer w.mu.Unlock()
	now := w.engine.now()
	s.lastReply = now
	w.messages.Add(1)
	completed := int64(0)
	for {
		rest, ok, err := wire.NextReply(batch, &r)
		if err != nil || !ok {
			w.engine.completed.Add(completed)
			if s == w.stream && s.open == 0 {
				w.probeInFlight = false // also if the answer came after the deadline
				w.signal()
			}
			return freed, now, err
		}
		batch = rest
		s.open--
		client := r.Client - w.first
		if client >= uint64(len(w.rings)) || !w.rings[client].holds(r.Timestamp) {
			continue // already resolved
		}
		ring := &w.rings[client]
		e := ring.at(r.Timestamp)
		if e.state != entrySent && e.state != entryWaiting {
			continue
		}
		if r.Result == pb.Result_RESULT_MOVED && w.engine.places != nil && r.Asked == max(e.Version, 1) {
			w.hand(s, ring, e, &r)
			continue
		}
		out, final := w.classify(s, ref{int32(client), r.Timestamp}, e, &r)
		if !final {
			continue
		}
		if out == committed {
			completed++
			w.engine.recordEffect(&e.Op)
			w.engine.heard.add(e.Client, w.cluster, r.Index)
			w.engine.heard.add(e.Client, int(e.Peer), r.PeerIndex)
			w.recordCommit(e.sent, now)
			w.record.ledBy(w.cluster, s.peer)
		}
		w.record.reasons.add(out, r.Message)
		w.record.end(&e.Op, out, now, w.engine.inWindow(&e.Op, now))
		freed = append(freed, e.Client)
		w.close(ring, e)
	}
}

// close ends an entry and unblocks the clients that waited for it. REQUIRES: w.mu is held.
func (w *worker) close(ring *ring, e *entry) {
	ring.close(e)
	if len(w.blocked) > 0 {
		w.outbox = append(w.outbox, w.blocked...)
		w.blocked = w.blocked[:0]
		w.signal()
	}
}

// hand ends a transfer whose sender has moved. It was not executed, and never will be, so it
// begins anew at the cluster that has the item. REQUIRES: w.mu is held.
func (w *worker) hand(s *stream, ring *ring, e *entry, r *wire.Reply) {
	to := w.engine.bank.topology.ClusterIndex(string(r.Cluster))
	if to < 0 || r.Version <= r.Asked {
		return // not as the contract says: it ends at its deadline
	}
	w.engine.places.Learn(w.engine.layout.OrdinalOf(e.From), to, r.Version)
	o := e.Op
	if o.Cluster, o.Version, o.Kind = int32(to), r.Version, workload.Intra; o.Cluster != o.Peer {
		o.Kind = workload.Cross
	}
	s.moved = append(s.moved, o)
	w.close(ring, e)
}

// classify returns the outcome of a transfer from a reply. final is false when the
// transfer has to be sent again. REQUIRES: w.mu is held.
func (w *worker) classify(s *stream, at ref, e *entry, r *wire.Reply) (out outcome, final bool) {
	current := s == w.stream
	meaning := replies.Of(replies.Transfer, r.Result, r.Final)
	final = meaning.Decides(e.unclear || e.stream != s.number)
	if leads := meaning.Decides(false); leads && current && w.probing {
		w.probing, w.probeInFlight = false, false
		w.signal()
	}
	if final {
		return countedAs(meaning), true
	}
	if e.state != entrySent || e.stream != s.number {
		return 0, false // a later attempt is in flight or queued
	}
	e.state = entryWaiting
	if r.Result == pb.Result_RESULT_UNAVAILABLE {
		w.record.reasons.add(unavailable, r.Message) // it may stay so until the deadline
	}
	e.unclear = e.unclear || meaning.MayTakeEffect()
	switch r.Result {
	case pb.Result_RESULT_NOT_LEADER:
		w.retry = append(w.retry, at)
		if current {
			w.tryNext(s.peer, string(r.Leader))
		}
		w.signal()
	case pb.Result_RESULT_UNAVAILABLE:
		w.delayed = append(w.delayed, at)
		if current {
			w.tryNext(s.peer, "")
		}
	default: // unknown; aborted after an attempt without an answer; another epoch
		w.delayed = append(w.delayed, at)
		if current && w.probing {
			w.tryNext(s.peer, "")
		}
	}
	return 0, false
}

// takeBack queues the transfers of a stream that has ended for the next node.
func (w *worker) takeBack(s *stream, err error) {
	_, refused := rpc.Refused(err)
	for c := range w.rings {
		ring := &w.rings[c]
		for t := ring.low; t < ring.next; t++ {
			if e := ring.at(t); e.state == entrySent && e.stream == s.number {
				e.state, e.unclear = entryWaiting, e.unclear || !refused
				w.retry = append(w.retry, ref{int32(c), t})
			}
		}
	}
}
