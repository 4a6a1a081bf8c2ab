package cli

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"paxbank/client/harness"
	"paxbank/client/harness/repeat"
	"paxbank/client/input/course"
	"paxbank/client/input/plan"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/judge/result"
	"paxbank/client/nodes/fakebank"
	"paxbank/client/nodes/runner"
	"paxbank/client/support/escape"
	"paxbank/client/support/invoked"
	"paxbank/internal/testenv"
	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

// interrupted sets up a command on a fake bank. ctx is cancelled after the given number
// of transfers, as if the user had interrupted the command.
func interrupted(t *testing.T, transfers int64, testSet string) (ctx context.Context, d *cli, p *plan.Plan, stdout string) {
	t.Helper()
	bank, err := fakebank.Start(topology.Default())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(bank.Stop)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	t.Cleanup(cancel)
	var seen atomic.Int64
	bank.OnTransfer = func(*pb.TransactionRequest) func() {
		if seen.Add(1) == transfers {
			cancel()
		}
		return func() {}
	}
	// A bug: every transfer loses its amount.
	bank.Credit = func(*pb.TransactionRequest, uint64, int) int64 { return 0 }
	dir := t.TempDir()
	path := filepath.Join(dir, "set.csv")
	if err := os.WriteFile(path, []byte(testSet), 0o644); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "set.yaml"), []byte(topologyOf(bank)), 0o644); err != nil {
		t.Fatal(err)
	}
	p, err = (&plan.Options{}).Read(path) // with the topology beside it
	if err != nil {
		t.Fatal(err)
	}
	stdout = filepath.Join(dir, "stdout")
	d = &cli{stdout: create(t, stdout), stderr: create(t, filepath.Join(dir, "stderr"))}
	return ctx, d, p, stdout
}

func create(t *testing.T, path string) *os.File {
	t.Helper()
	f, err := os.Create(path)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { f.Close() })
	return f
}

func attached(results string) harnessFlags {
	return harnessFlags{
		nodeFlags: nodeFlags{Attach: true},
		runFlags:  runFlags{Rules: setting.Rules{Deadline: runner.DefaultDeadline}, Results: results},
	}
}

// After an interrupt the results of the finished runs are printed and written.
func TestRepeatInterrupted(t *testing.T) {
	testenv.Long(t)
	const setsPerRun = 2
	ctx, d, p, stdout := interrupted(t, 2*setsPerRun+1, "1,\"(1, 2, 3)\",\n2,\"(1, 3, 3)\",\n")
	times := 10
	c := &runCommand{harnessFlags: attached(t.TempDir()), repeatFlags: repeatFlags{Repeat: &times}, JSON: true}
	r := &runOfFiles{flags: c, d: d, bank: harness.Implementation{Attach: true}, files: []*testFile{{path: p.Path, folder: "set", plan: p}}}
	if err := r.makeDirs(); err != nil {
		t.Fatal(err)
	}
	code, err := r.conclude(r.runEach(ctx))
	if code != result.ExitInterrupted || err != nil {
		t.Errorf("exit code %d, error %v", code, err)
	}
	data, err := os.ReadFile(stdout)
	if err != nil {
		t.Fatal(err)
	}
	var got repeat.Campaign
	if err := json.Unmarshal(data, &got); err != nil {
		t.Fatal(err)
	}
	// The set that was interrupted in the third run does not count.
	want := repeat.Tally{Fail: 2}
	if !got.Interrupted || len(got.Runs) != 3 || got.Requested != 10 || got.Sets[0].Tally != want || got.Sets[1].Tally != want {
		t.Errorf("got %s", data)
	}
	written, err := os.ReadFile(filepath.Join(c.Results, "set", "latest", "repeat.json"))
	if err != nil || string(written) != string(data) {
		t.Errorf("repeat.json (%v):\n%s", err, written)
	}
}

