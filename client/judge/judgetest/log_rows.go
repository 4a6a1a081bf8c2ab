package judgetest

import (
	"paxbank/client/record"
)

// Row returns a row of a log for the request of client 1 with this timestamp.
func Row(index, seq uint64, phase, role, effect string, timestamp uint64, from, to, amount int64) record.LogRow {
	return record.LogRow{Index: index, Seq: seq, Phase: phase, Role: role, Kind: "transfer", Status: "E", Effect: effect,
		ClientID: 1, Timestamp: timestamp, From: from, To: to, Amount: amount}
}
