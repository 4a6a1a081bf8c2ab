package harness

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"paxbank/client/cause"
	"paxbank/client/check"
	"paxbank/client/plan"
	"paxbank/client/record"
	"paxbank/client/report"
	"paxbank/internal/fakebank"
	"paxbank/internal/testenv"
	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

// A set that does not pass runs again if a busy machine explains it. Every try stays in
// the results, with its history.
func TestRunsAgain(t *testing.T) {
	testenv.Long(t)
	for _, c := range []struct {
		name       string
		contention float64
		fate       fakebank.Fate
		bad        int64 // transfers with this fate
		from       int64 // only those from this item; 0: any
		credit     int64 // of every transfer, in addition
		once       bool
		runs       int
		want       check.Verdict
	}{
		{"no answer", 8, fakebank.Swallow, 1, 0, 0, false, 2, check.Pass},
		{"aborted", 8, fakebank.Abort, 1, 0, 0, false, 2, check.Pass},
		{"aborted twice", 8, fakebank.Abort, 2, 1, 0, false, 2, check.Fail},
		{"never an answer", 8, fakebank.Swallow, 100, 0, 0, false, cause.MaxTries, check.Unknown},
		{"on an idle machine", 1, fakebank.Swallow, 1, 0, 0, false, 1, check.Unknown},
		{"where every run counts", 8, fakebank.Abort, 1, 0, 0, true, 1, check.Fail},
		{"aborted, and money is created", 8, fakebank.Abort, 1, 0, 1, false, 1, check.Fail},
	} {
		t.Run(c.name, func(t *testing.T) {
			bank, err := fakebank.Start(topology.Default())
			if err != nil {
				t.Fatal(err)
			}
			defer bank.Stop()
			bank.NoResolve = true
			var transfers atomic.Int64
			bank.Decide = func(_ string, q *pb.TransactionRequest) fakebank.Fate {
				if (c.from == 0 || c.from == q.GetTransfer().GetFrom()) && transfers.Add(1) <= c.bad {
					return c.fate
				}
				return fakebank.Serve
			}
			bank.Credit = func(q *pb.TransactionRequest, _ uint64, _ int) int64 { return q.GetTransfer().GetAmount() + c.credit }
			p, err := (&plan.Options{}).Read("testdata/two.csv")
			if err != nil {
				t.Fatal(err)
			}
			p.Sets[0].Topology = bank.Topology()
			var notices []string
			o := Options{Implementation: Implementation{Attach: true}, Dir: t.TempDir(), Direct: true, Once: c.once, Deadline: 300 * time.Millisecond,
				Hooks: Hooks{Notice: func(s string) { notices = append(notices, s) }}, contention: func() float64 { return c.contention }}
			res, err := Run(t.Context(), p, o)
			if err != nil {
				t.Fatal(err)
			}
			if len(res.Run.Sets) != 1 || len(res.Verdicts) != 1 || res.Verdicts[0].Verdict != c.want {
				t.Errorf("%d sets, %s, causes %+v, want %s", len(res.Run.Sets), res.Verdicts[0].Verdict, res.Verdicts[0].Causes, c.want)
			}
			if n := len(notices); n != c.runs-1 || n > 0 && !strings.Contains(notices[0], "runs again") {
				t.Errorf("notices %q, want %d", notices, c.runs-1)
			}
			earlier := history(t, o.Dir).Sets[0].Earlier
			if len(earlier) != c.runs-1 {
				t.Errorf("%d earlier tries are recorded, want %d", len(earlier), c.runs-1)
			}
			for i, try := range earlier {
				set := &history(t, filepath.Join(o.Dir, report.TriesDir, strconv.Itoa(i+1))).Sets[0]
				if v := check.Set(set, nil); string(v.Verdict) != try.Verdict || v.Verdict == check.Pass || len(try.Found) == 0 || try.Contention != c.contention {
					t.Errorf("try %d is recorded as %+v, and its history gives %s", i+1, try, v.Verdict)
				}
			}
		})
	}
}

// history reads the history of a run that has ended.
func history(t *testing.T, dir string) *record.Run {
	t.Helper()
	f, err := os.Open(filepath.Join(dir, record.HistoryFile))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	run, err := record.Read(f)
	if err != nil {
		t.Fatal(err)
	}
	return run
}
