package harness

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"

	"paxbank/client/input/plan"
	"paxbank/client/judge/result"
	"paxbank/client/nodes/fakebank"
	"paxbank/client/record"
	"paxbank/client/report"
	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

// busyRun runs a test set on a busy machine, on a bank that aborts its n-th transfer.
func busyRun(t *testing.T, text string, n int64, change func(*plan.Plan, *Options)) (res *Result, transfers int64) {
	t.Helper()
	bank, err := fakebank.Start(topology.Default())
	if err != nil {
		t.Fatal(err)
	}
	defer bank.Stop()
	var seen atomic.Int64
	bank.Decide = func(string, *pb.TransactionRequest) fakebank.Fate {
		if seen.Add(1) == n {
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
	o := Options{Implementation: Implementation{Attach: true}, Dir: t.TempDir(), Direct: true, contention: func() float64 { return 4 }}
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

// A try that does not count has the commands of the file, although the bank was sent others.
func TestEveryTryIsRestored(t *testing.T) {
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
	for _, dir := range []string{res.Dir, filepath.Join(res.Dir, report.TriesDir, "1")} {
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
