package explore

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"paxbank/client/explore/schedule"
	"paxbank/client/judge/result"
	"paxbank/client/record"
)

// errBudget ends a batch of sets in a course's form.
var errBudget = errors.New("the budget is used up")

// searchForm is search for sets in the form of a course. They run as the course's file does: on one bank at a
// time, and with kept balances if it has them. The budget lets a set end, since a console that fails takes long.
func (x *exploration) searchForm(ctx context.Context) error {
	x.began = time.Now()
	defer func() { x.spent += time.Since(x.began) }()
	defer x.Reduce.Harness.Progress("")
	for x.hasTime(ctx) && (x.Histories == 0 || x.drawn < x.Histories) {
		if err := x.runFormBatch(ctx); errors.Is(err, errBudget) {
			break
		} else if err != nil {
			return err
		}
	}
	return nil
}

func (x *exploration) runFormBatch(ctx context.Context) error {
	count := min(batchSize, x.Reduce.Form.Sets())
	if x.Histories > 0 {
		count = min(count, x.Histories-x.drawn)
	}
	first := x.drawn + 1
	sets, err := x.Reduce.Form.Draw(x.Seed, first, count)
	if err != nil {
		return unfitError(err.Error())
	}
	name := x.nameBatch()
	p, err := x.Reduce.Form.Write(filepath.Join(x.Reduce.Harness.Dir, name+".csv"), sets)
	if err != nil {
		return unfitError(err.Error())
	}
	began := time.Now()
	return x.runPlan(ctx, name, p, func(i int, _ running, set *record.Set, v *result.SetVerdict) error {
		x.drawn = first + i
		s := schedule.Schedule{Situation: fmt.Sprintf("random set %d", x.drawn), Kind: schedule.HistoryKind}
		usualSet := time.Since(began) / time.Duration(i+1)
		if err := x.count(s, set, v); err != nil || x.elapsed()+usualSet/2 < x.Budget {
			return err
		}
		return errBudget
	})
}
