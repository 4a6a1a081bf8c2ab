package console

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"paxbank/client/transcript"
)

// promptTimeout is the silence after which the next line of a file is typed although the program has
// not shown a prompt again.
const promptTimeout = 20 * time.Second

// Record starts a program, types the lines of in and copies what is printed to out, until either
// ends. A line such as "@n1 PrintDB" goes to another process. If in is not typed by a person, each line
// waits until the program is ready for it.
func Record(ctx context.Context, o Options, in io.Reader, person bool, out io.Writer) (_ *transcript.Recording, err error) {
	o.Silent = true // the person's own terminal repeats what is typed
	o.inCopy = true // a database that the session leaves would spoil the replay and every run
	s, err := start(ctx, o)
	if o.inCopy = false; errors.Is(err, errTooLarge) && !o.Console.RunsInCopy() {
		s, err = start(ctx, o)
	}
	if s != nil {
		defer func() { err = errors.Join(err, s.Close()) }()
	}
	if err != nil {
		return nil, err
	}
	s.Progress("")
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	r := &recorder{Session: s, out: out, at: s.client, typedAt: time.Now(), shown: map[*terminal]int{}, prompts: map[*terminal][]string{}}
	err = r.run(ctx, linesOf(ctx, in), person)
	r.After, r.LeftFiles = r.take(), s.copied != "" && s.leftFiles()
	return &r.Recording, err
}

func linesOf(ctx context.Context, in io.Reader) <-chan string {
	lines := make(chan string)
	go func() { // it may wait for a line until this program ends
		defer close(lines)
		for scan := bufio.NewScanner(in); scan.Scan(); {
			select {
			case lines <- strings.TrimRight(scan.Text(), "\r"):
			case <-ctx.Done():
				return
			}
		}
	}()
	return lines
}

type recorder struct {
	*Session
	transcript.Recording
	out     io.Writer
	at      *terminal // where the last line was typed
	typedAt time.Time
	shown   map[*terminal]int      // bytes since the last line that were copied to out
	prompts map[*terminal][]string // unfinished lines at which something was typed
}

func (r *recorder) run(ctx context.Context, lines <-chan string, person bool) error {
	for !r.Ended() || r.Console.HasProcesses() {
		if err := errors.Join(r.Crashed(), r.readFiles()); err != nil {
			return err
		}
		r.show()
		next := lines
		if !person && !r.ready() {
			next = nil
		}
		select {
		case line, more := <-next:
			if !more {
				return nil
			}
			if err := r.enter(line, person); err != nil {
				return err
			}
		case <-time.After(tick):
		case <-ctx.Done():
			return nil
		}
	}
	return nil
}

// ready reports whether the process that got the last line waits for another.
func (r *recorder) ready() bool {
	text, quiet := r.at.since()
	prompted, waited := unfinished(text) != "", time.Since(r.typedAt)
	for _, prompt := range r.prompts[r.at] {
		prompted = prompted || strings.Contains(text, prompt)
	}
	switch {
	case prompted || r.at.ended():
		return quiet >= pause && !r.supervisor.Busy() || waited > maxNoise
	case r.prompts[r.at] != nil && !strings.HasSuffix(strings.TrimSpace(text), ":"):
		return quiet >= promptTimeout || waited > r.Console.Deadline
	case len(r.Typed) == 0: // it may be waiting for its servers
		return quiet >= maxNoise && !r.supervisor.Busy() || waited > promptTimeout
	}
	return quiet >= 2*noisy || waited > 2*maxNoise
}

func (r *recorder) enter(line string, person bool) error {
	t, typed, err := r.address(nil, line, nil)
	if err != nil {
		fmt.Fprintln(r.out, err)
		return nil
	}
	if text, _ := t.since(); unfinished(text) != "" {
		r.prompts[t] = append(r.prompts[t], unfinished(text))
	}
	r.Typed = append(r.Typed, transcript.Typed{Before: r.take(), Line: line})
	if r.at, r.typedAt = t, time.Now(); !person {
		fmt.Fprintln(r.out, line)
	}
	return t.enter(typed)
}

// show copies new text of the client and of the process that got the last line. The logs of all
// servers would hide the prompt.
func (r *recorder) show() {
	for _, t := range []*terminal{r.client, r.at} {
		text := t.part(false).Text
		fmt.Fprint(r.out, text[min(r.shown[t], len(text)):])
		r.shown[t] = len(text)
	}
}

// take records what the other processes have printed, and returns the client's text.
func (r *recorder) take() string {
	r.show()
	clear(r.shown)
	var others []transcript.Part
	for _, t := range r.terminals {
		if t != r.client {
			others = append(others, t.part(true))
		}
	}
	r.Others = append(r.Others, others)
	return r.client.part(true).Text
}
