package rows

import (
	"fmt"
	"path/filepath"
	"slices"

	"paxbank/client/oracle"
	"paxbank/client/plan"
	"paxbank/client/testset"
)

// Unpredictable says why the results of the i-th set of a plan cannot be predicted, or returns "".
func Unpredictable(p *plan.Plan, i int) string {
	first := i
	if p.KeepState {
		first = slices.IndexFunc(p.Sets[:i+1], func(s plan.Set) bool { return s.Midflight() })
	}
	if first < 0 || !p.Sets[first].Midflight() {
		return ""
	}

	set := &p.Sets[first]
	c := &set.Commands[slices.IndexFunc(set.Commands, func(c testset.Command) bool { return c.Step != nil })]
	place := fmt.Sprintf("%s:%d: set %d is not predicted", filepath.Base(p.Path), c.Line, p.Sets[i].Number)
	switch {
	case first < i:
		return fmt.Sprintf("%s: it starts with the balances of set %d, whose results depend on the timing of %s",
			place, set.Number, c.Text)
	case c.Kind == testset.Wait:
		return fmt.Sprintf("%s: in a set with %s, results may depend on timing. "+
			"F, R and LF need no pause, since paxbank waits for the election by itself", place, c.Text)
	}
	return fmt.Sprintf("%s: %s acts while transfers are in progress, so the results depend on timing", place, c.Text)
}

// Predict calls do with what must come of every set that is not Unpredictable. `paxbank expect` writes its rows from that.
func Predict(p *plan.Plan, order, semantics string, do func(i int, e *oracle.Expectation) error) error {
	fresh := oracle.Options{Order: order, Semantics: semantics, NoLockAborts: p.Rules.NoLockAborts}
	opt := fresh
	for i := range p.Sets {
		set := &p.Sets[i]
		if set.Midflight() && p.KeepState {
			break
		} else if set.Midflight() {
			continue
		}
		// A set with another topology runs on other nodes, which start with their
		// initial balances.
		if !p.KeepState || i > 0 && p.Sets[i-1].Topology != set.Topology {
			opt = fresh
		}
		e, err := oracle.Expect(&set.Set, set.Topology, opt)
		if err == nil {
			// The judge excuses a row that assumes other leaders, but not where they have moved an item, or what
			// they have left to a later set.
			roleOrMove := func(c testset.Command) bool { return c.ByRole() || c.Kind.MovesItems() }
			if p.KeepState || slices.ContainsFunc(set.Commands, roleOrMove) {
				e = e.WithAnyLeaders()
			}
			opt = e.After()
			err = do(i, e)
		}
		if err != nil {
			return fmt.Errorf("%s, set %d: %w", p.Path, set.Number, err)
		}
	}
	return nil
}
