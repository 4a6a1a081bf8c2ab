package gradebook

import (
	"encoding/json"
	"sync"
	"time"

	"paxbank/client/grade/score"
)

// refreshShare is the inverse of the share of time that goes into writing the files of the class. They have a row for
// every submission, so writing them after each would take time in the square of the class's size.
const refreshShare = 20

// Refresher owns a class while its submissions are graded, and writes its files soon after they have changed.
type Refresher struct {
	mu     sync.Mutex
	class  *Class
	next   time.Time   // before which nothing is written
	timer  *time.Timer // of a write that waits for next, or nil
	closed bool
}

// NewRefresher returns a refresher. The caller must close it.
func NewRefresher(class *Class) *Refresher { return &Refresher{class: class} }

// Announce stores the i-th grade of the class with save. If its score changes, the files of the class lose the old one
// first, so that a kill cannot leave it there.
func (r *Refresher) Announce(i int, g *score.Grade, save func() error) error {
	r.mu.Lock()
	old := r.class.Grades[i]
	if score.Text(g.Score) == score.Text(old.Score) && isPresent(g) == isPresent(old) {
		r.mu.Unlock()
		return save()
	}
	defer r.mu.Unlock()

	copied, err := deepCopy(g) // its grading goes on
	if err != nil {
		return err
	}
	takeOut := r.class.Withdraw
	if Replaces(g, old) {
		takeOut, r.next = r.class.Suspend, time.Time{}
	}
	if err := takeOut(); err != nil {
		return err
	}
	if err := save(); err != nil {
		return err
	}
	r.class.Grades[i] = copied
	r.refresh()
	return nil
}

// Replaces reports whether a grade takes the score of an older one away. That may be nil.
func Replaces(g, old *score.Grade) bool {
	return old != nil && old.Score != nil && score.Text(g.Score) != score.Text(old.Score)
}

func deepCopy(g *score.Grade) (copied *score.Grade, err error) {
	data, err := json.Marshal(g)
	if err != nil {
		return nil, err
	}
	err = json.Unmarshal(data, &copied)
	return copied, err
}

// Finish takes over the i-th grade, whose grading has ended.
func (r *Refresher) Finish(i int, g *score.Grade) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.class.Grades[i] = g
	r.refresh()
}

// refresh writes the files, at once unless that was done a moment ago. REQUIRES: mu is locked.
func (r *Refresher) refresh() {
	if r.closed {
		return
	}
	if r.timer != nil {
		r.timer.Stop()
	}
	start := time.Now()
	if start.Before(r.next) {
		r.timer = time.AfterFunc(r.next.Sub(start), func() {
			r.mu.Lock()
			defer r.mu.Unlock()
			r.refresh()
		})
		return
	}
	_ = r.class.Write() // the caller's last write reports an error that lasts
	r.next = time.Now().Add(refreshShare * time.Since(start))
}

// Close waits for a write in progress. The caller writes the last state.
func (r *Refresher) Close() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.closed = true
}
