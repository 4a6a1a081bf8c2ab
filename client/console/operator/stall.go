package operator

import (
	"cmp"
	"strings"
	"time"

	"paxbank/client/console/supervisor"
	"paxbank/client/nodes/stall"
	"paxbank/client/record"
	"paxbank/client/support/crashlog"
	"paxbank/client/support/lists"
	"paxbank/client/support/textfmt"
)

// This file collects what paxbank sees of a program whose prompt does not come, or whose process has died. These are
// facts for people. Looking at them must change nothing that a wait decides by.

const (
	// outputCheckInterval is the time between two searches for new lines. A wait that is shorter costs nothing.
	outputCheckInterval = time.Second
	// checkedText is how much of each terminal is searched for new lines, and quotedText how much for a quotation.
	checkedText, quotedText = 8 << 10, 1 << 20
	// quotedLines is the number of last lines that are kept of each process.
	quotedLines = 2
)

// Stalled is the event of a wait in which no process prints anything new. It comes once in such a wait, which ends with
// events.Recovered.
type Stalled struct {
	Facts *record.Stall
	Limit WaitLimit
}

// WaitLimit says when and how a wait for a prompt ends if nothing changes.
type WaitLimit struct {
	Left time.Duration
	// TypesOnTimeout: `on_timeout` is typed then. IsExtended: Options.Extension follows.
	TypesOnTimeout, IsExtended bool
	// EndsSet: the prompt would have ended the set, or one of its commands.
	EndsSet bool
}

// stallWatch follows one wait for a prompt.
type stallWatch struct {
	processes *processes
	began     time.Time

	lines                 map[*terminal]*news
	checked, lastProgress time.Time
	watch                 stall.Watch
	found                 stall.Finding // at the last check
	wasShown              bool
}

func newStallWatch(p *processes) *stallWatch {
	now := time.Now()
	return &stallWatch{processes: p, began: now, lines: map[*terminal]*news{}, checked: now, lastProgress: now}
}

// check looks for new lines now and then, and reports whether the first stall of the wait has just become due.
func (s *stallWatch) check() (isDue bool) {
	if time.Since(s.checked) < outputCheckInterval {
		return false
	}
	s.checked = time.Now()
	for _, t := range s.processes.terminals {
		s.checkOutput(t)
	}

	s.found = s.watch.Step(stall.Observation{Now: s.checked.Sub(s.began), ProgressAt: s.lastProgress.Sub(s.began), IsOwed: true})
	isDue = s.found.IsDue && !s.wasShown
	s.wasShown = s.wasShown || isDue
	return isDue
}

// isStalled reports whether no process had printed a new line for some seconds at the last check.
func (s *stallWatch) isStalled() bool { return s.found.Age >= stall.Shown }

func (s *stallWatch) checkOutput(t *terminal) {
	if s.lines[t] == nil {
		s.lines[t] = newNews()
	}

	// The first line is whole unless it was cut. The last one counts too, since it may be a growing row of dots.
	text := t.tail(checkedText)
	text = textfmt.If(len(text) < checkedText, "\n") + text + "\n"
	if !s.lines[t].add(text) {
		return
	}
	if active := t.lastActive(); active.After(s.lastProgress) {
		s.lastProgress = active
	}
}

// facts returns what can be seen now. at is the terminal whose prompt is missing.
func (s *stallWatch) facts(at *terminal, awaited string) *record.Stall {
	facts := &record.Stall{For: record.Duration(time.Since(s.began)), Awaited: awaited, Asked: []string{at.name}, OfConsole: true}
	if line, wasTyped := at.lastTyped(); wasTyped {
		facts.Typed = cmp.Or(textfmt.Excerpt(strings.TrimSpace(line)), "Enter")
	}

	for _, t := range s.processes.terminals {
		if t.pid != 0 {
			facts.Nodes = append(facts.Nodes, s.processes.describe(t))
		}
	}
	return facts
}

// describe returns the state of a process, its most important exception, and its last lines in the present set.
func (p *processes) describe(t *terminal) record.StalledNode {
	process := record.StalledNode{ID: t.name, Role: p.stateOf(t)}
	if all := crashlog.Exceptions(t.tail(quotedText)); all != nil {
		exception := crashlog.Likeliest(all)
		exception.Place = p.placeInProject(exception.Place)
		process.Exception = textfmt.Excerpt(exception.Message) + textfmt.If(exception.Place != "", " (at %s)", exception.Place)
	}

	text := t.textOfSet()
	if t == p.client {
		text, _ = t.sinceTyped()
	}
	text = text[max(0, len(text)-recentText):]
	process.Printed = lists.Map(crashlog.LastLines(text, quotedLines), textfmt.Excerpt)
	return process
}

// stateOf does not call terminal.input, which remembers what it has seen.
func (p *processes) stateOf(t *terminal) record.Role {
	switch {
	case t.failed():
		return record.Crashed
	case t.ended():
		return record.Ended
	case !t.hasUnreadInput() && p.host.Input(t.pid) == supervisor.InputAwaited:
		return record.Reading
	}
	return record.Running
}

// crashes is Session.Crashes.
func (p *processes) crashes() (all []record.Crash) {
	for _, t := range lists.Filtered(p.terminals, (*terminal).failed) {
		crash := record.Crash{Node: t.name, Reason: string(t.exit), Log: t.name + ".log", OfConsole: true}

		// Only its last exception can have ended it, and none has if it was killed.
		exceptions := crashlog.Exceptions(t.textOfSet())
		if exceptions != nil && !t.wasKilled() {
			last := exceptions[len(exceptions)-1]
			crash.Exception = []string{last.Message}
			if last.Place != "" {
				crash.Exception = append(crash.Exception, "  at "+p.placeInProject(last.Place))
			}
		}
		all = append(all, crash)
	}
	return all
}
