package transcript

import (
	"slices"
	"strconv"

	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// foundBalance is a balance in a part.
type foundBalance struct {
	printed     record.Printed
	linePattern lazyLinePattern
	asked       int64 // the item that the part answers, or 0
	// A fraction is not whole, and a balance that contradicts another is mixed. Both take back what was read before.
	whole, mixed bool
	// heading is the number of the part's last node heading, from 1, if only that names the node. Otherwise it is 0.
	heading int
	// inMixedTables: several nodes have printed their tables at once. See unmixTables.
	inMixedTables bool
}

// findings collects the balances of one part, whether a table, a line or a pattern has shown them.
type findings struct {
	console *Console
	names   *names
	part    *Part
	asked   int64

	all          []foundBalance
	sinceHeading map[place]int64
	headings     []nodeHeading
}

// beginHeading notes that a node or an item was named anew, so a balance may be printed again with another value.
func (f *findings) beginHeading() { clear(f.sinceHeading) }

// add notes that a row has a number as the balance of a place.
func (f *findings) add(r row, at place, number string, linePattern lazyLinePattern) {
	owner, _ := f.names.bank.Items.Cluster(at.item)
	at.node = f.names.inCluster(at.node, owner, f.part)
	lacksName := at.item == 0 || at.node == "" && !f.console.OneReplica
	if lacksName || f.console.LinePatterns.refutes(linePattern) {
		return
	}

	// Two different balances under one heading mean that the output of several nodes is mixed, so neither counts.
	balance, isWhole := whole(number)
	before, twice := f.sinceHeading[at]
	mixed := twice && before != balance
	if !mixed {
		f.sinceHeading[at] = balance
	}

	printed := f.part.quote(r, at.node)
	printed.Item, printed.Balance = at.item, balance
	f.all = append(f.all, foundBalance{printed: printed, linePattern: linePattern, asked: f.asked, whole: isWhole, mixed: mixed})
}

// dropServerNumbers gives the balances of an answer to the item that was asked for, if every line has its server's own
// number in the place of an item, as "Server S1 (ID: 1): 8" has.
func (f *findings) dropServerNumbers() {
	callsItAccount := func(t token) bool { return itemLabels[t.key] && t.key != "id" }
	hasOwnNumber := func(b foundBalance) bool {
		numbered, _ := f.names.node(strconv.FormatInt(b.printed.Item, 10))
		isOwn := numbered != "" && numbered == b.printed.Node
		return isOwn && !slices.ContainsFunc(tokens(b.printed.Text), callsItAccount)
	}
	hasNamedAccounts := f.names.bank.ItemName(f.asked) != strconv.FormatInt(f.asked, 10)
	if f.asked == 0 || hasNamedAccounts || !lists.All(f.all, hasOwnNumber) {
		return
	}

	owner, _ := f.names.bank.Items.Cluster(f.asked)
	for i := range f.all {
		b := &f.all[i].printed
		b.Node, b.Item = f.names.inCluster(b.Node, owner, f.part), f.asked
	}
}
