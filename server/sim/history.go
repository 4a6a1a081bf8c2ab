package sim

import (
	"paxbank/server/bank"
	"paxbank/server/ids"
)

// An independent check of strict serialisability. The checks in liveness.go know
// when every entry was applied, and so the only possible order. A HistoryChecker
// knows only what clients observed, and searches for an order. It would detect a
// mistake in the model of this package.

// HistoryChecker decides whether one serial order that respects real time explains
// the operations. initial returns the initial balance of an item. It must be
// deterministic, so a budget has to be counted in steps and not in time.
type HistoryChecker func(initial func(item int64) int64, ops []Operation) HistoryResult

// Operation is a transfer or a read that may have had an effect, as its client
// observed it.
type Operation struct {
	Read     bool
	Item     int64 // of a read
	Value    int64 // value that it returned
	Transfer ids.Transfer
	// Outcome is committed or insufficient_funds. It is none if the client received
	// no outcome: the transfer may have taken effect at any time after Call, or
	// never.
	Outcome      bank.Outcome
	Call, Return ids.Duration // since the start of the run
}

// HistoryResult is the result of a HistoryChecker.
type HistoryResult struct {
	// Unknown: the budget was exhausted. This is counted and is not a failure.
	Unknown bool
	// Refuted explains why no order exists, with as few operations as possible. It
	// is empty if there is one.
	Refuted string
}

// checkHistory checks the history of one epoch.
func (w *world) checkHistory(e *epoch) {
	if w.opt.CheckHistory == nil {
		return
	}
	switch j := w.opt.CheckHistory(e.model.topology.Balance, e.operations()); {
	case j.Unknown:
		w.cov.add("history", "given up")
	case j.Refuted != "":
		w.fail("strict serialisability", "by what clients saw: %s", j.Refuted)
	default:
		w.cov.add("history", "explained")
	}
}

// operations lists the operations of an epoch that may have had an effect.
func (e *epoch) operations() []Operation {
	var ops []Operation
	for _, r := range e.requests {
		op := Operation{Read: r.read, Item: r.item, Value: r.value, Transfer: r.transfer, Outcome: r.outcome,
			Call: ids.Duration(r.start - epochStart), Return: ids.Duration(r.end - epochStart)}
		switch {
		case r.malformed, r.move, r.read && (!r.done || r.outcome != bank.OutcomeCommitted):
			continue
		case !r.done, r.outcome == bank.OutcomeUnknown:
			op.Outcome = bank.OutcomeNone
		case r.outcome != bank.OutcomeCommitted && r.outcome != bank.OutcomeInsufficientFunds:
			continue // aborted or unavailable: it had no effect
		}
		ops = append(ops, op)
	}
	return ops
}
