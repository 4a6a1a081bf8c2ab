package statement

import (
	"cmp"
	"maps"
	"slices"

	"paxbank/client/internal/judge/examine"
	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/result"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
	"paxbank/internal/topology"
)

// A ledger is the bookkeeping of one failed set, from which the reports on its wrong items (statements) are written.
// Each item has an account, with an entry for each debit and credit, and a sighting for each balance that a node or a
// read has shown. This file builds the ledger, and finds the wrong sightings.
//
// Before that, it settles the transfers that got no answer. Say item 1 starts at 10 and has one unanswered debit of 3.
// If the item ends at 7, the transfer counts as committed, and its receiver must then have the credit. If it ends at
// 10, the transfer counts as failed.

// cannotCommit is the reason why a transfer without a majority counts as not applied.
const cannotCommit = "it cannot commit"

// Ledger has an account for each item of a failed set. A nil Ledger has no statements.
type Ledger struct {
	set    *record.Set
	index  *indexed.Index
	failed []finding.Finding
	words  wording
	logs   *nodeLogs

	requests []*request // in the order of the set
	accounts map[int64]*account
	// events has, by cluster, the rows in which a statement shows its faults and changes of leader.
	events [][]row
	// oldStates has, by node, the balances that the node may have begun with instead of the right ones.
	oldStates map[string][]oldState

	// trustedNodes has, by cluster, the node whose balances decide the unanswered transfers. With "", most nodes
	// decide.
	trustedNodes []string

	// untouchedIsWrong means that an item is wrong which no transfer names. An amount that fits is then likely a
	// coincidence.
	untouchedIsWrong bool
	// someInexplicable means that the transfers of some wrong item cannot explain it. An amount that fits may then be a
	// coincidence.
	someInexplicable bool
	// severalUnanswered means that several outcomes are unknown, so the balances may not tell which of these transfers
	// have happened.
	severalUnanswered bool
}

// NewLedger returns an account for each item of a judged set, with its requests and the balances that were seen, the
// wrong ones flagged. earlier are the sets of the run before it, and wrongNodes are nodes with wrong balances, as far
// as either is known. It returns nil unless the set has run to its end and has failed.
func NewLedger(j *examine.Judgement, earlier []record.Set, wrongNodes []string) *Ledger {
	hasResults := j.Nodes != nil || j.Console != nil
	if j.Verdict != result.Fail || !hasResults {
		return nil
	}

	l := &Ledger{set: j.Set, failed: lists.Filtered(j.Findings, finding.Fails), accounts: map[int64]*account{}}
	l.trustedNodes = trustedNodes(j.Set.Topology, wrongNodes)
	if j.Console != nil {
		l.index = j.Console.Index
	} else {
		l.index = j.Nodes.Index
	}
	l.words = wording{index: l.index}
	l.logs = newNodeLogs(l.index)

	if j.Console != nil {
		consoleReader{ledger: l, console: j.Console}.enterSet()
	} else {
		newNodeReader(l, j.Nodes).enterSet()
	}
	l.oldStates = l.findOldStates(earlier)
	return l
}

// trustedNodes returns, by cluster, its first node that is not among some wrong nodes. It has "" for a cluster without
// wrong nodes.
func trustedNodes(bank *topology.Topology, wrongNodes []string) []string {
	trusted := make([]string, len(bank.Clusters))
	for i, cluster := range bank.Clusters {
		others := slices.DeleteFunc(topology.IDs(cluster.Nodes), func(id string) bool {
			return slices.Contains(wrongNodes, id)
		})
		if len(others) < len(cluster.Nodes) {
			trusted[i] = cmp.Or(others...)
		}
	}
	return trusted
}

// account returns the account of an item, and opens it if there is none yet.
func (l *Ledger) account(item int64) *account {
	if l.accounts[item] == nil {
		start := l.set.StartBalance(item)
		l.accounts[item] = &account{item: item, start: start, finalDifferences: map[string]difference{}}
	}
	return l.accounts[item]
}

// accountsByItem returns all accounts, in ascending order of their items.
func (l *Ledger) accountsByItem() []*account {
	return slices.SortedFunc(maps.Values(l.accounts), func(a, b *account) int { return cmp.Compare(a.item, b.item) })
}

