package runner

import (
	"slices"
	"sync"
	"time"

	"paxbank/client/internal/reading/blocking"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// lockAccount is the account of who may hold a lock, from one reset of the bank to the next. Its methods may be called
// concurrently.
type lockAccount struct {
	mu      sync.Mutex
	account blocking.Account
	// firstCrossing has, for each item, when the first transfer across clusters or move that names it got its answer.
	firstCrossing map[int64]time.Duration
}

func (a *lockAccount) reset() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.account = blocking.Account{}
	a.firstCrossing = nil
}

// add takes in a call that has ended. route is the one that the call had when it was sent.
func (a *lockAccount) add(call *record.Call, route route) {
	if call.Command.Kind == testset.Read || !route.exists {
		return
	}
	a.mu.Lock()
	defer a.mu.Unlock()

	if call.Command.Kind == testset.Transfer && call.Outcome == outcome.Committed {
		a.account.NoteCommit(call.Command.From, call.Span())
	}
	if route.first() == route.last() {
		return
	}

	a.account.Add(call.Between(route.first(), route.last()), call.Span())
	if a.firstCrossing == nil {
		a.firstCrossing = map[int64]time.Duration{}
	}
	for _, item := range call.Command.Items() {
		if _, hasCrossed := a.firstCrossing[item]; !hasCrossed {
			a.firstCrossing[item] = call.End
		}
	}
}

// use calls a function that reads or changes the account.
func (a *lockAccount) use(do func(*blocking.Account)) {
	a.mu.Lock()
	defer a.mu.Unlock()
	do(&a.account)
}

// revise brings the entries without an outcome up to date with the calls of a record.
func (a *lockAccount) revise(set *record.Set) {
	a.mu.Lock()
	defer a.mu.Unlock()

	for _, holder := range a.account.Holders() {
		if holder.Transfer.Outcome.Definite() {
			continue
		}
		for _, calls := range [][]record.Call{set.Carried, set.Calls} {
			for i := range calls {
				calls[i].Revise(&holder.Transfer)
			}
		}
	}
}

// hasCrossedBefore reports whether a two-phase commit that had its answer before some time names an item of a call.
func (a *lockAccount) hasCrossedBefore(call *record.Call, before time.Duration) bool {
	a.mu.Lock()
	defer a.mu.Unlock()

	return slices.ContainsFunc(call.Command.Items(), func(item int64) bool {
		first, hasCrossed := a.firstCrossing[item]
		return hasCrossed && first < before
	})
}

// holdersFor returns the entries that the record of a set needs at its start. The result is not nil. A transfer that
// has never been blocked matters only to commands that name its items, so a long run does not list it in every set.
func (a *lockAccount) holdersFor(commands []testset.Command) []blocking.Transfer {
	a.mu.Lock()
	defer a.mu.Unlock()

	commandsByItem := countCommandsByItem(commands)
	transfers := []blocking.Transfer{}
	for _, holder := range a.account.Holders() {
		transfer := holder.Transfer
		isNamed := commandsByItem[transfer.Sender]+commandsByItem[transfer.Receiver] > 0
		if isNamed || transfer.WasBlocked || !transfer.Overdue {
			transfers = append(transfers, transfer)
		}
	}
	return transfers
}
