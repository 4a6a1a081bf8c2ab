package cli

import (
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"runtime/metrics"

	"paxbank/client/input/plan"
	"paxbank/client/record"
)

const (
	// manyCommands is the size of a run from which its record is most of the program's memory.
	manyCommands = 100_000
	// What such a run needs, in bytes: for the program and the nodes' logs, and for each command.
	baseMemory, commandMemory = 80 << 20, 770
	// historyPerCommand is about how many bytes a command takes in a history.
	historyPerCommand = 500
)

// limitGarbageOfRun is limitGarbage for running some plans.
func limitGarbageOfRun(plans []*plan.Plan) {
	commands := 0
	for _, p := range plans {
		for i := range p.Sets {
			commands += len(p.Sets[i].Commands)
		}
	}
	limitGarbage(int64(commands))
}

// limitGarbageOfStored is limitGarbage for reading some run directories.
func limitGarbageOfStored(dirs []string) {
	var size int64
	for _, dir := range dirs {
		if history, err := os.Stat(filepath.Join(dir, record.HistoryFile)); err == nil {
			size += history.Size()
		}
	}
	limitGarbage(size / historyPerCommand)
}

// limitGarbage keeps a large run near the memory that it needs, unless the user has set a limit. Go's default
// would double a heap that consists of records, which stay to the end.
func limitGarbage(commands int64) {
	if commands >= manyCommands && os.Getenv("GOMEMLIMIT") == "" {
		keepLimit(baseMemory + commandMemory*commands)
	}
}

// keepLimit sets the memory limit, now and after every collection.
func keepLimit(budget int64) {
	sample := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/heap/allocs:bytes"}}
	metrics.Read(sample)
	live, allocated := int64(sample[0].Value.Uint64()), int64(sample[1].Value.Uint64())

	debug.SetMemoryLimit(max(budget, live+roomForGarbage(live, allocated)))
	runtime.AddCleanup(new([64]byte), keepLimit, budget)
}

// roomForGarbage returns how far the limit stays above the live heap, given all that the program has allocated so far.
// Some work makes far more garbage than usual, such as a search for the cause of a failure. The room grows with that,
// since the collector would otherwise take most of the time. Go's default remains the upper bound.
func roomForGarbage(live, allocated int64) int64 {
	const least = 32 << 20
	usual := 4 * live
	return least + live/16 + max(0, allocated-usual)/28
}
