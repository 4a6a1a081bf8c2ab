package sandbox

import (
	"regexp"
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

// kill matches the signals that people and systems send to end a process, also as a shell reports them.
var kill = regexp.MustCompile(`signal: (hangup|interrupt|killed|terminated)|exit status (129|130|137|143)\b`)

// NamesKill reports whether a text has the exit status of a process that a signal has ended which no crash or limit causes.
func NamesKill(text string) bool { return kill.MatchString(text) }
