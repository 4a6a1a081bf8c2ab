package score

import (
	"slices"
	"strings"

	"paxbank/client/judge/result"
)

// SharedMemory is the review of a console that was killed at a limit that staff have not chosen.
var SharedMemory = Review{
	"its processes together exceeded the default memory",
	"Set the suite's `limits.memory` to what a console with all its servers may use, and grade again.",
}

// SharedMemoryFaults returns the fault of a console's run that was killed at the default memory, such as "2 GiB".
// That default is meant for one node, and a right bank of nine Java servers can need more.
func SharedMemoryFaults(run *SectionRun, limit string) []Fault {
	killed := "killed: used more than " + limit + " of memory"
	killedCheck := func(c result.Check) bool { return c.Check == result.CheckProcess && c.Actual == killed }
	killedSet := func(set SetRun) bool { return slices.ContainsFunc(set.Checks, killedCheck) }
	killedAtStart := strings.Contains(run.Note, killed)
	if killedAtStart || slices.ContainsFunc(run.Sets, killedSet) {
		return []Fault{NewFault(Obstacle, SharedMemory, killed)}
	}
	return nil
}

// MayHaveLackedMemory reports whether a process of a run has ended, at its start or later.
func MayHaveLackedMemory(run SectionRun) bool {
	return run.NodesFailed || slices.ContainsFunc(run.Sets, func(set SetRun) bool { return slices.ContainsFunc(set.Checks, isEnd) })
}
