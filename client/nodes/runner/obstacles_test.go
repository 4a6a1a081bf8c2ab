package runner

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/nodes/fakebank"
	"paxbank/client/record"
	"paxbank/client/record/events"
	pb "paxbank/proto/paxbank/v1"
)

// On nodes that do not implement what every set needs, a run says which call is missing
// and does not wait for it.
func TestObstacles(t *testing.T) {
	set := testset.Set{Number: 1, Commands: []testset.Command{
		transfer(1, 1, 2, 3), read(2, 1), failed(3, "n1"), transfer(4, 2, 51, 1),
	}}
	absent := status.Error(codes.Unimplemented, "method not implemented")
	refusal := status.Error(codes.Unavailable, "refused: not built yet")
	for name, c := range map[string]struct {
		err     error
		methods []string
		nodes   string // those that reject the methods; all if empty
		want    string // "" if nothing is in the way
		calls   int
	}{
		"no transfers": {absent, []string{"Submit", "SubmitStream"}, "", "Bank.Submit is not implemented by n1, so no set can pass. Build it next: proto/paxbank/v1/bank.proto.", 2},
		"refused":      {refusal, []string{"Submit", "SubmitStream", "Read"}, "", `n3 refuse Bank.Submit ("not built yet") although they are live`, 2},
		// The outcomes of transfers are worth knowing, so the set goes on.
		"no reads":    {absent, []string{"Read"}, "", "Bank.Read is not implemented by n1, ", 3},
		"no database": {absent, []string{"Database"}, "", "No live node implements Inspect.Database, ", 3},
		"one node":    {absent, []string{"Submit", "SubmitStream", "Read", "Database"}, "n6", "", 3},
		"optional":    {absent, []string{"Resolve", "SubmitStream", "Log", "Views", "Locks"}, "", "", 3},
	} {
		t.Run(name, func(t *testing.T) {
			var notices []string
			b, r := bank(t, Options{Events: events.Screen(func(string) {}, func(s string) { notices = append(notices, s) }, nil)})
			b.Reject = func(node, method string) error {
				if slices.Contains(c.methods, method) && (c.nodes == "" || c.nodes == node) {
					return c.err
				}
				return nil
			}
			res, err := r.RunSet(t.Context(), set)
			obstacle, found := errors.AsType[*ObstacleError](err)
			switch {
			case c.want == "":
				if err != nil || notices != nil {
					t.Errorf("error %v, notices %q", err, notices)
				}
			case !found || !strings.Contains(err.Error(), c.want) || !slices.Equal(notices, []string{err.Error()}):
				t.Errorf("error %v, notices %q", err, notices)
			case obstacle.Cut != (c.calls < 3) || obstacle.Cut != (res.Obstacle != ""):
				t.Errorf("cut %t, obstacle %q", obstacle.Cut, res.Obstacle)
			}
			if len(res.Calls) != c.calls {
				t.Errorf("calls %q", summary(res))
			}
			for i := range res.Calls {
				if found && obstacle.Cut && res.Calls[i].Latency() > DefaultDeadline/2 {
					t.Errorf("%s took %s", res.Calls[i].Command.Text, res.Calls[i].Latency())
				}
			}
		})
	}
}

// With KeepGoing the same nodes run the set to its end.
func TestKeepGoing(t *testing.T) {
	b, r := bank(t, Options{KeepGoing: true})
	b.Reject = func(_, method string) error {
		if strings.HasPrefix(method, "Submit") {
			return status.Error(codes.Unimplemented, "")
		}
		return nil
	}
	res := run(t, r, testset.Set{Number: 1, Commands: []testset.Command{transfer(1, 1, 2, 3), failed(2, "n1"), transfer(3, 2, 1, 1)}})
	if len(res.Calls) != 2 || res.Obstacle != "" {
		t.Errorf("calls %q, obstacle %q", summary(res), res.Obstacle)
	}
}

// Without a majority anywhere, refusing everything is right.
func TestNoQuorumIsNoObstacle(t *testing.T) {
	b, r := bank(t, Options{})
	b.Reject = func(_, method string) error {
		if strings.HasPrefix(method, "Submit") || method == "Read" {
			return status.Error(codes.Unavailable, "refused: no majority")
		}
		return nil
	}
	run(t, r, testset.Set{Number: 1, Live: []string{"n1", "n4"}, Commands: []testset.Command{transfer(1, 1, 2, 3), read(2, 1)}})
}

// checkThatLeadersExist is called after the wait for leaders has timed out.
func TestNoLeader(t *testing.T) {
	all := []string{"n1", "n2", "n3", "n4", "n5", "n6"}
	b, r := bank(t, Options{Deadline: 100 * time.Millisecond, StuckAfter: time.Millisecond})
	start := func() *setParts {
		s := r.newParts(&record.Set{Set: testset.Set{Number: 1}, Live: all})
		if err := errors.Join(s.starter.resetter.reset(t.Context()), s.starter.connectLiveNodes(t.Context())); err != nil {
			t.Fatal(err)
		}
		return s
	}
	s := start()
	b.SetElecting(true, all...)
	s.obstacles.checkThatLeadersExist(t.Context())
	if !strings.HasPrefix(s.obstacles.obstacle, "No leader in c1, c2: Control.Status of all 6 nodes did not report ready in time, so the run ends.") || !s.obstacles.skipsRestOfSet() {
		t.Errorf("obstacle %q", s.obstacles.obstacle)
	}
	wantStuck(t, s, "without a ready leader")
	// One that is elected by the first request, or is only late, is enough.
	s = start()
	b.SetElecting(false, "n4", "n5", "n6")
	s.obstacles.checkThatLeadersExist(t.Context())
	if s.obstacles.obstacle != "" {
		t.Errorf("obstacle %q", s.obstacles.obstacle)
	}
}

// A bank that never answers does not take the deadline of every command.
func TestSilentBank(t *testing.T) {
	b, r := bank(t, Options{Deadline: 50 * time.Millisecond})
	r.silenceLimit = 100 * time.Millisecond
	b.NoResolve = true
	b.Decide = func(string, *pb.TransactionRequest) fakebank.Fate { return fakebank.DoSilently }
	set := testset.Set{Number: 1}
	for i := range 100 {
		set.Commands = append(set.Commands, transfer(i+1, 1, 2, 1))
	}
	res := run(t, r, set)
	first, last := &res.Calls[0], &res.Calls[99]
	if first.Attempts == 0 || last.Attempts > 0 || last.Outcome != outcome.Unknown || !strings.HasPrefix(last.Message, "not sent: no command was answered for ") {
		t.Errorf("first %+v\nlast %+v", first.Reply, last.Reply)
	}
}
