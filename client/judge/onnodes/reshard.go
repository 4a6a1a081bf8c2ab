package onnodes

import (
	"fmt"
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/judge/finding"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/support/textfmt"
	"paxbank/internal/reshard"
)

// The command PrintReshard asks a node for a plan: which items should move to which cluster, so that fewer transfers
// are cross-shard. The move (7, c1, c2) takes item 7 from cluster c1 to c2. The runner, which sends the test set to the
// bank, then makes these moves. In this file, position is the place of that command in the set.

// checkReshard checks one PrintReshard, and attributes the findings to that command and to the node that was asked.
func checkReshard(ev *Evidence, reshard *record.Reshard, position int) []finding.Finding {
	findings := checkPlan(ev, reshard, position)

	command := &ev.Index.Commands[position]
	for i, f := range findings {
		f.Place = finding.Say("line %d %s: ", command.Line, command.Text)
		f.Difference = finding.Say("want %s, got %s", f.Wanted, f.Seen)
		if reshard.Node != "" {
			f.Nodes = []string{reshard.Node}
		}
		findings[i] = f.OnCommand(command)
	}
	return findings
}

// checkPlan checks that the bank has made a plan, that the plan is valid and useful, and that its moves were executed.
func checkPlan(ev *Evidence, reshard *record.Reshard, position int) []finding.Finding {
	if reshard.Failed {
		return []finding.Finding{noPlan(reshard)}
	}

	failedMoves := checkPlanWasExecuted(ev, reshard, position)
	destinations, invalidMoves := checkPlanIsValid(ev, reshard, position)
	if len(invalidMoves) > 0 {
		return append(invalidMoves, failedMoves...)
	}
	return append(checkPlanIsUseful(ev, reshard, position, destinations), failedMoves...)
}

// noPlan returns the finding for a PrintReshard that got no plan. It fails if the bank has refused to make one.
func noPlan(reshard *record.Reshard) finding.Finding {
	f := finding.Unknown(kindNoShards).Want("a plan").Got("none")
	if reshard.Refused {
		f.Verdict = result.Fail
	}
	f.Explain("%s", reshard.Message)
	return f
}

// checkPlanIsValid fails for each planned move that cannot be made. It also returns the new cluster of each item.
func checkPlanIsValid(
	ev *Evidence, reshard *record.Reshard, position int,
) (destinations map[int64]int, findings []finding.Finding) {
	destinations = map[int64]int{}
	for _, move := range reshard.Planned {
		owner, itemExists := ev.Index.Owners.At(move.Item, position)
		destination := ev.Set.Topology.ClusterIndex(move.To)
		_, namedBefore := destinations[move.Item]
		allExist := itemExists && destination >= 0
		if allExist {
			destinations[move.Item] = destination
		}

		text := fmt.Sprintf("(%d, %s, %s)", move.Item, move.From, move.To)
		f := finding.Fail(kindPlan).Got("%s", text).OnItem(move.Item)
		switch {
		case !allExist:
			f = f.Want("an item and a cluster that exist")
			f.Explain("%s planned %s, and there is no such item or cluster", reshard.Node, text)
		case namedBefore:
			f = f.Want("each item once")
			f.Explain("%s named item %d twice, the second time as %s", reshard.Node, move.Item, text)
		case move.From != ev.Index.ClusterID(owner):
			f = f.Want("from %s", ev.Index.ClusterID(owner))
			f.Explain("%s planned %s, but item %d is in %s", reshard.Node, text, move.Item, ev.Index.ClusterID(owner))
		case destination == owner:
			f = f.Want("another cluster")
			f.Explain("%s planned %s, which moves nothing", reshard.Node, text)
		default:
			continue
		}
		findings = append(findings, f)
	}
	return destinations, findings
}

