package explore

import (
	"context"
	"errors"
	"os"
	"sync/atomic"
	"time"

	"paxbank/client/explore/schedule"
	"paxbank/client/input/plan"
	"paxbank/client/judge/result"
	"paxbank/client/record"
)

// batchSize is the number of schedules that share the start of a bank's processes.
const batchSize = 30

// overdueSet is more than a set takes unless a wait times out. Such a set may show a stuck bank, so it outlasts the budget.
const overdueSet = 30 * time.Second

// errUnknown ends a batch at a set that is unknown for the first time. It runs again on new processes.
var errUnknown = errors.New("a set is unknown")

// batch is the sets of one start of a bank. It grows by a set whenever the bank is free.
type batch struct {
	x    *exploration
	name string
	sets []schedule.Schedule
	plan *plan.Plan
	done int // sets whose verdict counts
	// setBegan is the time of the search at which the latest set began.
	setBegan atomic.Int64
}

// work runs one batch after the other, until the sets or the budget end.
func (x *exploration) work(ctx context.Context) error {
	for x.hasTime(ctx) {
		first, ok := x.first()
		if !ok {
			break
		}
		b := &batch{x: x, name: x.nameBatch(), sets: []schedule.Schedule{first}}
		err := b.run(ctx)
		x.giveBack(b.sets[b.done:])
		if err != nil && !errors.Is(err, errUnknown) {
			return err
		}
	}
	return nil
}

func (b *batch) run(ctx context.Context) (err error) {
	x := b.x
	if b.plan, err = x.plan(b.name, b.sets); err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	b.setBegan.Store(int64(x.elapsed()))
	// Not a deadline: that would reach the nodes with each call, and shorten their time.
	budget := time.AfterFunc(x.Budget-x.elapsed(), func() {
		if x.Budget-time.Duration(b.setBegan.Load()) < overdueSet {
			cancel()
		}
	})
	defer budget.Stop()
	return x.runPlan(ctx, b.name, b.plan, b.after)
}

// after counts the result of a set, and gives the bank its next one.
func (b *batch) after(i int, _ running, set *record.Set, v *result.SetVerdict) error {
	b.done = i + 1
	if err := b.x.count(b.sets[i], set, v); err != nil {
		return err
	}
	if v.Verdict == result.Unknown && !b.sets[i].Again {
		b.sets[i].Again = true
		b.done = i
		return errUnknown
	}
	b.setBegan.Store(int64(b.x.elapsed()))
	if len(b.sets) == batchSize || b.x.elapsed() >= b.x.Budget {
		return nil
	}
	return b.grow()
}

// grow appends the next set of the search. The whole file is read again, so that a cause names the right lines of it.
func (b *batch) grow() error {
	next, ok := b.x.next()
	if !ok {
		return nil
	}
	b.sets = append(b.sets, next)
	if isTraffic(next) != isTraffic(b.sets[0]) { // it is given back, and begins a batch with another delay
		return nil
	}
	longer, err := b.x.plan(b.name, b.sets)
	if err != nil {
		return err
	}
	added := longer.Sets[len(longer.Sets)-1]
	added.Topology = b.plan.Sets[0].Topology // another one would get new processes
	b.plan.Sets = append(b.plan.Sets, added)
	b.plan.File, b.plan.Inputs = longer.File, longer.Inputs
	return os.Remove(longer.Path) // the run keeps a copy
}
