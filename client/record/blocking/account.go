package blocking

import (
	"math"
	"slices"
	"time"
)

// Account lists the transfers that may still hold a lock. It lasts from one reset of the bank to the next, so with kept
// balances it continues from set to set. The runner keeps it while a set runs, and the judge keeps it again from the
// record. The zero value is empty.
//
// A transfer leaves the account in one of two ways:
//
//   - The bank counts its locks, and has become idle while the two clusters reached each other.
//   - The bank does not count them, and later transfers from both items have committed.
type Account struct {
	holders []*Holder
	// byItem has the holders that name each item, and unproven those of them that a commit from the item can free.
	byItem, unproven map[int64][]*Holder
}

// Span is the time from the first send of a request to its answer. The zero value lies before all requests of a set.
type Span struct{ Start, End time.Duration }

// Always overlaps every request that has been sent so far.
var Always = Span{Start: math.MaxInt64, End: math.MaxInt64}

// Holder is a transfer in an account.
type Holder struct {
	Transfer Transfer
	span     Span
	// senderFreed and receiverFreed say when Transfer.SenderFree and Transfer.ReceiverFree became true.
	senderFreed, receiverFreed time.Duration
}

// Add enters a transfer across clusters that has been sent.
func (a *Account) Add(transfer Transfer, span Span) *Holder {
	holder := &Holder{Transfer: transfer, span: span}
	a.holders = append(a.holders, holder)
	a.index(holder)
	return holder
}

func (a *Account) index(holder *Holder) {
	if a.byItem == nil {
		a.byItem = map[int64][]*Holder{}
		a.unproven = map[int64][]*Holder{}
	}

	transfer := &holder.Transfer
	for _, item := range transfer.items() {
		a.byItem[item] = append(a.byItem[item], holder)

		// Until the clusters have had time together, a late prepare may still lock the receiver.
		canBeFreed := transfer.Overdue || item != transfer.Receiver
		if canBeFreed && !transfer.IsFree(item) {
			a.unproven[item] = append(a.unproven[item], holder)
		}
	}
}

// NoteCommit notes that a transfer from an item has committed. It needed the item's lock, so no transfer that had ended
// before it began has that lock any more.
func (a *Account) NoteCommit(item int64, commit Span) {
	if len(a.unproven[item]) == 0 {
		return
	}

	a.unproven[item] = slices.DeleteFunc(a.unproven[item], func(holder *Holder) bool {
		transfer := &holder.Transfer
		mayBeginLater := !transfer.Outcome.Definite() && !transfer.Overdue // it may be waiting in some queue
		if holder.span.End > commit.Start || mayBeginLater {
			return false
		}

		if item == transfer.Sender {
			transfer.SenderFree, holder.senderFreed = true, commit.End
		}
		if item == transfer.Receiver {
			transfer.ReceiverFree, holder.receiverFreed = true, commit.End
		}
		return true
	})
}

// NoteIdle notes that the bank has become idle in a situation. If it counts its locks, it has then finished every
// transfer that it could finish. Otherwise it may only look idle, and these transfers are overdue.
func (a *Account) NoteIdle(situation Situation, countsLocks bool) {
	earlier := a.holders
	*a = Account{}

	for _, holder := range earlier {
		transfer := &holder.Transfer
		canFinish := situation.CanFinish(*transfer)
		transfer.Overdue = transfer.Overdue || canFinish
		transfer.WasBlocked = transfer.WasBlocked || !canFinish

		isShownFinished := countsLocks || transfer.SenderFree && transfer.ReceiverFree
		if transfer.Overdue && isShownFinished {
			continue
		}
		a.holders = append(a.holders, holder)
		a.index(holder)
	}
}

// Holders returns the holders in the order in which they were added. The caller may update what the bank has told of
// their outcomes.
func (a *Account) Holders() []*Holder { return a.holders }

// Limits returns the most that a node of a cluster may report in a situation.
func (a *Account) Limits(situation Situation, cluster int) Limits {
	transfers := make([]Transfer, len(a.holders))
	for i, holder := range a.holders {
		transfers[i] = holder.Transfer
	}
	return situation.Limits(cluster, transfers)
}

// During returns the transfers that name an item and began before a request ended, as they were when it began. own is
// the request's own entry, or nil.
func (a *Account) During(request Span, item int64, own *Holder) (transfers []Transfer) {
	for _, holder := range a.byItem[item] {
		if holder == own || holder.span.Start >= request.End {
			continue
		}

		transfer := holder.Transfer
		transfer.SenderFree = transfer.SenderFree && holder.senderFreed <= request.Start
		transfer.ReceiverFree = transfer.ReceiverFree && holder.receiverFreed <= request.Start
		transfers = append(transfers, transfer)
	}
	return transfers
}

// Unchecked returns, in ascending order, the items whose lock was excused and must be gone in a situation, although
// nothing has shown that yet.
func (a *Account) Unchecked(situation Situation) (items []int64) {
	for item, holders := range a.unproven {
		isDue := func(holder *Holder) bool { return holder.Transfer.WasBlocked && holder.Transfer.Overdue }
		isBlocked := func(holder *Holder) bool { return !situation.CanFinish(holder.Transfer) }
		if slices.ContainsFunc(holders, isDue) && !slices.ContainsFunc(a.byItem[item], isBlocked) {
			items = append(items, item)
		}
	}
	slices.Sort(items)
	return items
}
