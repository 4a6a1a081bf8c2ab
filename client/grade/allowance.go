package grade

import "time"

// allowance is the time that a submission may use. It does not pass while the submission
// waits for others. Only one goroutine may stop and start it.
type allowance struct {
	left    time.Duration
	started time.Time
	timer   *time.Timer
}

// newAllowance starts an allowance. spent is called when it is used up.
func newAllowance(d time.Duration, spent func()) *allowance {
	return &allowance{left: d, started: time.Now(), timer: time.AfterFunc(d, spent)}
}

// stop stops the time until start.
func (a *allowance) stop() {
	a.timer.Stop()
	a.left -= time.Since(a.started)
}

// start continues after stop. It has no effect if the allowance was used up before.
func (a *allowance) start() {
	if a.left > 0 {
		a.started = time.Now()
		a.timer.Reset(a.left)
	}
}

// spend takes time from a stopped allowance. If that uses it up, start says so at once.
func (a *allowance) spend(d time.Duration) { a.left = max(a.left-d, time.Nanosecond) }
