package session

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/nodes/fakebank"
	pb "paxbank/proto/paxbank/v1"
)

// If a leader is slow and the other nodes still name it, the session waits for it. Trying
// the other nodes again and again would send the request dozens of times.
func TestBusyLeaderIsWaitedFor(t *testing.T) {
	bank, s := open(t)
	bank.Decide = func(string, *pb.TransactionRequest) fakebank.Fate { return fakebank.Swallow }
	r := s.Transfer(context.Background(), 1, 51, 1, silenceTimeout+3*recheck)
	want(t, r, outcome.Unknown)
	// The leader once, and the two others after silenceTimeout and after each recheck.
	if most := 1 + 2*4; r.Attempts > most || r.Attempts < 3 {
		t.Errorf("%d attempts, want 3 to %d", r.Attempts, most)
	}
	if n := bank.Requests("n1"); n != 1 {
		t.Errorf("the leader was sent the request %d times, want once", n)
	}
}

// If a leader hangs and the other nodes name a new one, the session sends the request to
// the new leader without waiting for the old one.
func TestHangingLeaderIsReplaced(t *testing.T) {
	bank, s := open(t)
	bank.Decide = func(node string, _ *pb.TransactionRequest) fakebank.Fate {
		if node == "n1" {
			return fakebank.Swallow
		}
		return fakebank.Serve
	}
	result := make(chan Result, 1)
	go func() { result <- s.Transfer(context.Background(), 1, 2, 1, 3*silenceTimeout) }()
	deadline := time.After(long)
	for bank.Requests("n2")+bank.Requests("n3") < 2 { // both have named n1
		select {
		case r := <-result:
			t.Fatalf("ended with %s (%s)", r.Outcome, r.Message)
		case <-deadline:
			t.Fatal("the others were not asked")
		case <-time.After(time.Millisecond):
		}
	}
	bank.SetElecting(true, "n1") // n2 is the leader now
	want(t, <-result, outcome.Committed)
}

// After the leader has aborted a request, another node that was asked may be about to
// answer that it had no effect. The outcome is unknown only if that answer does not arrive
// before the deadline.
func TestOtherAnswersAreWaitedFor(t *testing.T) {
	reply := func(r pb.Result) answer { return answer{at: 1, kind: replied, result: r} }
	for _, tc := range []struct {
		name    string
		comes   []answer
		unclear bool
		result  pb.Result
	}{
		{"it follows", []answer{reply(pb.Result_RESULT_NOT_LEADER)}, false, pb.Result_RESULT_ABORTED},
		{"it aborted too", []answer{reply(pb.Result_RESULT_ABORTED)}, false, pb.Result_RESULT_ABORTED},
		{"it was not reached", []answer{{at: 1, kind: notProcessed}}, false, pb.Result_RESULT_ABORTED},
		{"the connection broke", []answer{{at: 1, kind: noAnswer}}, true, pb.Result_RESULT_ABORTED},
		{"it committed", []answer{reply(pb.Result_RESULT_COMMITTED)}, false, pb.Result_RESULT_COMMITTED},
		{"it does not know", []answer{reply(pb.Result_RESULT_UNKNOWN)}, true, pb.Result_RESULT_ABORTED},
		{"no answer", nil, false, pb.Result_RESULT_ABORTED}, // the caller sees that the answer is outstanding
	} {
		t.Run(tc.name, func(t *testing.T) {
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			if len(tc.comes) == 0 {
				cancel() // the deadline has passed
			}
			c := &call{ctx: ctx, answers: make(chan answer, 2)}
			for _, a := range tc.comes {
				c.answers <- a
			}
			e := conclusion{decided: true, answer: answer{kind: replied, result: pb.Result_RESULT_ABORTED}}
			asked := []bool{false, true}
			came := c.awaitOthers(&e, asked, func(a *answer) bool {
				return a.result == pb.Result_RESULT_COMMITTED || a.result == pb.Result_RESULT_ABORTED
			})
			if came != len(tc.comes) || e.unclear != tc.unclear || e.answer.result != tc.result || asked[1] != (came == 0) {
				t.Errorf("%d answers, unclear %t, %s, outstanding %v; want %d, %t, %s", came, e.unclear, e.answer.result, asked, len(tc.comes), tc.unclear, tc.result)
			}
		})
	}
}

// A node that was asked in addition to the leader may forward the request, and answers only
// when the leader has executed it once more.
func TestForwardedRequestIsWaitedFor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), long)
		defer cancel()
		c := &call{ctx: ctx, answers: make(chan answer, 1)}
		go func() {
			time.Sleep(long / 2)
			c.answers <- answer{at: 1, kind: replied, result: pb.Result_RESULT_ABORTED}
		}()
		e := conclusion{decided: true, answer: answer{kind: replied, result: pb.Result_RESULT_ABORTED}}
		if came := c.awaitOthers(&e, []bool{false, true}, func(*answer) bool { return true }); came != 1 || e.unclear {
			t.Errorf("%d answers, unclear %t", came, e.unclear)
		}
	})
}

// Nodes that answered the same are named together.
func TestWhyNotServed(t *testing.T) {
	_, s := open(t)
	s.SetLive([]string{"n1", "n2", "n3"})
	got := s.whyNotServed(0, []uint8{noQuorum, unreachable, noQuorum}, []string{"item 1 is locked", "", "item 1 is locked"})
	if want := "a majority of c1 is live, but n1 n3 could not serve the request (item 1 is locked), n2 could not be reached"; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}
