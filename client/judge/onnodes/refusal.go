package onnodes

import (
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/judge/indexed"
	"paxbank/client/record"
)

// RefusedForLackOfMoney reports whether the log of a node says that the node has found too little money for a transfer.
// If the transfer was answered as committed, the node then had another balance than its leader.
func RefusedForLackOfMoney(node *record.Node, transfer *record.Call) bool {
	return slices.ContainsFunc(node.Log, func(entry record.LogRow) bool {
		request := indexed.Request{Client: entry.ClientID, Timestamp: entry.Timestamp}
		return entry.Effect == string(outcome.InsufficientFunds) && request == indexed.RequestOf(transfer)
	})
}
