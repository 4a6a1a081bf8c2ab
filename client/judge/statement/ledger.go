package statement

import (
	"cmp"
	"maps"
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/judge/examine"
	"paxbank/client/judge/finding"
	"paxbank/client/judge/indexed"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file builds the ledger of a failed set, from which the statements of its wrong items are written. The ledger has
// an account for each item. For example, the committed transfer (1, 2, 3) is entered as a debit of 3 in the account of
// item 1, and as a credit of 3 in the account of item 2.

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

	// blame is what the search for the whole set has found. fitsOfItem has its fits by the items of their transfers.
	blame      Blame
	fitsOfItem map[int64][]*Fit

	// A transfer is blamed if its amount fits the error of a balance. These three say when that may be a coincidence.

	// unusedItemIsWrong means that an item is wrong which no transfer names.
	unusedItemIsWrong bool
	// someItemIsInexplicable means that the transfers of some wrong item cannot explain it.
	someItemIsInexplicable bool
	// severalUnanswered means that several outcomes are unknown, so the balances may not tell which of these transfers
	// have happened.
	severalUnanswered bool
}

// NewLedger returns an account for each item of a judged set, with its requests and the balances that were seen, the
// wrong ones flagged. earlier are the sets of the run before it, as far as they are known. blame has the
// transfers to mark. It returns nil unless the set has run to its end and has failed.
func NewLedger(j *examine.Judgement, earlier []record.Set, blame Blame) *Ledger {
	hasResults := j.Nodes != nil || j.Console != nil
	if j.Verdict != result.Fail || !hasResults {
		return nil
	}

	l := &Ledger{set: j.Set, failed: lists.Filtered(j.Findings, finding.Fails), accounts: map[int64]*account{}}
	l.blame = blame
	l.fitsOfItem = fitsByItem(j.Set.Set.Commands, blame.Fits)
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
// returns it. position is its index in the set's commands, or notInSet. Only the set's own commands join the ledger's
// list of requests.
func (l *Ledger) enter(position int, call *record.Call) *request {
	c := &call.Command
	r := &request{command: c, call: call, position: position, start: call.Start, end: max(call.End, call.ResolvedAt)}
	r.undecided = !call.Outcome.Definite()
	if call.Outcome == outcome.Committed {
		r.timesToApply = once
	}
	if r.inSet() {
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
		sender.sides = append(sender.sides, transferSide{transfer: r, change: -c.Amount})
		receiver := l.account(c.To)
		receiver.sides = append(receiver.sides, transferSide{transfer: r, change: c.Amount})
	}
	return r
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
		isAboutAnswer := f.Row == nil && f.Command != nil
		return isAboutAnswer && f.Command.Line == r.command.Line && f.Command.Column == r.command.Column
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
