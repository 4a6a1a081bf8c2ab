package onconsole

import (
	"slices"

	"paxbank/client/judge/witness"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file deals with the items whose balance a console has not printed. Many consoles print only the balances that
// have changed. So a witness should leave the unprinted items as they were.
//
// For example, (1, 2, 5) may have been aborted at a lock, and neither item is printed. A witness that aborts the
// transfer is preferred. If every witness commits it, the balances of items 1 and 2 count as missing.

// addWitness adds the witness of one group of connected items to a solution. If the witness changes an unprinted item,
// it first searches for one that does not, and subtracts the work from budget. It notes the balances that are missing.
func (s *Solution) addWitness(ev *Evidence, group *witness.Problem, steps []witness.Step, budget *int) {
	items := group.Items()

	unprintedOn := map[int64][]string{} // by item: the nodes
	var unprintedAtStart []witness.Balance
	for _, item := range items {
		if nodes := nodesThatOmit(ev, s.Hypothesis, item); len(nodes) > 0 {
			unprintedOn[item] = nodes
			unprintedAtStart = append(unprintedAtStart, witness.Balance{Item: item, Value: ev.StartBalance(item)})
		}
	}

	steps = s.preferUnchanged(ev, group, steps, unprintedAtStart, budget)
	s.Steps = append(s.Steps, steps...)

	change := ev.BalanceChanges(steps)
	for _, item := range items {
		s.finalBalances[item] = ev.StartBalance(item) + change[item]
	}
	for item, nodes := range unprintedOn {
		if change[item] != 0 || printedSomethingElse(ev, item, nodes) {
			s.missingOn[item] = nodes
		}
	}
}

// preferUnchanged returns a witness of a group in which some items end with the balances that they have at the start.
// It returns the given witness if that one does so already, or if a search finds none that does.
func (s *Solution) preferUnchanged(
	ev *Evidence, group *witness.Problem, given []witness.Step, atStart []witness.Balance, budget *int,
) []witness.Step {
	change := ev.BalanceChanges(given)
	isChanged := func(balance witness.Balance) bool { return change[balance.Item] != 0 }
	if !slices.ContainsFunc(atStart, isChanged) {
		return given
	}

	stricter := group.Clone()
	stricter.Observations = append(stricter.Observations, observeAtEnd(ev, atStart))
	verdict, better := witness.Solve(stricter, budget)
	if verdict == witness.Found {
		return better
	}

	s.cutShort = s.cutShort || verdict == witness.OutOfSteps
	return given
}

// nodesThatOmit returns the nodes that must show the final balance of an item, and for which none was printed.
func nodesThatOmit(ev *Evidence, h *Hypothesis, item int64) []string {
	console, printed := ev.Set.Console, ev.Printed[item]
	if console == nil {
		return nil // the set ran on nodes, and only their answers are checked
	}

	oneNodeIsEnough := printed[unnamedNode] != nil || console.OneReplica
	if oneNodeIsEnough && len(printed) > 0 {
		return nil
	}
	return lists.Filtered(nodesThatMustShow(ev, h, item), func(node string) bool { return printed[node] == nil })
}

// printedSomethingElse reports whether one of the nodes has printed something for an item that is no balance, such as
// 8.5. The item cannot count as unchanged then.
func printedSomethingElse(ev *Evidence, item int64, nodes []string) bool {
	return slices.ContainsFunc(ev.Set.Console.Unread, func(printed record.Printed) bool {
		mayBeOfNodes := printed.Node == unnamedNode || slices.Contains(nodes, printed.Node)
		return printed.Item == item && mayBeOfNodes
	})
}