// After an interrupt the result is the smallest set found so far.
func TestShrinkInterrupted(t *testing.T) {
	testenv.Long(t)
	// The original run makes two transfers, and so does the first candidate, which is
	// the first half. The second candidate makes one.
	ctx, d, p, stdout := interrupted(t, 5, "1,\"(1, 2, 3)\",\"[n1, n2, n3]\"\n,\"(4, 5, 3)\",\n,(1),\n,(2),\n,(4),\n,(5),\n")
	c := &shrinkCommand{TestSet: p.Path, searchFlags: searchFlags{harnessFlags: attached(t.TempDir())}, Attempts: 1, Budget: time.Minute}
	code, err := c.shrink(ctx, d, p, nil, harness.Implementation{Attach: true})
	if code != result.ExitInterrupted || err != nil {
		t.Errorf("exit code %d, error %v", code, err)
	}
	small, err := (&plan.Options{}).Read(filepath.Join(c.Results, "set", "latest-shrink", "shrunk.csv"))
	if err != nil {
		t.Fatal(err)
	}
	if n := len(small.Sets[0].Commands); n != 3 {
		t.Errorf("%d commands are left", n)
	}
	if info, err := os.Stat(stdout); err != nil || info.Size() == 0 {
		t.Errorf("nothing was printed (%v)", err)
	}
}

// If the budget is too short for any candidate, the set stays unchanged. That is not an
// error.
func TestShrinkBudget(t *testing.T) {
	testenv.Long(t)
	ctx, d, p, _ := interrupted(t, 1000, "1,\"(1, 2, 3)\",\"[n1, n2, n3]\"\n,(1),\n,(2),\n")
	c := &shrinkCommand{TestSet: p.Path, searchFlags: searchFlags{harnessFlags: attached(t.TempDir())}, Attempts: 1, Budget: time.Nanosecond}
	code, err := c.shrink(ctx, d, p, nil, harness.Implementation{Attach: true})
	if code != result.ExitPass || err != nil {
		t.Errorf("exit code %d, error %v", code, err)
	}
	small, err := (&plan.Options{}).Read(filepath.Join(c.Results, "set", "latest-shrink", "shrunk.csv"))
	if err != nil {
		t.Fatal(err)
	}
	if n := len(small.Sets[0].Commands); n != 3 {
		t.Errorf("%d commands are left", n)
	}
}

func TestRepeatArgs(t *testing.T) {
	p := &plan.Plan{Path: "my sets/course.csv"}
	for _, n := range []int{2, 3, 4, 5} {
		p.Sets = append(p.Sets, plan.Set{Set: testset.Set{Number: n}})
	}
	four, items, kept := 4, int64(100), true
	for _, c := range []struct {
		topologyFlags plan.Options
		change        func(*harnessFlags)
		want          string
	}{
		{plan.Options{}, func(*harnessFlags) {}, "--sets 4"},
		{plan.Options{}, func(f *harnessFlags) { f.NodeCmd = "./my-node --id {id} --to {listen} {data}" },
			"--sets 4 --node-cmd './my-node --id {id} --to {listen} {data}'"},
		{plan.Options{Bank: course.Bank{Clusters: &four, Items: &items}}, func(f *harnessFlags) { f.Fault = setting.Kill }, "--sets 4 --clusters 4 --items 100 --fault kill"},
		{plan.Options{Topology: []string{"a.yaml", "4=b.yaml"}, Sets: "2-5", KeepState: &kept}, func(*harnessFlags) {},
			"--sets 2,3,4 --topology a.yaml --topology 4=b.yaml --keep-state"},
	} {
		f := attached("elsewhere")
		f.Attach = false
		c.change(&f)
		want := escape.CommandLine([]string{invoked.Command()}) + " run 'my sets/course.csv' " + c.want
		p.KeepState = c.topologyFlags.KeepState != nil
		if got := escape.CommandLine((&runCommand{Options: c.topologyFlags, harnessFlags: f}).repeatArgs(p, &result.SetVerdict{Set: 4})); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
	// A set that found the balances of an earlier one passes alone.
	f := attached("elsewhere")
	p.KeepState = false
	v := &result.SetVerdict{Set: 4, Causes: []result.Cause{{Name: "not-reset"}}}
	if got := escape.CommandLine((&runCommand{harnessFlags: f}).repeatArgs(p, v)); !strings.Contains(got, " --sets 2,3,4") {
		t.Errorf("got %s", got)
	}
}
