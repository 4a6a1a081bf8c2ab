package indexed

import (
	"slices"
	"strings"
	"time"

	"paxbank/client/record"
)

// The runner, which sends a test set to the bank, notes a problem in the set's record when something goes wrong with
// the run, such as a wait that times out. If the bank seems stuck, the runner watches it for a while, and records in
// Problem.Watched for how long it saw no progress. This file answers questions about these problems.

// ShowsStuck reports whether the runner has watched the bank make no progress, with nothing in its way. Such a problem
// fails the set, even if a later fault happens to free the bank.
func ShowsStuck(problem *record.Problem) bool { return problem.Watched > 0 }

// FoundStuck reports whether the runner has confirmed that the bank was stuck at some time of a set.
func FoundStuck(set *record.Set) bool {
	return slices.ContainsFunc(set.Problems, func(p record.Problem) bool { return ShowsStuck(&p) })
}

// longWatch is far longer than an election. The runner measures the machine's load during the watch, so a watch of
// this length says more about the load than any measurement afterwards.
const longWatch = 30 * time.Second

// WatchedLong reports whether the runner has watched a stuck bank for 30 seconds or more.
func WatchedLong(set *record.Set) bool {
	isLong := func(p record.Problem) bool { return time.Duration(p.Watched) >= longWatch }
	return slices.ContainsFunc(set.Problems, isLong)
}

// KilledAtLimit reports whether the sandbox has ended a process for exceeding a limit. exit is the recorded text about
// the end of the process. Only the sandbox begins that text with "killed: ".
func KilledAtLimit(exit string) bool { return strings.HasPrefix(exit, "killed: ") }
