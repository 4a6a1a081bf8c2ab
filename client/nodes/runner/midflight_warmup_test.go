package runner

import (
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/nodes/fakebank"
	"paxbank/client/record"
	pb "paxbank/proto/paxbank/v1"
)

func setWithRows(t *testing.T, rows string) testset.Set {
	t.Helper()
	file, err := testset.Parse("f", []byte(`1,"`+rows+`"`))
	if err != nil {
		t.Fatal(err)
	}
	return file.Sets[0]
}

func rowsThatRan(res *record.Set) string {
	var rows []string
	for _, c := range res.Set.Commands {
		rows = append(rows, c.Text)
	}
	return strings.Join(rows, "; ")
}

func TestWarmUpPrecedesTheFirstMidflightCommand(t *testing.T) {
	const warmUp = "warm-up (3, 52, 1); warm-up (52, 3, 1); "
	for _, want := range []string{
		"(1, 2, 1); " + warmUp + "Resend; Start(1, 51, 2); F(n3); (51, 1, 1)",
		"(1, 51, 1); Start(1, 2, 1)",
	} {
		_, r := bank(t, Options{})
		set := setWithRows(t, strings.Replace(want, warmUp, "", 1))
		res := run(t, r, set)
		if got := rowsThatRan(&res); got != want || len(res.Problems) > 0 {
			t.Errorf("ran %s, want %s; problems: %v", got, want, res.Problems)
		}
		all := testset.Expectation{Check: testset.CheckOutcome, TargetAll: true}
		for i, c := range res.Calls {
			counts := all.Matches(c.Command) || slices.Contains(res.Midflight.Resent, i)
			if c.Outcome != outcome.Committed || counts == c.Command.WarmUp {
				t.Errorf("%s is %s, and counts as a row: %t", c.Command.Text, c.Outcome, counts)
			}
		}
		if failed := !slices.Contains(res.LiveAtEnd, "n3"); failed != strings.Contains(want, "F(n3)") {
			t.Errorf("%s: live at the end: %v", want, res.LiveAtEnd)
		}
	}
}

func TestWarmUpOnABankThatRefuses(t *testing.T) {
	for refusals, advises := range map[int64]bool{warmUpTries - 1: false, warmUpTries: true} {
		b, r := bank(t, Options{})
		var seen atomic.Int64
		b.Decide = func(string, *pb.TransactionRequest) fakebank.Fate {
			if seen.Add(1) <= refusals {
				return fakebank.Abort
			}
			return fakebank.Serve
		}
		res := run(t, r, setWithRows(t, "F(n3); Kill(c1.follower2); Start(1, 51, 1)"))
		_, why := res.MissedFault()
		if why == "" || strings.Contains(why, "add the rows (1, 51, 1) and (51, 1, 1)") != advises || res.Midflight.Due != nil {
			t.Errorf("%d refusals: %q, due: %v", refusals, why, res.Midflight.Due)
		}
	}
}

func TestFaultsThatDoNotHappenAreRecorded(t *testing.T) {
	for rows, want := range map[string]string{
		"F(n3); R(n3)": "",
		"F(n3); R(n2)": "R(n2): no effect, the node was already live",
		"F(n3); Wait(leader c1) within 1s; Kill(c1.follower2)": "Kill(c1.follower2): no node has the role c1.follower2",
	} {
		_, r := bank(t, Options{})
		res := run(t, r, setWithRows(t, rows))
		if _, why := res.MissedFault(); why != want {
			t.Errorf("%s: %q, want %q", rows, why, want)
		}
	}
}

func TestASlowBankGetsLessTraffic(t *testing.T) {
	_, r := bank(t, Options{})
	for latency, want := range map[time.Duration]struct{ window, noted int }{
		time.Millisecond: {maxWindow, 0}, 500 * time.Millisecond: {8, 8}, time.Minute: {minWindow, minWindow},
	} {
		synctest.Test(t, func(t *testing.T) {
			res := &record.Set{Set: testset.Set{Traffic: true}, Calls: []record.Call{{Kind: "cross", End: latency}}}
			res.Midflight = &record.Midflight{}
			window := &trafficWindow{items: r.items, set: res}
			window.open()
			began, atOnce := time.Now(), -1
			for ; time.Since(began) == 0; atOnce++ {
				time.AfterFunc(time.Second, window.enter(new(transfer(1, 1, 2, 1))))
			}
			if reads := concurrentAuditReads(res); reads > 1 && time.Duration(reads)*latency > auditReadTimeout {
				t.Errorf("latency %s: the audit sends %d reads at once", latency, reads)
			}
			if atOnce != want.window || res.Midflight.Window != want.noted {
				t.Errorf("latency %s: %d requests at once, noted %d, want %+v", latency, atOnce, res.Midflight.Window, want)
			}
		})
	}
}

func TestTrafficSettlesOutcomesWithoutResolve(t *testing.T) {
	for traffic, want := range map[bool]outcome.Outcome{true: outcome.Committed, false: outcome.Unknown} {
		b, r := bank(t, Options{})
		b.NoResolve = true
		b.Decide = func(_ string, q *pb.TransactionRequest) fakebank.Fate {
			if q.GetDeadlineMs() <= 300 {
				return fakebank.Swallow
			}
			return fakebank.Serve
		}
		set := setWithRows(t, "Start(1, 2, 3) by B within 300ms; Wait(idle)")
		set.Traffic = traffic
		if c := run(t, r, set).Calls[0]; c.Outcome != want || traffic && len(r.unknownCalls.calls) > 0 {
			t.Errorf("traffic %t: %s, want %s; %d are open", traffic, c.Outcome, want, len(r.unknownCalls.calls))
		}
	}
}
