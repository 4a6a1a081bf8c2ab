package load

import (
	"context"
	"runtime"
	"time"

	"paxbank/internal/clock"
)

const (
	// gateWindow is how long the processors are observed before a bank may start.
	gateWindow = 300 * time.Millisecond
	// lastingWindows outlast the gap between two starts of a program.
	lastingWindows = 10
	// freeBelow is the share of the processors that may be in use then. The rest is for the start, and for
	// the moments at which the banks that wait have work.
	freeBelow = 0.5
	// busyWindow and busyBelow replace gateWindow and freeBelow in AdmitBusy. The mean includes the start of the
	// last bank, which takes all processors, so a lower share would leave them idle afterwards.
	busyWindow = time.Second
	busyBelow  = 0.85
	// memoryShare: banks start while they have taken less than one part in so many of the memory. The last one
	// may be as large as all before it.
	memoryShare = 3
)

// Gate lets further banks start while the machine has room. They pass one at a time, so that each decision sees
// the load of the last one.
type Gate struct {
	Resources
	turn   chan struct{}
	free   int64 // memory before the first bank
	window time.Duration
	below  float64
}

// NewGate returns a gate of this machine. Memory that is taken from now on counts as that of the banks.
func NewGate() *Gate { return newGate(machine()) }

func newGate(r Resources) *Gate {
	return &Gate{Resources: r, turn: make(chan struct{}, 1), free: r.freeMemory(), window: gateWindow, below: freeBelow}
}

// Measurable reports whether the system tells what a Gate and a Watch need.
func Measurable() bool {
	r := machine()
	return runtime.GOOS == "linux" && r.used() > 0 && readText(r.root, "proc/self/schedstat") != ""
}

// Admit waits until the machine has room, or returns the error of ctx.
func (g *Gate) Admit(ctx context.Context) error {
	select {
	case g.turn <- struct{}{}:
		defer func() { <-g.turn }()
	case <-ctx.Done():
		return ctx.Err()
	}
	return g.awaitRoom(ctx, 1)
}

// AdmitLater is Admit for a bank that can wait. The room has to last: the processors are also free for a moment
// while another bank is being copied, just before it takes them all.
func (g *Gate) AdmitLater(ctx context.Context) error {
	if err := g.awaitRoom(ctx, lastingWindows); err != nil {
		return err
	}
	return g.Admit(ctx)
}

// AdmitBusy is Admit for banks that work in bursts, and whose caller starts one at a time. It decides by the mean since
// the call. Sooner or later all such banks pause at once, so single windows would admit any number of them.
func (g *Gate) AdmitBusy(ctx context.Context) error {
	busy := *g
	busy.below = busyBelow
	began, before := time.Now(), g.used()
	for {
		if err := clock.Sleep(ctx, busyWindow); err != nil || busy.hasRoom(before, time.Since(began)) {
			return err
		}
	}
}

// awaitRoom waits until so many windows in a row have had room.
func (g *Gate) awaitRoom(ctx context.Context, windows int) error {
	for inARow := 0; inARow < windows; {
		began, before := time.Now(), g.used()
		if err := clock.Sleep(ctx, g.window); err != nil {
			return err
		}
		inARow++
		if !g.hasRoom(before, time.Since(began)) {
			inARow = 0
		}
	}
	return nil
}

// hasRoom decides by the processor time that was used so long ago.
func (g *Gate) hasRoom(before, ago time.Duration) bool {
	busy := float64(g.used()-before) / float64(ago)
	return before > 0 && busy < g.below*g.CPUs && g.free-g.freeMemory() < g.Memory/memoryShare
}
