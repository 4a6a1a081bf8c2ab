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
	changed, stop chan struct{}
	done          sync.WaitGroup
	err           error
}

// NewRefresher starts a refresher. The caller must close it.
func NewRefresher(write func() error) *refresher {
	r := &refresher{changed: make(chan struct{}, 1), stop: make(chan struct{})}
	r.done.Go(func() {
		for r.err == nil {
			select {
			case <-r.stop:
				return
			case <-r.changed:
			}
			start := time.Now()
			r.err = write()
			select {
			case <-r.stop:
				return
			case <-time.After(refreshShare * time.Since(start)):
			}
		}
	})
	return r
}

// Request asks for another write.
func (r *refresher) Request() {
	select {
	case r.changed <- struct{}{}:
	default: // one is waiting already
	}
}

// Close waits for a write in progress, and returns the first error. The caller writes the last state.
func (r *refresher) Close() error {
	close(r.stop)
	r.done.Wait()
	return r.err
}
