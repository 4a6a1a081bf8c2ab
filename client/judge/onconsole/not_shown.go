package onconsole

import (
	"slices"

	"paxbank/client/input/testset"
	"paxbank/client/judge/finding"
	"paxbank/client/judge/gap"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file counts what a console has left out of its output. It need not print every node, and what it leaves out
// cannot be judged. The report lists these gaps, to say how much a pass has covered.
//
// For example, a program prints balances only for n1. Then n2 and n3 count as two live nodes that were not judged.

// balancesNotShown counts, as gaps, the nodes for which a console has printed no balance, and the printed balances of
// items that may have moved.
func balancesNotShown(ev *Evidence) (gaps finding.Results) {
	if crashed := ev.Set.Console.Exit != ""; crashed && len(ev.allPrinted) == 0 {
		return gaps // a gap advises a better description of the console, which would not help here
	}

	isUsed := map[int]bool{} // by cluster: the set names one of its items
	for _, item := range ev.Oracle.Items() {
		cluster, _ := ev.Oracle.Cluster(item)
		isUsed[cluster] = true
	}

	silentLive, silentDown := 0, 0
	for _, replica := range ev.Best.Hypothesis.Replicas {
		isRealNode := replica.ID != unnamedNode
		isSilent := len(ev.printedBy[replica.ID]) == 0
		if isGap := isRealNode && isSilent && isUsed[replica.Cluster]; !isGap {
			continue
		}

		if replica.Live {
			silentLive++
		} else {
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

	return lists.Count(ev.allPrinted, func(printed record.Printed) bool {
		isHolder := func(replica Replica) bool {
			return replica.ID == printed.Node && certainlyHoldsItem(ev, &replica, printed.Item)
		}
		return !slices.ContainsFunc(ev.Best.Hypothesis.Replicas, isHolder)
	})
}
