package console

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"paxbank/client/sandbox"
	"paxbank/client/transcript"
)

// promptTimeout is the silence after which the next line of a file is typed although the program has
// not shown a prompt again.
const promptTimeout = 20 * time.Second

// Record starts a program, types the lines of in and copies what is printed to out, until either
// ends. A line such as "@n1 PrintDB" goes to another process. If in is not typed by a person, each line
// waits until the program is ready for it.
func Record(ctx context.Context, o Options, in io.Reader, person bool, out io.Writer) (*transcript.Recording, error) {
	o.Silent = true // the person's own terminal repeats what is typed
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	lines := linesOf(ctx, in)
	r, err := recordOnce(ctx, o, lines, person, out)
	if _, crashed := errors.AsType[*CrashError](err); crashed && r != nil && r.Typed == nil || errors.Is(err, errEndedAtOnce) {
		// No person would start the client so soon after the servers.
		o = warmedUp(o)
		fmt.Fprintf(out, "\n%v\nStarting again, with a pause of %s before the client.\n", err, o.WarmUp)
		o.BeforeClient = true
		if r, err = recordOnce(ctx, o, lines, person, out); r != nil {
			r.Pause = o.WarmUp
		}
	}
	return r, err
}

var errEndedAtOnce = errors.New("the client ended with an error before anything was typed")

func recordOnce(ctx context.Context, o Options, lines <-chan string, person bool, out io.Writer) (_ *transcript.Recording, err error) {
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
	showWaiting(out, s.waiting())
	r := &recorder{Session: s, out: out, at: s.client, typedAt: time.Now(), shown: map[*terminal]int{}, prompts: map[*terminal][]string{}}
	if s.copied != "" {
		r.files = watchFiles(s.policy.Work)
	}
	err = r.run(ctx, lines, person)
	r.After, r.LeftFiles = r.take(), s.copied != "" && s.leftFiles()
	return &r.Recording, err
}

// showWaiting prints the menu or the question of other processes, once for those that show the same.
func showWaiting(out io.Writer, waiting []*terminal) {
	shown := map[string]bool{}
	for _, t := range waiting {
		if line := unfinished(t.end()); !shown[line] {
			shown[line] = true
			fmt.Fprintf(out, "[%s waits; a line that begins with @%[1]s is typed there]\n%s\n[the client]\n", t.name, t.end())
		}
	}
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
	files   *fileWatch             // nil if the project was not copied
	shown   map[*terminal]int      // bytes since the last line that were copied to out
	prompts map[*terminal][]string // unfinished lines at which something was typed
}

func (r *recorder) run(ctx context.Context, lines <-chan string, person bool) error {
	for !r.Ended() || r.Console.HasProcesses() {
		if err := errors.Join(r.Crashed(), r.readFiles()); err != nil {
			return err
		}
		if r.Typed == nil && r.Ended() && r.client.exit != sandbox.Success {
			r.show()
			return errEndedAtOnce
		}
		r.show()
		r.time()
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

// time notes how long the output of the last line has taken so far.
func (r *recorder) time() {
	if len(r.Timings) == 0 {
		return
	}
	_, quiet := r.at.since()
	t, output := &r.Timings[len(r.Timings)-1], time.Since(r.typedAt)-quiet
	t.Output, t.Silence = max(t.Output, output), max(t.Silence, output-t.Output)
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
	r.Timings = append(r.Timings, transcript.Timing{Before: time.Since(r.typedAt)})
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
	if r.Others = append(r.Others, others); r.files != nil {
		r.Files = append(r.Files, r.files.growth())
	}
	return r.client.part(true).Text
}
