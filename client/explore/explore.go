package explore

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"paxbank/client/console/operator"
	"paxbank/client/explore/list"
	"paxbank/client/explore/schedule"
	"paxbank/client/explore/shrink"
	"paxbank/client/harness"
	"paxbank/client/input/plan"
	"paxbank/client/input/testset"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/report"
	"paxbank/internal/topology"
)

// Options configure an exploration.
type Options struct {
	// Reduce says how a finding is reduced, and with that how all sets are run and where output goes.
	Reduce shrink.Options
	Seed   uint64
	Budget time.Duration
	// Schedules and Histories end the search after so many of each. If both are 0, only the budget does.
	Schedules, Histories int
	Jobs                 int // banks that run at a time; 0: as many as the machine bears, up to shrink.Jobs
	Restarts             bool
}

// exploration is the state of a search.
type exploration struct {
	Options
	bank  *topology.Topology
	spent time.Duration // searching, before began
	began time.Time

	mu            sync.Mutex
	generator     *schedule.Generator
	returned      []schedule.Schedule // were taken, and have to run on new processes
	listed, drawn int                 // schedules of the list and histories that were taken
	batches       int
	coverage
}

// finding is a schedule that failed. As an error it stops the search.
type finding struct {
	schedule.Schedule
	verdict *result.SetVerdict
	sets    []testset.Set // that have run on its bank, with itself
	// certain: no delay explains the failure, so it counts whether or not it happens again.
	certain bool
	dir     string // of its run
}

func (f *finding) Error() string { return f.Situation + " failed" }

// unfitError reports that a bank cannot be explored.
type unfitError string

func (e unfitError) Error() string { return string(e) }

// Run explores a bank and returns an exit code.
func Run(ctx context.Context, bank *topology.Topology, o Options) (int, error) {
	o.Reduce.Harness.Memory, o.Reduce.Jobs = &operator.Memory{}, o.Jobs
	x := &exploration{Options: o, bank: bank, coverage: newCoverage(nil)}
	search, err := x.searchForm, error(nil)
	if o.Reduce.Form == nil {
		began := time.Now()
		search, err = x.search, x.probe(ctx, bank)
		x.spent = min(time.Since(began), x.Budget/2) // a slow start must leave time for some sets
	}
	for {
		if err == nil {
			err = search(ctx)
		}
		found, ok := errors.AsType[*finding](err)
		if !ok || ctx.Err() != nil {
			break
		}
		if err = x.confirm(ctx, found); err != nil || x.confirmed || !x.ready() {
			break
		}
	}
	if x.rare > 0 && err != nil { // the search went on after a failure that counts
		x.Reduce.Note("the search ended early: %v", err)
		err = nil
	}
	if unfit, ok := errors.AsType[unfitError](err); ok && ctx.Err() == nil {
		_, err = fmt.Fprintf(x.Reduce.Stdout, "unknown: %s\n", unfit)
		return result.ExitUnknown, err
	}
	if x.interrupted = ctx.Err() != nil; x.interrupted {
		err = nil // it only says that a run was cut short
	}
	return x.exitCode(), errors.Join(err, x.print())
}

// ready reports whether there are sets to search with.
func (x *exploration) ready() bool { return x.generator != nil || x.Reduce.Form != nil }

func (x *exploration) elapsed() time.Duration { return x.spent + time.Since(x.began) }

// hasTime reports whether another batch may begin.
func (x *exploration) hasTime(ctx context.Context) bool {
	return ctx.Err() == nil && x.elapsed() < x.Budget
}

