// Package reduce runs the candidates of package shrink on real nodes, and writes the smallest set that
// still fails as a test set.
package reduce

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"paxbank/client/check"
	"paxbank/client/harness"
	"paxbank/client/internal/format"
	"paxbank/client/plan"
	"paxbank/client/record"
	"paxbank/client/runner"
	"paxbank/client/shrink"
	"paxbank/client/testset"
)

// Options configure a search.
type Options struct {
	Harness  harness.Options // of each run; its Dir gets a directory for each
	Bank     plan.Options    // with which the plan was read
	Check    string          // text in the failed check to keep; "" is the first one
	Attempts int             // runs of a candidate until it fails
	Budget   time.Duration
	Output   string // file for the result; "-" is Stdout, "" is shrunk.csv in the results
	// Command returns the command line that runs a test set.
	Command        func(path string, bank *plan.Options) []string
	Stdout, Stderr io.Writer
	Note           func(format string, args ...any)
}

// verifyRuns is how often the result is run to measure how often it fails.
const verifyRuns = 5

// shrinking is the state of one search.
type shrinking struct {
	Options
	plan    *plan.Plan
	dir     string
	set     plan.Set // the set that fails
	failure shrink.Failure
	seen    check.Check // the last failure
	runs    int         // number of candidate runs
	best    testset.Set
	started time.Time // start of the search
	// original are the verdicts of the runs of the plan as it was given.
	original []check.Verdict
}

// Result is what a search has found out.
type Result struct {
	// ExitCode is check.ExitPass if a set was written that fails.
	ExitCode int
	// Original are the verdicts of the runs of the plan as it was given.
	Original []check.Verdict
}

// Run finds a failing set, reduces it and measures how often the result fails. The result is valid also
// with an error.
func Run(ctx context.Context, p *plan.Plan, o Options) (Result, error) {
	s := &shrinking{Options: o, plan: p, dir: o.Harness.Dir}
	code, err := s.run(ctx)
	return Result{ExitCode: code, Original: s.original}, err
}

func (s *shrinking) run(ctx context.Context) (exitCode int, err error) {
	found, err := s.find(ctx)
	switch {
	case ctx.Err() != nil:
		return check.ExitInterrupted, nil
	case err != nil || !found:
		return check.ExitUnknown, err
	}
	s.Note("set %d fails: %s", s.set.Number, format.Check(&s.seen))
	s.started = time.Now()
	searchErr := s.search(ctx)
	why := fmt.Sprintf("stopped after the budget of %s", s.Budget)
	switch {
	case searchErr == nil:
		why = "nothing more can be removed"
	case ctx.Err() != nil:
		why = "interrupted"
	case !errors.Is(searchErr, errBudget):
		why = "the search ended early"
	default:
		searchErr = nil
	}
	tally, err := s.finish(ctx, fmt.Sprintf("%d candidate runs in %s, %s", s.runs, time.Since(s.started).Round(time.Second), why))
	if ctx.Err() != nil {
		return check.ExitInterrupted, err
	}
	if err = errors.Join(searchErr, err); err != nil || tally.Fail > 0 {
		return check.ExitPass, err
	}
	s.Note("the reduced set did not fail in %d runs: the failure is rare; use more --attempts", verifyRuns)
	return check.ExitUnknown, nil
}

// find runs the test set until one of its sets fails. Unless it is the first set, it
// must also fail alone.
func (s *shrinking) find(ctx context.Context) (bool, error) {
	last := check.Unknown
	for i := 1; i <= s.Attempts && ctx.Err() == nil; i++ {
		res, err := s.runPlan(ctx, s.plan, fmt.Sprintf("original-%d", i), false)
		if err != nil {
			return false, err
		}
		last = res.Verdict().Verdict
		s.original = append(s.original, last)
		if res.Stopped {
			return false, nil // the reason was printed; a smaller set would not help
		}
		for at := range res.Verdicts {
			failure, seen, ok := shrink.FailureOf(&res.Verdicts[at], s.Check)
			if !ok {
				continue
			}
			s.set, s.failure, s.seen = s.plan.Sets[at], failure, seen
			if at == 0 {
				return true, nil
			}
			return s.failsAlone(ctx)
		}
	}
	what := "no set failed"
	if s.Check != "" {
		what = fmt.Sprintf("no check with %q in its line failed", s.Check)
	}
	s.Note("%s in %d runs (the last: %s): there is nothing to reduce", what, s.Attempts, last)
	return false, nil
}

