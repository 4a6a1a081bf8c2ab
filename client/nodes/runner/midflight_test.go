package runner

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/nodes/fakebank"
	"paxbank/client/record"
	pb "paxbank/proto/paxbank/v1"
)

func TestReadsOfAnAdapterDuringFaults(t *testing.T) {
	file, err := testset.Parse("f", []byte(`1,"(1); Start(1, 2, 3); Wait(answer); Start(1); Wait(idle); (1)"`))
	if err != nil {
		t.Fatal(err)
	}
	for adapter, want := range map[bool]outcome.Outcome{false: outcome.Value, true: outcome.Unavailable} {
		_, r := bank(t, Options{})
		r.traits.behindAdapter.Store(adapter)
		calls := run(t, r, file.Sets[0]).Calls
		if calls[0].Value != 10 || calls[1].Outcome != outcome.Committed || calls[2].Outcome != want || calls[3].Value != 7 {
			t.Errorf("adapter %t: %+v; want the read in between to be %s", adapter, calls, want)
		}
	}
}

// restartable lets a set restart the nodes of a fake bank.
type restartable struct {
	*fakebank.Bank
	restarted func()
}

func (restartable) Freeze(string, bool) error { return nil }

func (p restartable) Restart(ctx context.Context, id string) (string, error) {
	p.restarted()
	return p.Bank.Restart(ctx, id)
}

func TestWaitIdleLetsARestartedNodeRejoin(t *testing.T) {
	file, err := testset.Parse("f", []byte(`1,"Restart(n3); Wait(idle); (1, 2, 1)"`))
	if err != nil {
		t.Fatal(err)
	}
	b, r := bank(t, Options{})
	var pollsLeft, leftAtTransfer atomic.Int64
	r.options.Processes = restartable{b, func() { pollsLeft.Store(3) }}
	b.Unaware = func(node string) bool { return node == "n3" && pollsLeft.Add(-1) >= 0 }
	b.Decide = func(string, *pb.TransactionRequest) fakebank.Fate {
		leftAtTransfer.Store(pollsLeft.Load())
		return fakebank.Serve
	}
	res := run(t, r, file.Sets[0])
	if len(res.Problems) > 0 || leftAtTransfer.Load() >= 0 {
		t.Errorf("problems %v; the transfer came %d polls before n3 knew the leader", res.Problems, leftAtTransfer.Load()+1)
	}
}

func TestANodeThatNeverRejoinsIsNoProblem(t *testing.T) {
	b, r := bank(t, Options{})
	res := run(t, r, testset.Set{Commands: []testset.Command{transfer(1, 1, 2, 1)}})
	b.Unaware = func(node string) bool { return node == "n3" }
	f := r.newParts(&res).midflight
	f.injector.restarted = []string{"n3"}
	f.waiter.waitForRejoin(t.Context(), f.injector.takeRestartedNodes(), time.Millisecond)
	if len(res.Problems) > 0 || len(f.injector.restarted) > 0 {
		t.Errorf("problems %v, still waited for: %v", res.Problems, f.injector.restarted)
	}
}

// The judge knows this violation by its rule, which stored runs contain too.
func TestTwoFinalOutcomesBreakTheStoredRule(t *testing.T) {
	_, r := bank(t, Options{})
	res := record.Set{Calls: []record.Call{{Command: transfer(2, 1, 2, 1), Reply: outcome.Reply{Outcome: outcome.Committed}}}}
	resent := &send{done: make(chan struct{})}
	resent.answer.Outcome = outcome.InsufficientFunds
	close(resent.done)
	r.newParts(&res).midflight.resender.checkAnswersAgree(&request{sends: []*send{resent}})
	if len(res.Violations) != 1 || res.Violations[0].Rule != "all sends of a request have the same final outcome" {
		t.Errorf("violations: %+v", res.Violations)
	}
}

func TestContradictionSaysWhichAnswerCameFirst(t *testing.T) {
	c := &record.Call{Command: transfer(2, 1, 2, 1), End: 5, Reply: outcome.Reply{Outcome: outcome.Committed, Node: "n1"}}
	for end, want := range map[time.Duration]string{4: "before", 6: "after"} {
		s := &send{end: end}
		s.answer.Outcome = outcome.InsufficientFunds
		if got := describeContradiction(c, s); got != "insufficient_funds for line 2, "+want+" n1 answered it with committed" {
			t.Errorf("at %d: %s", end, got)
		}
	}
}
