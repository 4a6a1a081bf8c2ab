package expectfile

import (
	"fmt"
	"path/filepath"
	"slices"

	"paxbank/client/input/plan"
	"paxbank/client/input/testset"
	"paxbank/client/judge/oracle"
)

// This file asks the oracle, which computes what a correct bank does, for the results of each test set of a plan. They
// become the rows of an expected file, against which banks are judged.
//
// A mid-flight set has commands that act while transfers are under way. Its results depend on timing, so it is not
// predicted. If the plan keeps the balances from set to set, neither is any set after it.

// Unpredictable says why the results of the set at a position of a plan cannot be predicted, or returns "". That is so
// for a mid-flight set. If balances are kept, it is also so for every later set.
func Unpredictable(p *plan.Plan, position int) string {
	first := firstMidflightSetAffecting(p, position)
	if first < 0 {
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

// firstMidflightSetAffecting returns the position of the first mid-flight set on which the results of the set at a
// position depend, or -1. That can be the set itself.
func firstMidflightSetAffecting(p *plan.Plan, position int) int {
	switch {
	case p.KeepState:
		return slices.IndexFunc(p.Sets[:position+1], func(set plan.Set) bool { return set.Midflight() })
	case p.Sets[position].Midflight():
		return position
	}
	return -1
}

// Predict calls use with the position and the prediction of each set of a plan that can be predicted. It stops at the
// first error. `paxbank expect` writes its rows from these predictions.
func Predict(p *plan.Plan, order, semantics string, use func(position int, predicted *oracle.Expectation) error) error {
	newBank := oracle.Options{Order: order, Semantics: semantics, NoLockAborts: p.Rules.NoLockAborts}

	options := newBank // if balances are kept, each set hands its end on to the next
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

// predictSet returns the prediction for one set.
//
// The oracle assumes certain nodes to be the first leaders, but a bank may elect others. Mostly that does no harm,
// because the judge excuses a row that is missed only for that reason. Where the judge cannot, the prediction is
// widened to the results under any leaders.
func predictSet(set *plan.Set, options oracle.Options, keepsBalances bool) (*oracle.Expectation, error) {
	predicted, err := oracle.Expect(&set.Set, set.Topology, options)
	if err != nil {
		return nil, err
	}

	// The judge cannot excuse a row if the leaders decide which node a role such as c1.leader names, to which cluster
	// an item moves, or which balances a later set starts from.
	usesRoleOrMove := func(command testset.Command) bool { return command.ByRole() || command.Kind.MovesItems() }
	if keepsBalances || slices.ContainsFunc(set.Commands, usesRoleOrMove) {
		return predicted.WithAnyLeaders(), nil
	}
	return predicted, nil
}
