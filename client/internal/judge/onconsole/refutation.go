package onconsole

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onboth"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/internal/judge/witness"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// This file finds the reason to report when a console's output has no witness. A console is a student's own program,
// which runs a test set by itself and prints balances. A witness is one correct execution of the set that explains all
// that was printed. A group is a set of items (accounts) that transfers connect, and is searched by itself.
//
// The search is given observations. Each has balances that were seen together: the value of a read, or the final state
// of a node. A node is current if it must have applied the whole set. The observation of a node that may lag, or may
// show a transfer that is only prepared, is MayIncludePrepared.
//
// For example, items 1 and 2 start with 10, and their only transfer is (1, 2, 3). If they end with 7 and 10, the reason
// is the total. If they end with 7 and 13 but a read has returned 8, the reason is that read.

// Refutation examines one group of items that has no witness. It finds out why, by searching again under weaker rules:
// if the group has a witness once some rule is dropped, the bank has broken that rule.
type Refutation struct {
	Evidence   *Evidence
	Hypothesis *Hypothesis
	Group      *witness.Problem
	// Budget has the steps that are left. All groups of a set share it.
	Budget *int
	// GaveUp is true once a search for an explanation has run out of steps.
	GaveUp bool
}

// RefutationOf returns a helper for finding out why no execution explains a group of connected items. Its searches
// subtract their steps from budget.
func (ev *Evidence) RefutationOf(group *witness.Problem, budget *int) *Refutation {
	return &Refutation{Evidence: ev, Hypothesis: ev.Best.Hypothesis, Group: group, Budget: budget}
}

// Probe searches for an execution that explains a variant of the problem, with a small part of the remaining steps. It
// returns the verdict of the search, and the execution if there is one.
func (r *Refutation) Probe(problem *witness.Problem) (witness.Verdict, []witness.Step) {
	allowed := min(probeSteps, max(*r.Budget, 0))
	stepsLeft := allowed
	verdict, steps := witness.Solve(problem, &stepsLeft)

	costOfSetUp := 100 * len(problem.Transfers)
	*r.Budget -= costOfSetUp + allowed - stepsLeft
	return verdict, steps
}

// hasWitness reports whether a short search finds an execution that explains all observations of a problem.
func (r *Refutation) hasWitness(problem *witness.Problem) bool {
	verdict, _ := r.Probe(problem)
	return verdict == witness.Found
}

// isRefuted reports whether a short search proves that no execution explains all observations of a problem. It is false
// if the search runs out of steps.
func (r *Refutation) isRefuted(problem *witness.Problem) bool {
	verdict, _ := r.Probe(problem)
	return verdict == witness.Refuted
}

