package statement

import (
	"slices"

	"paxbank/client/judge/indexed"
	"paxbank/client/record"
	"paxbank/client/support/lists"
	"paxbank/client/support/textfmt"
)

// This file finds the rows of a statement that its explanation needs although they are not blamed. A short form of the
// statement keeps them, so that a reader finds each line that the notes name.

// citedRows reports, for each row of a draft, whether the notes name its request, or it is a change of leader between
// the blamed request and the wrong balance. The rows are in the order of time.
func (l *Ledger) citedRows(draft *draftStatement, rows []row) []bool {
	named := l.namedTransfers(draft)
	from, until := draft.firstBlamedAt(), atEnd
	if draft.wrong != nil && draft.wrong.read != nil {
		until = draft.wrong.read.end
	}

	// A change has up to two rows: the old leader stops, and the new one answers. A long set may have dozens of
	// changes, and the first in each cluster is the likeliest to matter.
	type step struct {
		kind    string
		cluster int
	}
	seen := map[step]bool{}

	cited := make([]bool, len(rows))
	for i, r := range rows {
		cited[i] = r.kind != "sent" && slices.Contains(named, r.request)
		if !r.changesLeader || r.at < from || r.at > until {
			continue
		}
		change := step{r.kind, l.index.ClusterOfNode[r.nodes[0]]}
		cited[i] = !seen[change]
		seen[change] = true
	}
	return cited
}

// namedTransfers returns the transfers that the notes of a draft name beside the blamed ones.
func (l *Ledger) namedTransfers(draft *draftStatement) []*request {
	named := slices.Concat(draft.consequences, lists.First(draft.candidates, textfmt.MaxNamed))
	for _, side := range lists.First(l.concurrentTransfers(draft), maxDescribed) {
		named = append(named, side.transfer)
	}

	quoted := l.entriesAroundBlamed(draft)
	for _, side := range draft.account.sides {
		isOfSide := func(entry record.LogRow) bool { return requestOf(entry) == indexed.RequestOf(side.transfer.call) }
		if slices.ContainsFunc(quoted, isOfSide) {
			named = append(named, side.transfer)
		}
	}
	return named
}
