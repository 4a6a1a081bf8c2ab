package machine

import (
	"errors"
	"sync"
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

// Left returns what remains of a running allowance.
func (a *Allowance) Left() time.Duration { return a.left - time.Since(a.started) }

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

const (
	pulseInterval = 100 * time.Millisecond
	// standstill is the shortest gap between two beats that a busy machine does not explain.
	standstill = time.Second
)

// Pulse notices when this process has stood still: it was stopped, or the machine slept.
type Pulse struct {
	mu            sync.Mutex
	last, resumed time.Time
}

// Start lets the pulse beat until stop is called.
func (p *Pulse) Start() (stop func()) {
	done := make(chan struct{})
	go func() {
		for {
			p.beat(time.Now())
			select {
			case <-done:
				return
			case <-time.After(pulseInterval):
			}
		}
	}()
	return func() { close(done) }
}

// beat returns when the last standstill ended.
func (p *Pulse) beat(now time.Time) time.Time {
	p.mu.Lock()
	defer p.mu.Unlock()
	now = now.Round(0) // the monotonic clock sleeps with the machine
	if !p.last.IsZero() && now.Sub(p.last) >= standstill {
		p.resumed = now
	}
	p.last = now
	return p.resumed
}

// StoodStillSince reports whether a standstill has ended after t. REQUIRES: the pulse beats.
func (p *Pulse) StoodStillSince(t time.Time) bool { return p.beat(time.Now()).After(t) }
