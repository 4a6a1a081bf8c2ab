package operator

import (
	"slices"
	"time"
)

// This file serves measurements (Options.Timed). The latency of a transfer is the time until its line is printed, so the
// client's terminal notes when each line has arrived.

// maxTimedLines is forty lines for each transfer of the largest set that is measured.
const maxTimedLines = 2_000_000

// noteArrivals gives the present time to the lines that have none yet. REQUIRES: mu is held.
func (t *terminal) noteArrivals() {
	for t.timed && len(t.arrivals) < min(t.screen.Lines(), maxTimedLines) {
		t.arrivals = append(t.arrivals, t.active)
	}
}

// lineTimes returns when each line has ended.
func (t *terminal) lineTimes() []time.Time {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.Clip(t.arrivals)
}

// scrolledOut returns the output since the last typed line that is too old for sinceTyped, and that no earlier call has
// returned. A large set can print so much between two looks that its prompt would be missed.
func (t *terminal) scrolledOut() string {
	const overlap = 1 << 10 // for a prompt on the edge
	t.mu.Lock()
	defer t.mu.Unlock()

	text := t.screen.Text()
	from := max(t.typed.in(text), t.scanned)
	to := len(text) - recentText
	if to <= from {
		return ""
	}
	t.scanned = to
	return string(text[from : to+overlap])
}
