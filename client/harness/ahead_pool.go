package harness

import (
	"context"
	"errors"
	"os"
	"slices"
	"sync"
	"time"

	"paxbank/client/support/load"
)

// This file keeps a pool of workers, so that a later set can start while an earlier set still runs. Each worker has
// its own copy of the bank: a complete group of nodes with its own directories. The pool begins with one worker, and
// adds extra workers one at a time, while the machine has idle processors.

const (
	// maxContentionToGrow is the slowdown of the machine from which no further bank is started. At 1.5, a computation
	// takes half as long again as on an idle machine.
	maxContentionToGrow = 1.5
	// pauseWhenBusy is the time after which a machine that was too busy is measured again.
	pauseWhenBusy = time.Second
)

// worker is one copy of the bank, with the set that it is executing.
type worker struct {
	nodes *nodeSource // starts and stops the copy's nodes, and executes sets on them

	busy     bool
	position int       // the index in the plan of the current or last set
	began    time.Time // when that set began; zero before the first set
	// overlapped says that other workers were starting or running during that set.
	overlapped bool
	use        processorUse
}

// isReadyFor reports whether the worker can take the set at a position without a restart. Its nodes must be running,
// have the topology of that set, and have nothing left of the last set.
func (w *worker) isReadyFor(position int) bool {
	return w.nodes.hasBankFor(position) && !w.nodes.bank.hasLeftoversFor(&w.nodes.plan.Sets[position])
}

// workerPool has all workers of a run. Only the goroutine of the main loop may call its methods.
type workerPool struct {
	jobs *jobRunner // does slow work in the background, and has its results applied in that goroutine
	// newExtraSource returns the source of a further worker, with nodes that are not started yet.
	newExtraSource func(number int) *nodeSource
	// measureContention returns how many times longer a computation takes now than on an idle machine.
	measureContention func() float64
	processors        float64 // that the run may use

	// workers begins with the worker that has the run's first nodes. That one is never removed.
	workers []*worker
	// maxExtraWorkers is how many more the machine has room for.
	maxExtraWorkers int
	// extraLogDirs are the log directories of all extra workers that were ever started.
	extraLogDirs []string

	growing       bool      // the machine is being measured, or nodes are being started
	renewing      *worker   // the worker whose nodes are being replaced, or nil
	noGrowthUntil time.Time // set when the machine was found busy

	// disabled says that the pool gets no further set and no further worker, for the rest of the run. The sets that are
	// already running go on.
	disabled bool
}

// first returns the worker with the original copy of the bank, which every run has.
func (p *workerPool) first() *worker { return p.workers[0] }

// idleWorkers returns the workers that are not executing a set, and not getting new nodes.
func (p *workerPool) idleWorkers() []*worker {
	return slices.DeleteFunc(slices.Clone(p.workers), func(w *worker) bool { return w.busy || w == p.renewing })
}

// busyWorkers returns the workers that are executing a set.
func (p *workerPool) busyWorkers() []*worker {
	return slices.DeleteFunc(slices.Clone(p.workers), func(w *worker) bool { return !w.busy })
}

// workerOf returns the worker that is executing the set at a position, or nil.
func (p *workerPool) workerOf(position int) *worker {
	for _, w := range p.busyWorkers() {
		if w.position == position {
			return w
		}
	}
	return nil
}

// hasSetLongerThanStartup reports whether a running set has already taken longer than its nodes took to start.
func (p *workerPool) hasSetLongerThanStartup() bool {
	return slices.ContainsFunc(p.busyWorkers(), func(w *worker) bool {
		return time.Since(w.began) > w.nodes.bank.startupTime
	})
}

// progressOfEarliestSet returns the progress message of the running set that comes first in the plan, or "".
func (p *workerPool) progressOfEarliestSet() string {
	busy := p.busyWorkers()
	if len(busy) == 0 {
		return ""
	}

	earliest := slices.MinFunc(busy, func(a, b *worker) int { return a.position - b.position })
	return earliest.nodes.bankOutput.latestProgress()
}

