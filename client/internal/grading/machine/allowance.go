package machine

import (
	"errors"
	"time"
)

// Allowance is the time that a submission may use. It does not pass while the submission
// waits for others. Only one goroutine may stop and start it.
type Allowance struct {
	left    time.Duration
	started time.Time
	timer   *time.Timer
}

// NewAllowance starts an allowance. spent is called when it is used up.
func NewAllowance(d time.Duration, spent func()) *Allowance {
	return &Allowance{left: d, started: time.Now(), timer: time.AfterFunc(d, spent)}
}

// Stop stops the time until start.
func (a *Allowance) Stop() {
	a.timer.Stop()
	a.left -= time.Since(a.started)
}

// Start continues after stop. It has no effect if the allowance was used up before.
func (a *Allowance) Start() {
	if a.left > 0 {
		a.started = time.Now()
		a.timer.Reset(a.left)
	}
}

// Spend takes time from a stopped allowance. If that uses it up, start says so at once.
func (a *Allowance) Spend(d time.Duration) { a.left = max(a.left-d, time.Nanosecond) }

// Refund gives time back to a running allowance.
func (a *Allowance) Refund(d time.Duration) {
	a.Stop()
	a.left += d
	a.Start()
}

// ErrSubmissionTime is the cause when a submission exceeds its total time limit.
var ErrSubmissionTime = errors.New("the submission exceeded its total time limit")
