package runner

import (
	"slices"
	"sync"

	"paxbank/client/nodes/session"
	"paxbank/client/record"
)

// This file keeps track of requests that timed out, so that the runner can ask for their outcomes later.
//
// The record of a set lists its own requests in Calls. In a run without resets, a request may still be unknown when the
// next set begins. It is then carried over: the record of that set lists it in Carried.

// notInRecord is an index of an unknownCall that points to nothing.
const notInRecord = -1

// unknownCall is a transfer or a move that got no definite answer. The bank may have executed it, may still execute it,
// or may never do so.
type unknownCall struct {
	// client has sent the request, and only the same client can ask for its outcome.
	client  *session.Session
	request session.Request
	// cluster got the request, and knows its outcome.
	cluster int
	// original is a copy of the call, as it was when it timed out.
	original record.Call

	// callIndex is the position of the call in the Calls of the present set. carriedIndex is its position in Carried,
	// which has the calls of earlier sets. At least one of the two is notInRecord.
	callIndex, carriedIndex int
	// decisionAwaited says that the runner has already made its one long wait for the coordinator to decide the
	// transfer.
	decisionAwaited bool
}

// recordIn returns the entry of the call in the record of the present set, or nil if the record has none.
func (u *unknownCall) recordIn(set *record.Set) *record.Call {
	if u.callIndex != notInRecord {
		return &set.Calls[u.callIndex]
	}
	if u.carriedIndex != notInRecord {
		return &set.Carried[u.carriedIndex]
	}
	return nil
}

// markDecided notes that the coordinator is taken to have decided the call, although it has told no outcome.
func (u *unknownCall) markDecided(set *record.Set) {
	u.original.Decided = true
	u.recordIn(set).Decided = true
}

// unknownCalls lists the calls whose outcome the runner still has to learn. If balances are kept, the list lasts from
// one set to the next.
type unknownCalls struct {
	// mu guards calls while commands run concurrently. add is the only method that is called then.
	mu    sync.Mutex
	calls []unknownCall
}

// add adds a call that has just ended without an outcome. callIndex is its position in the record, or notInRecord.
func (l *unknownCalls) add(unknown *unknownCall, callIndex int, call *record.Call) {
	unknown.original = *call
	unknown.callIndex = callIndex
	unknown.carriedIndex = notInRecord

	l.mu.Lock()
	defer l.mu.Unlock()
	l.calls = append(l.calls, *unknown)
}

// addCarried adds a call that is no command of a set, and lists it among the calls that the set carries over.
func (l *unknownCalls) addCarried(unknown *unknownCall, call *record.Call, set *record.Set) {
	l.add(unknown, notInRecord, call)
	l.calls[len(l.calls)-1].carriedIndex = len(set.Carried)
	set.Carried = append(set.Carried, *call)
}

// names reports whether a call that the bank may still execute names an item.
func (l *unknownCalls) names(item int64) bool {
	return slices.ContainsFunc(l.calls, func(unknown unknownCall) bool {
		return slices.Contains(unknown.original.Command.Items(), item)
	})
}

func (l *unknownCalls) removeIf(meets func(unknownCall) bool) {
	l.calls = slices.DeleteFunc(l.calls, meets)
}

// carryInto lists the unknown calls of earlier sets in the record of a set that begins with their balances.
func (l *unknownCalls) carryInto(set *record.Set) {
	for i := range l.calls {
		l.calls[i].callIndex = notInRecord
		l.calls[i].carriedIndex = i
		set.Carried = append(set.Carried, l.calls[i].original)
	}
}

// dropSettled removes the calls that are no longer open when the commands of a set begin, and updates carriedIndex for
// the others. It is needed because set.Carried may have changed since carryInto: a call that has been settled meanwhile
// has a definite outcome there, or has been taken out, and other transfers may have been added.
//
// If Carried was [A, B] and is now [B], then A is removed, and the carriedIndex of B goes from 1 to 0.
func (l *unknownCalls) dropSettled(set *record.Set) {
	for i := range l.calls {
		original := &l.calls[i].original
		l.calls[i].carriedIndex = slices.IndexFunc(set.Carried, func(carried record.Call) bool {
			isSameRequest := carried.ClientID == original.ClientID && carried.Timestamp == original.Timestamp
			return isSameRequest && !carried.Outcome.Definite()
		})
	}
	l.removeIf(func(unknown unknownCall) bool { return unknown.carriedIndex == notInRecord })
}
