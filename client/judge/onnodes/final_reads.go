package onnodes

import (
	"fmt"
	"slices"
	"strings"

	"paxbank/client/input/outcome"
	"paxbank/client/judge/finding"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/support/lists"
	"paxbank/client/support/textfmt"
)

// At the end of a set, the runner reads a sample of items like any other client. The record calls these reads the
// audit. They catch a bank that reports one balance in its tables and serves another.
//
// For example, the nodes report 7 for an item, and the read returns 10. The committed transfers then decide who is
// blamed: if they give 7, the read is wrong, and if they give 10, the report is.

const ruleServesWhatItApplied = "a replica serves what it has applied"

// checkFinalReads checks that the reads at the end of the set return the balances that the nodes report.
func checkFinalReads(ev *Evidence) (findings []finding.Finding) {
	var unanswered []*record.AuditRead
	compared := 0
	for i := range ev.Set.Audit {
		read := &ev.Set.Audit[i]
		cluster, exists := ev.Index.OwnerAtEnd(read.Item)
		if !exists || slices.Contains(ev.MayLag, read.Node) {
			continue
		}

		switch {
		case ev.MostAdvanced[cluster] == nil: // no node of the cluster has to be up to date
			findings = append(findings, compareReadWithItsNode(ev, read)...)
		case read.Outcome == outcome.Value:
			compared++
			findings = append(findings, compareReadWithReplicas(ev, cluster, read)...)
		case !ev.MayStayLocked(read.Item):
			unanswered = append(unanswered, read)
		}
	}

	if len(unanswered) > 0 {
		findings = append(findings, unansweredReads(unanswered))
	}

	if len(findings) == 0 && compared > 0 {
		pass := finding.Pass(KindFinalRead).Want("what reads return").Got("the same for %d items", compared)
		return []finding.Finding{pass.Titled("nodes")}
	}
	return finding.Limit(findings, "items where reads differ from the reported balance")
}

// unansweredReads returns the unknown finding for reads at the end of the set that should have been answered.
func unansweredReads(reads []*record.AuditRead) finding.Finding {
	f := finding.Unknown(KindFinalReadUnanswered).Want("answered").Got("no answer").Titled("reads")
	f.Explain("reads without an answer at the end of the set, although their clusters have a quorum: %d; "+
		"the first is of item %d: %s", len(reads), reads[0].Item, textfmt.OrNoReason(reads[0].Message))
	return f
}

// compareReadWithItsNode checks a read in a cluster whose nodes may all lag. The read is wrong if the node that
// answered it and the committed transfers agree on another balance. The result has at most one failed finding.
func compareReadWithItsNode(ev *Evidence, read *record.AuditRead) []finding.Finding {
	node := ev.Index.Node(read.Node)
	isIdle := node != nil && node.Complete() && node.Prepared+node.Locks == 0
	if read.Outcome != outcome.Value || !isIdle {
		return nil
	}

	stored := ev.Index.Balance(node, read.Item)
	lowest, highest := possibleChange(ev, read.Item) // they differ if a transfer of the item has no known outcome
	balanceIsCertain := lowest == highest && stored == committedBalance(ev, read.Item)
	if !balanceIsCertain || read.Value == stored {
		return nil
	}

	f := wrongRead(read, stored)
	f.Explain("item %d: a read answered by %s returned %d, but its balance and the committed transfers give %d",
		read.Item, read.Node, read.Value, stored)
	return []finding.Finding{f}
}

// committedBalance returns the balance that the transfers which were answered as committed give to an item.
func committedBalance(ev *Evidence, item int64) int64 {
	return ev.Set.StartBalance(item) + ev.changes.wanted[item]
}

// wrongRead returns a failed finding that blames the node which has answered a read. The caller adds the message.
func wrongRead(read *record.AuditRead, want int64) finding.Finding {
	f := finding.Fail(KindFinalRead).Want("%d", want).Got("%d", read.Value).OnItem(read.Item)
	f.Nodes = []string{read.Node}
	f.Rule = ruleServesWhatItApplied
	f.Difference = finding.Say("%s, read of item %d: want %d, got %d", read.Node, read.Item, want, read.Value)
	return f
}

// compareReadWithReplicas compares a read with the balances that the up-to-date nodes of its cluster report. The
// result is empty if they agree, or if the balances may include undecided transfers that no log names. Otherwise it has
// one finding, and the committed transfers decide which side it blames.
func compareReadWithReplicas(ev *Evidence, cluster int, read *record.AuditRead) []finding.Finding {
	if !ev.prepared[cluster].allLogged {
		return nil // the balances may include undecided transfers that are not known
	}

	// Replicas that are behind, or that have a third balance, are left to checkReplicasAgree.
	isAsFar := func(node *record.Node) bool { return node.AppliedIndex == ev.MostAdvanced[cluster].AppliedIndex }

	var agreeing, differing []string
	var reported int64 // on the differing nodes
	for _, node := range lists.Filtered(ev.CurrentNodes(cluster), isAsFar) {
		switch balance := decidedBalance(ev, cluster, node, read.Item); {
		case balance == read.Value:
			agreeing = append(agreeing, node.ID)
		case len(differing) == 0 || balance == reported:
			differing = append(differing, node.ID)
			reported = balance
		}
	}
	if len(differing) == 0 {
		return nil
	}

	f := readContradictsNodes(read, differing, reported, committedBalance(ev, read.Item))
	if len(agreeing) > 0 {
		f.Add(" (%s: same value as the read)", strings.Join(agreeing, ","))
	}

	mayHaveChangedSince := len(ev.UnknownTransfers) > 0 || len(ev.Set.Carried) > 0
	if mayHaveChangedSince || ev.ExcusingProblem(cluster, ev.MostAdvanced[cluster]) != nil {
		f.Verdict = result.Unknown
		f.Add("; but some transfers were still undecided when it was read")
	}
	return []finding.Finding{f}
}

// readContradictsNodes returns the failed finding for a read whose value differs from the balance that some nodes
// report. committed is the balance that the committed transfers give.
func readContradictsNodes(read *record.AuditRead, nodes []string, reported, committed int64) finding.Finding {
	nodeList := strings.Join(nodes, ",")

	var f finding.Finding
	var conclusion string
	switch committed {
	case reported:
		f = wrongRead(read, committed)
		conclusion = fmt.Sprintf("the read answered by %s is wrong", read.Node)
	case read.Value:
		f = wrongReport(read.Item, nodes, committed, reported)
		f.Difference = finding.Say("%s, item %d: want %d as read, got %d", nodes[0], read.Item, read.Value, reported)
		conclusion = fmt.Sprintf("the balance reported by %s is wrong", nodeList)
	default:
		f = wrongReport(read.Item, nodes, committed, reported)
		f.Difference = finding.Say("%s, item %d: want %d, got %d, and %s read %d",
			nodes[0], read.Item, committed, reported, read.Node, read.Value)
		conclusion = "both are wrong"
	}

	f.Explain("item %d: a read answered by %s returned %d, but the balance on %s is %d, "+
		"and committed transfers give %d: %s",
		read.Item, read.Node, read.Value, nodeList, reported, committed, conclusion)
	return f
}

// wrongReport returns a failed finding that blames nodes for the balance that they report. The caller adds the message.
func wrongReport(item int64, nodes []string, want, got int64) finding.Finding {
	f := finding.Fail(KindFinalRead).Want("%d", want).Got("%d", got).OnItem(item)
	f.Nodes = nodes
	f.Rule = ruleServesWhatItApplied
	return f
}
