package rows

import (
	"fmt"
	"path/filepath"
	"slices"

	"paxbank/client/oracle"
	"paxbank/client/plan"
	"paxbank/client/testset"
)

// Unpredictable says why the results of the set at a position of a plan cannot be predicted, or returns "". That is so
// for a mid-flight set. If balances are kept, it is also so for every later set.
func Unpredictable(p *plan.Plan, position int) string {
	first := position // the first set whose timing matters
	if p.KeepState {
		first = slices.IndexFunc(p.Sets[:position+1], func(set plan.Set) bool { return set.Midflight() })
	}
	if first < 0 || !p.Sets[first].Midflight() {
		return ""
	}

	set := &p.Sets[first]
	isMidflight := func(command testset.Command) bool { return command.Step != nil }
	command := &set.Commands[slices.IndexFunc(set.Commands, isMidflight)]
	place := fmt.Sprintf("%s:%d: set %d is not predicted", filepath.Base(p.Path), command.Line, p.Sets[position].Number)

	switch {
	case first < position:
		return fmt.Sprintf("%s: it starts with the balances of set %d, whose results depend on the timing of %s",
			place, set.Number, command.Text)
	case command.Kind == testset.Wait:
		return fmt.Sprintf("%s: in a set with %s, results may depend on timing. "+
			"F, R and LF need no pause, since paxbank waits for the election by itself", place, command.Text)
	}
	return fmt.Sprintf("%s: %s acts while transfers are in progress, so the results depend on timing",
		place, command.Text)
}

// Predict calls use with the position and the prediction of each set of a plan that can be predicted. It stops at the
// first error. `paxbank expect` writes its rows from these predictions.
func Predict(p *plan.Plan, order, semantics string, use func(position int, predicted *oracle.Expectation) error) error {
	newBank := oracle.Options{Order: order, Semantics: semantics, NoLockAborts: p.Rules.NoLockAborts}

	options := newBank
	for position := range p.Sets {
		set := &p.Sets[position]
		if set.Midflight() && p.KeepState {
			break // the later sets start from balances that depend on timing
		}
		if set.Midflight() {
			continue
		}

		// A set with another topology runs on other nodes, which start with their initial balances.
		changesTopology := position > 0 && p.Sets[position-1].Topology != set.Topology
		if !p.KeepState || changesTopology {
			options = newBank
		}

		predicted, err := predictSet(set, options, p.KeepState)
		if err == nil {
			options = predicted.After()
			err = use(position, predicted)
		}
		if err != nil {
			return fmt.Errorf("%s, set %d: %w", p.Path, set.Number, err)
		}
	}
	return nil
}

// predictSet returns a prediction for one set that holds whichever nodes the bank elects, as far as that matters.
func predictSet(set *plan.Set, options oracle.Options, keepsBalances bool) (*oracle.Expectation, error) {
	predicted, err := oracle.Expect(&set.Set, set.Topology, options)
	if err != nil {
		return nil, err
	}

	// The judge excuses a row that assumes other leaders. It cannot if the leaders decide which node a role names,
	// where an item moves, or what a later set starts from.
	usesRoleOrMove := func(command testset.Command) bool { return command.ByRole() || command.Kind.MovesItems() }
	if keepsBalances || slices.ContainsFunc(set.Commands, usesRoleOrMove) {
		return predicted.WithAnyLeaders(), nil
	}
	return predicted, nil
}
