package judge

import (
	"slices"
	"strconv"
	"time"

	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
	"paxbank/internal/history"
)

// checkOrderEarly checks for a serial order before the prediction is made, so that a large set does not need
// the memory of both at once. Only failures without a reason and unknown outcomes need the prediction for that.
func (f *facts) checkOrderEarly() {
	unexplained := f.unknowns != nil
	for i := range f.set.Calls {
		unexplained = unexplained || f.set.Calls[i].Outcome == outcome.Failed
	}
	if f.historyBudget > 0 && !unexplained {
		f.serial = new(f.serialisable())
	}
}

// serialisable checks that one serial order that respects real time explains all
// answers, except those to reads of weaker levels.
func (f *facts) serialisable() finding {
	ops := make([]history.Op, 0, len(f.set.Calls))
	var unknownItems []int64
	for i := range f.set.Calls {
		c := &f.set.Calls[i]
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
	end := max(f.set.Ended, lastEnd(ops)) + 1
	for _, item := range slices.Compact(unknownItems) {
		c, ok := f.cluster(item)
		if !ok || f.best[c] == nil || f.best[c].Prepared > 0 || !f.doubt[c].complete || f.awaitsAnyDecision(c, item) {
			continue
		}
		ops = append(ops, history.Op{ID: -1, Read: true, Item: item, Value: f.balance(f.best[c], item), Call: end, Return: end, Outcome: history.Value})
	}
	ops, start := f.carriedOps(ops)
	r := history.CheckSteps(start, ops, f.historyBudget)
	verdict := map[history.Verdict]Verdict{history.Yes: Pass, history.No: Fail, history.Unknown: Unknown}[r.Verdict]
	check := found(kindSerialisable, verdict, words("one serial order"), words("%s", r.Verdict), "").titled("history")
	if verdict != Pass {
		check.add("%s%s", r.Reason, f.lines(r.Ops))
	}
	if verdict == Unknown && f.set.Order == record.OrderFree {
		check.add("; `--order conflict` needs no search, and neither does a bank whose answers or logs give the true order")
	}
	if verdict == Fail {
		check.add(": invariant strict serialisability, one serial order that respects real time must explain all answers")
		check.lines = f.callLines(r.Ops, maxListed)
	}
	return check
}

// failedForMoney reports whether a call that failed without a reason is right if the sender
// lacked the money, and only then.
func (f *facts) failedForMoney(call int) bool {
	if f.predicted == nil || call >= len(f.command) || f.timedOut(&f.set.Calls[call]) {
		return false
	}
	i := f.command[call]
	return f.predicted.allows(i) && !f.strict.LacksQuorum(i) && !slices.ContainsFunc(f.strict.Commands[i].Outcomes, func(o outcome.Outcome) bool {
		return o.WithoutEffect() && o != outcome.InsufficientFunds
	})
}

// carriedOps adds operations for the transfers of earlier sets that may take effect in
// this one, at any time or never. Each moves money between one of their items and an
// artificial item that no other operation uses. start returns the initial balances,
// including those of the artificial items.
func (f *facts) carriedOps(ops []history.Op) (all []history.Op, start func(int64) int64) {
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
		return f.set.StartBalance(item)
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
func (f *facts) lines(calls []int) string {
	lines := f.callLines(calls, len(calls))
	return claimed(lines != nil, " (line %s)", firstFew(lines, maxNamed, strconv.Itoa))
}

// callLines returns the lines of the first calls of a history. A negative number stands for no call.
func (f *facts) callLines(calls []int, most int) (lines []int) {
	for _, i := range calls {
		if i >= 0 && len(lines) < most {
			lines = append(lines, f.set.Calls[i].Command.Line)
		}
	}
	return lines
}
