package operator

import (
	"fmt"
	"io"
	"strings"
)

// display is the screen of a person, on which the program's output and paxbank's own lines take turns.
type display struct {
	out         io.Writer
	atLineStart bool
}

func (d *display) print(text string) {
	if text != "" {
		fmt.Fprint(d.out, text)
		d.atLineStart = strings.HasSuffix(text, "\n")
	}
}

func (d *display) endLine() {
	if !d.atLineStart {
		d.print("\n")
	}
}

// repeatPrompt shows the unfinished line of a terminal again, below whole lines of paxbank.
func (d *display) repeatPrompt(t *terminal) {
	text := t.tail(recentText)
	d.atLineStart = true
	d.print(text[strings.LastIndexByte(text, '\n')+1:])
}

// noteEnter is called after the Enter of a typed line, which has moved the cursor to a new line.
func (d *display) noteEnter() { d.atLineStart = true }

// interrupt lets something else print whole lines, and then shows the prompt of a terminal again.
func (d *display) interrupt(t *terminal, print func(io.Writer)) {
	first := &firstWrite{out: d.out}
	if !d.atLineStart {
		first.prefix = "\n"
	}
	print(first)
	if first.written {
		d.repeatPrompt(t)
	}
}

// firstWrite begins a new line before the first text, if there is any.
type firstWrite struct {
	out     io.Writer
	prefix  string
	written bool
}

func (w *firstWrite) Write(text []byte) (int, error) {
	if !w.written {
		fmt.Fprint(w.out, w.prefix)
	}
	w.written = true
	return w.out.Write(text)
}
