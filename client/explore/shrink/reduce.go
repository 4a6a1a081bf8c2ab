package shrink

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"paxbank/client/console/operator"
	"paxbank/client/explore/form"
	"paxbank/client/harness"
	"paxbank/client/input/plan"
	"paxbank/client/input/testset"
	"paxbank/client/judge/result"
	"paxbank/client/nodes/launch"
	"paxbank/client/nodes/runner"
	"paxbank/client/record"
	"paxbank/client/support/textfmt"
)

// Options configure a search.
type Options struct {
	Harness  harness.Options // of each run; its Dir gets a directory for each
	Bank     plan.Options    // with which the plan was read
	Check    string          // text in the failed check to keep; "" is the first one
	Attempts int             // runs of a candidate until it fails
	Budget   time.Duration
	Output   string // file for the result; "-" is Stdout, "" is shrunk.csv in the results
	// Jobs is the number of banks on which a history is reduced; 0: as many as can run side by side.
	Jobs int
	// NotesLast: the comments follow the set, so that its lines keep their numbers in a copy without them.
	NotesLast bool
	// LastFailed: the sets of the plan are generated. The last is known to have failed, so it is first run alone.
	LastFailed bool
	// LastVerdict, if set, is that failure. Result.Original may then be empty.
	LastVerdict *result.SetVerdict
	// Repeated, if set, is called as soon as that failure has happened again, and tells the user of it.
	Repeated func()
	// RanOriginal, if set, gets each run of the plan as it was given.
	RanOriginal func(*harness.Result) error
	// Form, if set, is the form that all candidates and the result keep. A console needs it.
	Form *form.Form
	// Command returns the command line that runs a test set.
	Command        func(path string, bank *plan.Options) []string
	Stdout, Stderr io.Writer
	Columns        int // of Stdout
	Note           func(format string, args ...any)
}

// verifyRuns is how often the result is run to measure how often it fails.
const verifyRuns = 5

// shrinking is the state of one search.
type shrinking struct {
	Options
	plan          *plan.Plan
	dir           string
	set           plan.Set      // the set that fails
	before        []plan.Set    // the earlier ones that it needs
	haste         time.Duration // the deadline of a console's candidates; 0: that of its description
	failure       Failure
	seen          result.Check       // the last failure
	verdict       *result.SetVerdict // of the first failure
	runs          int                // number of candidate runs
	verifications int                // runs of results
	best          testset.Set
	failed        []candidate // the whole set, and those on the way to best
	started       time.Time   // start of the search
	budget        budget
	// original are the verdicts of the runs of the plan as it was given.
	original []result.Verdict
	shown    string // see Result
}

// Result is what a search has found out.
type Result struct {
	// ExitCode is result.ExitPass if a set was written that fails.
	ExitCode int
	// Original are the verdicts of the runs of the plan as it was given; with LastFailed, those of its last set.
	Original []result.Verdict
	// Shown is the directory of a run in which the written set has failed, or "".
	Shown string
}

// Run finds a failing set, reduces it and measures how often the result fails. The result is valid also
// with an error.
func Run(ctx context.Context, p *plan.Plan, o Options) (Result, error) {
	if o.Harness.Memory == nil {
		o.Harness.Memory = &operator.Memory{}
	}
	s := &shrinking{Options: o, plan: p, dir: o.Harness.Dir, budget: budget{o.Budget, time.Now()}}
	code, err := s.run(ctx)
	return Result{ExitCode: code, Original: s.original, Shown: s.shown}, err
}

func (s *shrinking) run(ctx context.Context) (exitCode int, err error) {
	found, err := s.failsAgainInHaste(ctx)
	if !found && err == nil {
		found, err = s.find(ctx)
	}
	if found {
		s.announce()
		err = s.tryHaste(ctx)
	}
	if found && err == nil {
		err = s.tryAlone(ctx)
	}
	switch {
	case ctx.Err() != nil:
		return result.ExitInterrupted, nil
	case err != nil || !found:
		return result.ExitUnknown, err
	}
	s.started = time.Now()
	searchErr := s.search(ctx)
	why := fmt.Sprintf("stopped after the budget of %s", s.Budget)
	switch {
	case searchErr == nil:
		why = "nothing more can be removed"
	case errors.Is(searchErr, errReadable):
		why, searchErr = errReadable.Error(), nil
	case ctx.Err() != nil:
		why = "interrupted"
	case !errors.Is(searchErr, errBudget):
		why = "the search ended early"
	default:
		searchErr = nil
	}
	tally, err := s.finish(ctx, fmt.Sprintf("%s in %s, %s", textfmt.Count(s.runs, "candidate run"), time.Since(s.started).Round(time.Second), why))
	if ctx.Err() != nil {
		return result.ExitInterrupted, err
	}
	if err = errors.Join(searchErr, err); err != nil || tally.Fail > 0 {
		return result.ExitPass, err
	}
	s.Note("the reduced set did not fail in %d runs: the failure is rare; use more --attempts", tally.Runs())
	return result.ExitUnknown, nil
}

func (s *shrinking) announce() {
	if s.Repeated != nil {
		s.Repeated()
		return
	}
	s.Note("set %d fails", s.set.Number)
	fmt.Fprint(s.Stderr, s.causeOf(s.verdict))
}

// errBudget is the cause of the end of a search that used up its time.
var errBudget = errors.New("the budget is used up")

