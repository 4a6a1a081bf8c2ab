package operator

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
)

// Keyboard is the one reader of the input, for questions and for sessions.
type Keyboard struct {
	in io.Reader
	// Person: the input is a terminal, which goes on after Ctrl-D.
	Person bool

	lines  chan string
	closed chan struct{}
	editor *lineEditor // of a person, or nil
}

// NewKeyboard reads nothing yet. The caller must call Close.
func NewKeyboard(in io.Reader, person bool) *Keyboard {
	k := &Keyboard{in: in, Person: person, closed: make(chan struct{})}
	if terminal, isFile := in.(*os.File); isFile && person {
		k.editor = &lineEditor{terminal: terminal, in: bufio.NewReader(terminal)}
		k.in = k.editor
	}
	return k
}

// Lines returns the lines up to the next end of the input.
func (k *Keyboard) Lines() <-chan string {
	if k.lines != nil {
		return k.lines
	}
	lines := make(chan string)
	k.lines = lines
	go func() { // it may wait for a line until this program ends
		defer close(lines)
		for scan := bufio.NewScanner(k.in); scan.Scan(); {
			select {
			case lines <- strings.TrimRight(scan.Text(), "\r"):
			case <-k.closed:
				return
			}
		}
	}()
	return lines
}

// tookEnd is called by a caller that has seen the end of Lines. Until then a person's Ctrl-D waits, like any line.
func (k *Keyboard) tookEnd() {
	if k.Person {
		k.lines = nil
	}
}

// Close drops what has not been read.
func (k *Keyboard) Close() { close(k.closed) }

// ErrInputEnded reports that the input ended in place of an answer.
var ErrInputEnded = errors.New("the input ended")

// Ask prints a question and returns the next line.
func (k *Keyboard) Ask(ctx context.Context, out io.Writer, question string) (string, error) {
	fmt.Fprint(out, question)
	select {
	case line, more := <-k.Lines():
		if !k.Person || !more {
			fmt.Fprintln(out, line)
		}
		if !more {
			k.tookEnd()
			return "", ErrInputEnded
		}
		return strings.TrimSpace(line), nil
	case <-ctx.Done():
		return "", ctx.Err()
	}
}

// Agrees asks a question whose answer is yes or no.
func (k *Keyboard) Agrees(ctx context.Context, out io.Writer, question string) (bool, error) {
	for {
		answer, err := k.Ask(ctx, out, question+" [y/n] ")
		switch answer = strings.ToLower(answer); {
		case err != nil:
			return false, err
		case answer == "y" || answer == "yes":
			return true, nil
		case answer == "n" || answer == "no":
			return false, nil
		}
	}
}
