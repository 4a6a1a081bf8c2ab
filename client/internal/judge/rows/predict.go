package rows

import (
	"fmt"
	"slices"

	"paxbank/client/oracle"
	"paxbank/client/plan"
	"paxbank/client/testset"
)

// Predict calls do with what must come of every set. `paxbank expect` writes its rows from that.
func Predict(p *plan.Plan, order, semantics string, do func(i int, e *oracle.Expectation) error) error {
	fresh := oracle.Options{Order: order, Semantics: semantics, NoLockAborts: p.Rules.NoLockAborts}
	opt := fresh
	for i := range p.Sets {
		set := &p.Sets[i]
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
