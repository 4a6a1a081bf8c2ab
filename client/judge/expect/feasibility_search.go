package expect

import (
	"maps"
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/judge/indexed"
	"paxbank/client/judge/onconsole"
	"paxbank/client/judge/oracle"
	"paxbank/client/judge/witness"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file searches for one correct execution of a set that meets a whole row of the expected file. The oracle's
// prediction is not enough for that, since it looks at each command alone. If item 1 has 10, each of the
// transfers (1, 2, 8) and (1, 3, 8) may commit, but no execution commits both.
//
// Package onconsole can already search for an execution that explains a program's output. Here it gets an empty output,
// to which the row's demands are added.

// searchForMissedRow searches for a correct execution that meets an expected row which the bank has missed. For a row
// about one node's balance, it returns Refuted at once unless the prediction allows that node a balance which meets the
// row.
func (p *Feasibility) searchForMissedRow(row *testset.Expectation) witness.Verdict {
	if row.Check == testset.CheckBalance && row.Node != "" {
		possible, isPredicted := p.predicted.BalanceSinceStart(row.Node, row.Item)
		if !isPredicted || !someValueMeets(row, possible) {
			return witness.Refuted
		}
	}
	return p.search(row)
}

// search looks for a correct execution that meets a row about outcomes, values or a balance.
func (p *Feasibility) search(row *testset.Expectation) witness.Verdict {
	if p.contradiction(row, p.predicted) != "" {
		return witness.Refuted
	}
	if p.contradiction(row, p.inFileOrder()) == "" {
		return witness.Found // most rows are written for that execution
	}

	best := witness.Refuted // verdicts are ordered: Found < OutOfSteps < Refuted
	evidence := p.blankEvidence()

	// Each hypothesis is one guess about which nodes led, and so were stopped by the set's faults.
	for hypothesis := range evidence.Hypotheses {
		if p.stepsLeft <= 0 {
			return witness.OutOfSteps
		}

		problem := evidence.Problem(hypothesis)
		p.restrictOutcomes(problem, row)
		demands := p.demandedBalances(row, hypothesis)

		best = min(best, p.solve(problem, row, demands))
		if best == witness.Found {
			break
		}
	}
	return best
}

// predictInFileOrder returns the prediction for the execution that all rules allow: one command after the other,
// without aborts at locks. predicted is the usual prediction of the set.
func predictInFileOrder(set *record.Set, predicted *oracle.Expectation) *oracle.Expectation {
	options := predicted.Options()
	if options.Order != setting.Free && options.Semantics != setting.Lenient {
		return predicted // without a free order or the lenient rules, it is that prediction already
	}

	options.Order = setting.Serial
	options.NoLockAborts = true
	options.Open = nil
	inFileOrder, _ := oracle.Expect(&set.Set, set.Topology, options) // the oracle has accepted the set before
	return inFileOrder
}

// evidenceWithoutOutput returns the evidence of a set as if a console had printed nothing. Any correct execution
// explains it.
func evidenceWithoutOutput(set *record.Set, predicted *oracle.Expectation) *onconsole.Evidence {
	itemsWithUnknownStart := slices.Sorted(maps.Keys(predicted.Options().May))
	nothing := &record.Console{Open: itemsWithUnknownStart}
	if set.Console != nil {
		nothing.Pending = set.Console.Pending // transfers of earlier sets that may still commit
	}
	return onconsole.NewEvidence(indexed.New(set), predicted, nothing)
}

// restrictOutcomes changes a problem so that the transfers which a row names can have only outcomes that meet the row.
func (p *Feasibility) restrictOutcomes(problem *witness.Problem, row *testset.Expectation) {
	if row.Check != testset.CheckOutcome {
		return
	}

	for i := range problem.Transfers {
		transfer := &problem.Transfers[i]
		cannotCommit := transfer.Required == witness.LeaveOut
		if cannotCommit || !row.Matches(p.set.Set.Commands[transfer.ID]) {
			continue
		}

		wanted := lists.Filtered(p.predicted.Commands[transfer.ID].Outcomes, row.HoldsOutcome)
		wantedRefusals := lists.Filtered(wanted, outcome.Outcome.WithoutEffect)
		switch {
		case !slices.Contains(wanted, outcome.Committed):
			transfer.Required = witness.LeaveOut
		case len(wantedRefusals) == 0:
			transfer.Required = witness.Commit
		}

		// If the row accepts no refusal but one for lack of money, neither a lock nor a late retry may be the reason.
		if slices.Equal(wantedRefusals, []outcome.Outcome{outcome.InsufficientFunds}) {
			mayLackMoneyAnyway := p.blankEvidence().UnknownStart[transfer.From]
			transfer.NeedsNoReason = mayLackMoneyAnyway
			transfer.MayAbortAtLock = false

			// It is tried only in the phase in which it was sent.
			transfer.FirstPhase = transfer.SentIn
			transfer.LastPhase = transfer.SentIn
		}
	}
}

// demand says that an item must have a balance which meets a row, at some moment between the ends of two phases. A
// phase is a group of commands that may take effect in any order.
type demand struct {
	item         int64
	possible     oracle.Values // the balances that are worth trying
	after, until int
}

// demandedBalances returns the balances that a search must check for an expected row, each with its item, possible
// values and time: one for each read that the row names, or the item's final balance. It leaves out eventual reads,
// reads without a quorum, nodes that may lag, and items with an unknown start balance.
func (p *Feasibility) demandedBalances(row *testset.Expectation, hypothesis *onconsole.Hypothesis) (demands []demand) {
	evidence := p.blankEvidence()

	switch row.Check {
	case testset.CheckValue:
		for _, i := range p.commands().namedBy(row) {
			read, phase := &p.set.Set.Commands[i], evidence.PhaseOf[i]
			if read.Level != testset.Eventual && !p.predicted.LacksQuorum(i) {
				demands = append(demands, demand{
					item: read.Item, possible: p.predicted.Commands[i].Values, after: phase - 1, until: phase,
				})
			}
		}

	case testset.CheckBalance:
		nodeIsCurrent := slices.ContainsFunc(hypothesis.Replicas, func(replica onconsole.Replica) bool {
			return replica.ID == row.Node && evidence.MustBeUpToDate(replica.Replica)
		})
		if end := evidence.LastPhase(); row.Node == "" || nodeIsCurrent {
			demands = []demand{{item: row.Item, possible: p.predicted.Final(row.Item), after: end, until: end}}
		}
	}
	return slices.DeleteFunc(demands, func(d demand) bool { return evidence.UnknownStart[d.item] })
}

// stepsPerCommand is what it costs to set up a search, in steps of the search for each command of the set.
const stepsPerCommand = 200

// solve searches for an execution of a problem that also fulfils the demands of a row. For the first demand it tries
// each balance that meets the row, and then goes on with the other demands.
func (p *Feasibility) solve(problem *witness.Problem, row *testset.Expectation, demands []demand) witness.Verdict {
	if len(demands) == 0 {
		return p.solveEachGroup(problem)
	}

	first := demands[0]
	best := witness.Refuted
	for balance := first.possible.Lo; balance <= first.possible.Hi && best != witness.Found; balance++ {
		p.stepsLeft--
		if p.stepsLeft <= 0 {
			return witness.OutOfSteps
		}
		if !first.possible.Contains(balance) || !row.Holds(float64(balance)) {
			continue
		}

		// Pose the problem as if a console had printed this balance.
		narrowed := *problem
		narrowed.Observations = append(slices.Clip(problem.Observations), witness.Observation{
			Balances:   []witness.Balance{{Item: first.item, Value: balance}},
			AfterPhase: first.after,
			UntilPhase: first.until,
		})
		best = min(best, p.solve(&narrowed, row, demands[1:]))
	}
	return best
}

// solveEachGroup searches for an execution of a problem. Groups of items that share no transfer are searched apart,
// and each needs an execution.
func (p *Feasibility) solveEachGroup(problem *witness.Problem) witness.Verdict {
	p.stepsLeft -= stepsPerCommand * len(p.set.Set.Commands)

	worst := witness.Found
	for _, group := range problem.Groups() {
		verdict, _ := witness.Solve(group, &p.stepsLeft)
		worst = max(worst, verdict)
	}
	return worst
}
