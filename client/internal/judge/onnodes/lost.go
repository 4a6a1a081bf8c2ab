package onnodes

import (
	"fmt"
	"strings"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/replicas"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/sentence"
)

// lossTexts take the nodes.
var lossTexts = map[replicas.Reason]string{
	replicas.Acknowledged: "a transfer that was answered as committed is missing on %s",
	replicas.Served:       "%s has gone back behind what it has itself served, without a restart",
	replicas.Applied:      "%s lacks a committed transfer, although it reports the applied index of a node that has it",
}

// lostCommits returns a finding for each cluster that lacks a commit, although faults let each of its nodes lag.
func (f *Evidence) lostCommits() (out []finding.Finding) {
	for cluster := range f.Index.NodesOfCluster {
		if loss := f.progressed().Lost(cluster); loss != nil {
			out = append(out, f.lostCommit(loss))
		}
	}
	return out
}

func (f *Evidence) lostCommit(loss *replicas.Loss) finding.Finding {
	var ids, balances []string
	for _, n := range loss.Nodes {
		ids = append(ids, n.ID)
		balances = append(balances, fmt.Sprintf("%d on %s", f.Index.Balance(n, loss.Item), n.ID))
	}
	names := strings.Join(ids, " ")
	c := finding.New(KindLostCommit, result.Fail, finding.Words("every commit"), finding.Words("fewer"), lossTexts[loss.Reason], names)
	c.Nodes = ids
	if loss.Item == 0 {
		return c.Titled("%s", names)
	}
	c.Wanted = finding.Number(f.Set.StartBalance(loss.Item) + f.accounts.want[loss.Item])
	c.Seen = finding.Number(f.Index.Balance(loss.Nodes[0], loss.Item))
	c.Items = []int64{loss.Item}
	lines := f.callLines(f.Index.TransfersOf(c.Items, 0), len(f.Set.Calls))
	c.Lines = lines[:min(len(lines), finding.MaxListed)]
	c.Add(": item %s is %s, and the committed transfers give %s%s",
		f.Index.Topology.ItemName(loss.Item), strings.Join(balances, ", "), c.Wanted, sentence.Touched(lines))
	return c.OnItem(loss.Item)
}
