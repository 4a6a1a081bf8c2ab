package links

import (
	"sync/atomic"
	"time"

	"paxbank/internal/clock"
)

// gate stops what one node sends to another, on all connections between the two.
type gate struct {
	opened chan struct{} // closed at the end of the hold
	since  time.Time
	queued atomic.Bool // a message waits, not just a frame about a connection
}

// Hold keeps back what a node sends to another one until Release or Drop: requests and answers,
// whichever of the two opened the connection.
func (l *Links) Hold(from, to string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if p := (pair{from, to}); l.gates[p] == nil {
		l.gates[p] = &gate{opened: make(chan struct{}), since: clock.Now()}
		l.eachOutlet(p, func(_ *conn, o *outlet) { o.gate.Store(l.gates[p]) })
	}
}

// Queued reports whether a message has been kept back since Hold.
func (l *Links) Queued(from, to string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	g := l.gates[pair{from, to}]
	return g != nil && g.queued.Load()
}

// Connected reports whether one of two nodes has ever connected to the other through the links.
func (l *Links) Connected(a, b string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	there, back := l.links[pair{a, b}], l.links[pair{b, a}]
	return there != nil && there.opened > 0 || back != nil && back.opened > 0
}

// Release ends a hold. What was kept back arrives in its order.
func (l *Links) Release(from, to string) { l.endHold(pair{from, to}, false) }

// Drop ends a hold, and loses what was kept back. A stream of bytes cannot have a gap, so the
// connections between the two nodes are closed.
func (l *Links) Drop(from, to string) { l.endHold(pair{from, to}, true) }

func (l *Links) endHold(p pair, lose bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	g := l.gates[p]
	if g == nil {
		return
	}
	delete(l.gates, p)
	l.recorder.held(p, g.since, lose)
	l.eachOutlet(p, func(c *conn, o *outlet) {
		if lose {
			c.close()
		}
		o.gate.Store(nil)
	})
	close(g.opened)
}

// eachOutlet calls do for all outlets of a direction. REQUIRES: l.mu is held.
func (l *Links) eachOutlet(p pair, do func(*conn, *outlet)) {
	if k := l.links[p]; k != nil {
		for c := range k.conns {
			do(c, c.out)
		}
	}
	if k := l.links[pair{p.to, p.from}]; k != nil {
		for c := range k.conns {
			do(c, c.back)
		}
	}
}

// held corrects the messages that were recorded during a hold: they arrive now, or never.
func (r *recorder) held(p pair, since time.Time, lost bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	from, now := since.Sub(r.since).Microseconds(), clock.Since(r.since).Microseconds()
	for i := len(r.Sent) - 1; i >= 0 && r.Sent[i].Time >= from; i-- {
		if s := &r.Sent[i]; s.From == p.from && s.To == p.to {
			s.Arrived, s.Lost = max(s.Arrived, now), s.Lost || lost
		}
	}
}
