package harness

import (
	"sync"
	"time"

	"paxbank/client/nodes/stall"
	"paxbank/client/record"
	"paxbank/client/record/events"
)

// turn holds back the events of a set that runs ahead, until the user waits for that set. So the screen keeps the order
// of the sets. It is safe for concurrent use.
type turn struct {
	screen *userOutput

	mu     sync.Mutex
	isOpen bool
	// held are the notices and crashes. Of the progress and the stalls only the latest is worth showing.
	held      []events.Event
	progress  events.Progress
	stalled   *events.Stalled
	stalledAt time.Time
}

// send shows an event, or holds it back.
func (t *turn) send(e events.Event) {
	t.mu.Lock()
	defer t.mu.Unlock()

	if t.isOpen {
		t.screen.showOfCopy(e)
		return
	}
	switch e := e.(type) {
	case events.Progress:
		t.progress = e
	case events.Notice, events.Crashed:
		t.held = append(t.held, e)
	case events.Stalled:
		t.stalled, t.stalledAt = &e, time.Now()
	case events.Recovered:
		t.stalled = nil
	}
}

// open shows what was held back, and all later events at once.
func (t *turn) open() {
	t.mu.Lock()
	defer t.mu.Unlock()

	if t.isOpen {
		return
	}
	t.isOpen = true
	for _, e := range t.held {
		t.screen.showOfCopy(e)
	}
	if t.stalled != nil {
		if aged, isWorthShowing := agedBy(*t.stalled, time.Since(t.stalledAt)); isWorthShowing {
			t.screen.show(aged)
		}
	}
	t.screen.show(t.progress)
}

// agedBy returns a stall with the times that it has after it was held back. It is not worth showing if its verdict is
// about to come.
func agedBy(e events.Stalled, held time.Duration) (aged events.Stalled, isWorthShowing bool) {
	aged = e
	aged.Facts, aged.FailsIn = new(*e.Facts), max(e.FailsIn-held, 0)
	aged.Facts.For += record.Duration(held)

	verdictIsNear := e.FailsIn > 0 && aged.FailsIn < stall.Shown && held > stall.Shown
	return aged, !verdictIsNear
}
