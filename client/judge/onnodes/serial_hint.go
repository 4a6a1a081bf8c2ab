package onnodes

import (
	"cmp"

	"paxbank/client/input/outcome"
	"paxbank/client/input/owners"
	"paxbank/client/judge/indexed"
	"paxbank/client/record"
	"paxbank/internal/serial"
)

// The search for a serial order, which is one sequence of all requests that explains all answers, is fast if it knows
// which order to try first. This file takes that order from what the bank claims. For example, if the log has the
// transfer (2, 3, 1) at index 4 and (1, 2, 5) at index 5, the search tries them in that order.
//
// Package serial verifies the claims, so a false one costs only time.

// claimedPlace returns the log indexes at which the bank says that it has executed a transfer, in the sender's and in
// the receiver's cluster. An index is 0 if it is not known. seemsCommitted is true for a transfer without an answer
// that the final balances include.
func claimedPlace(ev *Evidence, call *record.Call) (place serial.Hint, seemsCommitted bool) {
	mayHaveCommitted := call.Outcome == outcome.Committed || !call.Outcome.Definite()
	if call.Kind == record.ReadCall || !mayHaveCommitted {
		return serial.Hint{}, false
	}

	// A log names the very entry, but a checkpoint may have cut it off. An answer names only an index that includes the
	// transfer, and after a resend that may be a much later one. So prefer the log.
	logged := ev.logIndexes()[indexed.RequestOf(call)]
	place = serial.Hint{From: cmp.Or(logged.From, call.Index), To: cmp.Or(logged.To, call.PeerIndex)}
	if call.Kind == record.IntraCall { // within one cluster, a single entry has both sides
		place.To = place.From
	}

	// An item that has moved is in two logs, and their indexes cannot be compared.
	if movedDuringSet(ev, call.Command.From) {
		place.From = 0
	}
	if movedDuringSet(ev, call.Command.To) {
		place.To = 0
	}
	return place, ev.InferredOutcomes[call] == outcome.Committed
}

// movedDuringSet reports whether a command of this set has moved an item to another cluster, or may have.
func movedDuringSet(ev *Evidence, item int64) bool {
	lastMove, _ := ev.Index.Owners.Last(item)
	return lastMove > owners.Before // lastMove is the position of a command, unless the move was before the set
}

// findLogIndexes returns, by transfer, the log indexes at which its debit and its credit were applied. Of each cluster,
// it reads the log of the up-to-date node that has applied most. Of several attempts at a transfer, the last one
// counts.
func findLogIndexes(ev *Evidence) map[indexed.Request]serial.Hint {
	places := map[indexed.Request]serial.Hint{}
	for cluster, node := range ev.MostAdvanced {
		if node == nil {
			continue
		}
		isOwn := func(item int64) bool {
			owner, exists := ev.Index.OwnerAtEnd(item)
			return exists && owner == cluster
		}

		for i := range node.Log {
			entry := &node.Log[i]
			namesRequest := entry.ClientID != 0 // without that, the entry cannot be matched with a call
			if !appliesAmount(node, entry) || !namesRequest {
				continue
			}

			place := places[requestOfEntry(entry)]
			if isOwn(entry.From) {
				place.From = entry.Index
			}
			if isOwn(entry.To) {
				place.To = entry.Index
			}
			places[requestOfEntry(entry)] = place
		}
	}
	return places
}
