package operator

import (
	"fmt"
	"io"
	"strings"
	"time"

	"paxbank/client/sandbox"
)

// mirror shows a person the output of a recording: that of the client, and of the process that got the last line. The
// logs of all servers would hide the prompt, so another process is shown only when it begins to wait for input or ends.
type mirror struct {
	screen    display
	person    bool // the screen is a terminal, on which a row can be drawn again
	processes *processes

	at       *terminal            // that got the last line
	shown    map[*terminal]string // since that line
	told     map[*terminal]string // the last news of each process; see newsOf
	nextLook time.Time            // at the other processes
}

func newMirror(out io.Writer, person bool, p *processes) *mirror {
	return &mirror{screen: display{out: out}, person: person, processes: p, at: p.client, shown: map[*terminal]string{}, told: map[*terminal]string{}}
}

// beginLine shows the rest of the last line's output, which the recording is about to take.
func (m *mirror) beginLine() {
	m.show()
	clear(m.shown)
}

func (m *mirror) turnTo(t *terminal) { m.at = t }

// showLine shows a typed line, unless the person's terminal has echoed it.
func (m *mirror) showLine(line string, echoed bool) {
	if !echoed {
		m.screen.print(line + "\n")
	}
	m.screen.noteEnter()
}

func (m *mirror) interrupt(print func(io.Writer)) { m.screen.interrupt(m.at, print) }

// show prints the new output.
func (m *mirror) show() {
	for _, t := range []*terminal{m.processes.client, m.at} {
		text, before := t.peek().Text, m.shown[t]
		m.shown[t] = text
		if more, grown := strings.CutPrefix(text, before); grown {
			m.screen.print(more)
		} else {
			m.showRedrawn(text, before)
		}
	}
}

// showRedrawn prints a text from the first row on that the program has drawn again.
func (m *mirror) showRedrawn(text, before string) {
	const clearRow = "\r\x1b[K"
	same := 0
	for same < min(len(text), len(before)) && text[same] == before[same] {
		same++
	}

	if m.person {
		m.screen.print(clearRow)
	} else {
		m.screen.print("\n")
	}
	m.screen.print(text[strings.LastIndexByte(text[:same], '\n')+1:])
}

// showOthers shows the last lines of the other processes that have begun to wait for input or have ended. Nine servers
// at "Server 1>" to "Server 9>" are shown once.
func (m *mirror) showOthers() {
	began := time.Now()
	if began.Before(m.nextLook) {
		return
	}
	defer func() { m.nextLook = time.Now().Add(max(longSilence, idleFactor*time.Since(began))) }()

	type look struct{ state, line string }
	var looks []look
	alike := map[look][]*terminal{}
	for _, t := range m.processes.others() {
		l := look{m.stateOf(t), PatternOf(unfinished(t.lastLines()))}
		if l.state == "" {
			continue
		}
		if alike[l] == nil {
			looks = append(looks, l)
		}
		alike[l] = append(alike[l], t)
		m.told[t] = newsOf(t)
	}

	for _, l := range looks {
		m.interrupt(func(out io.Writer) { tellState(out, alike[l], l.state) })
	}
}

// showClientEnd tells a person once that the client has ended.
func (m *mirror) showClientEnd() {
	client := m.processes.client
	if !client.ended() || m.told[client] != "" {
		return
	}
	m.told[client] = newsOf(client)
	m.show() // its last words come first
	m.interrupt(func(out io.Writer) {
		fmt.Fprintf(out, "[paxbank] The client has ended (%s).\n%s\n", client.exit, afterClientEnd)
	})
}

const waits = "waits"

// stateOf returns what is new about a process beside the client: that it waits, how it has ended, or "".
func (m *mirror) stateOf(t *terminal) string {
	text, quiet := t.sinceTyped()
	switch {
	case m.told[t] == newsOf(t):
		return ""
	case t.ended():
		return fmt.Sprintf("has ended (%s)", t.exit)
	case t.typedLines > 0: // its answers are shown as they come
		return ""
	case quiet >= shortSilence && (unfinished(text) != "" || m.processes.input(t) == awaited):
		return waits
	}
	return ""
}

// newsOf returns a value that changes when a process is worth showing again.
func newsOf(t *terminal) string {
	if t.ended() {
		return string(t.exit)
	}
	return waits
}

func tellState(out io.Writer, alike []*terminal, state string) {
	t := alike[0]
	heading := t.name + " " + state
	if len(alike) > 1 {
		heading += fmt.Sprintf(", like %d more", len(alike)-1)
	}
	if state == waits {
		heading += "; a line that begins with @" + t.name + " is typed there"
	}
	if end := t.lastLines(); end != "" || t.exit != sandbox.Success {
		fmt.Fprintf(out, "[%s]\n%s\n[the client]\n", heading, end)
	}
}
