package onconsole

import (
	"slices"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/gap"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// A console is a student's own program, which runs a test set by itself and prints balances. It need not print every
// node, and what it leaves out cannot be judged. This file counts such gaps, so that the report can say how much a pass
// has covered.
//
// ev.Best.Hypothesis is the guess about the nodes that explains the output best. Its replica with the ID "" is no real
// node, but stands for balances that were printed without a node's name.

// balancesNotShown counts, as gaps, the nodes for which a console has printed no balance, and the printed balances of
// items that may have moved.
func balancesNotShown(ev *Evidence) (gaps finding.Results) {
	if crashed := ev.Set.Console.Exit != ""; crashed && len(ev.balances) == 0 {
		return gaps // the advice of these gaps, a better description of the console, would not help
	}

	isUsed := map[int]bool{} // by cluster
	for _, item := range ev.Oracle.Items() {
		cluster, _ := ev.Oracle.Cluster(item)
		isUsed[cluster] = true
	}

	silentLive, silentDown := 0, 0
	for _, replica := range ev.Best.Hypothesis.Replicas {
		switch isSilent := replica.ID != "" && len(ev.byNode[replica.ID]) == 0; {
		case !isSilent || !isUsed[replica.Cluster]:
		case replica.Live:
			silentLive++
		default:
			silentDown++
		}
	}

	gaps.NotJudged(gap.Replicas, silentLive)
	gaps.NotJudged(gap.ReplicasDown, silentDown)
	gaps.NotJudged(gap.Moved, countPossiblyMoved(ev))
	return gaps
}

// countPossiblyMoved returns how many printed balances are of an item that may have left the node which shows it.
func countPossiblyMoved(ev *Evidence) int {
	if !slices.ContainsFunc(ev.Commands, func(command testset.Command) bool { return command.Kind.MovesItems() }) {
		return 0
	}

	return lists.Count(ev.balances, func(printed record.Printed) bool {
		isHolder := func(replica Replica) bool {
			return replica.ID == printed.Node && holdsItem(ev, &replica, printed.Item)
		}
		return !slices.ContainsFunc(ev.Best.Hypothesis.Replicas, isHolder)
	})
}
