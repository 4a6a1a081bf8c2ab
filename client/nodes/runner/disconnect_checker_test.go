package runner

import (
	"context"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/record"
	pb "paxbank/proto/paxbank/v1"
)

// found returns the violations of a set as texts.
func found(res *record.Set) []string {
	var out []string
	for _, v := range res.Violations {
		out = append(out, v.Node+" "+v.Call+" "+v.Field+": "+v.Got)
	}
	return out
}

// A correct bank has no violations, however its nodes fail.
func TestNoViolations(t *testing.T) {
	for _, fault := range []string{setting.Pause, setting.Kill} {
		t.Run(fault, func(t *testing.T) {
			_, r := bank(t, Options{Fault: fault})
			res := run(t, r, testset.Set{Number: 1, Commands: []testset.Command{
				transfer(1, 1, 2, 4), failed(2, "n1"), transfer(3, 1, 2, 1), read(4, 1), recovered(5, "n1"), failed(6, "n5"), failed(7, "n6"), transfer(8, 1, 51, 1),
			}})
			if got := found(&res); got != nil {
				t.Errorf("got %q", got)
			}
		})
	}
}

// A node that stays live after SetLive(false), or still serves reads, is reported.
func TestNodeThatIgnoresItsFailure(t *testing.T) {
	b, r := bank(t, Options{})
	run(t, r, testset.Set{Number: 1, Commands: []testset.Command{transfer(1, 1, 2, 4)}})
	s := r.newParts(&record.Set{})
	s.switcher.disconnected.checkAfterSetLive(t.Context(), testset.Command{Line: 7, Text: "F(n1)"}, []string{"n1", "n2"})
	want := []string{
		"n1 SetLive live: Status reports live true after SetLive(false) was answered (line 7, F(n1))",
		"n2 SetLive live: Status reports live true after SetLive(false) was answered (line 7, F(n1))",
		"n1 Read result: Read of item 1 answered with 6 after SetLive(false) was answered (line 7, F(n1))",
	}
	if got := found(s.record.set); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	b.SetLive(false, "n1", "n2")
	s.record.set.Violations = nil
	s.switcher.disconnected.checkAfterSetLive(t.Context(), testset.Command{Line: 7, Text: "F(n1)"}, []string{"n1", "n2"})
	if got := found(s.record.set); got != nil {
		t.Errorf("violations of disconnected nodes: %q", got)
	}
}

func TestCompareBalances(t *testing.T) {
	items := []*pb.BalanceReply_Item{{Item: 1, Balance: 9}, {Item: 2, Balance: 8}, {Item: 3, Balance: 7}, {Item: 4, Balance: 1}}
	got := compareBalances("n1", map[int64]int64{1: 9, 2: 7, 3: 8}, items)
	if len(got) != 1 || got[0].Count != 2 || got[0].Got != "item 2: Balance returned 8, Database returned 7" {
		t.Errorf("got %+v", got)
	}
	if got := compareBalances("n2", map[int64]int64{1: 9, 2: 8}, items); got != nil {
		t.Errorf("equal balances are reported for n2: %+v", got)
	}
}

// If a node stops answering, the message also contains the condition before that.
func TestTimeoutNamesPreviousCondition(t *testing.T) {
	_, r := bank(t, Options{})
	synctest.Test(t, func(t *testing.T) { // or a busy machine could use up the time during the first look
		looks := 0
		text := r.newParts(&record.Set{}).poller.pollUntil(t.Context(), 50*time.Millisecond, owedByNobody, func(ctx context.Context) (bool, string) {
			if looks++; looks == 1 {
				return false, "node n4 to become idle"
			}
			return false, statusOfNode + "n4"
		}).timeoutText
		if !strings.HasSuffix(text, "waiting for the status of node n4, and before that for node n4 to become idle") {
			t.Errorf("got %q", text)
		}
	})
}
