package worker

import (
	"maps"
	"slices"
	"strings"
	"time"

	"paxbank/client/console/transcript"
	"paxbank/client/record"
	"paxbank/client/support/exit"
	"paxbank/client/support/textfmt"
)

// ending returns End.Ending for the sets of a run.
func ending(sets []record.Set) string {
	for _, set := range sets {
		if c := set.Console; c != nil && brokeOff(c) {
			return c.Exit + "\n" + c.End
		}
		for _, id := range textfmt.SortedKeys(set.Crashed) {
			if how := set.Crashed[id]; endedByItself(how) {
				// how has the node's last words. Its log may go on with what it printed after it was started again.
				status, lastWords := exit.Split(how)
				return strings.TrimSuffix(status+"\n"+lastWords, "\n")
			}
		}
	}
	return ""
}

// brokeOff reports whether a process has ended by itself in a set. One that hangs counts if a thread of it has crashed.
func brokeOff(c *record.Console) bool {
	return endedByItself(c.Exit) || c.Quit || c.Unanswered != "" && transcript.Crash(c.End) != ""
}

// endedByItself reports whether a process has ended, and not at a limit.
func endedByItself(how string) bool { return how != "" && !strings.HasPrefix(how, "killed: ") }

// wasKilled reports whether a process of a set was ended by a signal that may have come from outside.
func wasKilled(set *record.Set) bool {
	if c := set.Console; c != nil {
		return exit.IsKill(c.Exit) || exit.IsKill(c.DoubtExit)
	}
	return slices.ContainsFunc(slices.Collect(maps.Values(set.Crashed)), exit.IsKill)
}

// exitDelay is how much later than the break of its connections the end of a node may be known.
const exitDelay = time.Second

// nodeWasKilled reports whether a signal has ended a live node too late for the record of its set.
func (w *worker) nodeWasKilled(set *record.Set) bool {
	end := time.Now().Add(exitDelay)
	return w.nodes != nil && slices.ContainsFunc(set.Nodes, func(n record.Node) bool {
		if !n.Live || n.Reachable || n.Err == record.KilledBySet {
			return false
		}
		for w.nodes.Ended()[n.ID] == "" && time.Now().Before(end) {
			time.Sleep(exitDelay / 100)
		}
		return exit.IsKill(w.nodes.Ended()[n.ID])
	})
}
