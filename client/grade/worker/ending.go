package worker

import (
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"paxbank/client/console/transcript"
	"paxbank/client/record"
	"paxbank/client/support/escape"
	"paxbank/client/support/sandbox"
	"paxbank/client/support/textfmt"
)

// endOfLog is how much of a node's log is searched for its last error, in bytes.
const endOfLog = 4 << 10

// ending returns End.Ending for the sets of a run.
func (w *worker) ending(sets []record.Set) string {
	for _, set := range sets {
		if c := set.Console; c != nil && brokeOff(c) {
			return c.Exit + "\n" + c.End
		}
		for _, id := range textfmt.SortedKeys(set.Crashed) {
			if how := set.Crashed[id]; endedByItself(how) {
				return how + "\n" + w.endOfLog(id)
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

func (w *worker) endOfLog(node string) string {
	log, err := os.Open(filepath.Join(w.Dir, "nodes", node+".log"))
	if err != nil {
		return ""
	}
	defer log.Close()
	_, _ = log.Seek(-endOfLog, io.SeekEnd) // a shorter one is read whole
	text, _ := io.ReadAll(log)             // what is missing only makes the group less exact
	return escape.Shown(string(text))
}

// wasKilled reports whether a process of a set was ended by a signal that may have come from outside.
func wasKilled(set *record.Set) bool {
	if c := set.Console; c != nil {
		return sandbox.NamesKill(c.Exit) || sandbox.NamesKill(c.Doubt)
	}
	ends := slices.Collect(maps.Values(set.Crashed))
	for _, problem := range set.Problems { // such as a node that did not come back
		ends = append(ends, problem.Text)
	}
	return slices.ContainsFunc(ends, sandbox.NamesKill)
}

// exitDelay is how much later than the break of its connections the end of a node may be known.
const exitDelay = time.Second

// nodeWasKilled reports whether a signal has ended a live node too late for the record of its set.
func (w *worker) nodeWasKilled(set *record.Set) bool {
	end := time.Now().Add(exitDelay)
	return w.nodes != nil && slices.ContainsFunc(set.Nodes, func(n record.Node) bool {
		if !n.Live || n.Reachable || strings.HasPrefix(n.Err, "killed") { // by the test set
			return false
		}
		for w.nodes.Ended()[n.ID] == "" && time.Now().Before(end) {
			time.Sleep(exitDelay / 100)
		}
		return sandbox.NamesKill(w.nodes.Ended()[n.ID])
	})
}
