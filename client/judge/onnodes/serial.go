package onnodes

import (
	"slices"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/judge/finding"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/support/lists"
	"paxbank/client/support/textfmt"
	"paxbank/internal/serial"
)

// This file checks that the bank has behaved as if it executed one request at a time. It turns the calls, which are the
// recorded requests with their answers and times, into operations for the search of package serial.
//
// For example, item 1 has 10, and a transfer of 3 from it is answered as committed at 2 s. A read that began at 1 s may
// return 10 or 7. A read that began at 3 s must return 7.

// checkSerialOrder checks strict serialisability: one serial order of the calls that respects real time explains all
// answers. Reads of weaker levels are left to checkWeakReads. The result has one finding, or none if maxSteps is 0.
func checkSerialOrder(ev *Evidence, maxSteps int) []finding.Finding {
	if maxSteps == 0 {
		return nil
	}

	ops := make([]serial.Op, 0, len(ev.Set.Calls))
	for position := range ev.Set.Calls {
		if ending, constrainsOrder := outcomeInHistory(ev, position); constrainsOrder {
			ops = append(ops, operationOf(ev, position, ending))
		}
	}
	ops = append(ops, readsOfFinalBalances(ev, ops)...)
	carried, startBalance := carriedOperations(ev.Set)

	search := serial.CheckSteps(startBalance, append(ops, carried...), maxSteps)

	f := finding.Pass(KindSerialisable).Want("one serial order").Got("%s", search.Verdict).Titled("history")
	lines := linesOfCalls(ev.Set, search.Ops)
	switch search.Verdict {
	case serial.No:
		f.Verdict = result.Fail
		f.Lines = lists.First(lines, finding.MaxListed)
		f.Explain("%s%s", search.Reason, linesInBrackets(lines))
	case serial.Unknown:
		f.MakeUnknown("%s%s", search.Reason, linesInBrackets(lines))
		if ev.Set.Order == setting.Free {
			f.Add("; `--order conflict` needs no search, " +
				"and neither does a bank whose answers or logs give the true order")
		}
	}
	return []finding.Finding{f}
}

// hasUnclearOutcomes reports whether a transfer has no outcome, or a call has failed without a reason. What these
// calls mean for the serial order depends on the oracle's prediction of what a correct bank may do.
func hasUnclearOutcomes(ev *Evidence) bool {
	for i := range ev.Set.Calls {
		if ev.Set.Calls[i].Outcome == outcome.Failed {
			return true
		}
	}
	return len(ev.UnknownTransfers) > 0
}

// noCall is the ID of an operation that stands for no call of the set.
const noCall = -1

// outcomeInHistory returns how the call at a position has ended, in the terms of the search. constrainsOrder is false
// for a call that the search leaves out, such as one that has neither changed nor observed a balance.
func outcomeInHistory(ev *Evidence, position int) (ending serial.Outcome, constrainsOrder bool) {
	call := &ev.Set.Calls[position]
	if call.Kind == record.MoveCall {
		return ending, false
	}

	switch call.Outcome {
	case outcome.Committed:
		return serial.Committed, true
	case outcome.InsufficientFunds:
		return serial.InsufficientFunds, true
	case outcome.Failed: // refused without a reason
		return serial.InsufficientFunds, onlyMoneyExplainsFailure(ev, position)
	case outcome.Value:
		return serial.Value, call.Command.Level == testset.Linearizable
	case outcome.Aborted, outcome.Unavailable, outcome.Invalid:
		return ending, false
	}

	// The call has no answer. A transfer may then have taken effect or not, and a read shows nothing.
	return serial.Indeterminate, call.Kind != record.ReadCall
}

// operationOf returns the call at a position as an operation of the search, which lasts from its Call to its Return.
func operationOf(ev *Evidence, position int, ending serial.Outcome) serial.Op {
	call := &ev.Set.Calls[position]
	op := serial.Op{ID: position, Call: call.Start, Return: outcomeLearnedAt(call), Outcome: ending}

	if ending == serial.Value {
		op.Read = true
		op.Item, op.Value = call.Command.Item, call.Value
		return op
	}

	op.From, op.To, op.Amount = call.Command.From, call.Command.To, call.Command.Amount
	op.Hint, op.Likely = claimedPlace(ev, call) // only says which order to try first
	return op
}