// failsAlone reports whether a set that failed after other sets also fails alone.
func (s *shrinking) failsAlone(ctx context.Context) (bool, error) {
	failed, err := s.fails(ctx, s.set.Set)
	if err == nil && !failed {
		s.Note("set %d failed after the sets before it, but not alone in %d runs: %s", s.set.Number, s.Attempts, format.Check(&s.seen))
	}
	return failed, err
}

// errBudget is the cause of the end of a search that used up its time.
var errBudget = errors.New("the budget is used up")

// search reduces the set until nothing more can be removed, or until the budget or an
// interrupt ends it. best is the smallest set that failed.
func (s *shrinking) search(parent context.Context) error {
	ctx, cancel := context.WithTimeoutCause(parent, s.Budget, errBudget)
	defer cancel()
	if s.failure.Expected() {
		s.Note("the failed check is a row of the expected file, so amounts and items stay unchanged")
	}
	o := shrink.Options{
		Simplify: !s.failure.Expected(),
		Better: func(set testset.Set) {
			s.Note("%s: %s", time.Since(s.started).Round(time.Second), sizeOf(&set, &s.set))
		},
	}
	var err error
	s.best, err = shrink.Set(s.set.Set, s.set.Topology, o, func(candidate testset.Set) (bool, error) {
		return s.fails(ctx, candidate)
	})
	return err
}

// sizeOf describes the size of a set.
func sizeOf(set *testset.Set, on *plan.Set) string {
	live := len(set.Live)
	if set.Live == nil {
		live = len(on.Topology.Nodes())
	}
	return fmt.Sprintf("%s, %s", format.Count(len(set.Commands), "command"), format.Count(live, "live node"))
}

// fails runs a candidate alone on new processes, up to Attempts times, and reports
// whether it failed.
func (s *shrinking) fails(ctx context.Context, candidate testset.Set) (bool, error) {
	p := *s.plan
	p.Sets = []plan.Set{{Set: candidate, Topology: s.set.Topology}}
	for range s.Attempts {
		s.runs++
		res, err := s.runPlan(ctx, &p, "candidate", true)
		if err != nil {
			return false, err
		}
		if seen, ok := s.failure.In(&res.Verdicts[0]); ok {
			s.seen = seen
			return true, nil
		}
	}
	return false, nil
}

// runPlan runs a plan in its own directory below the results, up to the first set that
// fails in the relevant check. If ctx ends, the error includes its cause.
func (s *shrinking) runPlan(ctx context.Context, p *plan.Plan, name string, scratch bool) (*harness.Result, error) {
	o := s.Harness
	o.KeepGoing = o.KeepGoing || s.plan != p // a smaller set has to fail in the same way
	o.Dir = filepath.Join(s.dir, name)
	if !scratch {
		o.TraceLimit = record.TraceLimit // for the report
	}
	if err := os.Mkdir(o.Dir, 0o755); err != nil {
		return nil, err
	}
	o.Progress = format.Prefixed(name, o.Progress)
	o.After = func(_ context.Context, _ *runner.Runner, _ *record.Set, v *check.SetVerdict) (harness.Answer, error) {
		if _, _, failed := shrink.FailureOf(v, s.Check); failed {
			return harness.Quit, nil
		}
		return harness.Go, nil
	}
	res, err := harness.Run(ctx, p, o)
	if scratch {
		err = errors.Join(err, os.RemoveAll(o.Dir))
	}
	return res, errors.Join(err, context.Cause(ctx))
}
