package onnodes

import (
	"slices"
	"strconv"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
	"paxbank/internal/history"
)

// This file checks that the bank has behaved as if it executed one request at a time. It turns the calls, which are the
// recorded requests with their answers and times, into operations for the search of package history.
//
// For example, item (account) 1 has 10, and a transfer of 3 from it is answered as committed at 2 s. A read that began
// at 1 s may return 10 or 7. A read that began at 3 s must return 7.
//
// An operation lasts from its Call to its Return. An Indeterminate one is a transfer without a known outcome, which may
// have taken effect or not. The oracle predicts, from the commands of a test set alone, which results a correct bank
// may give. That is needed only for a call that has failed without giving a reason.

// checkSerialOrder checks strict serialisability: one serial order of the calls that respects real time explains all
// answers. Reads of weaker levels are left to checkWeakReads. The result has one finding, or none if maxSteps is 0.
func checkSerialOrder(ev *Evidence, maxSteps int) []finding.Finding {
	if maxSteps == 0 {
		return nil
	}

	ops := make([]history.Op, 0, len(ev.Set.Calls))
	for position := range ev.Set.Calls {
		if op, constrainsOrder := operationOf(ev, position); constrainsOrder {
			ops = append(ops, op)
		}
	}
	ops = append(ops, readsOfFinalBalances(ev, ops)...)
	carried, startBalance := carriedOperations(ev.Set)

	search := history.CheckSteps(startBalance, append(ops, carried...), maxSteps)

	f := finding.Pass(KindSerialisable).Want("one serial order").Got("%s", search.Verdict).Titled("history")
	lines := linesOfCalls(ev.Set, search.Ops)
	switch search.Verdict {
	case history.No:
		f.Verdict = result.Fail
		f.Lines = lists.First(lines, finding.MaxListed)
		f.Explain("%s%s: invariant strict serialisability, "+
			"one serial order that respects real time must explain all answers",
			search.Reason, linesInBrackets(lines))
	case history.Unknown:
		f.MakeUnknown("%s%s", search.Reason, linesInBrackets(lines))
		if ev.Set.Order == record.OrderFree {
			f.Add("; `--order conflict` needs no search, " +
				"and neither does a bank whose answers or logs give the true order")
		}
	}
	return []finding.Finding{f}
}

// hasUnclearOutcomes reports whether a transfer has no outcome, or a call has failed without a reason. What these
// calls mean for the serial order depends on the prediction.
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

// operationOf returns the call at a position as an operation of a history. constrainsOrder is false for a call that
// has neither changed nor observed a balance.
func operationOf(ev *Evidence, position int) (op history.Op, constrainsOrder bool) {
	call := &ev.Set.Calls[position]
	command := &call.Command
	if call.Kind == "move" {
		return op, false
	}

	op = history.Op{ID: position, From: command.From, To: command.To, Amount: command.Amount}
	op.Call = call.Start
	op.Return = call.End
	op.Hint, op.Likely = claimedPlace(ev, call) // only says which order to try first
	if call.Resolved {                          // the client learned the outcome only by asking again
		op.Return = max(call.End, call.ResolvedAt)
	}

	switch call.Outcome {
	case outcome.Committed:
		op.Outcome = history.Committed
		return op, true
	case outcome.InsufficientFunds:
		op.Outcome = history.InsufficientFunds
		return op, true
	case outcome.Failed: // refused without a reason
		op.Outcome = history.InsufficientFunds
		return op, onlyMoneyExplainsFailure(ev, position)
	case outcome.Value:
		op.Outcome = history.Value
		op.Read = true
		op.Item = command.Item
		op.Value = call.Value
		return op, command.Level == testset.Linearizable
	case outcome.Aborted, outcome.Unavailable, outcome.Invalid:
		return op, false
	}

	op.Outcome = history.Indeterminate
	return op, call.Kind != "read"
}

// onlyMoneyExplainsFailure reports whether the call at a position, which has failed without a reason, is right if its
// sender lacked the money, and in no other case.
func onlyMoneyExplainsFailure(ev *Evidence, position int) bool {
	hasCommand := position < len(ev.Index.CommandOfCall)
	if ev.Predicted == nil || !hasCommand || ev.Index.TimedOut(&ev.Set.Calls[position]) {
		return false
	}

	command := ev.Index.CommandOfCall[position]
	hasOtherReason := slices.ContainsFunc(ev.PredictedWithoutTimeouts.Commands[command].Outcomes, outcome.Outcome.Refused)
	return ev.Allows(ev.Predicted.Oracle, command) && !ev.PredictedWithoutTimeouts.LacksQuorum(command) && !hasOtherReason
}

// readsOfFinalBalances returns artificial reads that happen after all operations, and return the final balances. There
// is one for each item of a transfer with an unknown outcome, because they narrow down what became of the transfer.
func readsOfFinalBalances(ev *Evidence, ops []history.Op) (reads []history.Op) {
	var items []int64
	end := ev.Set.Ended
	for i := range ops {
		op := &ops[i]
		end = max(end, op.Call, op.Return)
		if op.Outcome == history.Indeterminate {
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
			reads = append(reads, history.Op{
				ID: noCall, Read: true, Item: item, Call: end + 1, Return: end + 1,
				Outcome: history.Value, Value: ev.Index.Balance(node, item),
			})
		}
	}
	return reads
}

// carriedOperations returns operations for the changes that undecided transfers of earlier sets may make in this set,
// at any time or never. Each moves money between an item and an artificial item of its own, which has a negative
// number. startBalance returns the balance of a real or artificial item at the start of the set.
func carriedOperations(set *record.Set) (ops []history.Op, startBalance func(item int64) int64) {
	artificial := map[int64]int64{}
	for i, change := range carriedChanges(set) {
		partner := -int64(i) - 1
		op := history.Op{From: partner, To: change.item, Amount: change.amount}
		if change.amount < 0 {
			op = history.Op{From: change.item, To: partner, Amount: -change.amount}
		}
		op.ID = noCall
		op.Outcome = history.Indeterminate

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
	return " (line " + sentence.FirstFew(lines, sentence.MaxNamed, strconv.Itoa) + ")"
}
