package onconsole

import (
	"slices"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/witness"
	"paxbank/client/record"
)

// This file runs the search for a witness of a console's set. A console is a student's own program, which runs a test
// set by itself and prints balances. A witness is one correct execution of the set that explains all that was printed.
// A hypothesis is a guess about what the output leaves open, such as which node was leader when the set stopped the
// leader. The search tries one hypothesis after the other, and the set passes if any of them has a witness.
//
// For example, a set stops the leader and then commits a transfer, and n1 alone lacks it. The hypothesis that n2 was
// stopped fails, because n1 would have to have the transfer. The hypothesis that n1 was stopped explains the output.
//
// An item is an account. Two kinds of step occur here: a budget counts steps of work, while a witness.Step says what
// became of one transfer.

// The searches are limited in steps and not in time, so that a record has the same verdict on every machine.
const (
	// WitnessSteps limits the search for the witness of a set. It takes about a second to reach.
	WitnessSteps = 70_000_000
	// RefutationSteps limits a series of further searches, such as those for the reason of a failure.
	RefutationSteps = 10_000_000
	// probeSteps limits a single one of these further searches.
	probeSteps = 300_000
)

// Solution is the result of the search for a witness under one hypothesis. Items that share no transfer are
// independent, so each group of connected items is searched alone.
type Solution struct {
	Hypothesis *Hypothesis

	// Steps say what became of each transfer of the groups that have a witness. Commits are in their order.
	Steps []witness.Step
	// Refuted are the groups that have no witness, and OutOfSteps the groups whose search ran out of steps.
	Refuted, OutOfSteps []*witness.Problem
	// Reasons has a failed finding for each refuted group. Only Check fills it in.
	Reasons map[*witness.Problem]*finding.Finding

	final    map[int64]int64    // by item: its final balance in the witness
	missing  map[int64][]string // by changed item: the nodes that have to show it, and do not
	compared int                // how many printed balances the witness had to explain
	// cancelling has the committed transfers that nothing shows to have run. Only Check fills it in.
	cancelling map[int]bool

	// assumesIdleCluster is true if a refuted group has a transfer that the hypothesis forbids to commit.
	assumesIdleCluster bool
	// hypothesesLeft is true if groups are refuted, but the steps ran out before all other hypotheses were tried.
	hypothesesLeft bool
}

// explainsAll reports whether an execution was found for every group of connected items, and no changed balance is
// missing from the output.
func (s *Solution) explainsAll() bool { return len(s.Refuted)+len(s.OutOfSteps)+len(s.missing) == 0 }

// badness returns a score that is 0 if the solution explains the whole output. Each group of items that no execution
// explains adds 2^16, and each unfinished search or missing balance adds 1. A failure that assumes a cluster to have
// stopped committing adds 2^24, so that it is not the one reported.
func (s *Solution) badness() int {
	const perRefutedGroup, forIdleCluster = 1 << 16, 1 << 24

	badness := len(s.Refuted)*perRefutedGroup + min(len(s.OutOfSteps)+len(s.missing), perRefutedGroup-1)
	if s.assumesIdleCluster {
		badness += forIdleCluster
	}
	return badness
}

// committed returns the positions of the transfers that commit in the execution which was found.
func (s *Solution) committed() map[int]bool {
	commands := map[int]bool{}
	for i := range s.Steps {
		if s.Steps[i].Fate == witness.Committed {
			commands[s.Steps[i].ID] = true
		}
	}
	return commands
}

// solve searches for an execution that explains a console's output, under one guess about the stopped nodes after the
// other. It stops when one explains everything or the steps are used up, and returns the solution that explains most.
func solve(ev *Evidence, steps int) (best *Solution) {
	for hypothesis := range ev.Hypotheses {
		if best != nil && steps <= 0 {
			best.hypothesesLeft = len(best.Refuted) > 0
			break
		}

		share := steps - steps/4 // keep a quarter for the other hypotheses
		costOfSetUp := 50 * (len(ev.Commands) + len(ev.balances))
		steps -= share + costOfSetUp
		solution := solveUnder(ev, hypothesis, &share)
		steps += share // what the search has not used

		if best == nil || solution.badness() < best.badness() {
			best = solution
		}
		if best.explainsAll() {
			break
		}
	}
	return best
}

// solveUnder searches, for each group of connected items, for an execution that explains the output under one guess
// about the stopped nodes. The result lists the executions, and the groups that have none or ran out of steps. It
// subtracts its steps from stepsLeft.
func solveUnder(ev *Evidence, h *Hypothesis, stepsLeft *int) *Solution {
	solution := &Solution{
		Hypothesis: h, compared: countComparable(ev, h),
		final: map[int64]int64{}, missing: map[int64][]string{},
	}
	isForbidden := func(transfer witness.Transfer) bool { return isIdleIn(ev, h, transfer.ID, ev.BatchOf(transfer.ID)) }

	for _, group := range ev.Problem(h).Groups() {
		if len(solution.Refuted) > 0 {
			stepsLeft = new(0) // the hypothesis has failed, and further groups only complete the report
		}

		switch verdict, steps := witness.Solve(group, stepsLeft); verdict {
		case witness.Found:
			solution.addWitness(ev, group, steps, stepsLeft)
		case witness.OutOfSteps:
			solution.OutOfSteps = append(solution.OutOfSteps, group)
		case witness.Refuted:
			solution.Refuted = append(solution.Refuted, group)
			if slices.ContainsFunc(group.Transfers, isForbidden) {
				solution.assumesIdleCluster = true
			}
		}
	}
	return solution
}

