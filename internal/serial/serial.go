// Package serial decides whether a history of a bank is strictly serialisable: whether
// all transfers and reads have one serial order that respects real time (an operation
// that ended before another began precedes it) and in which every outcome is correct.
// Since operations are short and name their items, this is linearisability of the whole
// bank (Herlihy and Wing, 1990).
//
// The problem is NP-hard, but linear once the order of the writes of each item is known. So the
// order that the bank claims is tried first (hint.go). If that explains the history, nothing is
// searched. Otherwise the history is reduced:
//
//   - Operations without effect (aborted, unavailable) constrain nothing.
//   - An item that is never read, never had insufficient funds and cannot be overdrawn by
//     all its debits together constrains nothing either.
//   - Operations that share no constraining item are independent (linearisability is
//     local), so each group of connected items is checked separately.
//   - At a moment when no operation is in progress the balances are known, so the
//     operations before and after it are checked separately. Each piece is split again in
//     the same ways until it cannot be split further.
//   - Each piece is tried with a likely order first. Only a piece that this does not
//     explain is given to porcupine's search, with a bound on time and memory.
//
// If no order exists, the result names as few operations as possible (shrink.go): those
// that no serial order explains, whatever the outcome of the others.
//
// The package is pure: it has no clock and does no I/O.
//
// # Files
//
//	serial.go   the interface
//	hint.go     verifying the order that the bank claims
//	pieces.go   splitting a history into independent pieces
//	greedy.go   likely orders
//	search.go   the search with porcupine
//	shrink.go   making a refutation small
package serial

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"
)

// Outcome is the outcome of an operation, as far as it constrains the order.
type Outcome int

// The outcomes.
const (
	// Committed: the transfer happened between Call and Return.
	Committed Outcome = iota + 1
	// InsufficientFunds: the sender's balance was too low at some moment between Call
	// and Return; nothing changed.
	InsufficientFunds
	// NoEffect: aborted, unavailable or invalid; the operation neither changed nor
	// observed anything.
	NoEffect
	// Indeterminate: may take effect at any time after Call, or never.
	Indeterminate
	// Value: the read returned Op.Value.
	Value
)

// Op is one operation of a client.
type Op struct {
	ID int // identifies the operation in Result.Ops
	// Read of Item, or a transfer of Amount from From to To.
	Read bool
	// Likely: an Indeterminate transfer seems to have taken effect. Like Hint, it only says what to try first.
	Likely           bool
	Item             int64
	From, To, Amount int64
	// Call and Return are times of one clock. Return is ignored if the outcome is Indeterminate.
	Call, Return time.Duration
	Outcome      Outcome
	Value        int64
	Hint         Hint
}

// Verdict is the result of a check.
type Verdict int

// The verdicts.
const (
	Yes     Verdict = iota + 1 // a serial order exists
	No                         // none exists
	Unknown                    // the budget was spent before either was proven
)

func (v Verdict) String() string {
	return [...]string{"", "yes", "no", "unknown"}[v]
}

// Result is the result of Check. For No and Unknown, Reason gives the reason in one
// line and Ops the IDs of the operations concerned.
type Result struct {
	Verdict Verdict
	Reason  string
	Ops     []int
}

// CheckSteps is Check with a budget in steps of the searches instead of time, so
// that the same history has the same verdict on every machine.
func CheckSteps(initial func(item int64) int64, ops []Op, steps int) Result {
	return Check(initial, ops, Limit{Steps: steps})
}

