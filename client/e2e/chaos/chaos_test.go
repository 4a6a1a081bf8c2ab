package chaos

import (
	"math/rand/v2"
	"os"
	"strconv"
	"testing"
	"time"

	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

// shortTime is the duration of TestChaos without CHAOS_TIME. Each kind of fault is
// injected at least once in any case.
const shortTime = 8 * time.Second

// fewEntries makes checkpoints frequent, so that within seconds nodes restart before,
// after and during a checkpoint.
var fewEntries = &pb.Limits{CheckpointEvery: 150}

func runTime(t *testing.T) time.Duration {
	text := os.Getenv("CHAOS_TIME")
	if text == "" {
		return shortTime
	}
	d, err := time.ParseDuration(text)
	if err != nil {
		t.Fatalf("CHAOS_TIME: %v", err)
	}
	return d
}

func seedOf(t *testing.T) uint64 {
	text := os.Getenv("CHAOS_SEED")
	if text == "" {
		return rand.Uint64()
	}
	seed, err := strconv.ParseUint(text, 10, 64)
	if err != nil {
		t.Fatalf("CHAOS_SEED: %v", err)
	}
	return seed
}

// TestChaos: under any sequence of faults no acknowledged transfer is lost, none is
// applied twice, and every call ends.
func TestChaos(t *testing.T) {
	bound, seed := runTime(t), seedOf(t)
	t.Logf("faults for %v; CHAOS_SEED=%d repeats them, but not their timing", bound, seed)
	b := start(t, topology.Default(), fewEntries)
	l := newLoad(b, seed)
	n := &nemesis{b, rand.New(rand.NewPCG(seed, 0))}
	start := time.Now()
	rounds := 0
	for ; rounds < len(faults) || time.Since(start) < bound; rounds++ {
		f := faults[rounds%len(faults)]
		if rounds >= len(faults) {
			f = faults[n.r.IntN(len(faults))]
		}
		// A round ends when all calls are answered and resolved. The history can be split
		// where no call is in progress, which keeps the check fast.
		stop := make(chan struct{})
		calls := l.run(stop)
		what := n.inject(f)
		n.leaders()
		n.wait(maxPause)
		close(stop)
		calls.Wait()
		t.Logf("%6.2f s  %s; %d calls so far", time.Since(start).Seconds(), what, len(l.ops))
		b.checkRunning()
	}
	t.Logf("%d rounds of faults: %s", rounds, l.summary())
	l.check(t)
}
