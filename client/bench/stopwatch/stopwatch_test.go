package stopwatch

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"paxbank/client/bench/pace"
	"paxbank/client/bench/workload"
	"paxbank/client/console/operator"
	"paxbank/client/console/transcript"
	"paxbank/client/input/plan"
	"paxbank/client/input/testset"
	"paxbank/client/judge/result"
	"paxbank/client/support/sandbox"
	"paxbank/internal/testenv"
	"paxbank/internal/topology"
)

func TestMain(m *testing.M) {
	sandbox.Early()
	os.Exit(m.Run())
}

const (
	byItem = "next: next\nask: ['show {item}', speed]\n"
	table  = "next: next\nask: [db]\ntables: changed\n"
	typed  = "type: {transfer: 'pay {from} {to} {amount}'}\nask: ['show {item}']\n"
)

// paced returns the options that measure the toy.
func paced(t testing.TB, flags, fields string) Options {
	if runtime.GOOS == "windows" {
		testenv.Unsupported(t, "consoles need pseudo-terminals")
	}
	testenv.Long(t)
	text := fmt.Sprintf("start: %s %s {testset}\nprompt: 'bank> '\nsettle: 100ms\nperformance: 'throughput: .*'\n", testenv.Program(t, "client/bench/stopwatch/testdata/paced"), flags) +
		`outcome: '\((?P<from>\d+), (?P<to>\d+), (?P<amount>\d+)\) (?P<outcome>committed|aborted)'` + "\n" + cmp.Or(fields, byItem)
	c, err := transcript.ParseConsole("console.yaml", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	return Options{
		Session: operator.Options{
			Console: c, Topology: topology.Default(), Name: "sets.csv", Dir: filepath.Join(dir, "data"), Logs: dir,
			Sandbox: &sandbox.Policy{Mode: sandbox.None, Work: t.TempDir()}, Progress: func(string) {},
		},
		Plan: &plan.Plan{File: &testset.File{}}, Shares: workload.Shares{Reads: 0.1, Cross: 0.2},
	}
}

// A loaded machine makes a set slower and never faster, so only the least time is tested.
func TestOneSet(t *testing.T) {
	for name, c := range map[string]struct {
		flags, fields string
		verdict       result.Verdict
		refuses       bool
		outcomes      bool
	}{
		"prompt at the end":     {flags: "-outcomes live", verdict: result.Pass, outcomes: true},
		"early prompt":          {flags: "-early -shuffle", verdict: result.Pass},
		"early prompt, deaf":    {flags: "-early -deaf", verdict: result.Pass},
		"outcomes before work":  {flags: "-early -outcomes first", verdict: result.Pass, outcomes: true},
		"a table":               {flags: "-early", fields: table, verdict: result.Pass},
		"typed":                 {flags: "-outcomes live", fields: typed, verdict: result.Pass, outcomes: true},
		"refuses some":          {flags: "-refuse 2", verdict: result.Pass, refuses: true},
		"loses one in the work": {flags: "-lose", fields: byItem + "deadline: 5s\n", verdict: result.Fail},
	} {
		t.Run(name, func(t *testing.T) {
			if t.Parallel(); c.verdict != result.Pass {
				testenv.Long(t)
			}
			o := paced(t, "-rate 50 "+c.flags, c.fields)
			if strings.Contains(c.flags, "-early") {
				// A toy that stands still must not seem to have ended. The last commit ends the wait at once.
				o.Session.Console.Settle = 5 * time.Second
			}
			m, _ := newMeasurement(o)
			r, err := m.run(t.Context(), pace.Run{Size: 48}, nil)
			if err != nil || r.Verdict != c.verdict {
				t.Fatalf("got %+v, %v", r, err)
			}
			work := time.Duration(r.Committed) * time.Second / 50
			if c.verdict == result.Pass && ((r.Committed < 48) != c.refuses || r.Took < work/4 || (len(r.outcomes) > 0) != c.outcomes) {
				t.Errorf("got %+v with %d outcomes; its commits take %s", r.Run, len(r.outcomes), work)
			}
		})
	}
}

// The toy shows its prompt at once, and commits nothing for longer than balances have to rest.
func TestSlowBankIsAwaitedAsLongAsBefore(t *testing.T) {
	t.Parallel()
	o := paced(t, "-rate 100 -early -before 4s", "")
	o.BestEffort = true
	m, _ := newMeasurement(o)
	earlier := pace.Run{Size: 20, Committed: 20, Verdict: result.Pass, Took: time.Minute}
	r, err := m.run(t.Context(), pace.Run{Size: 5}, []pace.Run{earlier})
	if err != nil || r.Verdict != result.Pass || r.Committed != 5 {
		t.Errorf("got %+v, %v", r.Run, err)
	}
}

func TestDescriptionsThatAllowNoMeasurement(t *testing.T) {
	for want, change := range map[string]func(*transcript.Console){
		"not given a test set": func(c *transcript.Console) { c.Start = "./client" },
		"prints balances":      func(c *transcript.Console) { c.Ask = nil },
	} {
		o := paced(t, "", "")
		change(o.Session.Console)
		r, err := Measure(t.Context(), o)
		if err != nil || r.Throughput != nil || r.Failed() || !strings.Contains(Summary(r), want) {
			t.Errorf("got %+v (%v), want %q", r, err, want)
		}
	}
}

// interrupted measures a toy that commits 100 transfers a second, until its first run or, with -lose, its first mistake.
func interrupted(t testing.TB, flags string) *pace.Result {
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	o := paced(t, "-rate 100 "+flags, "")
	o.BestEffort = true
	o.Ran = func(_ int, r pace.Run) {
		// The toy loses its 30th transfer, and the first set is shorter than that.
		if flags == "" || r.Verdict != result.Pass {
			interrupt()
		}
	}
	r, err := Measure(ctx, o)
	if err != nil || r.Throughput != nil || r.Estimate == nil {
		t.Fatalf("got %+v (%v), want only an estimate", r, err)
	}
	return r
}

// A delay in the smaller of two runs raises the estimate, so no bound on it holds on a loaded machine. The test is
// that it comes from the runs; BenchmarkInterruptedRate compares it with the toy's rate.
func TestInterruptedMeasurementHasAnEstimate(t *testing.T) {
	for flags, words := range map[string]string{"": "an interrupt has ended", "-lose": "WITH MISTAKES"} {
		t.Run(flags, func(t *testing.T) {
			t.Parallel()
			r := interrupted(t, flags)
			want := pace.Plan{}.Roughly(r.Runs)
			if *r.Estimate != *want || r.Estimate.Runs != len(r.Runs) {
				t.Errorf("got %+v, want %+v from the runs %+v", r.Estimate, want, r.Runs)
			}
			if !strings.Contains(Summary(r), words) {
				t.Errorf("%q is not in:\n%s", words, Summary(r))
			}
		})
	}
}

func TestBudgetEndsAMeasurement(t *testing.T) {
	t.Parallel()
	o := paced(t, "-before 1h", "")
	o.Budget = 200 * time.Millisecond
	if r, err := Measure(t.Context(), o); err != nil || !strings.Contains(Summary(r), "the time budget of 200ms has ended") {
		t.Errorf("got %+v, %v", r, err)
	}
}

func TestAResultNamesItsSetting(t *testing.T) {
	o := Options{Plan: &plan.Plan{Course: "labs/third.yaml"}, Shares: workload.Shares{Cross: .2}}
	o.Session.Console, o.Session.Topology = &transcript.Console{Start: "./bank"}, topology.Default()
	const want = "9 nodes in 3 clusters, 9000 items with a balance of 10; ./bank; course third.yaml; lenient rules; " +
		"0 % reads, 20 % of the transfers across clusters"
	if m, _ := newMeasurement(o); m.Setting.String() != want {
		t.Error(m.Setting)
	}
}

func TestTheLoadNamesItsSkew(t *testing.T) {
	for want, shares := range map[string]workload.Shares{
		", zipf 0.99":      {Skew: .99},
		", hot items 57:7": {HotAccess: .57, HotItems: .07},
	} {
		o := Options{Shares: shares}
		if got := o.load(); got != "0 % reads, 0 % of the transfers across clusters"+want {
			t.Errorf("%+v: %q", shares, got)
		}
	}
}

// BenchmarkKnownRate measures a toy that prints a false rate, and fails if a figure is more than 10 % off.
func BenchmarkKnownRate(b *testing.B) {
	toys := []struct {
		name, flags, fields string
		rate                float64
	}{
		{"sleeps", "-before 1s -after 1s -outcomes live", "", 500},
		{"early prompt and slow answers", "-early -before 1s -asking 20ms", "", 100},
		{"early prompt and no answers", "-early -deaf -outcomes first", "", 2000},
		{"sleep beside any order", "-early -beside 2s -shuffle", "", 300},
		{"refuses a third", "-early -refuse 3 -outcomes live", "", 200},
		{"table", "-early -before 1s", table, 500},
		{"typed", "-outcomes live", typed, 50},
	}
	for _, c := range testenv.Sizes(toys...) {
		b.Run(c.name, func(b *testing.B) {
			for b.Loop() {
				o := paced(b, fmt.Sprint("-rate ", c.rate, " ", c.flags), c.fields)
				if testenv.Smallest() {
					o.Budget = 3 * time.Second
				}
				r, err := Measure(b.Context(), o)
				if err == nil && testenv.Smallest() { // too short for a figure
					continue
				}
				if err != nil || r.Throughput == nil {
					b.Fatalf("got %+v, %v", r, err)
				}
				off := 100 * (r.Throughput.PerSecond/c.rate - 1)
				if b.ReportMetric(off, "%off"); math.Abs(off) > 10 {
					b.Errorf("want %g a second:\n%s", c.rate, Summary(r))
				}
			}
		})
	}
}

// BenchmarkInterruptedRate fails if the estimate of an interrupted measurement is more than 10 % too high.
func BenchmarkInterruptedRate(b *testing.B) {
	for name, flags := range map[string]string{"one run": "", "with mistakes": "-lose"} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				r := interrupted(b, flags)
				b.ReportMetric(r.Estimate.PerSecond, "transfers/s")
				if r.Estimate.PerSecond > 110 && !testenv.Smallest() {
					b.Errorf("want at most 100 a second:\n%s", Summary(r))
				}
			}
		})
	}
}
