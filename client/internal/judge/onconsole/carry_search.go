package onconsole

import (
	"maps"
	"slices"

	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/witness"
	"paxbank/client/testset"
	"paxbank/internal/topology"
)

// A console is a student's own program, which runs a test set by itself and prints balances. A witness is one correct
// execution of the set that explains all that was printed.
//
// For a verdict, any witness will do. But if balances are kept, the next set starts from the witness's balances. So
// Carry, which hands them on, has to choose more carefully, and has to know what the witness leaves open. This file has
// these searches.
//
// A transfer is pending if it may still commit in a later set, for example because it had no majority. ev.Commands has
// the set's own commands, ev.Index.Commands, and then the pending transfers of earlier sets. A node is current if it
// must have applied the whole set. A group is a set of items (accounts) that transfers connect, and is searched by
// itself. It is refuted if it has no witness.

// solvePreferringNoLateCommits searches for an execution that explains a console's output. It prefers one in which no
// transfer left over from an earlier set commits, if that explains everything and does not lose the last node that must
// be up to date.
func solvePreferringNoLateCommits(ev *Evidence) *Solution {
	best := solve(ev, WitnessSteps)
	if hasPending := len(ev.Commands) > len(ev.Index.Commands); !hasPending {
		return best
	}

	withoutLate := *ev
	withoutLate.notCommitted = map[int]bool{}
	for command := len(ev.Index.Commands); command < len(ev.Commands); command++ {
		withoutLate.notCommitted[command] = true
	}
	simpler := solve(&withoutLate, RefutationSteps)

	// A solution in which no node has to be current proves less than one in which some node is.
	hasCurrentNode := func(solution *Solution) bool {
		return slices.ContainsFunc(solution.Hypothesis.Replicas, func(r Replica) bool { return ev.MustBeUpToDate(r.Replica) })
	}
	provesLess := !hasCurrentNode(simpler) && hasCurrentNode(best)
	if simpler.explainsAll() && !provesLess {
		return simpler
	}
	return best
}

// solveIgnoringStaleNodes looks for a solution of a failed set that explains all nodes but one, or else just one node
// of some cluster. It returns nil if there is none. Without it, stale nodes could hand their balances to the next set,
// in which they catch up.
func solveIgnoringStaleNodes(ev *Evidence) *Solution {
	console := *ev.Set.Console
	console.OneReplica = true // the ignored nodes are not missing
	set := *ev.Set
	set.Console = &console
	index := indexed.New(&set)

	// solveWithout returns a solution that explains all but the ignored nodes of a cluster, and rests on a current node
	// of that cluster.
	solveWithout := func(cluster int, ignored []string) *Solution {
		reduced := *ev
		reduced.Set = &set
		reduced.Index = index
		reduced.byNode = maps.Clone(ev.byNode)
		for _, node := range ignored {
			delete(reduced.byNode, node)
		}

		solution := solve(&reduced, probeSteps)
		showsFinalState := func(replica Replica) bool {
			return replica.Cluster == cluster && ev.MustBeUpToDate(replica.Replica) && reduced.byNode[replica.ID] != nil
		}
		if solution.explainsAll() && slices.ContainsFunc(solution.Hypothesis.Replicas, showsFinalState) {
			return solution
		}
		return nil
	}

	// First ignore one node at a time. Then keep one node at a time, and ignore the rest of its cluster.
	for _, ignoreItsPeers := range []bool{false, true} {
		for _, node := range slices.Sorted(maps.Keys(ev.byNode)) {
			_, cluster, _ := set.Topology.Lookup(node)
			members := topology.IDs(set.Topology.Clusters[cluster].Nodes)
			ignored := lists.Filtered(members, func(member string) bool {
				isPeer := member != node
				return isPeer == ignoreItsPeers
			})

			if solution := solveWithout(cluster, ignored); solution != nil {
				return solution
			}
		}
	}
	return nil
}