// enter makes a request of a call, adds it to the accounts of its items as a read, a move, or a debit and a credit, and
// returns it. position is its index in the set's commands, or -1 for a call that is none of them. Only the set's own
// commands join the ledger's list of requests.
func (l *Ledger) enter(position int, call *record.Call) *request {
	c := &call.Command
	r := &request{command: c, call: call, position: position, start: call.Start, end: max(call.End, call.ResolvedAt)}
	r.undecided = !call.Outcome.Definite()
	if call.Outcome == outcome.Committed {
		r.times = 1
	}
	if position >= 0 {
		l.requests = append(l.requests, r)
	}

	switch {
	case c.Kind == testset.Read:
		a := l.account(c.Item)
		a.reads = append(a.reads, r)
	case c.Kind == testset.Move:
		a := l.account(c.Item)
		a.moves = append(a.moves, r)
	case c.Kind == testset.Transfer && c.From != c.To:
		sender := l.account(c.From)
		sender.entries = append(sender.entries, entry{transfer: r, change: -c.Amount})
		receiver := l.account(c.To)
		receiver.entries = append(receiver.entries, entry{transfer: r, change: c.Amount})
	}
	return r
}

// findWrongBalances infers from the final balances which unanswered transfers have committed. Then it marks each
// balance that a node or a read has shown as wrong, if the transfers do not add up to it. It sets untouchedIsWrong if
// some wrong item is in no transfer, and someInexplicable if one is off by an amount that no mistakes in its few
// transfers add up to.
func (l *Ledger) findWrongBalances() {
	accounts := l.accountsByItem()

	// The sender's cluster decides a transfer, so its balance is asked first. The last pass uses what the second has
	// decided.
	for _, debitsOnly := range []bool{true, false, false} {
		for _, a := range accounts {
			l.inferOutcomes(a, debitsOnly)
		}
	}

	for _, a := range accounts {
		a.findWrongSightings()
		wrong := a.sightingToExplain()
		if wrong == nil || wrong.read != nil || a.mayLag {
			continue
		}
		if a.entries == nil {
			l.untouchedIsWrong = true
		}
		fewTransfers := len(a.entries) <= maxTogether // more explain nearly anything
		if fewTransfers && !a.explainableWithout(nil, wrong) {
			l.someInexplicable = true
		}
	}
}

// inferOutcomes counts an undecided transfer of an item as committed if the final balance can only be reached with it,
// and as failed if only without it. debitsOnly limits that to the transfers that the item sends. It does nothing for an
// item that is left locked, or has more than maxOptional undecided transfers.
func (l *Ledger) inferOutcomes(a *account, debitsOnly bool) {
	cluster, _ := l.index.OwnerAtEnd(a.item)
	final := a.finalBalance(l.trustedNodes[cluster])
	if final == nil || a.lock != nil {
		return
	}
	want, optional := a.expected(final)
	if len(optional) > maxOptional {
		return
	}

	if isFirstPass := debitsOnly; isFirstPass && optional != nil {
		a.beforeInference = a.difference(final)
	}

	for i, e := range optional {
		skipped := debitsOnly && e.transfer.command.From != a.item
		if skipped || e.mayWait || e.transfer.position < 0 {
			continue
		}

		// Can the other undecided transfers make up the final balance without this one, and can they with it?
		sumsOfOthers := subsetSums(slices.Concat(optional[:i], optional[i+1:]))
		fitsWithout := slices.Contains(sumsOfOthers, final.value-want)
		fitsWith := slices.Contains(sumsOfOthers, final.value-want-e.change)
		if fitsWith && !fitsWithout {
			e.transfer.decide(1, l.words.item(a.item)+" shows that it was applied")
		} else if fitsWithout && !fitsWith {
			e.transfer.decide(0, l.words.item(a.item)+" shows that it was not applied")
		}
	}
}

// hasFailed reports whether a check of one of some kinds has failed.
func (l *Ledger) hasFailed(kinds ...*finding.Kind) bool {
	return slices.ContainsFunc(l.failed, func(f finding.Finding) bool { return slices.Contains(kinds, f.Kind) })
}

// unpredictedBalances returns the failed checks that compare an item with the balance that the test set predicts.
func (l *Ledger) unpredictedBalances() []finding.Finding {
	return lists.Filtered(l.failed, func(f finding.Finding) bool { return f.Balances != nil })
}

// failsCheck reports whether a failed check is about the answer to a request. Rows of the expected file do not count.
func (l *Ledger) failsCheck(r *request) bool {
	return slices.ContainsFunc(l.failed, func(f finding.Finding) bool {
		return f.Row == nil && f.Command != nil && f.Command.Line == r.command.Line &&
			f.Command.Column == r.command.Column
	})
}

// clustersOf returns the clusters that had the items of a request when it was sent, the sender's first.
func clustersOf(index *indexed.Index, r *request) (clusters []int) {
	for _, item := range r.command.Items() {
		if cluster, exists := index.Owners.At(item, max(r.position, 0)); exists {
			clusters = lists.Including(clusters, cluster)
		}
	}
	return clusters
}

// itemsOfFailedChecks returns the items that some failed check names.
func (l *Ledger) itemsOfFailedChecks() map[int64]bool {
	named := map[int64]bool{}
	for _, f := range l.failed {
		named[f.Item] = true
		for _, item := range f.Items {
			named[item] = true
		}
	}
	return named
}