// growIfMachineIsIdle measures the machine in the background, and starts a further copy of the bank if processors are
// idle. It does nothing if the pool is full or already growing, the machine was busy a moment ago, or the
// copies have used up their budget.
func (p *workerPool) growIfMachineIsIdle(ctx context.Context) {
	extraWorkers := len(p.workers) - 1
	isFull := extraWorkers >= p.maxExtraWorkers
	wasJustBusy := time.Now().Before(p.noGrowthUntil)
	if p.growing || isFull || wasJustBusy || p.hasSlowStall() || !p.hasBudgetForCopy() {
		return
	}

	p.growing = true
	p.jobs.start(ctx, func(jobCtx context.Context) (applyResult func()) {
		endTurn := load.BeginHeavyWork(jobCtx) // waits until no other set is timing a command
		defer endTurn()
		machineIsIdle := p.measureContention() < maxContentionToGrow

		return func() {
			if machineIsIdle && !p.disabled {
				p.addWorker(ctx) // p.growing stays true until the nodes have started
				return
			}
			p.growing = false
			p.noGrowthUntil = time.Now().Add(pauseWhenBusy)
		}
	})
}

// addWorker starts a further copy of the bank in the background, and adds it to the pool once it runs. If it does not
// start, the run goes on without it, and the pool stops growing.
func (p *workerPool) addWorker(ctx context.Context) {
	for _, w := range p.workers {
		w.overlapped = true
	}

	copiesSoFar := 1 + len(p.extraLogDirs)
	nodes := p.newExtraSource(copiesSoFar + 1)
	nodes.bankOutput.hold() // keeps the messages of these nodes from the user
	logDir := nodes.launcher.dirs.logs
	p.extraLogDirs = append(p.extraLogDirs, logDir)

	p.jobs.start(ctx, func(ctx context.Context) (applyResult func()) {
		endTurn := load.BeginHeavyWork(ctx)
		defer endTurn()

		const firstSet = 0 // every set in the pool has the topology of the first set
		err := nodes.startBank(ctx, firstSet)

		return func() {
			p.growing = false
			if err == nil {
				p.workers = append(p.workers, &worker{nodes: nodes})
				return
			}

			p.maxExtraWorkers = 0
			nodes.stopBank()
			_ = os.RemoveAll(logDir) // the complaints of these nodes would only mislead a reader of the logs
		}
	})
}

// renew gives an idle worker new nodes in the background, because its last set has left the old ones unfit. Nodes start
// one copy at a time. If they do not start, the pool is disabled.
func (p *workerPool) renew(ctx context.Context, w *worker) {
	if p.growing || p.hasSlowStall() {
		return
	}

	p.growing, p.renewing = true, w
	for _, other := range p.workers {
		other.overlapped = true
	}
	w.nodes.bankOutput.hold()

	p.jobs.start(ctx, func(ctx context.Context) (applyResult func()) {
		endTurn := load.BeginHeavyWork(ctx)
		defer endTurn()

		w.nodes.stopBank()
		const firstSet = 0
		err := w.nodes.startBank(ctx, firstSet)

		return func() {
			p.growing, p.renewing = false, nil
			w.began, w.use = time.Time{}, processorUse{}
			if err != nil {
				p.disabled = true
				w.nodes.stopBank()
			}
			w.nodes.bankOutput.release()
		}
	})
}

// waitAndStopExtraWorkers lets the running sets finish, and then stops all workers but the first. The pool may grow
// again later. If a job has panicked, this function panics once the workers have stopped.
func (p *workerPool) waitAndStopExtraWorkers() { p.waitAndStopFrom(1) }

// waitAndStopFrom lets the running sets finish, and then stops the workers from a position on, all at once.
func (p *workerPool) waitAndStopFrom(position int) {
	p.jobs.waitForAll()

	var stopping sync.WaitGroup
	for _, w := range p.workers[position:] {
		if w != p.first() {
			w.nodes.bankOutput.hold() // the user need not see these nodes stop
		}
		stopping.Go(w.nodes.stopBank)
	}
	stopping.Wait()
	p.workers = p.workers[:1]

	p.jobs.passOnPanic()
}

// cancelAndDisable cancels the running sets, stops all workers but the first, and disables the pool for the rest of the
// run. If a job has panicked, this function panics once the workers have stopped.
func (p *workerPool) cancelAndDisable() {
	p.disabled = true
	p.jobs.cancelAll()
	p.waitAndStopExtraWorkers()
}

// close is cancelAndDisable for the end of the run, and also stops the nodes of the first worker.
func (p *workerPool) close() {
	p.disabled = true
	p.jobs.cancelAll()
	p.waitAndStopFrom(0)
}

// mergeLogs appends the logs of all extra workers to the logs of the first, which leaves one file for each node. All
// nodes must have stopped.
func (p *workerPool) mergeLogs() (err error) {
	target := p.first().nodes.launcher.dirs.logs
	for _, dir := range p.extraLogDirs {
		err = errors.Join(err, moveLogs(dir, target))
	}
	return err
}
