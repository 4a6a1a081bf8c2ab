package runner

import (
	"slices"

	"paxbank/client/input/testset"
	"paxbank/client/record"
)

// spareFinder chooses the items for paxbank's own transfers, so that these change the result of no command.
type spareFinder struct {
	// keptSets are all sets that share their balances with this one.
	keptSets []testset.Set

	items *itemLocations
	set   *record.Set
	loans *hiddenLoans
}

// forLoanTo returns a spare item in the cluster of an item. It may be one that has lent to that item before.
func (f *spareFinder) forLoanTo(borrower int64) (spare int64, found bool) {
	cluster, _ := f.items.clusterOf(borrower)
	return f.in(cluster, borrower)
}

// noBorrower asks for an item that has lent to no other.
const noBorrower = 0

// in returns an item of a cluster that has money, that no command names, whose balance earlier sets have not left in
// doubt, and that lends to no other item than borrower. It finds none if the bank is to plan a PrintReshard, since it
// does so from the transfers that it has seen.
func (f *spareFinder) in(cluster int, borrower int64) (item int64, found bool) {
	commands := slices.Clone(f.set.Set.Commands)
	for i := range f.keptSets {
		commands = append(commands, f.keptSets[i].Commands...)
	}
	if slices.ContainsFunc(commands, isReshard) {
		return 0, false
	}

	commandsByItem := countCommandsByItem(commands)
	for item := range f.items.topology.Items.Of(cluster) {
		clusterNow, _ := f.items.clusterOf(item)
		isUnused := commandsByItem[item] == 0 && clusterNow == cluster && item != borrower
		lendsToOther := !slices.Contains([]int64{noBorrower, borrower}, f.loans.borrowerOf(item))
		if isUnused && !lendsToOther && !isInDoubt(f.set, item) && f.set.StartBalance(item) > 0 {
			return item, true
		}
	}
	return 0, false
}

// isInDoubt reports whether earlier sets have left it unclear which balance an item has or will have: paxbank has
// borrowed money from or for it without a certain return, a transfer that may be unfinished names it, or the nodes
// disagree about it.
func isInDoubt(set *record.Set, item int64) bool {
	_, wasBorrowed := set.Borrowed[item]
	namesItem := func(call record.Call) bool { return slices.Contains(call.Command.Items(), item) }
	return wasBorrowed || slices.ContainsFunc(set.Carried, namesItem) || slices.Contains(set.Disputed, item)
}
