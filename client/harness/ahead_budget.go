package harness

import (
	"slices"
	"time"
)

// This file keeps the copies of the bank from loading the machine so much that they change each other's verdicts. A
// bank that hangs looks idle, but its heartbeats and paxbank's polls go on.

const (
	// copiesShare is the share of the processors that the nodes of all copies may use. The rest is for paxbank's proxy,
	// for nodes that start, and for peaks.
	copiesShare = 0.6
	// copiesWithoutBudget is how many copies need only idle processors to start. A set uses most at its beginning, and
	// to wait until that has passed would cost a short run a tenth of its time.
	copiesWithoutBudget = 3
	// useWindow is the least time over which the use of a copy is measured. The kernel counts in steps of 10 ms.
	useWindow = 500 * time.Millisecond
	// calmAfterSlowAnswers is how long after a slow answer in a stall no nodes are started.
	calmAfterSlowAnswers = 3 * time.Second
)

// processorUse follows how many processors the nodes of one copy keep busy. The zero value is ready to use.
type processorUse struct {
	// used is their processor time at the moment at, which is zero before the first measurement.
	used time.Duration
	at   time.Time
	// processors is their use in the last window. isKnown says that one has ended.
	processors float64
	isKnown    bool
}

// add takes the processor time that the nodes have used until now.
func (u *processorUse) add(used time.Duration, now time.Time) {
	if !u.at.IsZero() {
		window := now.Sub(u.at)
		u.processors = max(used-u.used, 0).Seconds() / window.Seconds() // a node that is killed takes its time with it
		u.isKnown = true
	}
	u.used, u.at = used, now
}

// fitsBudget reports whether one more copy fits on some processors. A copy whose use is not known yet is taken to use as
// much as the average one.
func fitsBudget(copies []processorUse, processors float64) bool {
	if len(copies) < min(copiesWithoutBudget, int(processors)+1) {
		return true
	}

	total, known := 0.0, 0
	for _, use := range copies {
		if use.isKnown {
			total += use.processors
			known++
		}
	}
	if known == 0 {
		return false
	}

	average := total / float64(known)
	return average*float64(len(copies)+1) <= copiesShare*processors
}

// hasBudgetForCopy measures the running copies, and reports whether the machine has room for one more.
func (p *workerPool) hasBudgetForCopy() bool {
	var copies []processorUse
	for _, w := range p.workers {
		w.measureUse()
		copies = append(copies, w.use)
	}
	return fitsBudget(copies, p.processors)
}

// measureUse brings the use of the worker's nodes up to date.
func (w *worker) measureUse() {
	if running := w.nodes.bank; running != nil && time.Since(w.use.at) >= useWindow {
		w.use.add(running.processes.ProcessorTime(), time.Now())
	}
}

// hasSlowStall reports whether the nodes of a running set have just answered slowly while they made no progress. That
// time does not count towards their verdict, and further nodes would slow them more.
func (p *workerPool) hasSlowStall() bool {
	return slices.ContainsFunc(p.busyWorkers(), func(w *worker) bool {
		_, lastSlowAnswer := w.nodes.bankOutput.stalls()
		return time.Since(lastSlowAnswer) < calmAfterSlowAnswers
	})
}

// hasStallBefore reports whether a running set has had a stall, and comes before a position in the plan.
func (p *workerPool) hasStallBefore(position int) bool {
	return slices.ContainsFunc(p.busyWorkers(), func(w *worker) bool {
		hasStalled, _ := w.nodes.bankOutput.stalls()
		return hasStalled && w.position < position
	})
}
