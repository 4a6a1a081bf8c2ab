package transcript

import "paxbank/client/record"

// foundBalance is a balance in a part.
type foundBalance struct {
	printed record.Printed
	form    lazyForm
	asked   int64 // the item that the part answers, or 0
	// valid is false for a fraction or a contradiction. Such a balance takes back what was read before.
	valid bool
}

// findings collects the balances of one part, whether a table, a line or a pattern has shown them.
type findings struct {
	console *Console
	names   *names
	part    *Part
	asked   int64

	all          []foundBalance
	sinceHeading map[place]int64
}

// beginHeading notes that a node or an item was named anew, so a balance may be printed again with another value.
func (f *findings) beginHeading() { clear(f.sinceHeading) }

// add notes that a row has a number as the balance of a place.
func (f *findings) add(r row, at place, number string, form lazyForm) {
	owner, _ := f.names.bank.Items.Cluster(at.item)
	at.node = f.names.inCluster(at.node, owner, f.part)
	lacksName := at.item == 0 || at.node == "" && !f.console.OneReplica
	if lacksName || f.console.Forms.refutes(form) {
		return
	}

	// Two different balances under one heading mean that the output of several nodes is mixed, so neither counts.
	balance, valid := whole(number)
	if before, twice := f.sinceHeading[at]; twice && before != balance {
		valid = false
	} else {
		f.sinceHeading[at] = balance
	}

	printed := f.part.quote(r, at.node)
	printed.Item, printed.Balance = at.item, balance
	f.all = append(f.all, foundBalance{printed: printed, form: form, asked: f.asked, valid: valid})
}
