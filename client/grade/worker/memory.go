package worker

import (
	"fmt"
	"os"
	"runtime/debug"
	"runtime/metrics"
	"time"

	"paxbank/client/input/plan"
	"paxbank/client/support/textfmt"
)

// The memory limit of a worker: enough for a small test set whose nodes send answers of
// the maximum size, plus what each command adds to the answers of nine nodes and to the
// reports.
const (
	workerMemory     = 384 << 20
	memoryPerCommand = 16 << 10
	// OverlapMemory multiplies the limit for a console whose sets overlap: the worker keeps the output of each copy.
	OverlapMemory = 8
	// memoryPollInterval is the time between two checks of the worker's memory.
	memoryPollInterval = 10 * time.Millisecond
	// exitMemory is the exit code of a worker that exceeded its memory limit.
	exitMemory = 71
)

// MemoryFor returns the memory limit of a worker that runs the plan.
func MemoryFor(p *plan.Plan) int64 {
	limit := int64(workerMemory)
	for i := range p.Sets {
		limit += int64(len(p.Sets[i].Commands)) * memoryPerCommand
	}
	return limit
}

// limitMemory ends this process if it uses more than limit, so that it does not exhaust
// the memory of the machine. Above three quarters of the limit the garbage collector
// runs more often. A resource limit (setrlimit) would be inherited by the nodes, which
// have limits of their own.
func limitMemory(limit int64) {
	debug.SetMemoryLimit(limit / 4 * 3)
	taken := []metrics.Sample{{Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"}}
	go func() {
		for {
			metrics.Read(taken)
			if taken[0].Value.Uint64()-taken[1].Value.Uint64() > uint64(limit) {
				// The nodes are killed when this process exits.
				os.Exit(exitMemory)
			}
			time.Sleep(memoryPollInterval)
		}
	}()
}

// memoryError is the error for the exit code exitMemory.
func memoryError(limit int64) error {
	return fmt.Errorf("the grader's own process exceeded its limit of %s, because of the answers of the submission's nodes", textfmt.Size(int64(limit)))
}