// ambiguousItems returns the items whose final balance differs between executions that all explain the output. That can
// happen only in a cluster in which no node has to show the final state. The result is empty unless the solution
// explains everything.
func ambiguousItems(ev *Evidence, solution *Solution) map[int64]bool {
	if !solution.explainsAll() {
		return nil
	}

	hypothesis := solution.Hypothesis
	isUnobserved := func(item int64) bool {
		cluster, _ := ev.Oracle.Cluster(item)
		return !slices.ContainsFunc(hypothesis.scenarios[cluster].Replicas, ev.MustBeUpToDate)
	}

	ambiguous := map[int64]bool{}
	committed := solution.committed()
	stepsLeft := RefutationSteps
	for _, group := range ev.Problem(hypothesis).Groups() {
		unobserved := lists.Filtered(group.Items(), isUnobserved)
		if len(unobserved) == 0 {
			continue
		}

		// Give each transfer in turn the opposite outcome, and see which final balances change.
		for _, transfer := range group.Transfers {
			// A transfer that may commit in a later set is carried as pending, so it leaves the start certain.
			isPending := ev.Set.Rules.LateCommits && mayCommitLater(ev, hypothesis, transfer.ID)
			if transfer.Required != witness.Undecided || isPending || stepsLeft <= 0 {
				continue
			}

			stepsLeft -= 100 * len(group.Transfers) // for setting up the search
			verdict, steps := witness.Solve(WithOutcome(group, transfer.ID, !committed[transfer.ID]), &stepsLeft)
			change := ev.Replay(steps)
			for _, item := range unobserved {
				if verdict == witness.Found && ev.StartBalance(item)+change[item] != solution.final[item] {
					ambiguous[item] = true
				}
			}
		}
	}
	return ambiguous
}

// maxPending limits the transfers that later sets have to consider. A bank that leaves out more has stopped executing
// them.
const maxPending = 24

// transfersThatMayStillCommit returns the transfers that a later set may show as committed: those that lacked a
// majority, and those that this set has failed for leaving out.
func transfersThatMayStillCommit(ev *Evidence, solution *Solution) []testset.Command {
	waiting, overdue := transfersWaitingForMajority(ev, solution), overdueTransfers(ev, solution)
	if len(waiting)+len(overdue) > maxPending {
		return waiting
	}
	return append(waiting, overdue...)
}

// transfersWaitingForMajority returns the transfers that lacked a majority, and that may not have committed yet.
//
// The witness is only one of several, so a transfer counts as committed only if no witness does without it. Equal
// transfers are tested together, because each could stand in for the other.
func transfersWaitingForMajority(ev *Evidence, solution *Solution) (waiting []testset.Command) {
	committed := solution.committed()
	waitingByKey := map[transferKey]map[int]bool{} // the positions of equal transfers
	stepsLeft := RefutationSteps

	for position, command := range ev.Commands {
		mayOutliveSet := ev.Set.Rules.LateCommits || ev.isFromEarlierSet(position)
		if !mayOutliveSet || !ev.isValidTransfer(position) || !mayCommitLater(ev, solution.Hypothesis, position) {
			continue
		}

		equalOnes := waitingByKey[keyOf(&command)]
		withoutThem := *ev
		withoutThem.notCommitted = map[int]bool{position: true}
		maps.Copy(withoutThem.notCommitted, equalOnes)

		mayBeNeeded := committed[position] || equalOnes != nil
		if mayBeNeeded && stepsLeft > 0 {
			stepsLeft -= 50 * len(ev.Commands) // for setting up the search
			refuted := solveUnder(&withoutThem, solution.Hypothesis, &stepsLeft).Refuted
			if isNeeded := len(refuted) > len(solution.Refuted); isNeeded {
				continue
			}
		}

		waitingByKey[keyOf(&command)] = withoutThem.notCommitted
		waiting = append(waiting, command)
	}
	return waiting
}

// overdueTransfers returns the transfers that a set has failed for leaving out, unless the program has refused them. If
// they commit in a later set, that set should not fail as well.
func overdueTransfers(ev *Evidence, solution *Solution) (overdue []testset.Command) {
	stepsLeft := RefutationSteps
	for _, group := range solution.Refuted {
		anyMayBeLeftOut := withTransfersChanged(group, func(transfer *witness.Transfer) { transfer.NeedsNoReason = true })
		_, steps := witness.Solve(anyMayBeLeftOut, &stepsLeft)

		for _, step := range steps {
			wasRefused := ev.AnswerTo[step.ID].Outcome.WithoutEffect()
			if step.Fate != witness.Committed && !wasRefused && !mayCommitLater(ev, solution.Hypothesis, step.ID) {
				overdue = append(overdue, ev.Commands[step.ID])
			}
		}
	}
	return overdue
}
