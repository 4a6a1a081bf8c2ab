package harness

import (
	"strings"
	"sync"
	"time"

	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/report/mergedlog"
	"paxbank/client/support/load"
	"paxbank/internal/clock"
)

// mergedLog writes the file merged.log, which has the output of all nodes and paxbank's own actions in order of time.
// Several sets may use it concurrently.
type mergedLog struct {
	writer     mergedlog.Writer
	live       *mergedlog.Live // nil without Options.Log
	runStarted time.Time
	cpuTurns   *load.Machine

	mu sync.Mutex
	// waiting has the writes of each set, by its number, until the run reaches that set. It is nil if sets are written at
	// once.
	waiting map[int][]func()
}

func newMergedLog(o *Options, live *mergedlog.Live, runStarted time.Time, cpuTurns *load.Machine) *mergedLog {
	l := &mergedLog{writer: mergedlog.Writer{Dir: o.Dir}, live: live, runStarted: runStarted, cpuTurns: cpuTurns}
	if o.EndsAtFailure {
		l.waiting = map[int][]func(){}
	}
	return l
}

// reached writes what has waited for the run to reach a set.
func (l *mergedLog) reached(set int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, write := range l.waiting[set] {
		write()
	}
	delete(l.waiting, set)
}

// addSet appends what the nodes have printed during a set that has just ended, and what paxbank did in that set. The
// record must name the items as the nodes know them, so if grading has renamed them, it must not have their original
// names back yet.
func (l *mergedLog) addSet(nodeLogs *mergedlog.Follower, set *record.Set, verdict *result.SetVerdict) {
	// Reading logs is heavy work, so it waits while commands of other sets are being timed.
	endTurn := l.cpuTurns.BeginHeavyWork()
	defer endTurn()

	// If the nodes have printed too much, the output near the commands that went wrong is kept.
	passed := verdict.Verdict == result.Pass
	maxBytes := l.writer.Budget(passed)
	blamedCommands := mergedlog.Blamed(verdict) // their line numbers in the test set
	keepNear := mergedlog.Moments(set, blamedCommands)

	began := l.runStarted.Add(set.Started)
	lines := nodeLogs.Take(began, maxBytes, keepNear)
	if logHasRoom := maxBytes > 0; logHasRoom {
		ownActions := mergedlog.Marks(set, blamedCommands)
		lines = append(ownActions, lines...)
	}

	title := mergedlog.Title(set.Set.Number, began)
	started := set.Started
	write := func() { l.writer.Append(started, title, lines) }
	if l.waiting == nil {
		write()
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.waiting[set.Set.Number] = append(l.waiting[set.Set.Number], write)
}

// addFinalOutput appends what stopped nodes have printed since their last set, and closes nodeLogs, which may be nil.
func (l *mergedLog) addFinalOutput(nodeLogs *mergedlog.Follower) {
	defer nodeLogs.Close()

	now := clock.Now()
	const likePassedSet = true // which gets less room than a failed one
	maxBytes := l.writer.Budget(likePassedSet)
	keepNear := []time.Duration{0} // if there is too much output, its beginning is kept
	lines := nodeLogs.Take(now, maxBytes, keepNear)
	if lines != nil {
		l.writer.Append(now.Sub(l.runStarted), "the nodes have stopped", lines)
	}
}

// addEnd appends why the run has ended early.
func (l *mergedLog) addEnd(cause error) {
	var lines []mergedlog.Line
	for line := range strings.Lines(cause.Error()) {
		lines = append(lines, mergedlog.Line{Text: strings.TrimSpace(line)})
	}
	l.writer.Append(clock.Since(l.runStarted), "the run has ended early", lines)
}

// err returns the first error from writing the log.
func (l *mergedLog) err() error { return l.writer.Err() }
