package harness

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"paxbank/client/input/plan"
	"paxbank/client/input/testset"
	"paxbank/client/judge/result"
	"paxbank/client/nodes/fakebank"
	"paxbank/client/record"
	"paxbank/client/report"
	"paxbank/internal/testenv"
	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

// busyRun runs a test set on a busy machine, on a bank that aborts its n-th transfer.
func busyRun(t *testing.T, text string, n int64, change func(*plan.Plan, *Options)) (res *Result, transfers int64) {
	t.Helper()
	return runWithAborts(t, text, func(seen int64) bool { return seen == n }, change)
}

// runWithAborts is busyRun for a bank that aborts any of its transfers, which are counted from 1.
func runWithAborts(t *testing.T, text string, aborts func(n int64) bool, change func(*plan.Plan, *Options)) (res *Result, transfers int64) {
	t.Helper()
	bank, err := fakebank.Start(topology.Default())
	if err != nil {
		t.Fatal(err)
	}
	defer bank.Stop()
	var seen atomic.Int64
	bank.Decide = func(string, *pb.TransactionRequest) fakebank.Fate {
		if aborts(seen.Add(1)) {
			return fakebank.Abort
		}
		return fakebank.Serve
	}
	path := filepath.Join(t.TempDir(), "t.csv")
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	p, err := (&plan.Options{}).Read(path)
	if err != nil {
		t.Fatal(err)
	}
	top := bank.Topology()
	for i := range p.Sets {
		p.Sets[i].Topology = top
	}
	o := Options{Implementation: Implementation{Attach: true}, Dir: t.TempDir(), Direct: true, Host: slowedBy(4)}
	change(p, &o)
	if res, err = Run(t.Context(), p, o); err != nil {
		t.Fatal(err)
	}
	return res, seen.Load()
}

func TestRetryReplaysKeptSets(t *testing.T) {
	res, transfers := busyRun(t, "1,\"(1, 2, 3)\",\n2,\"(2, 3, 13)\",\n", 2, func(p *plan.Plan, _ *Options) { p.KeepState = true })
	second := &res.Run.Sets[1]
	if v := res.Verdict().Verdict; v != result.Pass || len(second.Earlier) != 1 || second.StartBalances[2] != 13 || transfers != 4 {
		t.Errorf("%s after %d transfers; set 2 has %d earlier tries and began with %v", v, transfers, len(second.Earlier), second.StartBalances)
	}
}

// The nodes of a fake bank never connect to each other, however idle the machine is.
func TestNoRetryOfLinksThatCannotBeHeld(t *testing.T) {
	res, transfers := busyRun(t, "1,\"Hold(c1 > c2); Wait(held c2 > c1); (1, 2, 3)\",\n", 0, func(*plan.Plan, *Options) {})
	set := &res.Run.Sets[0]
	if v := res.Verdict().Verdict; v != result.Unknown || transfers != 1 || set.Midflight.Missed != "" || set.Reached() {
		t.Errorf("%s after %d transfers; missed: %q; problems: %v", v, transfers, set.Midflight.Missed, set.Problems)
	}
}

// An attempt that does not count has the commands of the file, although the bank was sent others.
func TestEveryAttemptIsRestored(t *testing.T) {
	res, _ := busyRun(t, "1,\"(1, 2, 3)\",\n", 1, func(_ *plan.Plan, o *Options) {
		o.Restore = func(set *record.Set) record.Set {
			out := *set
			out.Set.Commands, out.Calls = slices.Clone(set.Set.Commands), slices.Clone(set.Calls)
			out.Set.Commands[0].Text = "as in the file"
			for i := range out.Calls {
				out.Calls[i].Command = out.Set.Commands[0]
			}
			return out
		}
	})
	for _, dir := range []string{res.Dir, filepath.Join(res.Dir, report.AttemptsDir, "1")} {
		if got := history(t, dir).Sets[0].Calls[0].Command.Text; got != "as in the file" {
			t.Errorf("%s has the command %s", dir, got)
		}
	}
}

func TestSetAtTheLimitOfAConsoleIsNotRepeated(t *testing.T) {
	r := &repeater{plan: &plan.Plan{KeepState: true}, options: &Options{}}
	for _, atLimit := range []bool{false, true} {
		late := &attempt{failure: context.DeadlineExceeded, interference: wasHeldUp}
		late.record = record.Set{Problems: []record.Problem{{Kind: record.NoPrompt}}, Console: &record.Console{AtLimit: atLimit}}
		if r.canRepeat(late) == atLimit {
			t.Errorf("at the limit: %t, and so is whether it can be repeated", atLimit)
		}
	}
}

// keptRun runs three transfers from item 1 with kept balances, on a bank that aborts some of the transfers that it gets.
// The last set expects the balance that all three leave.
func keptRun(t *testing.T, aborts func(n int64) bool) (verdicts []result.Verdict, transfers int64, notices string) {
	t.Helper()
	const sets = "1,\"(1, 2, 1)\",\n2,\"(1, 3, 2)\",\n3,\"(1, 4, 3)\",\n"
	rows, err := testset.ParseExpected("t.expected.csv", []byte("3,balance,1,4,1\n"))
	if err != nil {
		t.Fatal(err)
	}
	res, transfers := runWithAborts(t, sets, aborts, func(p *plan.Plan, o *Options) {
		p.KeepState = true
		p.Expected = rows
		o.Host = slowedBy(1)
		o.Notice = func(text string) { notices += text + "\n" }
	})
	for _, v := range res.Verdicts {
		verdicts = append(verdicts, v.Verdict)
	}
	return verdicts, transfers, notices
}

func TestReplaysDecideNoVerdict(t *testing.T) {
	testenv.Long(t)
	const pass, fail, unknown = result.Pass, result.Fail, result.Unknown
	const named = "set 1 went wrong in the replay for set 2: item 1 is 10, and was 9"
	for _, c := range []struct {
		name      string
		aborted   []int64
		want      []result.Verdict
		transfers int64
		named     int
	}{
		{"a right replay", []int64{2}, []result.Verdict{pass, pass, pass}, 5, 0},
		{"an abort in the replay", []int64{2, 3}, []result.Verdict{pass, pass, pass}, 6, 1},
		{"an abort in both replays", []int64{2, 3, 4}, []result.Verdict{pass, pass, unknown}, 6, 2},
		{"the set itself refuses again", []int64{2, 3, 5}, []result.Verdict{pass, fail, fail}, 6, 1},
		{"every set refuses", []int64{1, 2, 3, 4}, []result.Verdict{fail, fail, fail}, 4, 0},
	} {
		verdicts, transfers, notices := keptRun(t, func(n int64) bool { return slices.Contains(c.aborted, n) })
		if !slices.Equal(verdicts, c.want) || transfers != c.transfers || strings.Count(notices, named) != c.named {
			t.Errorf("%s: %v after %d transfers\n%s", c.name, verdicts, transfers, notices)
		}
	}
}

func TestReplayOfAConsoleIsComparedByMostLiveNodes(t *testing.T) {
	printed := func(balances ...int64) *attempt {
		a := &attempt{record: record.Set{Topology: topology.Default(), Console: &record.Console{}}}
		for _, balance := range balances {
			a.record.Console.Balances = append(a.record.Console.Balances, record.Printed{Item: 1, Balance: balance})
		}
		return a
	}
	for want, replayed := range map[string]*attempt{"": printed(10, 7, 7), "item 1 is 10, and was 7": printed(10, 10, 7)} {
		if got, _ := endOf(printed(7, 7, 7)).differenceOf(replayed); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
