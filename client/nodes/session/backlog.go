package session

import "time"

// longEnoughToQueue is about the shortest timeout that banks have. A node that took as long to say that it has no result
// may still have the request in a queue.
const longEnoughToQueue = 250 * time.Millisecond

// Backlog returns how many requests of this epoch the nodes may have yet to work off: those in flight, and the attempts
// that have timed out.
func (s *Session) Backlog() uint64 {
	return uint64(s.active.Load()) + s.nodes.abandoned.Load()
}