// outcomeLearnedAt returns when the client has learned the outcome of a call, or has given up.
func outcomeLearnedAt(call *record.Call) time.Duration {
	if call.Resolved { // the client had to ask again
		return max(call.End, call.ResolvedAt)
	}
	return call.End
}

// onlyMoneyExplainsFailure reports whether a lack of money is the only good reason for the failure of the call at a
// position. The failure then counts as insufficient_funds, although the bank has given no reason.
func onlyMoneyExplainsFailure(ev *Evidence, position int) bool {
	hasCommand := position < len(ev.Index.CommandOfCall)
	if ev.Predicted == nil || !hasCommand || ev.Index.TimedOut(&ev.Set.Calls[position]) {
		return false
	}

	command := ev.Index.CommandOfCall[position]
	predicted := ev.PredictedWithoutTimeouts
	mayBeRefusedAnyway := slices.ContainsFunc(predicted.Commands[command].Outcomes, outcome.Outcome.Refused)
	hasOtherReason := mayBeRefusedAnyway || predicted.LacksQuorum(command)
	return ev.Allows(ev.Predicted.Oracle, command) && !hasOtherReason
}

// readsOfFinalBalances returns artificial reads that happen after all operations, and return the final balances. There
// is one for each item of a transfer with an unknown outcome, because they narrow down what became of the transfer.
func readsOfFinalBalances(ev *Evidence, ops []serial.Op) (reads []serial.Op) {
	var items []int64
	end := ev.Set.Ended
	for i := range ops {
		op := &ops[i]
		end = max(end, op.Call, op.Return)
		if op.Outcome == serial.Indeterminate {
			items = append(items, op.From, op.To)
		}
	}
	slices.Sort(items)

	for _, item := range slices.Compact(items) {
		cluster, exists := ev.Index.OwnerAtEnd(item)
		if !exists {
			continue
		}

		// A balance is final only if it includes no transfer that is prepared and undecided.
		node := ev.MostAdvanced[cluster] // the up-to-date node that has applied most, or nil
		nothingPrepared := node != nil && node.Prepared == 0 && ev.prepared[cluster].allLogged
		if nothingPrepared && !balanceMayBeUndecided(ev, cluster, item) {
			reads = append(reads, serial.Op{
				ID: noCall, Read: true, Item: item, Call: end + 1, Return: end + 1,
				Outcome: serial.Value, Value: ev.Index.Balance(node, item),
			})
		}
	}
	return reads
}

// carriedOperations returns operations for the changes that undecided transfers of earlier sets may make in this set,
// at any time or never. Each moves money between an item and an artificial item of its own.
// startBalance returns the balance of a real or artificial item at the start of the set.
func carriedOperations(set *record.Set) (ops []serial.Op, startBalance func(item int64) int64) {
	artificial := map[int64]int64{}
	for i, change := range carriedChanges(set) {
		partner := artificialItem(i)
		op := serial.Op{ID: noCall, Outcome: serial.Indeterminate}
		if isDebit := change.amount < 0; isDebit {
			op.From, op.To, op.Amount = change.item, partner, -change.amount
		} else {
			op.From, op.To, op.Amount = partner, change.item, change.amount
		}

		artificial[partner] = op.Amount
		ops = append(ops, op)
	}

	return ops, func(item int64) int64 {
		if balance, isArtificial := artificial[item]; isArtificial {
			return balance
		}
		return set.StartBalance(item)
	}
}

// artificialItem returns the item -1 for 0, the item -2 for 1, and so on. No real item has a negative number.
func artificialItem(n int) int64 { return -int64(n) - 1 }

// linesOfCalls returns the lines of the test set that the calls at some positions come from. It skips noCall.
func linesOfCalls(set *record.Set, positions []int) (lines []int) {
	for _, position := range positions {
		if position >= 0 {
			lines = append(lines, set.Calls[position].Command.Line)
		}
	}
	return lines
}

// linesInBrackets returns " (line 3, 5)" for the end of a sentence, or "" if there are no lines.
func linesInBrackets(lines []int) string {
	if len(lines) == 0 {
		return ""
	}
	return " (line " + textfmt.List(lines, textfmt.MaxNamed) + ")"
}
