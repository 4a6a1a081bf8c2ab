package explore

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"

	"paxbank/client/explore/list"
	"paxbank/client/explore/schedule"
	"paxbank/client/explore/shrink"
	"paxbank/client/harness"
	"paxbank/client/input/plan"
	"paxbank/client/judge"
	"paxbank/client/judge/result"
	"paxbank/client/nodes/launch"
	"paxbank/client/nodes/runner"
	"paxbank/client/record"
	"paxbank/client/support/escape"
)

// Bank returns a plan with the bank that the flags describe. dir is that of the results.
func Bank(dir string, flags *plan.Options) (*plan.Plan, error) {
	return list.WritePlan(filepath.Join(dir, "probe.csv"), flags, schedule.Schedule{Commands: []string{"Wait(quiet)"}})
}

// running is a bank between two schedules.
type running struct {
	runner    *runner.Runner
	processes *launch.Processes
}

// afterSet gets the result of the set at a position.
type afterSet func(i int, b running, set *record.Set, v *result.SetVerdict) error

// plan returns the schedules as the plan of a run.
func (x *exploration) plan(name string, schedules []schedule.Schedule) (*plan.Plan, error) {
	p, err := list.WritePlan(filepath.Join(x.Reduce.Harness.Dir, name+".csv"), &x.Reduce.Bank, schedules...)
	if err == nil && isTraffic(schedules[0]) { // a batch has nothing else then
		asTraffic(p)
	}
	return p, err
}

// runPlan runs sets on one bank, and calls after with each result until that returns an error.
// The run's directory is kept only if an attempt did not pass.
func (x *exploration) runPlan(ctx context.Context, name string, p *plan.Plan, after afterSet) (err error) {
	o := x.Reduce.Harness
	o.Dir, o.Progress = filepath.Join(o.Dir, name), nil
	if o.Console != nil { // one set can take minutes
		o.Progress = harness.Prefixed(name, x.Reduce.Harness.Progress)
	}
	if err := errors.Join(os.Remove(p.Path), os.Mkdir(o.Dir, 0o755)); err != nil {
		return err
	}
	var processes *launch.Processes
	o.Processes = func(p *launch.Processes) {
		processes = p
		x.Reduce.Harness.Processes(p)
	}
	var stop error
	keep := false
	o.After = func(ctx context.Context, r *runner.Runner, set *record.Set, v *result.SetVerdict) (harness.Answer, error) {
		if ctx.Err() != nil {
			return harness.Quit, nil
		}
		keep = keep || v.Verdict != result.Pass
		if passedLater(set, v) {
			keep = true
			x.Reduce.Note("set %d of %s passed only at a later attempt", set.Set.Number, harness.Shown(o.Dir))
		}
		if stop = after(set.Set.Number-1, running{r, processes}, set, v); stop != nil {
			if found, ok := errors.AsType[*finding](stop); ok {
				found.sets = shrink.Bare(p.Sets[:set.Set.Number])
				found.verdict = new(*v)
				found.certain = judge.AfterReruns(set, v, nil) == result.Fail
				found.dir = o.Dir
			}
			return harness.Quit, nil
		}
		return harness.Go, nil
	}
	if _, err = harness.Run(ctx, p, o); err == nil && !keep {
		err = os.RemoveAll(o.Dir)
	}
	return errors.Join(stop, err)
}

// reason says in one line why a set did not pass.
func reason(v *result.SetVerdict) string {
	if len(v.Causes) > 0 {
		return escape.Text(v.Causes[0].Title + ": " + v.Causes[0].Evidence)
	}
	return firstCheck(v)
}

func firstCheck(v *result.SetVerdict) string {
	first := slices.IndexFunc(v.Checks, func(c result.Check) bool { return c.Verdict == v.Verdict })
	return escape.Text(result.CheckLine(&v.Checks[first]))
}
