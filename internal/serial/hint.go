package serial

import (
	"cmp"
	"math"
	"slices"
	"time"
)

// Once the order of the writes of each item is known, the rest of a serial order follows without a search
// (compare Kingsbury and Alvaro, "Elle", 2020). The hints of the operations propose that order, and a replay
// verifies it: it executes every operation at a moment between its call and its return, with its outcome. So
// a false hint can make the replay fail, but never makes an impossible history pass.
//
// The replay executes a transfer as late as it can: when it returns, or when an operation that returns needs
// it. Every serial order with these orders of writes has executed at least the same transfers by then. So if
// there is such an order, the replay finds one.

// Hint is what a bank says about the place of a transfer. Check does not trust it.
type Hint struct {
	// From and To order the transfer among those of its sender and of its receiver, as indexes of
	// a log do. 0 is not known: the transfer then follows those that returned before it.
	From, To uint64
}

// ledger is one item during a replay.
type ledger struct {
	writes []int32 // positions in ops, in the proposed order
	// states[k] is the item after k of these writes. The last one is the present.
	states []itemState
}

// itemState is a balance, and the moment at which the replay reached it.
type itemState struct {
	balance int64
	since   time.Duration
}

func (l *ledger) balance() int64 { return l.states[len(l.states)-1].balance }

// next returns the first write that is not executed, or -1.
func (l *ledger) next() int32 {
	if executed := len(l.states) - 1; executed < len(l.writes) {
		return l.writes[executed]
	}
	return -1
}

// progress is how far a replay has come with one transfer.
type progress uint8

const (
	pending progress = iota
	needed           // it waits for the writes before it
	executed
)

type replay struct {
	ops      []Op
	initial  func(item int64) int64
	ledgers  map[int64]*ledger
	progress []progress
	stack    []int32
}

// replayHints returns nil if the hinted order of the writes explains all operations. Otherwise it returns the
// operation at which that order fails.
func replayHints(initial func(int64) int64, ops []Op) (unexplained *Op) {
	r := &replay{ops: ops, initial: initial, ledgers: map[int64]*ledger{}, progress: make([]progress, len(ops))}
	byEnd := orderOfEnds(ops)
	r.proposeOrders(byEnd)
	for _, i := range byEnd {
		switch op := &ops[i]; op.Outcome {
		case Committed:
			unexplained = r.execute(i, op.Return)
		case Value, InsufficientFunds:
			unexplained = r.observe(op)
		}
		if unexplained != nil {
			return unexplained
		}
	}
	return nil
}

// orderOfEnds returns the positions of ops by the time at which they ended.
func orderOfEnds(ops []Op) []int32 {
	order := make([]int32, len(ops))
	ends := make([]time.Duration, len(ops)) // these fit into the processor's cache, and the operations may not
	for i := range order {
		order[i], ends[i] = int32(i), ops[i].end()
	}
	slices.SortFunc(order, func(a, b int32) int {
		return cmp.Or(cmp.Compare(ends[a], ends[b]), cmp.Compare(a, b))
	})
	return order
}

func (r *replay) ledger(item int64) *ledger {
	l := r.ledgers[item]
	if l == nil {
		l = &ledger{states: []itemState{{r.initial(item), math.MinInt64}}}
		r.ledgers[item] = l
	}
	return l
}

// proposeOrders sorts the writes of every item by their hints.
func (r *replay) proposeOrders(byEnd []int32) {
	for _, i := range byEnd {
		op := &r.ops[i]
		likely := op.Outcome == Indeterminate && op.Likely && !op.Read
		if op.Outcome == Committed || likely {
			from, to := r.ledger(op.From), r.ledger(op.To)
			from.writes = append(from.writes, i)
			to.writes = append(to.writes, i)
		}
	}
	type placed struct {
		place uint64
		op    int32
	}
	var writes []placed
	for item, l := range r.ledgers {
		writes = writes[:0]
		highest := uint64(0)
		for _, i := range l.writes {
			place := cmp.Or(r.ops[i].place(item), highest)
			highest = max(highest, place)
			writes = append(writes, placed{place, i})
		}
		slices.SortStableFunc(writes, func(a, b placed) int { return cmp.Compare(a.place, b.place) })
		for k, w := range writes {
			l.writes[k] = w.op
		}
		l.states = slices.Grow(l.states, len(l.writes))
	}
}

// place returns the hint of a transfer for one of its items.
func (op *Op) place(item int64) uint64 {
	if item == op.From {
		return op.Hint.From
	}
	return op.Hint.To
}

// execute executes a transfer now, after all writes that precede it on its items. It returns a transfer
// that cannot be executed, or nil.
func (r *replay) execute(transfer int32, now time.Duration) *Op {
	if r.progress[transfer] == executed {
		return nil
	}
	r.stack = append(r.stack[:0], transfer)
	for len(r.stack) > 0 {
		top := r.stack[len(r.stack)-1]
		op := &r.ops[top]
		r.progress[top] = needed
		from, to := r.ledgers[op.From], r.ledgers[op.To]
		earlier := from.next()
		if earlier == top {
			earlier = to.next()
		}
		if earlier != top {
			if r.progress[earlier] == needed { // the orders of the items contradict each other
				return op
			}
			r.stack = append(r.stack, earlier)
			continue
		}
		if op.Call > now || from.balance() < op.Amount {
			return op
		}
		from.states = append(from.states, itemState{from.balance() - op.Amount, now})
		to.states = append(to.states, itemState{to.balance() + op.Amount, now})
		r.progress[top] = executed
		r.stack = r.stack[:len(r.stack)-1]
	}
	return nil
}

// observe places a read or a refusal that returns now. It takes a balance that its item has had since its
// call, or else the first later one that explains it. It returns op if there is none, or nil.
func (r *replay) observe(op *Op) *Op {
	l := r.ledger(op.observed())
	for _, s := range slices.Backward(l.states) {
		if op.explainedBy(s.balance) {
			return nil
		}
		if s.since < op.Call {
			break
		}
	}
	for l.next() >= 0 && r.execute(l.next(), op.Return) == nil {
		if op.explainedBy(l.balance()) {
			return nil
		}
	}
	return op
}

// explainedBy reports whether a read or a refusal is right for this balance of its item.
func (op *Op) explainedBy(balance int64) bool {
	if op.Read {
		return balance == op.Value
	}
	return balance < op.Amount
}
