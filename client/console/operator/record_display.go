package operator

import (
	"fmt"
	"io"
	"strings"
	"time"

	"paxbank/client/support/sandbox"
)

// mirror shows a person the output of a recording: that of the client, and of the process that got the last line. The
// logs of all servers would hide the prompt, so another process is shown only when it begins to wait for input or ends.
type mirror struct {
	screen    display
	canRedraw bool // the screen is a terminal, on which a row can be drawn again
	processes *processes

	typedIn   *terminal            // got the last line
	shown     map[*terminal]string // the output of each process since that line, as far as it is on the screen
	announced map[*terminal]string // the last notice about each process: waits, or its exit
	nextLook  time.Time            // when showOthers looks again
}

// waits is the notice about a process that waits for input.
const waits = "waits"

func newMirror(out io.Writer, canRedraw bool, p *processes) *mirror {
	return &mirror{
		screen: display{out: out}, canRedraw: canRedraw, processes: p,
		typedIn: p.client, shown: map[*terminal]string{}, announced: map[*terminal]string{},
	}
}

// beginLine is called before a line is typed. The recording then takes the output so far out of the terminals, so the
// rest of it is shown now, and what is shown is counted from nothing again.
func (m *mirror) beginLine() {
	m.show()
	clear(m.shown)
}

func (m *mirror) turnTo(t *terminal) { m.typedIn = t }

// showLine shows a typed line, unless the person's terminal has echoed it.
func (m *mirror) showLine(line string, echoed bool) {
	if !echoed {
		m.screen.print(line + "\n")
	}
	m.screen.noteEnter()
}

// interrupt puts lines of paxbank's own between the output of the program.
func (m *mirror) interrupt(print func(io.Writer)) { m.screen.interrupt(m.typedIn, print) }

// show prints the new output of the client and of typedIn. If these are the same, the second pass finds only what has
// come since the first.
func (m *mirror) show() {
	for _, t := range []*terminal{m.processes.client, m.typedIn} {
		text, before := t.peek().Text, m.shown[t]
		m.shown[t] = text
		if more, grown := strings.CutPrefix(text, before); grown {
			m.screen.print(more)
		} else {
			m.showRedrawn(text, before)
		}
	}
}

// showRedrawn prints a text that has changed and not only grown, beginning with the first row that differs.
func (m *mirror) showRedrawn(text, before string) {
	const clearRow = "\r\x1b[K"
	same := 0
	for same < min(len(text), len(before)) && text[same] == before[same] {
		same++
	}

	if m.canRedraw {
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
	defer func() { // looking at many processes is slow, and must take only a small share of the time
		pause := max(longSilence, idleFactor*time.Since(began))
		m.nextLook = time.Now().Add(pause)
	}()

	type likeness struct{ notice, questionPattern string }
	var order []likeness
	alike := map[likeness][]*terminal{}
	for _, t := range m.processes.others() {
		l := likeness{m.dueNotice(t), PatternOf(unfinished(t.lastLines()))}
		if l.notice == "" {
			continue
		}
		if alike[l] == nil {
			order = append(order, l)
		}
		alike[l] = append(alike[l], t)
		m.announced[t] = exitOrWaits(t)
	}

	for _, l := range order {
		m.interrupt(func(out io.Writer) { printNotice(out, alike[l], l.notice) })
	}
}

// showClientEnd tells a person once that the client has ended.
func (m *mirror) showClientEnd() {
	client := m.processes.client
	if !client.ended() || m.announced[client] != "" {
		return
	}
	m.announced[client] = exitOrWaits(client)
	m.show() // its last words come first
	m.interrupt(func(out io.Writer) {
		fmt.Fprintf(out, "[paxbank] The client has ended (%s).\n%s\n", client.exit, afterClientEnd)
	})
}

// dueNotice returns what a person has yet to be told of a process beside the client: that it waits, how it has ended,
// or "".
func (m *mirror) dueNotice(t *terminal) string {
	text, quiet := t.sinceTyped()
	switch {
	case m.announced[t] == exitOrWaits(t):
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

// exitOrWaits returns the entry of a process in announced. So it is announced at most once while it runs, and once more
// when it has ended.
func exitOrWaits(t *terminal) string {
	if t.ended() {
		return string(t.exit)
	}
	return waits
}

// printNotice prints a notice about some processes, and the last lines of the first. One that has ended well without
// any output is not worth a notice.
func printNotice(out io.Writer, alike []*terminal, notice string) {
	t := alike[0]
	heading := t.name + " " + notice
	if len(alike) > 1 {
		heading += fmt.Sprintf(" (the same for %d more)", len(alike)-1)
	}
	if notice == waits {
		heading += ". Begin a line with @" + t.name + " to type into " + t.name
	}
	if end := t.lastLines(); end != "" || t.exit != sandbox.Success {
		fmt.Fprintf(out, "[%s]\n%s\n[the client]\n", heading, end) // whose output goes on below
	}
}
