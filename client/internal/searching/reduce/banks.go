package reduce

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"sync"

	"paxbank/client/harness"
	"paxbank/client/internal/judge"
	"paxbank/client/internal/support/load"
	"paxbank/client/plan"
	"paxbank/client/record"
	"paxbank/client/runner"
)

// Jobs returns how many banks run at a time at most, if so many copies can run beside one. A mid-flight set mostly waits.
func Jobs(copies int) int {
	const most = 8
	perProcessor := 2
	if load.Measurable() { // SideBySide then starts only those that the machine bears
		perProcessor = 3
	}
	return min(1+copies, perProcessor*runtime.GOMAXPROCS(0), most)
}

// setsPerStart bounds the records that a bank's run keeps in memory.
const setsPerStart = 30

// banks run candidates side by side. They are reset between two, since a start costs more than most candidates.
type banks struct {
	*shrinking
	// Both have room for a candidate of each bank.
	waiting chan *candidate
	ended   chan trial
	// free gets a value, while it has room, whenever a bank waits for a candidate.
	free   chan struct{}
	cancel context.CancelCauseFunc
	ctx    context.Context
	jobs   sync.WaitGroup
}

// trial is a candidate that has run.
type trial struct {
	*candidate
	verdict judge.SetVerdict
}

func (s *shrinking) startBanks(ctx context.Context, count int) *banks {
	b := &banks{shrinking: s, waiting: make(chan *candidate, count), ended: make(chan trial, count)}
	b.free = make(chan struct{}, count)
	b.ctx, b.cancel = context.WithCancelCause(ctx)
	b.jobs.Go(func() {
		SideBySide(b.ctx, 1, count, func(i int) {
			for b.ctx.Err() == nil {
				if err := b.serve(filepath.Join(s.dir, fmt.Sprintf("candidates-%d", i+1))); err != nil {
					b.cancel(err)
				}
			}
		})
	})
	return b
}

func (b *banks) stop() {
	b.cancel(nil)
	b.jobs.Wait()
}

// serve starts a bank for a plan whose sets are filled in as candidates come.
func (b *banks) serve(dir string) error {
	if err := os.Mkdir(dir, 0o755); err != nil {
		return err
	}
	p, o := *b.plan, b.Harness
	p.Sets = slices.Repeat([]plan.Set{b.set}, setsPerStart)
	o.Dir, o.Progress, o.Notice, o.KeepGoing, o.Once = dir, nil, nil, true, true
	var current *candidate
	o.Before = func(ctx context.Context, set *plan.Set) harness.Answer {
		select {
		case b.free <- struct{}{}:
		default:
		}
		select {
		case current = <-b.waiting:
			set.Set = current.Set
			return harness.Go
		case <-ctx.Done():
			return harness.Quit
		}
	}
	o.After = func(_ context.Context, _ *runner.Runner, _ *record.Set, v *judge.SetVerdict) (harness.Answer, error) {
		b.ended <- trial{current, *v}
		return harness.Go, nil
	}
	_, err := harness.Run(b.ctx, &p, o)
	return errors.Join(err, os.RemoveAll(dir))
}

// await returns the next candidate that ends, and whether it shows the failure.
func (b *banks) await() (*candidate, bool, error) {
	select {
	case t := <-b.ended:
		b.runs++
		_, failed := b.shows(t.Set, &t.verdict)
		return t.candidate, failed, nil
	case <-b.ctx.Done():
		return nil, false, context.Cause(b.ctx)
	}
}
