package serial

import (
	"fmt"
	"slices"
	"time"
)

// The bounds of the work to make a refutation small: steps of one search, and of all
// searches together, where each operation of a piece counts as a step too. The
// refutation is valid without it.
const (
	shrinkStepsEach = 50_000
	shrinkStepsAll  = 2_000_000
)

// refuted returns the result for a piece that no order explains. Its Ops are as few as
// were found: no serial order explains them, whatever the outcome of the others.
func (p *piece) refuted() Result {
	small := p.shrunk()
	definite := slices.DeleteFunc(slices.Clone(small.ops), func(op Op) bool { return op.Outcome == Indeterminate })
	if len(definite) == 0 {
		small, definite = p, p.ops
	}
	these, others := "this operation", ""
	if len(definite) > 1 {
		these = fmt.Sprintf("these %d operations", len(definite))
	}
	if n := len(small.ops) - len(definite); n == 1 {
		others = ", whatever became of 1 other,"
	} else if n > 1 {
		others = fmt.Sprintf(", whatever became of %d others,", n)
	}
	return Result{No, fmt.Sprintf("no serial order explains %s%s starting from %s: %s",
		these, others, small.balances(), describe(definite)), ids(definite)}
}

// shrunk returns a weaker piece that is refuted as well. Every change only allows more
// orders, so a refutation of the result refutes p: operations after some moment are
// left out, operations without effect are left out, and committed transfers become
// indeterminate.
func (p *piece) shrunk() *piece {
	left := shrinkStepsAll
	refutes := func(q *piece) bool {
		verdict, used := q.search(Limit{Steps: shrinkStepsEach})
		left -= used + len(q.ops)
		return verdict == No
	}
	ends := make([]time.Duration, 0, len(p.ops))
	for i := range p.ops {
		if p.ops[i].Outcome != Indeterminate {
			ends = append(ends, p.ops[i].Return)
		}
	}
	slices.Sort(ends)
	// Find the first moment up to which the piece is refuted.
	small := p
	for low, high := 0, len(ends); low < high && left > 0; {
		middle := (low + high) / 2
		if q := p.until(ends[middle]); refutes(q) {
			small, high = q, middle
		} else {
			low = middle + 1
		}
	}
	for i := 0; i < len(small.ops) && left > 0; {
		if q, fewer := small.weaker(i); q != nil && refutes(q) {
			if small = q; fewer {
				continue // the next operation is now at i
			}
		}
		i++
	}
	return small
}

// until returns the piece as it was known at a moment: operations that had not ended
// become indeterminate.
func (p *piece) until(at time.Duration) *piece {
	q := *p
	q.ops = nil
	for _, op := range p.ops {
		switch {
		case op.Call > at:
		case op.end() <= at:
			q.ops = append(q.ops, op)
		case !op.Read && op.Outcome != InsufficientFunds:
			op.Outcome = Indeterminate
			q.ops = append(q.ops, op)
		}
	}
	return &q
}

// weaker returns the piece with less information about its i-th operation, or nil if
// that is already indeterminate. fewer reports whether the operation was removed.
func (p *piece) weaker(i int) (q *piece, fewer bool) {
	c := *p
	switch op := &p.ops[i]; {
	case op.Outcome == Indeterminate:
		return nil, false
	case op.Read || op.Outcome == InsufficientFunds:
		c.ops = slices.Delete(slices.Clone(p.ops), i, i+1)
		return &c, true
	}
	c.ops = slices.Clone(p.ops)
	c.ops[i].Outcome = Indeterminate
	return &c, false
}
