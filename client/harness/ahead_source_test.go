package harness

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"paxbank/client/input/plan"
	"paxbank/client/input/setting"
	"paxbank/client/judge/result"
	"paxbank/client/nodes/launch"
	"paxbank/client/nodes/runner"
	"paxbank/client/record"
	"paxbank/client/report/mergedlog"
	"paxbank/internal/testenv"
	"paxbank/internal/topology"
)

// fourSets returns a plan for one node. Set n moves 1 from item 10n to the next one.
func fourSets(t *testing.T) *plan.Plan {
	t.Helper()
	var text strings.Builder
	for n := 1; n <= 4; n++ {
		fmt.Fprintf(&text, "%d,\"(%d, %d, 1)\",\n", n, 10*n, 10*n+1)
	}
	dir := t.TempDir()
	testenv.WriteFiles(t, dir, map[string]string{"t.csv": text.String()})
	p, err := (&plan.Options{}).Read(filepath.Join(dir, "t.csv"))
	if err != nil {
		t.Fatal(err)
	}
	top, err := topology.Uniform(1, 1, 100, 10)
	if err != nil {
		t.Fatal(err)
	}
	for i := range p.Sets {
		p.Sets[i].Topology = top
	}
	return p
}

// overlapRun is a run of fourSets on up to two groups, in which set 2 does not end before release is
// called. Set 4 calls it, so without overlap the run hangs.
type overlapRun struct {
	Options
	t       *testing.T
	plan    *plan.Plan
	release func()
	// spoil changes the record of the n-th execution of a set, as a wrong bank would.
	spoil func(set *record.Set, n int)

	mu       sync.Mutex
	executed [5]int // by number of the set
	groups   []*launch.Processes
	reported []string
}

func newOverlapRun(t *testing.T) *overlapRun {
	testenv.Long(t)
	testenv.NeedLinux(t)
	arrived, arrive := context.WithCancel(t.Context())
	released, release := context.WithCancel(t.Context())
	r := &overlapRun{t: t, plan: fourSets(t), release: release, spoil: func(*record.Set, int) {}}
	r.Options = Options{Dir: t.TempDir(), Overlap: true, Rules: setting.Rules{Deadline: time.Minute}, Host: slowedBy(1)}
	r.Command = []string{"sh", "-c", `echo born; exec "$@"`, "sh", testenv.Program(t, "server"), "--id", "{id}", "--listen", "{listen}", "--data", "{data}"}
	r.Restore = func(set *record.Set) record.Set {
		if set.Skipped {
			return *set
		}
		switch set.Set.Number {
		case 2:
			arrive()
			<-released.Done()
		case 4:
			<-arrived.Done()
			defer release()
		}
		r.mu.Lock()
		defer r.mu.Unlock()
		r.executed[set.Set.Number]++
		r.spoil(set, r.executed[set.Set.Number])
		return *set
	}
	r.Processes = func(p *launch.Processes) {
		r.mu.Lock()
		defer r.mu.Unlock()
		if p != nil {
			r.groups = append(r.groups, p)
		}
	}
	r.After = func(_ context.Context, _ *runner.Runner, set *record.Set, v *result.SetVerdict) (Answer, error) {
		r.reported = append(r.reported, fmt.Sprintf("%d %s", set.Set.Number, v.Verdict))
		return Go, nil
	}
	return r
}

// want runs, and checks what was reported, how often each set was executed, and that nothing is left.
func (r *overlapRun) want(ctx context.Context, reported string, executed ...int) *Result {
	t := r.t
	t.Helper()
	res, err := Run(ctx, r.plan, r.Options)
	if err != nil {
		t.Fatal(err)
	}
	if got := strings.Join(r.reported, ", "); got != reported || !slices.Equal(r.executed[1:], executed) {
		t.Fatalf("reported %q after %v executions, want %q after %v", got, r.executed[1:], reported, executed)
	}
	r.wantNothingLeft()
	merged := testenv.ReadFile(t, r.Dir, mergedlog.File)
	if strings.Count(merged, "born") < len(r.groups) {
		t.Errorf("the merged log lacks one of %d groups:\n%s", len(r.groups), merged)
	}
	for _, set := range res.Run.Sets {
		if mergedlog.Read(r.Dir, set.Started) == nil && !set.Skipped {
			t.Errorf("the merged log lacks set %d", set.Set.Number)
		}
	}
	return res
}

func (r *overlapRun) wantNothingLeft() {
	t := r.t
	t.Helper()
	for i, g := range r.groups {
		if pids := g.PIDs(); len(pids) > 0 {
			t.Errorf("group %d still runs: %v", i+1, pids)
		}
	}
	data, _ := filepath.Glob(filepath.Join(r.Dir, "data*"))
	logs, _ := os.ReadDir(filepath.Join(r.Dir, "nodes"))
	if log := testenv.ReadFile(t, r.Dir, "nodes", "n1.log"); len(data) > 0 || len(logs) != 1 || strings.Count(log, "born") < len(r.groups) {
		t.Errorf("%d groups left %v and %v, with the log\n%s", len(r.groups), data, logs, log)
	}
}

const allPass = "1 pass, 2 pass, 3 pass, 4 pass"

// setBalance changes what the node holds and answers.
func setBalance(set *record.Set, item, balance int64) {
	set.Nodes[0].Balances[item] = balance
	for i := range set.Audit {
		if set.Audit[i].Item == item {
			set.Audit[i].Value = balance
		}
	}
}

func TestOverlapKeepsTheOrder(t *testing.T) {
	r := newOverlapRun(t)
	r.want(t.Context(), allPass, 1, 1, 1, 1)
	for i, set := range history(t, r.Dir).Sets {
		if set.Set.Number != i+1 {
			t.Errorf("set %d is stored at position %d", set.Set.Number, i)
		}
	}
}

func TestBankThatStartsOnlyOnce(t *testing.T) {
	r := newOverlapRun(t)
	r.Command[2] = `case "$*" in */data-2/*) echo taken; exit 1;; esac; ` + r.Command[2]
	r.Host.(*testHost).contention = func() float64 {
		r.release()
		return 1
	}
	r.want(t.Context(), allPass, 1, 1, 1, 1)
	if log := testenv.ReadFile(t, r.Dir, "nodes", "n1.log"); strings.Contains(log, "taken") {
		t.Errorf("the log has complaints of nodes that ran no set:\n%s", log)
	}
}

func TestInterruptStopsAllGroups(t *testing.T) {
	r := newOverlapRun(t)
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	r.spoil = func(set *record.Set, _ int) {
		if set.Set.Number == 4 {
			interrupt()
		}
	}
	if res := r.want(ctx, "1 pass, 2 pass", 1, 1, 1, 1); res.ExitCode() != result.ExitInterrupted {
		t.Errorf("exit code %d", res.ExitCode())
	}
}

func TestPanicStopsAllGroups(t *testing.T) {
	r := newOverlapRun(t)
	r.spoil = func(set *record.Set, _ int) {
		if set.Set.Number%2 == 0 {
			panic("on purpose")
		}
	}
	defer func() {
		if v := recover(); !strings.Contains(fmt.Sprint(v), "on purpose") {
			t.Errorf("recovered %v", v)
		}
		r.wantNothingLeft()
	}()
	r.want(t.Context(), "")
}
