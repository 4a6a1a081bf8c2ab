package runner

import (
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/nodes/readiness"
	"paxbank/client/nodes/rpc"
	"paxbank/client/record"
	"paxbank/internal/testenv"
)

// A bank that elects a leader only when a client asks it is read while the runner waits.
// These reads are no calls of the set.
func TestLenientRulesPromptTheBank(t *testing.T) {
	b, r := bank(t, Options{Lenient: true})
	b.ElectOnRead = true
	res := run(t, r, testset.Set{Commands: []testset.Command{transfer(1, 1, 51, 1)}})
	if len(res.Problems) > 0 || len(res.Leaders) != 2 {
		t.Errorf("problems %v, leaders %v", res.Problems, res.Leaders)
	}
	if len(res.Calls) != 1 || res.Calls[0].Outcome != outcome.Committed {
		t.Errorf("calls %q", summary(res))
	}
}

func TestNudgesGoOnBesideAWait(t *testing.T) {
	b, r := bank(t, Options{Lenient: true})
	var mute atomic.Bool
	asked := make(chan struct{})
	b.Reject = func(_, method string) error {
		if strings.HasPrefix(method, "Read") && mute.CompareAndSwap(true, false) {
			close(asked)
			<-t.Context().Done()
		}
		return nil
	}
	res := run(t, r, testset.Set{Commands: []testset.Command{transfer(1, 1, 2, 1)}})
	r.options.Nodes.CloseStreams()
	mute.Store(true)
	due := &readiness.PromptSchedule{}
	stop := r.newParts(&res).prompter.promptInBackground(t.Context(), due, []int{0})
	<-asked
	stop()
	if due.Next.IsZero() {
		t.Error("the nudge is still under way")
	}
}

func TestOtherItem(t *testing.T) {
	_, r := bank(t, Options{})
	res := run(t, r, testset.Set{Commands: []testset.Command{transfer(1, 1, 51, 1), read(2, 2)}})
	s := r.newParts(&res)
	for cluster, want := range []int64{3, 52} {
		if item, ok := s.probe.itemToRead(cluster); !ok || item != want {
			t.Errorf("cluster %d: item %d, %t, want %d", cluster, item, ok, want)
		}
	}
}

// What a node answers to Configure is reported in its own words, even if they are those of a
// connection that failed.
func TestNodeRejectsConfigure(t *testing.T) {
	b, r := bank(t, Options{})
	b.Configure = func(node string) error {
		if node != "n2" {
			return nil
		}
		return status.Error(codes.Unavailable, "cannot reach n1: connection refused")
	}
	_, err := r.RunSet(t.Context(), testset.Set{Commands: []testset.Command{transfer(1, 1, 2, 1)}})
	if nodes := (*NodesError)(nil); !errors.As(err, &nodes) || err.Error() != "node n2: Configure: cannot reach n1: connection refused" {
		t.Errorf("got %v", err)
	}
	if err := b.Kill("n2"); err != nil {
		t.Fatal(err)
	}
	if err := r.control.configureAgain(t.Context(), "n2"); err == nil || !strings.Contains(rpc.Readable(err).Error(), "no process answers at its address") {
		t.Errorf("without a process: %v", rpc.Readable(err))
	}
}

// A live node that refuses requests is named, and does not make its cluster one without a
// quorum.
func TestLiveNodeRefuses(t *testing.T) {
	testenv.Long(t)
	b, r := bank(t, Options{Deadline: 2 * time.Second, StuckAfter: time.Millisecond})
	b.Refuse = func(node string) bool { return node < "n4" }
	res := run(t, r, testset.Set{Commands: []testset.Command{transfer(1, 1, 2, 1)}})
	c := &res.Calls[0]
	if c.Outcome != outcome.Unavailable || strings.Contains(c.Message, "has no majority") || !strings.Contains(c.Message, "a majority of c1 is live, but n1 refused the request (n1 is disconnected)") {
		t.Errorf("%s: %s", c.Outcome, c.Message)
	}
}

// The same for a leader alone, which the other nodes still name.
func TestLiveLeaderRefuses(t *testing.T) {
	testenv.Long(t)
	b, r := bank(t, Options{Deadline: 300 * time.Millisecond})
	b.Refuse = func(node string) bool { return node == "n1" }
	res := run(t, r, testset.Set{Commands: []testset.Command{read(1, 1)}})
	if c := &res.Calls[0]; c.Outcome != outcome.Unavailable || !strings.HasSuffix(c.Message, "n1 refused the request (n1 is disconnected)") {
		t.Errorf("%s: %s", c.Outcome, c.Message)
	}
}

// A recovered node that catches up only with the next transfer is not waited for until the
// waits time out.
func TestCatchesUpWithNextTransfer(t *testing.T) {
	b, r := bank(t, Options{Lenient: true})
	b.Applied = func(node string, index uint64) uint64 {
		if node == "n4" && index == 2 { // the second transfer of c2
			return 1
		}
		return index
	}
	res := run(t, r, testset.Set{Commands: []testset.Command{
		transfer(1, 51, 52, 1), failed(2, "n4"), transfer(3, 51, 52, 2), recovered(4, "n4"), failed(5, "n1"), transfer(6, 51, 52, 3),
	}})
	if len(res.Problems) != 1 || res.Problems[0].Kind != record.NotCaughtUp || res.Problems[0].Nodes[0] != "n4" ||
		!strings.HasSuffix(res.Problems[0].Text, "it may do so with the next transfer") {
		t.Errorf("problems %+v", res.Problems)
	}
}
