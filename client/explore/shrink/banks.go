package shrink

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
	"paxbank/client/input/plan"
	"paxbank/client/judge/result"
	"paxbank/client/nodes/runner"
	"paxbank/client/record"
	"paxbank/client/support/load"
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
	waiting chan *trial  // has room for a trial of each bank
	ended   chan outcome // has room for the start and for a trial of each bank
	cancel  context.CancelCauseFunc
	ctx     context.Context
	jobs    sync.WaitGroup
}

func (s *shrinking) startBanks(ctx context.Context, count int) *banks {
	b := &banks{shrinking: s, waiting: make(chan *trial, count), ended: make(chan outcome, 2*count)}
	b.ctx, b.cancel = context.WithCancelCause(ctx)
	b.jobs.Go(func() {
		SideBySide(b.ctx, 1, count, func(i int) {
			if i > 0 { // the loop begins with one bank
				b.ended <- outcome{}
			}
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
	var current *trial
	o.Before = func(ctx context.Context, set *plan.Set) harness.Answer {
		select {
		case current = <-b.waiting:
			set.Set = current.set
			return harness.Go
		case <-ctx.Done():
			return harness.Quit
		}
	}
	o.After = func(_ context.Context, _ *runner.Runner, _ *record.Set, v *result.SetVerdict) (harness.Answer, error) {
		b.ended <- outcome{trial: current, verdict: new(*v)}
		return harness.Go, nil
	}
	_, err := harness.Run(b.ctx, &p, o)
	return errors.Join(err, os.RemoveAll(dir))
}

func (b *banks) start(t *trial) { b.waiting <- t }

// await returns the next outcome.
func (b *banks) await() (outcome, error) {
	select {
	case o := <-b.ended:
		if o.trial != nil {
			b.runs++
			_, o.failed = b.shows(o.trial.set, o.verdict)
		}
		return o, nil
	case <-b.ctx.Done():
		return outcome{}, context.Cause(b.ctx)
	}
}
