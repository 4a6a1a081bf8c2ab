package runner

import (
	"slices"

	"paxbank/client/record"
	"paxbank/client/support/lists"
	"paxbank/internal/topology"
)

// hiddenLoans keeps the transfers of lockChecker out of the records, from one reset of the bank to the next. Each loan
// has a spare item of its own, which no command names, so that item tells its log entries from all others.
type hiddenLoans struct {
	bySpare map[int64]loan
	// debtors are the items that may not have given a loan back.
	debtors []int64
}

// loan is an amount of 1 that a spare item has lent to another item, and has got back.
type loan struct {
	borrower int64
	// balance is what the spare item has without the loan.
	balance int64
}

func (h *hiddenLoans) reset() { *h = hiddenLoans{} }

func (h *hiddenLoans) hide(spare, borrower, balance int64) {
	if h.bySpare == nil {
		h.bySpare = map[int64]loan{}
	}
	h.bySpare[spare] = loan{borrower: borrower, balance: balance}
}

// noteNotRepaid lets the records show the transfers of a spare item from now on.
func (h *hiddenLoans) noteNotRepaid(spare int64) {
	h.debtors = append(h.debtors, h.borrowerOf(spare))
	delete(h.bySpare, spare)
}

func (h *hiddenLoans) isOwedBy(item int64) bool { return slices.Contains(h.debtors, item) }

// borrowerOf returns the item to which an item lends, or 0 if it is no spare item of a loan.
func (h *hiddenLoans) borrowerOf(spare int64) int64 { return h.bySpare[spare].borrower }

// removeFrom takes the loans out of the balances, logs and views that the nodes have reported in a record.
func (h *hiddenLoans) removeFrom(set *record.Set) {
	if len(h.bySpare) == 0 {
		return
	}

	// A user may type a command for any item.
	for item := range countCommandsByItem(set.Set.Commands) {
		delete(h.bySpare, item)
	}

	for i := range set.Nodes {
		h.restoreBalances(set.Nodes[i].Balances, set.Topology)
		h.removeEntries(&set.Nodes[i])
	}
	for i := range set.Views {
		set.Views[i].Entries = slices.DeleteFunc(set.Views[i].Entries, h.isOfLoan)
	}
}

// restoreBalances gives a node the balances that it would have without the loans. A node that lags may have applied
// only the first transfer of a loan.
func (h *hiddenLoans) restoreBalances(balances map[int64]int64, t *topology.Topology) {
	for spare, loan := range h.bySpare {
		balance, isListed := balances[spare]
		if isStillLent := isListed && balance == loan.balance-1; isStillLent {
			balances[spare]++
			balances[loan.borrower]--
		}

		if balances[spare] == t.Balance(spare) {
			delete(balances, spare) // PrintDB lists the items that have been changed
		}
	}
}

// removeEntries takes the loans out of a node's log, and out of its list of statuses.
func (h *hiddenLoans) removeEntries(node *record.Node) {
	hiddenSeqs := map[uint64]bool{}
	for _, entry := range lists.Filtered(node.Log, h.isOfLoan) {
		hiddenSeqs[entry.Seq] = true
	}
	delete(hiddenSeqs, 0) // a bank need not number its transactions

	node.Log = slices.DeleteFunc(node.Log, h.isOfLoan)
	node.Statuses = slices.DeleteFunc(node.Statuses, func(row record.StatusRow) bool { return hiddenSeqs[row.Seq] })
}

func (h *hiddenLoans) isOfLoan(entry record.LogRow) bool {
	return h.borrowerOf(entry.From) != 0 || h.borrowerOf(entry.To) != 0
}
