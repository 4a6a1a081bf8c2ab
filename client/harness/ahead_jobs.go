package harness

import (
	"context"
	"fmt"
	"runtime/debug"

	"paxbank/client/support/load"
)

// A job is slow work that runs in a goroutine of its own, such as starting nodes or executing a set. A job changes no
// shared state. It returns a function that makes the changes, and the goroutine of the main loop calls that function.
// So the shared state needs no lock.
type job func(ctx context.Context) (applyResult func())

// jobRunner runs jobs in the background. Only the main loop may call its methods.
type jobRunner struct {
	// cpuTurns makes the jobs take turns, so that none slows down a command whose latency another one measures.
	cpuTurns *load.Machine

	// results receives one function from each job that has ended. The receiver must call it.
	results chan func()
	// pending is the number of jobs whose result has not been applied yet.
	pending int
	cancels []context.CancelFunc
	// panicText is the value and the stack of a panic in a job, or "".
	panicText string
}

// start runs work in a new goroutine, and sends the function that work returns to r.results, for the receiver to call.
// If work panics, it sends a function that stores the panic for passOnPanic.
func (r *jobRunner) start(ctx context.Context, work job) {
	ctx = r.cpuTurns.Join(ctx) // the job asks for its turns through the context
	ctx, cancel := context.WithCancel(ctx)
	r.cancels = append(r.cancels, cancel)
	r.pending++

	go func() {
		var applyResult func()
		defer func() {
			if value := recover(); value != nil {
				text := describePanic(value)
				applyResult = func() { r.panicText = text }
			}
			r.results <- func() {
				r.pending--
				applyResult()
			}
		}()
		applyResult = work(ctx)
	}()
}

// waitForAll waits until all background jobs have ended. It calls the function that each job has returned, in the
// caller's goroutine.
func (r *jobRunner) waitForAll() {
	for r.pending > 0 {
		applyResult := <-r.results
		applyResult()
	}
}

// cancelAll cancels the contexts of all jobs. It does not wait for them.
func (r *jobRunner) cancelAll() {
	for _, cancel := range r.cancels {
		cancel()
	}
}

// hasPanicked reports whether a job has panicked, and that panic has not been passed on yet.
func (r *jobRunner) hasPanicked() bool { return r.panicText != "" }

// passOnPanic panics in the calling goroutine if a job has panicked. It does so only once.
func (r *jobRunner) passOnPanic() {
	if text := r.panicText; text != "" {
		r.panicText = ""
		panic(text)
	}
}

// describePanic returns the value of a recovered panic and the stack of the calling goroutine.
func describePanic(value any) string { return fmt.Sprintf("%v\n%s", value, debug.Stack()) }