// findReasons returns, for each group of items that no execution explains, the failed finding that says why. It returns
// nil if other guesses about the stopped nodes were left untried, since nothing is certain then.
func findReasons(ev *Evidence, solution *Solution) map[*witness.Problem]*finding.Finding {
	if solution.hypothesesLeft {
		return nil
	}

	reasons := map[*witness.Problem]*finding.Finding{}
	budget := RefutationSteps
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

// findReason returns the simplest reason why the group has no witness. It tries these in turn: the current nodes
// differ, the total is wrong, the final balances are impossible, and a read or a lagging node contradicts the final
// balances.
func (r *Refutation) findReason() finding.Finding {
	ev := r.Evidence

	final := map[int64]int64{} // by item, as the current nodes show it
	var others []witness.Observation
	for _, observation := range r.Group.Observations {
		if isFinalState := isOfReplica(&observation) && !observation.MayIncludePrepared; !isFinalState {
			others = append(others, observation)
			continue
		}
		for _, balance := range observation.Balances {
			if first, seen := final[balance.Item]; seen && first != balance.Value {
				return r.replicasDiffer(balance.Item)
			}
			final[balance.Item] = balance.Value
		}
	}

	items := r.Group.Items()
	atEnd := witness.Observation{AfterPhase: ev.LastPhase(), UntilPhase: ev.LastPhase()}
	var totalAtStart, totalAtEnd int64
	for _, item := range items {
		if balance, shown := final[item]; shown {
			atEnd.Balances = append(atEnd.Balances, witness.Balance{Item: item, Value: balance})
			totalAtStart += ev.StartBalance(item)
			totalAtEnd += balance
		}
	}
	if allShown := len(final) == len(items); allShown && totalAtEnd != totalAtStart {
		f := r.newFinding(onboth.WrongTotal, items)
		f.Explain("the total is %d, not %d, with %s", totalAtEnd, totalAtStart, listBalances(ev, atEnd.Balances))
		return f
	}

	return r.explainFirstContradiction(atEnd, others)
}

// explainFirstContradiction returns the finding for the first observation that no execution can explain. It begins with
// the final balances, and adds the other observations one by one. If a search runs out of steps before the last one is
// added, the finding blames none of them.
func (r *Refutation) explainFirstContradiction(
	atEnd witness.Observation, others []witness.Observation,
) finding.Finding {
	problem := r.Group.Clone()
	problem.Observations = []witness.Observation{atEnd}
	verdict, _ := r.Probe(problem)

	added := 0
	for ; verdict == witness.Found && added < len(others); added++ {
		problem.Observations = append(problem.Observations, others[added])
		verdict, _ = r.Probe(problem)
	}

	// With all observations the problem is the whole group, which a longer search has refuted already.
	isProven := verdict == witness.Refuted || added == len(others)
	switch {
	case !isProven:
		items := r.Group.Items()
		f := r.newFinding(onboth.WrongBalances, items)
		f.Explain("no execution gives all that was printed for item %s", listItems(r.Evidence, items))
		return f
	case added == 0:
		return r.explainFinalBalances(problem)
	}
	return r.explainLastObservation(problem)
}

// newFinding returns a failed finding about some items of the group, with the lines of their transfers. reason is one
// of the reasons of package onboth. The caller adds the message.
func (r *Refutation) newFinding(reason string, items []int64) finding.Finding {
	f := onboth.NoWitness(reason).Titled("%s", listItems(r.Evidence, items))
	f.Items = lists.First(items, finding.MaxListed)

	for _, transfer := range r.Group.Transfers {
		namesItem := slices.Contains(f.Items, transfer.From) || slices.Contains(f.Items, transfer.To)
		if namesItem && len(f.Lines) < finding.MaxListed {
			f.Lines = append(f.Lines, r.Evidence.Commands[transfer.ID].Line)
		}
	}
	return f
}

// listBalances returns the first few balances for a sentence: "item 1 at 7, item 2 at 13".
func listBalances(ev *Evidence, balances []witness.Balance) string {
	return sentence.FirstFew(balances, sentence.MaxNamed, func(balance witness.Balance) string {
		return fmt.Sprintf("item %s at %d", ev.Set.Topology.ItemName(balance.Item), balance.Value)
	})
}

// replicasDiffer returns the finding for an item on which current nodes differ. It blames the nodes in the minority.
func (r *Refutation) replicasDiffer(item int64) finding.Finding {
	ev := r.Evidence

	var printed []*record.Printed
	for _, node := range append(nodesThatMustShow(ev, r.Hypothesis, item), "") {
		if balance := ev.Printed[item][node]; balance != nil {
			printed = append(printed, balance)
		}
	}
	groups := lists.GroupBy(printed, func(p *record.Printed) int64 { return p.Balance })
	slices.SortStableFunc(groups, func(a, b []*record.Printed) int { return len(b) - len(a) })

	f := r.newFinding(onboth.ReplicasDiffer, []int64{item})
	var parts []string
	for rank, group := range groups {
		nodes := lists.Map(group, func(p *record.Printed) string { return cmp.Or(p.Node, "an unnamed node") })
		parts = append(parts, fmt.Sprintf("%d on %s", group[0].Balance, strings.Join(nodes, " ")))
		if rank > 0 {
			f.Nodes = append(f.Nodes, nodes...)
		}
	}

	f.Explain("live replicas differ: item %s is %s",
		ev.Set.Topology.ItemName(item), sentence.FirstFew(parts, sentence.MaxNamed, strings.Clone))
	return f
}

// explainLastObservation returns the finding for a problem whose last observation contradicts the others. That is the
// answer to a command, or the state of a node that lags.
func (r *Refutation) explainLastObservation(problem *witness.Problem) finding.Finding {
	observation := &problem.Observations[len(problem.Observations)-1]
	balances := r.smallestContradiction(problem)
	if isOfReplica(observation) {
		return r.explainLaggingNode(problem, balances)
	}

	answer, command := r.Evidence.AnswerTo[observation.ID], &r.Evidence.Commands[observation.ID]
	var f finding.Finding
	if command.Kind == testset.Transfer {
		f = r.newFinding(onboth.WithoutMajority, itemsOf(balances))
		f.Explain("%s is reported as committed, but had no majority", command.Text)
	} else {
		f = r.newFinding(onboth.WrongAnswer, itemsOf(balances))
		f.Explain("%s returned %d, which no execution with these balances gives", command.Text, answer.Value)
	}

	if answer.Text != "" {
		f.Quote = finding.Quoted(answer.Text)
	}
	return f.OnCommand(command)
}

// explainLaggingNode returns the finding for a problem whose last observation is a state that its node cannot have.
// balances are the part of that state that shows it.
func (r *Refutation) explainLaggingNode(problem *witness.Problem, balances []witness.Balance) finding.Finding {
	ev := r.Evidence
	last := len(problem.Observations) - 1
	observation := &problem.Observations[last]
	replica := r.Hypothesis.ReplicaOf(observation)
	name := cmp.Or(replica.ID, "a node")

	f := r.newFinding(onboth.WrongLag, itemsOf(balances))
	f.Explain("%s shows %s, a state that it cannot have had", name, listBalances(ev, balances))

	// If the state fits once the node may lag without limit, then it is a real state, but too old.
	atAnyEarlierTime := problem.Clone()
	atAnyEarlierTime.Observations[last].AfterPhase = 0

	switch {
	case observation.AfterPhase > 0 && r.hasWitness(atAnyEarlierTime):
		f.StateIsTooOld = true
		f.Explain("%s shows %s: it has not executed all transfers before the failure", name, listBalances(ev, balances))

	case replica.Live:
		// A live node that lags is cut off from its majority. Perhaps it has gone on alone.
		end := ev.LastPhase()
		alone := problem.Clone()
		alone.Observations = []witness.Observation{{Balances: observation.Balances, AfterPhase: end, UntilPhase: end}}
		if wentOn := r.blameCommitsWithoutMajority(alone); wentOn != nil && replica.Until < ev.Oracle.Batches() {
			wentOn.Add(": %s", f.Message)
			f = *wentOn
		}
	}

	if replica.ID != "" {
		f.Nodes = []string{replica.ID}
		f.Detail = finding.Say("\n%s", ev.Oracle.WhyBalance(replica.ID))
	}
	return f
}

// smallestContradiction returns few balances of a refuted problem's last observation that are enough to refute it. It
// drops half of the balances at a time, then a quarter, and so on, as long as the problem stays refuted.
func (r *Refutation) smallestContradiction(problem *witness.Problem) []witness.Balance {
	problem = problem.Clone()
	observation := &problem.Observations[len(problem.Observations)-1]

	needed := observation.Balances
	for size := len(needed) / 2; size > 0; size /= 2 {
		for from := 0; from < len(needed) && *r.Budget > 0; {
			observation.Balances = slices.Concat(needed[:from], needed[min(from+size, len(needed)):])
			if r.isRefuted(problem) {
				needed = observation.Balances
			} else {
				from += size
			}
		}
	}
	return needed
}

// itemsOf returns the items of some balances.
func itemsOf(balances []witness.Balance) []int64 {
	return lists.Map(balances, func(balance witness.Balance) int64 { return balance.Item })
}
