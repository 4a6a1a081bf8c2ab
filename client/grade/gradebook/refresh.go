package gradebook

import (
	"sync"
	"time"
)

// refreshShare is the inverse of the share of time that goes into writing the files of the class. They have a row for
// every submission, so writing them after each would take time in the square of the class's size.
const refreshShare = 20

// refresher writes the files of a class soon after they have changed.
type refresher struct {
	write func() error

	mu     sync.Mutex
	next   time.Time   // before which nothing is written
	timer  *time.Timer // of a write that waits for next, or nil
	closed bool
}

// NewRefresher returns a refresher. The caller must close it.
func NewRefresher(write func() error) *refresher { return &refresher{write: write} }

// Request writes the files, at once unless that was done a moment ago.
func (r *refresher) Request() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.closed {
		return
	}
	if r.timer != nil {
		r.timer.Stop()
	}
	start := time.Now()
	if start.Before(r.next) {
		r.timer = time.AfterFunc(r.next.Sub(start), r.Request)
		return
	}
	_ = r.write() // the caller's last write reports an error that lasts
	r.next = time.Now().Add(refreshShare * time.Since(start))
}

// Close waits for a write in progress. The caller writes the last state.
func (r *refresher) Close() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.closed = true
}
