package runner

import (
	"testing"
	"time"

	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

func TestReadsOfAnAdapterDuringFaults(t *testing.T) {
	file, err := testset.Parse("f", []byte(`1,"(1); Start(1, 2, 3); Wait(answer); Start(1); Wait(idle); (1)"`))
	if err != nil {
		t.Fatal(err)
	}
	for adapter, want := range map[bool]outcome.Outcome{false: outcome.Value, true: outcome.Unavailable} {
		_, r := bank(t, Options{})
		r.wantsRoster.Store(adapter)
		calls := run(t, r, file.Sets[0]).Calls
		if calls[0].Value != 10 || calls[1].Outcome != outcome.Committed || calls[2].Outcome != want || calls[3].Value != 7 {
			t.Errorf("adapter %t: %+v; want the read in between to be %s", adapter, calls, want)
		}
	}
}

func TestOnlyFaultsShortenTheDeadlineOfALeaderlessCluster(t *testing.T) {
	_, r := bank(t, Options{})
	f := &flight{setRun: r.newSetRun(&record.Set{}), improvising: true, unelected: []int{1}}
	local, across := &record.Call{Command: transfer(1, 1, 2, 1)}, &record.Call{Command: transfer(2, 1, 51, 1)}
	withoutFaults := f.firstDeadline(across)
	f.holds = map[direction]int{{"n4", "n5"}: 0}
	if f.firstDeadline(across) != stallBetween || f.firstDeadline(local) != DefaultDeadline || withoutFaults != DefaultDeadline {
		t.Errorf("across: %s, local: %s, without faults: %s", f.firstDeadline(across), f.firstDeadline(local), withoutFaults)
	}
}

func TestContradictionSaysWhichAnswerCameFirst(t *testing.T) {
	c := &record.Call{Command: transfer(2, 1, 2, 1), End: 5, Reply: outcome.Reply{Outcome: outcome.Committed, Node: "n1"}}
	for end, want := range map[time.Duration]string{4: "before", 6: "after"} {
		s := &sending{end: end}
		s.Outcome = outcome.InsufficientFunds
		if got := contradiction(c, s); got != "insufficient_funds for line 2, "+want+" n1 answered it with committed" {
			t.Errorf("at %d: %s", end, got)
		}
	}
}
