package chaos

import (
	"bytes"
	"context"
	"fmt"
	"math"
	"os"
	"strconv"
	"testing"
	"time"

	"paxbank/client/bench"
	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

// largeState is the number of items of TestNewFollowerUnderLoad without CHAOS_ITEMS. A
// checkpoint takes 9 bytes for each.
const largeState = 1_000_000

func itemsOf(t *testing.T) int64 {
	text := os.Getenv("CHAOS_ITEMS")
	if text == "" {
		return largeState
	}
	n, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		t.Fatalf("CHAOS_ITEMS: %v", err)
	}
	return n
}

// TestNewFollowerUnderLoad: a node with an empty directory gets a large state and votes,
// while the bank is as busy as it can be. The log goes on meanwhile, so a transfer that is
// too slow, or begins again and again, never ends.
func TestNewFollowerUnderLoad(t *testing.T) {
	// On a busy machine the usual load may end first.
	if usual := runTime(t); !joinsUnderLoad(t, usual) && !joinsUnderLoad(t, 8*usual) {
		t.Error("the node did not vote while the load lasted")
	}
}

// joinsUnderLoad reports whether the node voted before the load had ended.
func joinsUnderLoad(t *testing.T, duration time.Duration) bool {
	topo, err := topology.Uniform(1, 3, itemsOf(t), 1_000_000)
	if err != nil {
		t.Fatal(err)
	}
	// Otherwise nodes have the limit of a small state, and do little but collect garbage.
	t.Setenv("GOMEMLIMIT", fmt.Sprintf("%dMiB", 512+64*itemsOf(t)>>20))
	b := start(t, topo, nil)
	defer b.processes.StopNow()
	warmup := time.Duration(0)
	load := &bench.Command{Duration: &duration, Warmup: &warmup, Arrivals: "poisson", Fault: "pause", Deadline: commitDeadline, Repeat: 1, Seed: seedOf(t)}
	load.Inflight = new(256) // a search for the peak would reset the bank when it ends
	var out bytes.Buffer
	ended := make(chan error, 1)
	var code int
	loadBegun := time.Now() // or a little later
	go func() {
		var err error
		code, err = load.Run(b.ctx, bench.Env{Attach: true, Topology: b.topo, Access: b.processes.Access(), Stdout: &out, Stderr: &out, Dir: t.TempDir()})
		ended <- err
	}()

	// The load begins with a new epoch. After the first checkpoint the log has no beginning.
	b.until("the first checkpoint", duration+idleTimeout, func() (bool, string) {
		b.epoch = b.status("n3").GetEpoch()
		dropped := uint64(1)
		for _, id := range b.all() {
			dropped = min(dropped, b.dropped(id))
		}
		return b.epoch > 1 && dropped > 0 || len(ended) > 0, b.status("n3").String()
	})
	if len(ended) > 0 { // and has reset the bank
		t.Logf("the load has ended before the first checkpoint: %v\n%s", <-ended, &out)
		return false
	}
	elections := func() (won uint64) {
		for _, id := range []string{"n1", "n2"} {
			won += b.status(id).GetElections()
		}
		return won
	}
	leader := b.leaders()[0]
	lost := without(b.all(), leader)[1]
	b.kill(lost)
	before, begun := elections(), time.Now()
	b.emptyDisk(lost)
	b.awaitVotes(max(joinTimeout, duration), lost)
	took := time.Since(begun)
	won := elections() - before
	if time.Since(loadBegun) > duration {
		err := <-ended
		t.Logf("%s votes after %v, when the load may have ended: %v\n%s", lost, took, err, &out)
		return false
	}
	t.Logf("%d items: %s votes again after %v under load, with %d elections", itemsOf(t), lost, took.Round(time.Millisecond), won)
	if err := <-ended; err != nil || code != 0 {
		t.Errorf("the load: exit code %d, %v\n%s", code, err, &out)
	}
	return true
}

// dropped returns the index up to which a node has dropped its log.
func (b *bank) dropped(id string) uint64 {
	ctx, cancel := context.WithTimeout(b.ctx, callTimeout)
	defer cancel()
	s, err := b.nodes.Inspect(id).Log(ctx, &pb.LogRequest{FromIndex: math.MaxUint64}, waitForReady)
	if err != nil {
		b.t.Fatal(err)
	}
	reply, err := s.Recv()
	if err != nil {
		return 0 // it has just been reset
	}
	return reply.GetCheckpointIndex()
}
