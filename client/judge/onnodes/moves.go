package onnodes

import (
	"strings"

	"paxbank/client/input/testset"
	"paxbank/client/judge/finding"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// An item can move to another cluster: by a command of the test set, or by the plan that the bank makes for the command
// PrintReshard. This file checks that the cluster which has given an item away no longer lists it. Otherwise its money
// would exist twice.

// checkMovesAreOffered fails for the first move that the bank does not offer. Otherwise a bank without any code for
// moves would pass each set in which a move must have no effect.
func checkMovesAreOffered(ev *Evidence) []finding.Finding {
	for i := range ev.Set.Calls {
		call := &ev.Set.Calls[i]
		if call.Kind == record.MoveCall && call.NotOffered() {
			f := finding.Fail(kindNoShards).Want("Shards.Move").Got("not offered").OnCommand(&call.Command)
			f.Explain("line %d %s: %s", call.Command.Line, call.Command.Text, call.Message)
			return []finding.Finding{f}
		}
	}
	return nil
}

// checkMoves checks that an item which has moved is only in its new cluster, and that the plans of PrintReshard are
// sound. It returns nothing for a set that moves and plans nothing.
func checkMoves(ev *Evidence) (findings []finding.Finding) {
	moved := ev.Index.Owners.Moved()
	if len(moved) == 0 && len(ev.Set.Reshards) == 0 {
		return nil
	}

	for _, item := range moved {
		findings = append(findings, checkOldOwnersForgot(ev, item)...)
	}

	reshards := ev.Set.Reshards // one for each PrintReshard that was executed
	for position := range ev.Index.Commands {
		if ev.Index.Commands[position].Kind == testset.Reshard && len(reshards) > 0 {
			findings = append(findings, checkReshard(ev, &reshards[0], position)...)
			reshards = reshards[1:]
		}
	}

	findings = finding.Limit(findings, "mistakes with moved items")
	if lists.All(findings, func(f finding.Finding) bool { return f.Verdict == result.Pass }) {
		pass := finding.Pass(KindOneOwner).Want("in one cluster").Got("%d items have moved", len(moved))
		findings = append(findings, pass.Titled("every item"))
	}
	return findings
}

// checkOldOwnersForgot returns a finding for each cluster that has given an item away, but still lists the item
// on nodes that must be up to date.
func checkOldOwnersForgot(ev *Evidence, item int64) (findings []finding.Finding) {
	possibleOwners := ev.Index.Owners.AtEnd(item) // several if a move has no known outcome
	if len(possibleOwners) != 1 {
		return nil // it is not known where the item is
	}
	owner := possibleOwners[0]

	for _, oldOwner := range ev.Index.Owners.Visited(item) {
		nodes := nodesThatList(ev.CurrentNodes(oldOwner), item)
		if oldOwner != owner && ev.HasQuorum[oldOwner] && len(nodes) > 0 {
			findings = append(findings, stillListed(ev, item, owner, oldOwner, nodes))
		}
	}
	return findings
}

// stillListed returns the finding for nodes of the cluster oldOwner that list an item which has moved to owner.
func stillListed(ev *Evidence, item int64, owner, oldOwner int, nodes []*record.Node) finding.Finding {
	to, from := ev.Index.ClusterID(owner), ev.Index.ClusterID(oldOwner)
	balance := nodes[0].Balances[item]

	f := finding.Fail(KindOneOwner).Want("only in %s", to).Got("also in %s", from).OnItem(item)
	f.Nodes = idsOf(nodes)
	f.Difference = finding.Say("%s: want no item %d, got %d", nodes[0].ID, item, balance)
	f.Explain("item %d has moved from %s to %s, but %s still list it, with %d",
		item, from, to, strings.Join(f.Nodes, " "), balance)
	f.Detail = finding.Say(": %s", result.RuleOneOwner)

	if lastMove, _ := ev.Index.Owners.Last(item); lastMove >= 0 { // a command of this set has moved it
		f.Lines = []int{ev.Index.Commands[lastMove].Line}
	}
	if problem := ev.ExcusingProblem(oldOwner, nodes[0]); problem != nil {
		f.MakeUnknownBecauseOf(problem)
	}
	return f
}
