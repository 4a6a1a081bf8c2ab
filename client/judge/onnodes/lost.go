package onnodes

import (
	"fmt"
	"strings"

	"paxbank/client/judge/finding"
	"paxbank/client/judge/replicas"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file reports the committed transfers that a cluster has lost; package replicas finds them. For example, an item
// starts with 10, a transfer of 3 from it is answered as committed, and after a partition all nodes show 10. Any one of
// them might rightly lag, but not all.

// checkNoCommitLost fails for each cluster that has lost a committed transfer. Faults can excuse the lag of each single
// node, but the node that has executed a transfer must still have it.
func checkNoCommitLost(ev *Evidence) (findings []finding.Finding) {
	for cluster := range ev.Set.Topology.Clusters {
		if loss := ev.progression().FindLostCommit(cluster); loss != nil {
			findings = append(findings, lostCommit(ev, loss))
		}
	}
	return findings
}

// messageOfLoss says why nodes had to have a transfer. The %s stands for their names.
var messageOfLoss = map[replicas.Reason]string{
	replicas.Acknowledged: "a transfer that was answered as committed is missing on %s",
	replicas.Served:       "%s has gone back behind what it has itself served, without a restart",
	replicas.Applied:      "%s lacks a committed transfer, although it reports the applied index of a node that has it",
}

// lostCommit returns the failed finding for nodes that lack a commit. If one item shows the loss, it names the item.
func lostCommit(ev *Evidence, loss *replicas.Loss) finding.Finding {
	f := finding.Fail(KindLostCommit)
	f.Nodes = idsOf(loss.Nodes)
	nodeList := strings.Join(f.Nodes, " ")
	f.Explain(messageOfLoss[loss.Reason], nodeList)

	item := loss.Item
	if noSingleItemShowsIt := item == 0; noSingleItemShowsIt {
		return f.Want("every commit").Got("fewer").Titled("%s", nodeList)
	}

	balances := lists.Map(loss.Nodes, func(node *record.Node) string {
		return fmt.Sprintf("%d on %s", ev.Index.Balance(node, item), node.ID)
	})
	want := committedBalance(ev, item)
	lines := linesOfTransfers(ev, []int64{item})

	f.Items = []int64{item}
	f.Lines = lists.First(lines, finding.MaxListed)
	f.Add(": item %s is %s, and the committed transfers give %d%s",
		ev.Set.Topology.ItemName(item), strings.Join(balances, ", "), want, finding.Touched(lines))
	return f.Want("%d", want).Got("%d", ev.Index.Balance(loss.Nodes[0], item)).OnItem(item)
}