// search reduces the set until nothing more can be removed, or until the budget or an
// interrupt ends it. best is the smallest set that failed.
func (s *shrinking) search(parent context.Context) error {
	ctx, cancel := context.WithCancelCause(parent)
	defer cancel(nil)
	// Not a deadline: that would reach the nodes with each call, and shorten their time.
	defer time.AfterFunc(s.budget.forSearch(time.Now()), func() { cancel(errBudget) }).Stop()
	if s.failure.Expected() {
		s.Note("the failed check is a row of the expected file, so amounts and items stay unchanged")
	}
	whole := candidate{s.set.Set, s.before}
	s.best, s.failed = whole.set, []candidate{whole}
	if s.haste > 0 { // without the earlier sets, it may only have been slow
		s.failed[0].before = s.plan.Sets[:s.position()]
	}

	l := newLoop(whole, s.verdict)
	l.better = func(c candidate) {
		s.best, s.before, s.failed = c.set, c.before, append(s.failed, c)
		s.Note("%s: %s", time.Since(s.started).Round(time.Second), sizeOf(&c.set, &s.set))
	}
	if s.isLongMidflight() && len(s.before) == 0 {
		banks := s.startBanks(ctx, max(1, s.Jobs))
		defer banks.stop()
		l.start, l.await = banks.start, banks.await
	} else {
		var next *trial // its verdict is not kept: only a stream follows that, and no stream needs earlier sets
		l.start = func(t *trial) { next = t }
		l.await = func() (outcome, error) {
			failed, err := s.fails(ctx, next.before, next.set, 1)
			return outcome{trial: next, failed: failed}, err
		}
	}
	return s.reduce(l)
}

// allows reports whether a set is in the form, if there is one.
func (s *shrinking) allows(set *testset.Set) bool { return s.Form == nil || s.Form.Allows(set) }

// inForm reports whether a candidate may run. In a course's form, a further node that is down makes no set simpler.
func (s *shrinking) inForm(candidate *testset.Set) bool {
	if s.Form == nil {
		return true
	}
	sameLive := len(candidate.Live) == cmp.Or(len(s.set.Live), len(s.set.Topology.Nodes()))
	return sameLive && s.Form.Allows(candidate)
}

// planOf returns the plan with other sets.
func (s *shrinking) planOf(sets []plan.Set) (*plan.Plan, error) {
	if s.Form != nil {
		path := filepath.Join(s.dir, "candidate.csv")
		defer os.Remove(path) // the plan has its content
		return s.Form.Write(path, Bare(sets))
	}
	p := *s.plan
	p.Sets = sets
	return &p, nil
}

// Bare returns sets without their topologies.
func Bare(sets []plan.Set) (bare []testset.Set) {
	for i := range sets {
		bare = append(bare, sets[i].Set)
	}
	return bare
}

// sizeOf describes the size of a set.
func sizeOf(set *testset.Set, on *plan.Set) string {
	live := len(set.Live)
	if set.Live == nil {
		live = len(on.Topology.Nodes())
	}
	return fmt.Sprintf("%s on %s", textfmt.Count(len(set.Commands), "command"), textfmt.Count(live, "live node"))
}

// fails runs a candidate after some sets on new processes, up to attempts times, and reports
// whether it failed.
func (s *shrinking) fails(ctx context.Context, before []plan.Set, candidate testset.Set, attempts int) (bool, error) {
	p, err := s.planOf(append(slices.Clip(before), plan.Set{Set: candidate, Topology: s.set.Topology}))
	if err != nil {
		return false, err
	}
	for range attempts {
		s.runs++
		res, err := s.runPlan(ctx, p, "candidate", true)
		if _, ofProgram := errors.AsType[*harness.NodesError](err); ofProgram && s.haste > 0 && ctx.Err() == nil {
			return false, nil // it may need longer for a set
		}
		if err != nil {
			return false, err
		}
		if seen, ok := s.shows(candidate, lastVerdict(p, res)); ok {
			s.seen = seen
			return true, nil
		}
	}
	return false, nil
}

// lastVerdict returns the verdict of a plan's last set, which is unknown if the run did not get there.
func lastVerdict(p *plan.Plan, res *harness.Result) *result.SetVerdict {
	if len(res.Verdicts) < len(p.Sets) {
		return &result.SetVerdict{Verdict: result.Unknown}
	}
	return &res.Verdicts[len(p.Sets)-1]
}

// runPlan runs a plan in its own directory below the results, up to the first set that
// fails in the relevant check. If ctx ends, the error includes its cause.
func (s *shrinking) runPlan(ctx context.Context, p *plan.Plan, name string, scratch bool) (*harness.Result, error) {
	o := s.Harness
	o.KeepGoing = o.KeepGoing || s.plan != p // a smaller set has to fail in the same way
	o.Dir, o.Once = filepath.Join(s.dir, name), o.Once || o.Hasty
	if !scratch {
		o.TraceLimit = record.TraceLimit // for the report
	} else if s.haste > 0 {
		o.StartDeadline = o.Console.Deadline
		o.Console, o.Notice, o.Once = operator.WithDeadline(o.Console, s.haste), nil, true
	}
	// A further try of a console takes minutes. Between the known failure and the verification, none is needed.
	if searching := s.LastVerdict != nil && s.verifications == 0; searching && o.Console != nil {
		o.Once = true
	}
	if err := os.Mkdir(o.Dir, 0o755); err != nil {
		return nil, err
	}
	o.Progress = harness.Prefixed(name, o.Progress)
	var processes *launch.Processes
	o.Processes = func(p *launch.Processes) {
		if processes = p; s.Harness.Processes != nil {
			s.Harness.Processes(p)
		}
	}
	o.After = func(_ context.Context, _ *runner.Runner, _ *record.Set, v *result.SetVerdict) (harness.Answer, error) {
		if s.Jobs == 0 && processes != nil {
			s.Jobs = Jobs(processes.Copies())
		}
		if _, _, failed := FailureOf(v, s.Check); failed {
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
