package transport

import (
	"sync"
	"sync/atomic"
	"time"
)

const (
	// troubleDelay: nodes are not started or reset at the same moment, so a shorter trouble
	// is not worth a line in the log.
	troubleDelay = 5 * time.Second
	// troubleInterval is the time between two lines about the same trouble.
	troubleInterval = time.Minute
)

const otherTopology = "the peer has another topology: all nodes need the same clusters, items and initial balances"

// trouble decides when to log something that goes wrong again and again.
type trouble struct {
	present atomic.Bool

	mu            sync.Mutex
	since, logged time.Time
}

// lasts is called whenever the trouble occurs, and reports whether to log it now.
func (t *trouble) lasts(now time.Time) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if !t.present.Swap(true) {
		t.since = now
	}
	if now.Sub(t.since) < troubleDelay || now.Sub(t.logged) < troubleInterval {
		return false
	}
	t.logged = now
	return true
}

// end is called when things work.
func (t *trouble) end() { t.present.Store(false) }
