package serial

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"
	"pgregory.net/rapid"

	"paxbank/internal/testenv"
	"paxbank/internal/testenv/seeded"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func ten(int64) int64 { return 10 }

// transfer and read return operations for tables; times are in milliseconds.
func transfer(from, to, amount int64, call, ret int, o Outcome) Op {
	return Op{From: from, To: to, Amount: amount, Call: ms(call), Return: ms(ret), Outcome: o}
}

func read(item, value int64, call, ret int) Op {
	return Op{Read: true, Item: item, Value: value, Call: ms(call), Return: ms(ret), Outcome: Value}
}

func ms(n int) time.Duration { return time.Duration(n) * time.Millisecond }

func TestCheck(t *testing.T) {
	for _, tc := range []struct {
		name   string
		ops    []Op
		want   Verdict
		reason string
	}{
		{"nothing", nil, Yes, ""},
		{"read after transfer", []Op{transfer(1, 2, 3, 0, 1, Committed), read(1, 7, 2, 3), read(2, 13, 2, 3)}, Yes, ""},
		{"stale read", []Op{transfer(1, 2, 3, 0, 1, Committed), read(1, 10, 2, 3)}, No, "(1) = 10, but item 1 had 7"},
		{"read during transfer sees either", []Op{transfer(1, 2, 3, 0, 9, Committed), read(1, 10, 1, 2), read(1, 7, 3, 4)}, Yes, ""},
		{"read goes back in time", []Op{transfer(1, 2, 3, 0, 9, Committed), read(1, 7, 1, 2), read(1, 10, 3, 4)}, No, "no serial order"},
		{"half a transfer", []Op{transfer(1, 2, 3, 0, 9, Committed), read(1, 7, 1, 2), read(2, 10, 3, 4)}, No, "no serial order"},
		{"overdraft", []Op{transfer(1, 2, 8, 0, 1, Committed), transfer(1, 2, 8, 2, 3, Committed)}, No, "item 1 had 2"},
		{"overdraft, concurrent", []Op{transfer(1, 2, 8, 0, 5, Committed), transfer(1, 2, 8, 0, 5, Committed)}, No, "leaves it with -6"},
		{"funds arrive in time", []Op{transfer(1, 2, 8, 0, 9, Committed), transfer(2, 1, 15, 0, 9, Committed), transfer(1, 3, 17, 0, 9, Committed)}, Yes, ""},
		{"insufficient", []Op{transfer(1, 2, 11, 0, 1, InsufficientFunds)}, Yes, ""},
		{"insufficient without reason", []Op{transfer(1, 2, 10, 0, 1, InsufficientFunds)}, No, "insufficient_funds, but item 1 had 10"},
		{"insufficient before the other's credit", []Op{transfer(2, 1, 5, 0, 9, Committed), transfer(1, 3, 12, 0, 9, InsufficientFunds)}, Yes, ""},
		{"aborted has no effect", []Op{transfer(1, 2, 3, 0, 1, NoEffect), read(1, 10, 2, 3)}, Yes, ""},
		{"unknown happened", []Op{transfer(1, 2, 3, 0, 1, Indeterminate), read(1, 7, 2, 3)}, Yes, ""},
		{"unknown happened late", []Op{transfer(1, 2, 3, 0, 1, Indeterminate), read(1, 10, 2, 3), read(1, 7, 4, 5)}, Yes, ""},
		{"unknown never happened", []Op{transfer(1, 2, 3, 0, 1, Indeterminate), read(1, 10, 2, 3), read(2, 10, 4, 5)}, Yes, ""},
		{"unknown undone", []Op{transfer(1, 2, 3, 0, 1, Indeterminate), read(1, 7, 2, 3), read(1, 10, 4, 5)}, No, "no serial order"},
		{"unknown on one side only", []Op{transfer(1, 2, 3, 0, 1, Indeterminate), read(1, 7, 2, 3), read(2, 10, 4, 5)}, No, "no serial order"},
		{"unknown has no effect before its call", []Op{read(1, 7, 0, 1), transfer(1, 2, 3, 2, 3, Indeterminate)}, No, "(1) = 7"},
		{"write skew is visible", []Op{read(1, 10, 0, 5), read(2, 10, 0, 5), transfer(1, 3, 10, 0, 5, Committed), transfer(2, 3, 10, 0, 5, Committed)}, Yes, ""},
		{"malformed", []Op{{Read: true, Item: 1, Outcome: Committed}}, Unknown, "outcome that does not belong"},
		{"backwards", []Op{transfer(1, 2, 3, 5, 1, Committed)}, Unknown, "ended before it began"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			for i := range tc.ops {
				tc.ops[i].ID = i
			}
			got := Check(ten, tc.ops, Limit{Time: time.Second})
			if got.Verdict != tc.want || !strings.Contains(got.Reason, tc.reason) {
				t.Errorf("got %v %q, want %v with %q", got.Verdict, got.Reason, tc.want, tc.reason)
			}
			if got.Verdict == No && len(got.Ops) == 0 {
				t.Error("the result names no operation")
			}
		})
	}
}

