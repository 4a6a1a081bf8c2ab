package onconsole

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"paxbank/client/judge/finding"
	"paxbank/client/judge/indexed"
	"paxbank/client/judge/witness"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file chooses the reason to report when no correct execution explains what a console has printed. It works on one
// group of items that transfers connect, and prefers the simplest reason.
//
// For example, items 1 and 2 start with 10, and their only transfer is (1, 2, 3). If they end with 7 and 10, the reason
// is the total. If they end with 7 and 13 but a read has returned 8, the reason is that read.

// findReasons returns, for each group of items that no execution explains, the failed finding that says why. It returns
// nil if the search has not tried every hypothesis about which nodes were stopped, since another one might explain the
// output.
func findReasons(ev *Evidence, solution *Solution) map[*witness.Problem]*finding.Finding {
	if solution.refutationIsInconclusive {
		return nil
	}

	reasons := map[*witness.Problem]*finding.Finding{}
	budget := indexed.Steps(ev.Set, RefutationSteps)
	for _, group := range solution.Refuted {
		refutation := &Refutation{Evidence: ev, Hypothesis: solution.Hypothesis, Group: group, Budget: &budget}
		reasons[group] = new(refutation.findReason())
	}
	return reasons
}

// reasonsInOrder returns the findings in Solution.Reasons, in the order of the refuted groups.
func reasonsInOrder(solution *Solution) []finding.Finding {
	return lists.Map(solution.Refuted, func(group *witness.Problem) finding.Finding { return *solution.Reasons[group] })
}

// findReason returns the simplest reason why no execution explains the group. It tries these in turn:
//   - The nodes that must be up to date differ.
//   - The total is wrong.
//   - The final balances are impossible.
//   - An answer or a lagging node contradicts the final balances.
func (r *Refutation) findReason() finding.Finding {
	ev := r.Evidence

	finalBalances := map[int64]int64{} // by item, as the up-to-date nodes show it
	var otherObservations []witness.Observation
	for _, observation := range r.Group.Observations {
		if !showsExactFinalState(&observation) {
			otherObservations = append(otherObservations, observation)
			continue
		}
		for _, balance := range observation.Balances {
			if onOtherNode, seen := finalBalances[balance.Item]; seen && onOtherNode != balance.Value {
				return r.explainDifferingReplicas(balance.Item)
			}
			finalBalances[balance.Item] = balance.Value
		}
	}

	items := r.Group.Items()
	var shown []witness.Balance
	var totalAtStart, totalAtEnd int64
	for _, item := range items {
		if balance, isShown := finalBalances[item]; isShown {
			shown = append(shown, witness.Balance{Item: item, Value: balance})
			totalAtStart += ev.StartBalance(item)
			totalAtEnd += balance
		}
	}

	// No transfer leaves the group, so its total cannot change.
	if allShown := len(finalBalances) == len(items); allShown && totalAtEnd != totalAtStart {
		f := r.newFinding(finding.WrongTotal, items)
		f.Explain("the total is %d, not %d, with %s", totalAtEnd, totalAtStart, listBalances(ev, shown))
		return f
	}

	return r.explainFirstContradiction(observeAtEnd(ev, shown), otherObservations)
}

// showsExactFinalState reports whether an observation has final balances that leave no doubt: their node must be up to
// date, and they include no transfer that is only prepared.
func showsExactFinalState(observation *witness.Observation) bool {
	return isOfReplica(observation) && !observation.MayIncludePrepared
}

// explainFirstContradiction returns the finding for the first observation that no execution can explain. It begins with
// the final balances, and adds the other observations one by one. If a search runs out of steps before the last one is
// added, the finding blames none of them.
func (r *Refutation) explainFirstContradiction(
	finalBalances witness.Observation, others []witness.Observation,
) finding.Finding {
	problem := r.Group.Clone()
	problem.Observations = []witness.Observation{finalBalances}
	verdict, _ := r.Probe(problem)

	added := 0
	for verdict == witness.Found && added < len(others) {
		problem.Observations = append(problem.Observations, others[added])
		added++
		verdict, _ = r.Probe(problem)
	}

	isWholeGroup := added == len(others) // a longer search has refuted that already
	if isRefuted := verdict == witness.Refuted || isWholeGroup; !isRefuted {
		items := r.Group.Items()
		f := r.newFinding(finding.WrongBalances, items)
		f.Explain("no execution gives all that was printed for item %s", listItems(r.Evidence, items))
		return f
	}

	if added == 0 {
		return r.explainFinalBalances(problem)
	}
	return r.explainLastObservation(problem)
}

// explainDifferingReplicas returns the finding for an item on which up-to-date nodes differ. It blames all nodes except
// those with the most frequent balance. In a tie, the balance of the earlier node counts as the most frequent.
func (r *Refutation) explainDifferingReplicas(item int64) finding.Finding {
	ev := r.Evidence

	var printed []*record.Printed
	for _, node := range append(nodesThatMustShow(ev, r.Hypothesis, item), unnamedNode) {
		if balance := ev.Printed[item][node]; balance != nil {
			printed = append(printed, balance)
		}
	}
	byBalance := lists.GroupBy(printed, func(p *record.Printed) int64 { return p.Balance })
	slices.SortStableFunc(byBalance, func(a, b []*record.Printed) int { return len(b) - len(a) })

	f := r.newFinding(finding.ReplicasDiffer, []int64{item})
	var parts []string
	for rank, equal := range byBalance {
		nodes := lists.Map(equal, func(p *record.Printed) string { return cmp.Or(p.Node, "an unnamed node") })
		parts = append(parts, fmt.Sprintf("%d on %s", equal[0].Balance, strings.Join(nodes, " ")))
		if isMostFrequent := rank == 0; !isMostFrequent {
			f.Nodes = append(f.Nodes, nodes...)
		}
	}

	f.Explain("live replicas differ: item %s is %s", ev.Set.Topology.ItemName(item), listTexts(parts))
	return f
}
