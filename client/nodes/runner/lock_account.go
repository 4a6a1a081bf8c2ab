package runner

import (
	"cmp"
	"sync"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/client/record/blocking"
)

// lockAccount is the account of who may hold a lock, from one reset of the bank to the next. Its methods may be called
// concurrently.
type lockAccount struct {
	mu      sync.Mutex
	account blocking.Account
	// answeredAt has, for each item, when the first transfer or move of it since the bank was last idle got its answer.
	answeredAt map[int64]time.Duration
}

func (a *lockAccount) reset() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.account = blocking.Account{}
	clear(a.answeredAt)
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
	if route.first() != route.last() {
		a.account.Add(call.Between(route.first(), route.last()), call.Span())
	}
	for _, item := range call.Command.Items() {
		a.answeredAt[item] = cmp.Or(a.answeredAt[item], call.End)
	}
}

// noteIdle notes that the bank has become idle in a situation.
func (a *lockAccount) noteIdle(situation blocking.Situation, countsLocks bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.account.NoteIdle(situation, countsLocks)
	clear(a.answeredAt)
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

// earlierTransfer says which kind of transfer may have left a lock on an item. A higher value takes precedence.
type earlierTransfer int

const (
	noEarlierTransfer earlierTransfer = iota
	// answeredTransfer is one within a cluster since the bank was last idle, because a bank may answer before it
	// unlocks. It is also an older one across clusters, if the bank has not shown that its locks are gone.
	answeredTransfer
	// unfinishedTransfer is one across clusters since the bank was last idle.
	unfinishedTransfer
)

// earlierTransfer looks up the transfers of some items that had their answers by a given time.
func (a *lockAccount) earlierTransfer(items []int64, answeredBy time.Duration) (kind earlierTransfer) {
	a.mu.Lock()
	defer a.mu.Unlock()

	// The account has only transfers that have ended, so it is enough to ask which had begun.
	moment := blocking.Span{Start: answeredBy, End: answeredBy}
	for _, item := range items {
		for _, transfer := range a.account.During(moment, item, nil) {
			switch {
			case transfer.IsFree(item):
			case transfer.Overdue:
				kind = answeredTransfer
			default:
				return unfinishedTransfer
			}
		}
		if at, found := a.answeredAt[item]; found && at <= answeredBy {
			kind = answeredTransfer
		}
	}
	return kind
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
