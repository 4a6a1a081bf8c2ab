package bench

import (
	"time"

	"paxbank/client/support/textfmt"
)

// maxOwnPause is the pause of paxbank from which on a run is void. A machine that is merely busy causes shorter ones.
const maxOwnPause = 2 * time.Second

// ownPauses notices when paxbank itself has not run, as after Ctrl-Z or while the machine slept. The zero value is ready.
type ownPauses struct {
	last    time.Time
	longest time.Duration
}

// note takes a moment at which paxbank runs.
func (p *ownPauses) note(now time.Time) {
	if !p.last.IsZero() {
		onTheWall := now.Round(0).Sub(p.last.Round(0)) // the monotonic clock stands still while a machine sleeps
		p.longest = max(p.longest, now.Sub(p.last), onTheWall)
	}
	p.last = now
}

// problem says why the figures are void, or returns "".
func (p *ownPauses) problem() string {
	const format = "paxbank itself did not run for %.0f s, as after Ctrl-Z or while the machine slept, so the figures say nothing about the bank."
	return textfmt.If(p.longest >= maxOwnPause, format, p.longest.Seconds())
}