// countComparable counts the printed balances that can be checked, under one guess about which nodes were stopped. The
// node must certainly have the item, and must not possibly show an unrecorded state from an earlier set.
func countComparable(ev *Evidence, h *Hypothesis) (count int) {
	for i := range h.Replicas {
		replica := &h.Replicas[i]
		count += lists.Count(ev.byNode[replica.ID], func(printed *record.Printed) bool {
			mayShowAnything := replica.Inherited && ev.Set.Console.Stale == nil
			return !mayShowAnything && holdsItem(ev, replica, printed.Item)
		})
	}
	return count
}

// addWitness adds the witness of one group to a solution, and notes the changed items that are not shown.
//
// Consoles leave out the items that have not changed. So if the witness changes an item that is not shown, another
// witness that leaves the item unchanged is preferred.
func (s *Solution) addWitness(ev *Evidence, group *witness.Problem, steps []witness.Step, stepsLeft *int) {
	items := group.Items()
	change := ev.Replay(steps)

	silentNodes := map[int64][]string{} // by item
	unchanged := witness.Observation{AfterPhase: ev.LastPhase(), UntilPhase: ev.LastPhase()}
	for _, item := range items {
		if nodes := nodesThatOmit(ev, s.Hypothesis, item); len(nodes) > 0 {
			silentNodes[item] = nodes
			unchanged.Balances = append(unchanged.Balances, witness.Balance{Item: item, Value: ev.StartBalance(item)})
		}
	}

	isChanged := func(balance witness.Balance) bool { return change[balance.Item] != 0 }
	if slices.ContainsFunc(unchanged.Balances, isChanged) {
		stricter := group.Clone()
		stricter.Observations = append(stricter.Observations, unchanged)
		if verdict, better := witness.Solve(stricter, stepsLeft); verdict == witness.Found {
			steps = better
			change = ev.Replay(better)
		}
	}

	s.Steps = append(s.Steps, steps...)
	for _, item := range items {
		s.final[item] = ev.StartBalance(item) + change[item]
	}
	for item, nodes := range silentNodes {
		if change[item] != 0 || printedSomethingElse(ev, item, nodes) {
			s.missing[item] = nodes
		}
	}
}

// nodesThatOmit returns the nodes that must show the final balance of an item, and for which none was printed.
func nodesThatOmit(ev *Evidence, h *Hypothesis, item int64) []string {
	console, printed := ev.Set.Console, ev.Printed[item]
	if console == nil {
		return nil // the evidence has only the answers of nodes
	}

	oneNodeIsEnough := printed[""] != nil || console.OneReplica
	if oneNodeIsEnough && len(printed) > 0 {
		return nil
	}
	return lists.Filtered(nodesThatMustShow(ev, h, item), func(node string) bool { return printed[node] == nil })
}

// printedSomethingElse reports whether one of the nodes has printed something for an item that is no balance, such as
// 8.5. The item cannot count as unchanged then.
func printedSomethingElse(ev *Evidence, item int64, nodes []string) bool {
	return slices.ContainsFunc(ev.Set.Console.Unread, func(printed record.Printed) bool {
		mayBeOfNodes := printed.Node == "" || slices.Contains(nodes, printed.Node)
		return printed.Item == item && mayBeOfNodes
	})
}

// Replay returns, by item, how much the committed transfers among some steps change its balance.
func (ev *Evidence) Replay(steps []witness.Step) map[int64]int64 {
	change := map[int64]int64{}
	for i := range steps {
		if step := &steps[i]; step.Fate == witness.Committed {
			change[step.From] -= step.Amount
			change[step.To] += step.Amount
		}
	}
	return change
}

// LeftOut searches for an execution that explains a console's output, and returns the positions of the transfers that
// do not commit in it.
func LeftOut(set *record.Set) (commands []int) {
	ev, _ := gatherAndSolve(indexed.WithoutEarlierErrors(set, nil), withSteps(WitnessSteps)) // nil with an error
	return ev.LeftOut()
}

// LeftOut returns the positions of the set's own transfers that do not commit in the execution which explains the
// output. The evidence may be nil.
func (ev *Evidence) LeftOut() (commands []int) {
	if ev == nil {
		return nil
	}

	for _, step := range ev.Best.Steps {
		if step.Fate != witness.Committed && !ev.isFromEarlierSet(step.ID) {
			commands = append(commands, step.ID)
		}
	}
	return commands
}

// isRefutedByProbe reports whether a short search proves that no execution explains a problem. It takes at most
// probeSteps, and subtracts the steps that it took from stepsLeft.
func isRefutedByProbe(problem *witness.Problem, stepsLeft *int) bool {
	steps := min(probeSteps, *stepsLeft)
	*stepsLeft -= steps
	verdict, _ := witness.Solve(problem, &steps)
	*stepsLeft += steps
	return verdict == witness.Refuted
}

// withTransfersChanged returns a copy of a problem in which a function has changed each transfer.
func withTransfersChanged(problem *witness.Problem, change func(*witness.Transfer)) *witness.Problem {
	problem = problem.Clone()
	for i := range problem.Transfers {
		change(&problem.Transfers[i])
	}
	return problem
}

// WithOutcome returns a copy of a problem in which the transfer with an ID must commit, or must not.
func WithOutcome(problem *witness.Problem, id int, commits bool) *witness.Problem {
	known := witness.LeaveOut
	if commits {
		known = witness.Commit
	}

	return withTransfersChanged(problem, func(transfer *witness.Transfer) {
		if transfer.ID == id {
			transfer.Required = known
		}
	})
}