// Check decides whether ops are strictly serialisable from the initial balances. budget
// bounds all searches together; most histories need none. Known final balances
// can be added as reads that are called after all other operations.
func Check(initial func(item int64) int64, ops []Op, budget Limit) Result {
	for i := range ops {
		if op := &ops[i]; op.Outcome != NoEffect {
			if err := op.validate(); err != nil {
				return Result{Unknown, err.Error(), []int{op.ID}}
			}
		}
	}
	unexplained := replayHints(initial, ops)
	if unexplained == nil {
		return Result{Verdict: Yes}
	}
	result := reduceAndSearch(initial, ops, budget)
	if result.Verdict != Unknown {
		return result
	}
	if alone := checkItems(unexplained.observed(), initial, ops, budget); alone.Verdict == No {
		return alone
	}
	if slices.ContainsFunc(ops, func(op Op) bool { return op.Hint != Hint{} }) {
		result.Reason = fmt.Sprintf("the order that the bank reports does not explain %s, and %s", unexplained, result.Reason)
		result.Ops = []int{unexplained.ID}
	}
	return result
}

// itemShare divides the budget for the search in the operations of one item.
const itemShare = 10

// reduceAndSearch decides a valid history without its hints.
func reduceAndSearch(initial func(item int64) int64, ops []Op, budget Limit) Result {
	effective := slices.DeleteFunc(slices.Clone(ops), func(op Op) bool { return op.Outcome == NoEffect })
	var hard []*piece
	if bad := split(initial, effective, &hard); bad != nil {
		return *bad
	}
	return search(hard, budget)
}

// checkItems looks for an item whose operations have no order even alone. These are few enough to be searched. The
// likeliest is the suspect, at which the bank's own order fails.
func checkItems(suspect int64, initial func(item int64) int64, ops []Op, budget Limit) Result {
	byItem := map[int64][]Op{}
	for _, op := range ops {
		byItem[op.observed()] = append(byItem[op.observed()], op)
		if !op.Read && op.Outcome != InsufficientFunds {
			byItem[op.To] = append(byItem[op.To], op)
		}
	}
	result := checkItem(suspect, initial, byItem[suspect], budget.share(itemShare))
	for _, item := range slices.Sorted(maps.Keys(byItem)) {
		if result.Verdict != No && item != suspect {
			result = checkItem(item, initial, byItem[item], budget.share(max(itemShare, len(byItem))))
		}
	}
	return result
}

// checkItem checks the operations of one item, as if all other items had enough money and were never
// read. That only allows more orders, so No holds for the whole history.
func checkItem(item int64, initial func(item int64) int64, own []Op, budget Limit) Result {
	alone := func(other int64) int64 {
		if other == item {
			return initial(item)
		}
		return math.MaxInt64
	}
	return reduceAndSearch(alone, own, budget)
}

func (op *Op) validate() error {
	switch {
	case op.Outcome < Committed || op.Outcome > Value,
		op.Read && op.Outcome != Value && op.Outcome != Indeterminate,
		!op.Read && op.Outcome == Value:
		return fmt.Errorf("%s has an outcome that does not belong to it", op)
	case op.Outcome != Indeterminate && op.Return < op.Call:
		return fmt.Errorf("%s ended before it began", op)
	case !op.Read && (op.Amount <= 0 || op.From == op.To):
		return fmt.Errorf("%s is not a transfer that a bank accepts", op)
	}
	return nil
}

func (op *Op) String() string {
	if op.Read {
		if op.Outcome == Value {
			return fmt.Sprintf("(%d) = %d", op.Item, op.Value)
		}
		return fmt.Sprintf("(%d)", op.Item)
	}
	word := map[Outcome]string{Committed: "committed", InsufficientFunds: "insufficient_funds", NoEffect: "no effect", Indeterminate: "unknown"}[op.Outcome]
	return fmt.Sprintf("(%d, %d, %d) %s", op.From, op.To, op.Amount, word)
}

// describe lists the first few operations.
func describe(ops []Op) string {
	const most = 6
	var parts []string
	for i := range ops {
		if i == most {
			parts = append(parts, fmt.Sprintf("and %d more", len(ops)-most))
			break
		}
		parts = append(parts, ops[i].String())
	}
	return strings.Join(parts, "; ")
}

func ids(ops []Op) []int {
	out := make([]int, len(ops))
	for i := range ops {
		out[i] = ops[i].ID
	}
	return out
}