// probe runs each transfer without faults, and derives the schedules from its messages.
func (x *exploration) probe(ctx context.Context, bank *topology.Topology) error {
	transfers := schedule.Transfers(bank)
	if len(transfers) == 0 {
		return unfitError("no cluster of this bank has two items")
	}
	var probes []schedule.Schedule
	for _, t := range transfers {
		probes = append(probes, schedule.Schedule{Situation: t.String() + " without faults", Commands: t.Probe()})
	}
	p, err := x.plan("probe", probes)
	if err != nil {
		return err
	}
	var points []schedule.Point
	copies := 0
	err = x.runPlan(ctx, "probe", p, func(i int, b running, set *record.Set, v *result.SetVerdict) error {
		switch v.Verdict {
		case result.Fail:
			return &finding{Schedule: probes[i]}
		case result.Unknown:
			return unfitError(probes[i].Situation + ": " + reason(v))
		}
		copies = b.processes.Copies()
		passes, err := b.runner.Passes(set, set.OwnCalls()[0].Start)
		if err != nil {
			return unfitError(err.Error())
		}
		points = append(points, schedule.Points(transfers[i], set.Topology, set.Leaders, passes)...)
		return nil
	})
	if err != nil {
		return err
	}
	if len(points) == 0 && x.Schedules > 0 {
		return unfitError("no message passed between the nodes during a transfer, so there is nothing to hold; " +
			"without --schedules, random sets run")
	}

	x.generator = schedule.NewGenerator(points, x.Seed, x.Restarts)
	x.coverage = newCoverage(points)
	if len(points) == 0 {
		x.Reduce.Note("seed %d: only random sets, since the nodes sent each other no messages", x.Seed)
	} else {
		x.Reduce.Note("seed %d: %d moments in a transfer, %d situations with one fault and %d with two", x.Seed, len(points), x.generator.Situations(1), x.generator.Situations(2))
	}
	if x.Jobs == 0 {
		if x.Jobs = shrink.Jobs(copies); copies == 0 {
			x.Reduce.Note("one bank runs at a time, since two might share a file or a port; if they do not, --jobs 3 is faster")
		}
	}
	return nil
}

// search runs schedules until one fails, which is returned as a *finding, or the budget ends.
func (x *exploration) search(parent context.Context) error {
	x.began = time.Now()
	defer func() { x.spent += time.Since(x.began) }()
	defer x.Reduce.Harness.Progress("")
	ctx, cancel := context.WithCancel(parent)
	defer cancel()
	errs := make([]error, x.Jobs)
	shrink.SideBySide(ctx, x.Reduce.Jobs, x.Jobs, func(job int) {
		if errs[job] = x.work(ctx); errs[job] != nil {
			cancel()
		}
	})
	return errors.Join(errs...)
}

// count records the result of a schedule. An error ends the search.
func (x *exploration) count(s schedule.Schedule, set *record.Set, v *result.SetVerdict) error {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.add(s, set, v)
	spent := x.elapsed().Round(time.Second)
	x.Reduce.Harness.Progress(fmt.Sprintf("%s of %s: %s", spent, x.Budget, x.tried()))
	if v.Verdict == result.Fail {
		return &finding{Schedule: s}
	}
	// The probe has run, so a bank is unfit only if new processes cannot execute the set either.
	i := slices.IndexFunc(set.Problems, func(p record.Problem) bool { return p.Kind == record.NotExecuted })
	if i >= 0 && (s.Again || x.Reduce.Form != nil) {
		return unfitError(set.Problems[i].Text)
	}
	return nil
}

// confirm runs a finding again on new processes, and reduces it. A failure counts once no delay explains it, or it has
// happened again. From then on it keeps its cause and its exit code, whatever goes wrong.
func (x *exploration) confirm(ctx context.Context, f *finding) error {
	x.findings++
	out, columns := x.Reduce.Stdout, x.Reduce.Columns
	tell := sync.OnceFunc(func() { fmt.Fprint(out, shrink.CauseOf(f.verdict, columns)) })
	fmt.Fprintf(out, "%s\n  its run is in %s\n", report.Wrap("FAIL "+f.Situation, columns), harness.Shown(f.dir))
	if f.certain {
		x.rare++
		tell()
	}
	err := x.reduce(ctx, f, func() {
		x.confirmed = true
		tell()
	})
	if counts := f.certain || x.confirmed; counts && err != nil {
		x.confirmed = true
		x.Reduce.Note("the failure counts, but its set was not reduced to the end: %v", err)
		return nil
	}
	tell()
	return err
}

// reduce writes a finding to a file, and makes it smaller if it happens again.
func (x *exploration) reduce(ctx context.Context, f *finding, repeated func()) error {
	o := x.Reduce
	o.LastFailed, o.LastVerdict, o.Repeated = true, f.verdict, repeated
	o.Harness.Dir = filepath.Join(o.Harness.Dir, fmt.Sprintf("finding-%d", x.findings))
	p, err := x.write(o.Harness.Dir+".csv", f.sets)
	if err = errors.Join(err, os.Mkdir(o.Harness.Dir, 0o755)); err != nil {
		return err
	}
	if isTraffic(f.Schedule) {
		asTraffic(p)
	}
	o.Note("repeating set %d of %s", len(f.sets), harness.Shown(p.Path))
	_, err = shrink.Run(ctx, p, o)
	return err
}

func (x *exploration) write(path string, sets []testset.Set) (*plan.Plan, error) {
	if x.Reduce.Form != nil {
		return x.Reduce.Form.Write(path, sets)
	}
	return list.WriteSets(path, &x.Reduce.Bank, sets)
}