// checkPlanIsUseful checks that a valid plan makes no more transfers cross-shard, and overloads no cluster.
// destinations has the new cluster of each item that the plan moves.
func checkPlanIsUseful(
	ev *Evidence, asked *record.Reshard, position int, destinations map[int64]int,
) (findings []finding.Finding) {
	problem := planningProblem(ev, asked, position)
	var noMoves map[int64]int
	withoutPlan, withPlan := problem.Cross(noMoves), problem.Cross(destinations) // numbers of cross-shard transfers

	if withPlan > withoutPlan {
		f := finding.Fail(kindPlanWorth).Want("at most %d cross-shard", withoutPlan).Got("%d", withPlan)
		f.Explain("%d of the %d transfers before it were cross-shard, and would be %d with the plan of %s",
			withoutPlan, len(problem.Transfers), withPlan, asked.Node)
		findings = append(findings, f.Titled("transfers"))
	}

	findings = append(findings, checkClusterSizes(ev, problem, destinations, asked.Node)...)
	if withPlan < withoutPlan || withoutPlan == 0 {
		return findings
	}

	// A plan that saves nothing is allowed. It gets a remark if paxbank's own plan saves at least a fifth.
	ownPlan := map[int64]int{}
	for _, move := range reshard.Make(problem).Moves {
		ownPlan[move.Item] = move.To
	}
	withOwnPlan := problem.Cross(ownPlan)
	if saved := withoutPlan - withOwnPlan; saved*5 >= withoutPlan {
		f := finding.Remark(kindPlanWorth).Want("%d cross-shard", withOwnPlan).Got("%d", withPlan)
		f.Explain("the plan of %s saves none of %d cross-shard transfers; moving %d items would save %d",
			asked.Node, withoutPlan, len(ownPlan), saved)
		findings = append(findings, f.Titled("transfers"))
	}
	return findings
}

// planningProblem returns what the bank had to plan for: the transfers so far, and where the items were.
func planningProblem(ev *Evidence, asked *record.Reshard, position int) *reshard.Problem {
	bank := ev.Set.Topology
	problem := &reshard.Problem{Cluster: func(item int64) int {
		owner, _ := ev.Index.Owners.At(item, position)
		return owner
	}}

	for _, transfer := range record.History(bank, ev.Index.Commands, position, asked.Earlier) {
		sender, receiver := transfer[0], transfer[1]
		problem.Transfers = append(problem.Transfers, [2]int64{sender, receiver})
	}

	// problem.Items is the number of items in each cluster: the initial sizes, adjusted for the moves so far.
	for _, size := range bank.ClusterSizes() {
		problem.Items = append(problem.Items, int(size))
	}
	for _, item := range ev.Index.Owners.Moved() {
		firstOwner, _ := bank.Items.Cluster(item)
		problem.Items[firstOwner]--
		problem.Items[problem.Cluster(item)]++
	}
	return problem
}

// checkClusterSizes fails for each cluster to which the plan of a node gives too many items.
//
// The limit is 110 % of the average, rounded up: 3,300 items for 9,000 in three clusters. It is never less than one
// item above the average, or than the largest cluster has already.
func checkClusterSizes(
	ev *Evidence, problem *reshard.Problem, destinations map[int64]int, node string,
) (findings []finding.Finding) {
	sizes := slices.Clone(problem.Items)
	for item, destination := range destinations {
		sizes[problem.Cluster(item)]--
		sizes[destination]++
	}

	total, clusters := int(ev.Set.Topology.ItemCount()), len(sizes)
	average := total / clusters
	tenPercentAbove := divideRoundingUp(total*110, clusters*100)
	limit := max(tenPercentAbove, average+1, slices.Max(problem.Items))

	for cluster, size := range sizes {
		if size > limit {
			id := ev.Index.ClusterID(cluster)
			f := finding.Fail(kindPlanEven).Want("at most %d items", limit).Got("%d", size).OnCluster(id)
			f.Explain("%s would have %d items with the plan of %s, and the average is %d", id, size, node, average)
			findings = append(findings, f)
		}
	}
	return findings
}

func divideRoundingUp(dividend, divisor int) int { return (dividend + divisor - 1) / divisor }

// checkPlanWasExecuted returns a finding for each move of a plan whose outcome the prediction does not allow.
func checkPlanWasExecuted(ev *Evidence, reshard *record.Reshard, position int) (findings []finding.Finding) {
	if ev.Predicted == nil {
		return nil // only the oracle's prediction says which moves had to succeed
	}

	for i := range reshard.Moves {
		move := &reshard.Moves[i]
		from, _ := ev.Index.Owners.At(move.Command.Item, position)
		to := ev.Set.Topology.ClusterIndex(move.Command.Cluster)
		if hasExpectedOutcome(ev, move, ev.PredictedWithoutTimeouts.Reshard(position, from, to)) {
			continue
		}

		f := finding.Fail(kindMoveRefused).WantOutcome(outcome.Committed).GotOutcome(move.Outcome).
			OnItem(move.Command.Item)
		if ev.Index.TimedOut(move) {
			f.Verdict = result.Unknown
		}
		f.Explain("%s was answered %s (%s)", move.Command.Text, move.Outcome, textfmt.OrNoReason(move.Message))
		findings = append(findings, f)
	}
	return findings
}
