package diff

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"paxbank/client/harness"
	"paxbank/client/input/plan"
	"paxbank/client/input/setting"
	"paxbank/client/record"
	"paxbank/client/report"
)

// Contender is one of the two implementations.
type Contender struct {
	Flag           string // --a or --b
	Spec           string // its value; "" is the reference server
	Plan           *plan.Plan
	Implementation harness.Implementation

	dir string
	res *harness.Result
}

// Run runs both sides below o.Dir and compares them. If the nodes of one cannot be started, the other
// still runs.
func Run(ctx context.Context, sides [2]*Contender, o harness.Options) (*Comparison, error) {
	var err error
	for _, s := range sides {
		if ctx.Err() == nil {
			err = errors.Join(err, s.run(ctx, o))
		}
	}
	x := compare(sides, &o)
	return x, errors.Join(err, report.WriteJSON(filepath.Join(o.Dir, "diff.json"), x))
}

func (s *Contender) run(ctx context.Context, o harness.Options) (err error) {
	name := strings.TrimPrefix(s.Flag, "--")
	s.dir = filepath.Join(o.Dir, name)
	if err := os.Mkdir(s.dir, 0o755); err != nil {
		return fmt.Errorf("run directory: %w", err)
	}
	label := strings.ToUpper(name)
	o.Implementation, o.Dir, o.TraceLimit, o.Progress = s.Implementation, s.dir, record.TraceLimit, harness.Prefixed(label, o.Progress)
	if s.res, err = harness.Run(ctx, s.Plan, o); err != nil {
		return fmt.Errorf("%s: %w", s.Flag, err)
	}
	o.Notice(fmt.Sprintf("%s (%s): %s, report: %s", label, orReference(s.Spec), s.res.Verdict().Verdict, harness.Shown(filepath.Join(s.dir, report.HTMLFile))))
	return nil
}

func orReference(spec string) string { return cmp.Or(spec, "reference server") }

// compare compares the results of both sides, set by set.
func compare(sides [2]*Contender, o *harness.Options) *Comparison {
	x := newComparison(harness.Relative(sides[0].Plan.Path), o.Decide(sides[0].Plan).Order, o.Fault)
	for i, to := range []*comparedSide{&x.A, &x.B} {
		to.Name = strings.Join(harness.Unplaced([]string{orReference(sides[i].Spec)}), " ")
		if res := sides[i].res; res != nil {
			to.Run, to.Verdict = filepath.Base(sides[i].dir), res.Verdict().Verdict
			x.Interrupted = x.Interrupted || res.Run.Interrupted
		}
	}
	for i := range sides[0].Plan.Sets {
		a, b := sides[0].result(i), sides[1].result(i)
		x.add(sides[0].Plan.Sets[i].Number, a, b, Sets(a, b))
	}
	return x
}

func newComparison(testSet, order, fault string) *Comparison {
	return &Comparison{Schema: comparisonSchema, TestSet: testSet, Order: cmp.Or(order, setting.Conflict), Fault: fault,
		Classes: map[Class]int{}, Causes: map[Class]int{}}
}

// add adds a set with its differences.
func (x *Comparison) add(number int, a, b Side, differences []Difference) {
	set := comparedSet{Set: number, Differences: differences, Class: Worst(differences)}
	if b.Verdict != nil {
		set.B, set.Commands = b.Verdict.Verdict, len(b.Result.Calls)
	}
	if a.Verdict != nil {
		set.A, set.Commands = a.Verdict.Verdict, len(a.Result.Calls)
	}
	for k := range differences {
		x.Classes[differences[k].Class]++
	}
	for _, cause := range Groups(differences) {
		x.Causes[cause[0].Class]++
	}
	x.Sets = append(x.Sets, set)
}

// result returns the results of a side for the i-th set.
func (s *Contender) result(i int) Side {
	if s.res == nil || i >= len(s.res.Verdicts) {
		return Side{}
	}
	return Side{Result: &s.res.Run.Sets[i], Verdict: &s.res.Verdicts[i]}
}
