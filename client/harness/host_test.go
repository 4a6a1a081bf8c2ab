package harness

import (
	"time"

	"paxbank/client/nodes/running"
	"paxbank/client/support/load"
)

// testHost is this machine, with other answers where a test gives them.
type testHost struct {
	ThisMachine
	contention func() float64
	delay      func(*load.Watch, time.Time) load.Delay
	copies     int
}

// slowedBy returns a machine on which a computation takes some times longer than on an idle one.
func slowedBy(factor float64) *testHost {
	return &testHost{contention: func() float64 { return factor }, delay: (*load.Watch).Delay, copies: 1}
}

func (h *testHost) Contention() float64                                 { return h.contention() }
func (h *testHost) Copies(running.Processes) int                        { return h.copies }
func (h *testHost) Delay(watch *load.Watch, since time.Time) load.Delay { return h.delay(watch, since) }
