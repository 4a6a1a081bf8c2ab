// Package repeat runs a test set several times and keeps the pass rates in repeat.json.
package repeat

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"paxbank/client/harness"
	"paxbank/client/input/plan"
	"paxbank/client/judge/result"
	"paxbank/client/report"
)

// Options configure a series.
type Options struct {
	Harness harness.Options // of each run; its Dir gets a directory for each
	Runs    int
	Budget  Budget
	// OnlyFailed repeats only the sets that did not pass in the first run.
	OnlyFailed bool
	// Command returns the command line that runs a set again.
	Command func(*result.SetVerdict) []string
	Note    func(format string, args ...any)
}

// Run executes the series. An interrupt, or nodes that cannot be started, end it with the results so far.
// Nothing passes before the last run is stored, since the process may be killed at any time.
func Run(ctx context.Context, p *plan.Plan, o Options) (k *Campaign, err error) {
	k = &Campaign{
		Schema: campaignSchema, TestSet: harness.Relative(p.Path), Requested: o.Runs, FlakeBudget: o.Budget.String(), RepeatFailed: o.OnlyFailed,
		Confidence: 0.95, Started: time.Now().UTC(), Order: o.Harness.Decide(p).Order, Fault: o.Harness.Fault,
		budget: o.Budget, dir: o.Harness.Dir,
	}
	for i := range p.Sets {
		k.Sets = append(k.Sets, repeatedSet{Set: p.Sets[i].Number})
	}
	next := p
	for i := 1; i <= o.Runs && len(next.Sets) > 0 && ctx.Err() == nil && err == nil; i++ {
		h, label := o.Harness, fmt.Sprintf("run %d of %d", i, o.Runs)
		h.Once = true // every execution counts in the rate
		if h.Dir, err = k.newRun(i); err != nil {
			break
		}
		h.Progress = harness.Prefixed(label, h.Progress)
		var res *harness.Result
		res, err = harness.Run(ctx, next, h)
		k.first = cmp.Or(k.first, res)
		passed := k.add(res, o.Command)
		if res.Run.Interrupted {
			o.Note("%s: interrupted", label)
		} else {
			o.Note("%s: %d of %d sets passed", label, len(passed), len(next.Sets))
		}
		err = errors.Join(err, k.store(result.Unknown))
		if res.Stopped {
			return k, err
		}
		if o.OnlyFailed && i == 1 {
			next = without(p, passed)
		}
	}

	if cmp.Or(err, ctx.Err()) != nil {
		k.Interrupted = ctx.Err() != nil // also between two runs
		return k, errors.Join(err, k.store(result.Unknown))
	}
	return k, k.store(result.Pass)
}

// store decides the verdicts and writes repeat.json. No verdict is better than best.
func (k *Campaign) store(best result.Verdict) error {
	k.updateVerdicts(best)
	return report.WriteJSON(filepath.Join(k.dir, "repeat.json"), k)
}

// without returns the plan without the given sets.
func without(p *plan.Plan, sets []int) *plan.Plan {
	rest := *p
	rest.Sets = slices.DeleteFunc(slices.Clone(p.Sets), func(s plan.Set) bool { return slices.Contains(sets, s.Number) })
	return &rest
}
