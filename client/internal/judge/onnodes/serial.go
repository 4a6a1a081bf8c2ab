package onnodes

import (
	"slices"
	"strconv"
	"time"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
	"paxbank/internal/history"
)

// checkOrderEarly checks for a serial order before the prediction is made, so that a large set does not need
// the memory of both at once. Only failures without a reason and unknown outcomes need the prediction for that.
func (f *Evidence) checkOrderEarly() {
	unexplained := f.UnknownTransfers != nil
	for i := range f.Set.Calls {
		unexplained = unexplained || f.Set.Calls[i].Outcome == outcome.Failed
	}
	if f.historyBudget > 0 && !unexplained {
		f.serial = new(f.serialisable())
	}
}

// serialisable checks that one serial order that respects real time explains all
// answers, except those to reads of weaker levels.
func (f *Evidence) serialisable() finding.Finding {
	ops := make([]history.Op, 0, len(f.Set.Calls))
	var unknownItems []int64
	for i := range f.Set.Calls {
		c := &f.Set.Calls[i]
		if c.Kind == "move" {
			continue // changes no balance
		}
		op := history.Op{ID: i, Call: c.Start, Return: c.End, From: c.Command.From, To: c.Command.To, Amount: c.Command.Amount}
		op.Hint, op.Likely = f.hint(c)
		if c.Resolved && c.ResolvedAt > op.Return {
			op.Return = c.ResolvedAt
		}
		switch c.Outcome {
		case outcome.Committed:
			op.Outcome = history.Committed
		case outcome.InsufficientFunds:
			op.Outcome = history.InsufficientFunds
		case outcome.Value:
			if c.Command.Level != testset.Linearizable {
				continue // see levels
			}
			op.Read, op.Item, op.Outcome, op.Value = true, c.Command.Item, history.Value, c.Value
		case outcome.Failed:
			if !f.failedForMoney(i) {
				continue
			}
			op.Outcome = history.InsufficientFunds
		case outcome.Aborted, outcome.Unavailable, outcome.Invalid:
			continue
		default:
			if c.Kind == "read" {
				continue
			}
			op.Outcome = history.Indeterminate
			unknownItems = append(unknownItems, op.From, op.To)
		}
		ops = append(ops, op)
	}
	// The final balances narrow down the possible outcomes of unknown transfers.
	slices.Sort(unknownItems)
	end := max(f.Set.Ended, lastEnd(ops)) + 1
	for _, item := range slices.Compact(unknownItems) {
		c, ok := f.Index.OwnerAtEnd(item)
		if !ok || f.MostAdvanced[c] == nil || f.MostAdvanced[c].Prepared > 0 || !f.doubt[c].complete || f.awaitsAnyDecision(c, item) {
			continue
		}
		ops = append(ops, history.Op{ID: -1, Read: true, Item: item, Value: f.Index.Balance(f.MostAdvanced[c], item), Call: end, Return: end, Outcome: history.Value})
	}
	ops, start := f.carriedOps(ops)
	r := history.CheckSteps(start, ops, f.historyBudget)
	verdict := map[history.Verdict]result.Verdict{history.Yes: result.Pass, history.No: result.Fail, history.Unknown: result.Unknown}[r.Verdict]
	check := finding.New(KindSerialisable, verdict, finding.Words("one serial order"), finding.Words("%s", r.Verdict), "").Titled("history")
	if verdict != result.Pass {
		check.Add("%s%s", r.Reason, f.lines(r.Ops))
	}
	if verdict == result.Unknown && f.Set.Order == record.OrderFree {
		check.Add("; `--order conflict` needs no search, and neither does a bank whose answers or logs give the true order")
	}
	if verdict == result.Fail {
		check.Add(": invariant strict serialisability, one serial order that respects real time must explain all answers")
		check.Lines = f.callLines(r.Ops, finding.MaxListed)
	}
	return check
}

// failedForMoney reports whether a call that failed without a reason is right if the sender
// lacked the money, and only then.
func (f *Evidence) failedForMoney(call int) bool {
	if f.Predicted == nil || call >= len(f.Index.CommandOfCall) || f.Index.TimedOut(&f.Set.Calls[call]) {
		return false
	}
	i := f.Index.CommandOfCall[call]
	return f.Predicted.Allows(i) && !f.Strict.LacksQuorum(i) && !slices.ContainsFunc(f.Strict.Commands[i].Outcomes, func(o outcome.Outcome) bool {
		return o.WithoutEffect() && o != outcome.InsufficientFunds
	})
}

// carriedOps adds operations for the transfers of earlier sets that may take effect in
// this one, at any time or never. Each moves money between one of their items and an
// artificial item that no other operation uses. start returns the initial balances,
// including those of the artificial items.
func (f *Evidence) carriedOps(ops []history.Op) (all []history.Op, start func(int64) int64) {
	funds := map[int64]int64{}
	for i, x := range f.carried() {
		outside := -int64(i) - 1
		op := history.Op{ID: -1, From: outside, To: x.item, Amount: x.change, Outcome: history.Indeterminate}
		if x.change < 0 {
			op.From, op.To, op.Amount = x.item, outside, -x.change
		}
		funds[outside] = op.Amount
		ops = append(ops, op)
	}
	return ops, func(item int64) int64 {
		if held, ok := funds[item]; ok {
			return held
		}
		return f.Set.StartBalance(item)
	}
}

// lastEnd returns the time at which the last operation with a known outcome ended.
func lastEnd(ops []history.Op) (end time.Duration) {
	for i := range ops {
		end = max(end, ops[i].Return, ops[i].Call)
	}
	return end
}

// lines lists the lines of the test set that the calls come from.
func (f *Evidence) lines(calls []int) string {
	lines := f.callLines(calls, len(calls))
	return sentence.Claimed(lines != nil, " (line %s)", sentence.FirstFew(lines, sentence.MaxNamed, strconv.Itoa))
}

// callLines returns the lines of the first calls of a history. A negative number stands for no call.
func (f *Evidence) callLines(calls []int, most int) (lines []int) {
	for _, i := range calls {
		if i >= 0 && len(lines) < most {
			lines = append(lines, f.Set.Calls[i].Command.Line)
		}
	}
	return lines
}
