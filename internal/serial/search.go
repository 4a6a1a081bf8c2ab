package serial

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"
)

// maxSearchBytes bounds the memory of one search. porcupine stores a bit set of the
// operations and a state for every step that it has found to be a dead end.
const maxSearchBytes = 256 << 20

// Limit bounds the searches in time or in steps. One of them is 0.
type Limit struct {
	Time  time.Duration
	Steps int
}

// share returns the part of the limit for each of n searches.
func (l Limit) share(n int) Limit {
	return Limit{Time: l.Time / time.Duration(n), Steps: l.Steps / n}
}

func (l Limit) String() string {
	if l.Steps > 0 {
		return fmt.Sprintf("%d steps", l.Steps)
	}
	return l.Time.Round(time.Millisecond).String()
}

// search gives the pieces that no heuristic explained to porcupine, the smallest first,
// each with an equal share of the budget.
func search(hard []*piece, budget Limit) Result {
	if len(hard) == 0 {
		return Result{Verdict: Yes}
	}
	slices.SortStableFunc(hard, func(a, b *piece) int { return cmp.Compare(len(a.ops), len(b.ops)) })
	share := budget.share(len(hard))
	result := Result{Verdict: Yes}
	for _, p := range hard {
		switch verdict, _ := p.search(share); verdict {
		case No:
			return p.refuted()
		case Unknown:
			if result.Verdict == Yes {
				result = Result{Unknown, fmt.Sprintf("too many operations overlap to check their order: the search over %d of them, on %d items, was given up after %s",
					len(p.ops), len(p.items), share), ids(p.ops)}
			}
		}
	}
	return result
}

// search decides one piece, or returns Unknown. used is the number of steps that a
// decision took.
func (p *piece) search(budget Limit) (verdict Verdict, used int) {
	if budget.Time <= 0 && budget.Steps <= 0 {
		return Unknown, 0
	}
	perStep := len(p.ops)/8 + 8*len(p.items) + 128
	most := maxSearchBytes / perStep
	if budget.Steps > 0 {
		most = min(most, budget.Steps)
	}
	steps, exhausted := most, false
	model := porcupine.Model{
		Init: func() any { return p.start },
		Step: func(state, input, output any) (bool, any) {
			// Above the bound every step is accepted, which ends the search soon; the
			// verdict is then Unknown.
			if steps--; steps < 0 {
				exhausted = true
				return true, state
			}
			next := slices.Clone(state.([]int64))
			return p.step(next, input.(*Op)), next
		},
		Equal: func(a, b any) bool { return slices.Equal(a.([]int64), b.([]int64)) },
		Hash: func(state any) uint64 {
			var h uint64
			for _, b := range state.([]int64) {
				h = (h ^ uint64(b)) * 0x9e3779b97f4a7c15
				h ^= h >> 29
			}
			return h
		},
	}
	ops := make([]porcupine.Operation, len(p.ops))
	for i := range p.ops {
		op := &p.ops[i]
		end := int64(op.Return)
		if op.Outcome == Indeterminate {
			end = math.MaxInt64
		}
		ops[i] = porcupine.Operation{ClientId: i, Input: op, Call: int64(op.Call), Return: end}
	}
	result := porcupine.CheckOperationsTimeout(model, ops, budget.Time) // 0: no timeout
	switch {
	// After a timeout porcupine's goroutine may still be writing steps and exhausted.
	case result == porcupine.Unknown:
		return Unknown, 0
	case exhausted:
		return Unknown, most
	case result == porcupine.Ok:
		return Yes, most - steps
	}
	return No, most - steps
}

// balances formats the balances before the piece.
func (p *piece) balances() string {
	const most = 6
	s := ""
	for i, item := range p.items {
		if i == most {
			return s + ", …"
		}
		if i > 0 {
			s += ", "
		}
		s += fmt.Sprintf("%d = %d", item, p.start[i])
	}
	return s
}
