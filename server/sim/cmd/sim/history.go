package main

import (
	"time"

	"paxbank/internal/serial"
	"paxbank/server/bank"
	"paxbank/server/sim"
)

// historySteps bounds the search for a serial order.
const historySteps = 20_000

// serialisable checks a history with package serial, within a budget of steps.
func serialisable(initial func(item int64) int64, ops []sim.Operation) sim.HistoryResult {
	outcomes := map[bank.Outcome]serial.Outcome{bank.OutcomeNone: serial.Indeterminate,
		bank.OutcomeCommitted: serial.Committed, bank.OutcomeInsufficientFunds: serial.InsufficientFunds}
	list := make([]serial.Op, len(ops))
	for i, o := range ops {
		list[i] = serial.Op{ID: i, Read: o.Read, Item: o.Item, Value: o.Value,
			From: o.Transfer.From, To: o.Transfer.To, Amount: o.Transfer.Amount,
			Call: time.Duration(o.Call), Return: time.Duration(o.Return), Outcome: outcomes[o.Outcome]}
		if o.Read {
			list[i].Outcome = serial.Value
		}
	}
	switch r := serial.CheckSteps(initial, list, historySteps); r.Verdict {
	case serial.Yes:
		return sim.HistoryResult{}
	case serial.No:
		return sim.HistoryResult{Refuted: r.Reason}
	}
	return sim.HistoryResult{Unknown: true}
}
