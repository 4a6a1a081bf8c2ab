package expectfile

import (
	"slices"

	"paxbank/client/input/condition"
	"paxbank/client/input/plan"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/judge/expect"
	"paxbank/client/judge/oracle"
	"paxbank/client/record"
	"paxbank/client/support/lists"
	"paxbank/internal/topology"
)

// This file predicts the test sets of a plan before any bank has run them, so that the rows of the expected file, which
// state the results that the sets must give, can be checked. The oracle computes what a correct bank does. Its
// semantics are the strict rules, or the lenient ones (setting.Lenient).

// forecast predicts the sets of a plan, one after the other. If balances are kept, each set starts from the prediction
// for the set before it.
type forecast struct {
	plan    *plan.Plan
	newBank oracle.Options // the options for a set that starts from the initial balances

	previous         *oracle.Expectation // nil if the set before was not predicted
	previousTopology *topology.Topology
	// givenUp is true if no further set is predicted.
	givenUp bool
}

func newForecast(p *plan.Plan, order, semantics string) *forecast {
	// Rows about latency need no prediction.
	onlyLatencies := lists.All(p.Expected, func(row testset.Expectation) bool {
		return slices.Contains(condition.Latencies, row.Check)
	})
	executesLocally := p.Rules.LocalExecution && semantics == setting.Lenient // the oracle does not know such banks

	return &forecast{
		plan:    p,
		newBank: oracle.Options{Order: order, Semantics: semantics, NoLockAborts: p.Rules.NoLockAborts},
		givenUp: onlyLatencies || executesLocally,
	}
}

// next predicts the next set of the plan, continuing from the previous set's balances if the plan keeps them. The
// result says which expected rows a correct bank can meet. It has no prediction if the set, or one that it continues
// from, cannot be predicted.
func (f *forecast) next(set *plan.Set) *expect.Feasibility {
	options := f.newBank
	runsOnSameNodes := f.previousTopology != nil && f.previousTopology.Hash() == set.Topology.Hash()
	if continuesBank := f.plan.KeepState && runsOnSameNodes; continuesBank {
		// The set starts from the final balances of the set before, so these have to be predicted and certain.
		f.givenUp = f.previous == nil || f.mayCommitLate(f.previous)
		if !f.givenUp {
			options = optionsAfter(f.previous)
		}
	}

	var predicted *oracle.Expectation
	dependsOnTiming := set.Midflight()       // it injects faults while requests are under way
	followsSkippedSet := set.Departure != "" // balances are kept, and an earlier set is not selected
	if !f.givenUp && !dependsOnTiming && !followsSkippedSet {
		predicted, _ = oracle.Expect(&set.Set, set.Topology, options) // a run will report the error
	}
	f.previous = predicted
	f.previousTopology = set.Topology

	// This is the record of the set before it has run: it has the commands and the rules, but no results.
	blank := &record.Set{
		Set: set.Set, Topology: set.Topology, StartBalances: options.Start,
		Order: f.newBank.Order, Semantics: f.newBank.Semantics, Rules: f.plan.Rules,
	}
	return expect.NewFeasibility(blank, predicted)
}

// mayCommitLate reports whether a predicted set has a command without a quorum, and the course lets such a command
// commit during a later set.
func (f *forecast) mayCommitLate(predicted *oracle.Expectation) bool {
	if !f.plan.Rules.LateCommits || f.newBank.Semantics != setting.Lenient {
		return false
	}

	for command := range predicted.Commands {
		if predicted.LacksQuorum(command) {
			return true
		}
	}
	return false
}

// optionsAfter returns the options for the set that follows a predicted set on the same bank.
func optionsAfter(predicted *oracle.Expectation) oracle.Options {
	// The reference server elects the first live nodes only when it is new. Later, any node may lead.
	if continuedEarlierSet := predicted.Options().Kept; continuedEarlierSet {
		predicted = predicted.WithAnyLeaders()
	}
	return predicted.After()
}