// bruteForce tries every order of every subset of the indeterminate ones.
func bruteForce(initial func(int64) int64, ops []Op) bool {
	var rec func(left []Op, balance map[int64]int64) bool
	at := func(b map[int64]int64, item int64) int64 {
		if v, ok := b[item]; ok {
			return v
		}
		return initial(item)
	}
	rec = func(left []Op, balance map[int64]int64) bool {
		if len(left) == 0 {
			return true
		}
		for i, op := range left {
			first := true
			for j, other := range left {
				if i != j && other.Outcome != Indeterminate && other.Return < op.Call {
					first = false
				}
			}
			if !first {
				continue
			}
			rest := append(append([]Op{}, left[:i]...), left[i+1:]...)
			apply := func() map[int64]int64 {
				next := map[int64]int64{}
				maps.Copy(next, balance)
				next[op.From] = at(balance, op.From) - op.Amount
				next[op.To] = at(balance, op.To) + op.Amount
				return next
			}
			enough := !op.Read && at(balance, op.From) >= op.Amount
			switch {
			case op.Outcome == NoEffect,
				op.Read && op.Outcome == Value && at(balance, op.Item) == op.Value,
				op.Outcome == InsufficientFunds && !enough:
				if rec(rest, balance) {
					return true
				}
			case op.Outcome == Committed && enough:
				if rec(rest, apply()) {
					return true
				}
			case op.Outcome == Indeterminate:
				if rec(rest, balance) || enough && rec(rest, apply()) {
					return true
				}
			}
		}
		return false
	}
	return rec(ops, map[int64]int64{})
}

func TestCheckAgreesWithBruteForce(t *testing.T) {
	count := map[Verdict]int{}
	for range 30 { // rapid runs at most a hundred cases at a time
		againstBruteForce(t, count)
	}
	if min(count[Yes], count[No]) < testenv.Cases(t, 100) {
		t.Errorf("too few cases of one kind: %v", count)
	}
}

func againstBruteForce(t *testing.T, count map[Verdict]int) {
	seeded.Check(t, func(t *rapid.T) {
		n := rapid.IntRange(1, 6).Draw(t, "n")
		items := rapid.Int64Range(2, 4).Draw(t, "items")
		width := rapid.IntRange(0, 6).Draw(t, "width")
		ops := make([]Op, n)
		for i := range ops {
			op := &ops[i]
			op.ID = i
			op.Call = time.Duration(rapid.IntRange(0, 8).Draw(t, "call"))
			op.Return = op.Call + time.Duration(rapid.IntRange(0, width).Draw(t, "len"))
			if rapid.IntRange(0, 2).Draw(t, "read") == 0 {
				op.Read, op.Outcome = true, Value
				op.Item = rapid.Int64Range(1, items).Draw(t, "item")
				op.Value = rapid.Int64Range(0, 5).Draw(t, "value")
				continue
			}
			op.From = rapid.Int64Range(1, items).Draw(t, "from")
			op.To = op.From%items + 1
			op.Amount = rapid.Int64Range(1, 3).Draw(t, "amount")
			op.Outcome = rapid.SampledFrom([]Outcome{Committed, Committed, InsufficientFunds, NoEffect, Indeterminate}).Draw(t, "outcome")
		}
		two := func(int64) int64 { return 2 }
		want := No
		if bruteForce(two, ops) {
			want = Yes
		}
		count[want]++
		if got := Check(two, ops, Limit{Time: time.Minute}); got.Verdict != want {
			t.Fatalf("got %v (%s), brute force reports %v for\n%s", got.Verdict, got.Reason, want, listing(ops))
		}
	})
}

func listing(ops []Op) string {
	var b strings.Builder
	for i := range ops {
		fmt.Fprintf(&b, "[%d,%d] %s\n", ops[i].Call, ops[i].Return, ops[i].String())
	}
	return b.String()
}

