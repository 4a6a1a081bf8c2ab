package operator

import (
	"bufio"
	"bytes"
	"cmp"
	"io"
	"os"
	"strings"
	"sync/atomic"
	"unicode/utf8"
)

// A terminal hands over only whole lines, but a menu must get an arrow key at once. For such a program, paxbank turns
// off the editing of the person's terminal and does that itself. Text still waits for Enter: it may be for paxbank.

// Ctrl with a letter sends the letter's distance from @.
const (
	endOfInputKey = 'D' - '@'
	// earlyEndOfInput is what Linux makes of that key if it was pressed before the editing was turned off.
	earlyEndOfInput = 0
	eraseLineKey    = 'U' - '@'
	eraseWordKey    = 'W' - '@'
	deleteKey       = 0x7f
)

// lineEditor reads a person's terminal, whether that edits lines or not.
type lineEditor struct {
	terminal *os.File
	in       *bufio.Reader
	line     []byte // whole, and not yet read
	listener atomic.Pointer[keyListener]
}

// keyListener gets the named keys with which a line begins, in place of that line.
type keyListener struct {
	keys  chan string
	echo  chan string
	ended chan struct{}
}

// listen turns off the terminal's editing until stop is called.
func (e *lineEditor) listen() (_ *keyListener, stop func()) {
	l := &keyListener{keys: make(chan string), echo: make(chan string), ended: make(chan struct{})}
	e.listener.Store(l) // first, since the terminal then hands over what was typed so far
	restore := stopEditing(e.terminal)
	return l, func() {
		e.listener.Store(nil)
		close(l.ended)
		if restore != nil {
			restore()
		}
	}
}

func (l *keyListener) send(to chan<- string, text string) {
	select {
	case to <- text:
	case <-l.ended:
	}
}

func (e *lineEditor) Read(to []byte) (n int, err error) {
	if len(e.line) == 0 {
		e.line, err = e.readLine()
	}
	n = copy(to, e.line)
	e.line = e.line[n:]
	return n, err
}

func (e *lineEditor) readLine() (line []byte, _ error) {
	for !bytes.HasSuffix(line, []byte("\n")) {
		key, named, err := e.readKey()
		if err != nil {
			return line, err
		}

		l := e.listener.Load() // nil while the terminal edits lines itself
		switch {
		case key[0] == endOfInputKey || key[0] == earlyEndOfInput:
			if len(line) == 0 {
				return nil, io.EOF
			}
		case l != nil && named != "" && len(line) == 0:
			l.send(l.keys, named)
		case l != nil:
			var echo string
			line, echo = edited(line, cmp.Or(named, key))
			l.send(l.echo, echo)
		default:
			line = append(line, key...)
		}
	}
	return line, nil
}

// readKey returns what one key has sent, and its name if it has one. Its bytes arrive together.
func (e *lineEditor) readKey() (sent, name string, err error) {
	if _, err := e.in.Peek(1); err != nil {
		return "", "", err
	}
	arrived, _ := e.in.Peek(e.in.Buffered())
	sent = string(arrived[:1])
	for _, k := range keys {
		if bytes.HasPrefix(arrived, []byte(k.usual)) || bytes.HasPrefix(arrived, []byte(k.application)) {
			sent, name = string(arrived[:len(k.usual)]), k.name
			break
		}
	}
	_, err = e.in.Discard(len(sent))
	return sent, name, err
}

// edited returns a line after a key, and what shows that on the screen.
func edited(line []byte, key string) (_ []byte, echo string) {
	kept := 0
	switch key[0] {
	case '\b', deleteKey:
		_, size := utf8.DecodeLastRune(line)
		kept = len(line) - size
	case eraseWordKey:
		kept = bytes.LastIndexByte(bytes.TrimRight(line, " "), ' ') + 1
	case eraseLineKey:
	default:
		return append(line, key...), key
	}
	return line[:kept], strings.Repeat("\b \b", utf8.RuneCount(line[kept:]))
}
