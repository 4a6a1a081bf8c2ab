package sandbox

import (
	"sync/atomic"

	"paxbank/client/support/procgroup"
)

// firstExcess reaches the grader in the way of an incident, and for the same reason.
var firstExcess atomic.Pointer[Result]

// ReportExcess says that a program has been killed for exceeding a limit other than that of time.
func ReportExcess(end Result) { firstExcess.CompareAndSwap(nil, &end) }

// FirstExcess returns the end of the first such program in this process, or "".
func FirstExcess() Result {
	if end := firstExcess.Load(); end != nil {
		return *end
	}
	return ""
}

// OverMemory returns the end of a program that has exceeded the memory of these limits.
func OverMemory(limits procgroup.Limits) Result {
	return killedFor(limits.OrDefaults().MemoryExceeded())
}

func killedFor(excess string) Result { return Result("killed: " + excess) }