// simulated returns a history that is correct by construction: n operations on the
// given items, each taking effect up to width operations after its call and up to width
// before its end. If width is at least n, all are called at once and answers are up to
// 500 operations late.
func simulated(n int, items, amount int64, width int, reads, unknowns int, rng *rand.Rand) ([]Op, map[int64]int64) {
	balance := map[int64]int64{}
	for i := int64(1); i <= items; i++ {
		balance[i] = 10
	}
	ops := make([]Op, n)
	for i := range ops {
		op := &ops[i]
		op.ID = i
		middle := time.Duration(i) * 1000
		op.Call = middle - time.Duration(rng.IntN(width)*1000+rng.IntN(400))
		op.Return = middle + time.Duration(rng.IntN(width)*1000+rng.IntN(400))
		if width >= n {
			op.Call, op.Return = 0, middle+time.Duration(rng.IntN(500)*1000)
		}
		if reads > 0 && rng.IntN(reads) == 0 {
			op.Read, op.Outcome = true, Value
			op.Item = rng.Int64N(items) + 1
			op.Value = balance[op.Item]
			continue
		}
		op.From = rng.Int64N(items) + 1
		op.To = (op.From+rng.Int64N(items-1))%items + 1
		op.Amount = rng.Int64N(amount) + 1
		op.Outcome = InsufficientFunds
		if balance[op.From] >= op.Amount {
			balance[op.From] -= op.Amount
			balance[op.To] += op.Amount
			op.Outcome = Committed
		}
		if unknowns > 0 && rng.IntN(unknowns) == 0 {
			op.Outcome = Indeterminate
		}
	}
	return ops, balance
}

// TestLargeHistories: the history of a test set of 30,000 transfers is decided in about
// two seconds.
func TestLargeHistories(t *testing.T) {
	for _, tc := range []struct {
		name            string
		n               int
		items, amount   int64
		width           int
		reads, unknowns int
	}{
		{"300 independent", 300, 600, 1, 300, 0, 0},
		{"30000 on many items", 30_000, 3000, 3, 200, 0, 0},
		{"30000 on many items with reads", 30_000, 3000, 3, 20, 5, 0},
		{"30000 serial on few items", 30_000, 4, 8, 1, 4, 0},
		{"30000 few at a time on few items", 30_000, 4, 8, 3, 4, 0},
		{"30000 at once on many items", 30_000, 3000, 3, 30_000, 0, 0},
		{"30000 at once on few items", 30_000, 30, 3, 30_000, 0, 0},
		{"3000 serial with an unknown", 3000, 50, 3, 1, 4, 1500},
	} {
		t.Run(tc.name, func(t *testing.T) {
			ops, _ := simulated(tc.n, tc.items, tc.amount, tc.width, tc.reads, tc.unknowns, rand.New(rand.NewPCG(1, 2)))
			if got := CheckSteps(ten, ops, 100*tc.n); got.Verdict != Yes {
				t.Errorf("got %v: %s", got.Verdict, got.Reason)
			}
		})
	}
}

// TestLargeHistoryWithALostUpdate: one committed transfer that was lost is found among
// 30,000.
func TestLargeHistoryWithALostUpdate(t *testing.T) {
	ops, balance := simulated(30_000, 3000, 3, 20, 5, 0, rand.New(rand.NewPCG(3, 4)))
	end := ops[len(ops)-1].Return + time.Second
	for item, b := range balance {
		if item == 77 {
			b++
		}
		ops = append(ops, Op{ID: len(ops), Read: true, Item: item, Value: b, Call: end, Return: end, Outcome: Value})
	}
	got := Check(ten, ops, Limit{Time: time.Minute})
	if got.Verdict != No || !strings.Contains(got.Reason, "77") {
		t.Errorf("got %v %q, want no with item 77", got.Verdict, got.Reason)
	}
}

// TestBudget: a history that cannot be decided within the budget is unknown.
func TestBudget(t *testing.T) {
	rng := rand.New(rand.NewPCG(5, 6))
	ops, _ := simulated(400, 6, 9, 400, 3, 0, rng)
	for i := range ops { // all at once, and one value that no read can return
		ops[i].Call, ops[i].Return = 0, 1000
		if ops[i].Read {
			ops[i].Value = 7
		}
	}
	ops = append(ops, Op{ID: len(ops), Read: true, Item: 1, Value: 61, Return: 1000, Outcome: Value})
	got := Check(ten, ops, Limit{Time: 200 * time.Millisecond})
	if got.Verdict == Yes {
		t.Errorf("got yes for a history in which a balance exceeds all the money")
	}
	if got.Verdict == Unknown && !strings.Contains(got.Reason, "given up") {
		t.Errorf("unknown with an unexpected reason: %q", got.Reason)
	}
}
