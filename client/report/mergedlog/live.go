package mergedlog

import (
	"fmt"
	"strings"
	"sync"
	"time"

	"paxbank/client/record"
	"paxbank/client/record/events"
	"paxbank/internal/clock"
)

// maxLiveSet is the number of bytes that Live shows of a set. Nobody reads more, and a terminal would slow the run down.
const maxLiveSet = 1 << 20

// Live shows the lines of the merged log as they come, while the file gets those of a set only at its end. It is for
// one set at a time, and safe for concurrent use. A nil Live shows nothing.
type Live struct {
	show func(line string)
	now  func() time.Time

	mu         sync.Mutex
	runStarted time.Time
	setStarted time.Time
	shown      int               // bytes, in this set
	unfinished map[string]string // the last line of each node, until its end comes
}

// NewLive returns nil if show is nil.
func NewLive(show func(line string), runStarted time.Time) *Live {
	if show == nil {
		return nil
	}
	return &Live{show: show, now: clock.Now, runStarted: runStarted, setStarted: runStarted, unfinished: map[string]string{}}
}

// Title returns the heading of a set.
func Title(set int, began time.Time) string {
	return fmt.Sprintf("set %d begins, %s UTC", set, began.UTC().Format("15:04:05.000"))
}

// Read is the events.Sink that shows the acts of paxbank.
func (l *Live) Read(e events.Event) {
	if l == nil {
		return
	}
	switch e := e.(type) {
	case events.Began:
		l.beginSet(e.Set)
	case events.Happened:
		if e.Kind == record.Noted {
			e.Line = 0
		}
		l.mark(e.Line, e.Text)
	case events.Sent:
		l.mark(e.Call.Command.Line, e.Call.Command.Text+isSent)
	case events.Ended:
		l.mark(e.Call.Command.Line, endOf(e.Call))
	}
}

// beginSet shows the heading of a set, from which the times then count.
func (l *Live) beginSet(set int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.setStarted, l.shown = l.now(), 0
	l.show(heading(l.setStarted.Sub(l.runStarted)) + Title(set, l.setStarted))
}

func (l *Live) mark(line int, text string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.add("", withLine(line, text))
}

// hasRoom reports whether more output would be shown.
func (l *Live) hasRoom() bool {
	if l == nil {
		return false
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.shown < maxLiveSet
}

// printed shows the lines that a piece of a node's output completes.
func (l *Live) printed(node, piece string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	text := l.unfinished[node] + piece
	delete(l.unfinished, node)
	for line := range strings.Lines(text) {
		if isComplete := strings.HasSuffix(line, "\n") || len(line) > maxChunk; !isComplete {
			l.unfinished[node] = line
		} else if line = strings.TrimRight(line, " \t\r\n"); line != "" {
			l.add(node, line)
		}
	}
}

// add shows a line with the present time. REQUIRES: l.mu is held.
func (l *Live) add(node, text string) {
	if l.shown >= maxLiveSet {
		return
	}
	at := l.now().Sub(l.setStarted)
	line := Line{At: at, Node: node, Text: text}.String()
	l.show(line)
	if l.shown += len(line); l.shown >= maxLiveSet {
		l.show(Line{At: at, Text: "the rest of this set is not shown: see " + File + " and nodes/"}.String())
		clear(l.unfinished)
	}
}
