package operator

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"paxbank/client/internal/support/sleep"
	"paxbank/client/sandbox"
	"paxbank/client/transcript"
)

// promptTimeout is the silence after which the next line of a file is typed although the program has
// not shown a prompt again.
const promptTimeout = 20 * time.Second

// Desk is where a session is typed and shown.
type Desk struct {
	// Keyboard has the lines. One such as "@n1 PrintDB" goes to another process. Unless they come from a person, each
	// waits until the program is ready for it.
	*Keyboard
	Out io.Writer
	// Earlier has lines that are typed first, each when the program has had its time for the one before.
	Earlier transcript.Recording
	// Guide may be nil.
	Guide Guide
}

// Remark prints what a guide has found.
type Remark func(out io.Writer)

// Guide accompanies a session.
type Guide interface {
	// Answered is called when the program has answered a line. files returns the files of the project that it has written to.
	// It returns at once. Its remark is made later, unless the person has typed on by then.
	Answered(r *transcript.Recording, files func() []string) <-chan Remark
	// MayEnd is called at a person's Ctrl-D. It must agree at the second time.
	MayEnd(out io.Writer, r *transcript.Recording) bool
	// Handle takes a line for paxbank. An error ends the session, and is returned by Record.
	Handle(out io.Writer, line string, r *transcript.Recording) error
}

// Record starts a program, types lines and shows what is printed, until the program or the lines end.
func Record(ctx context.Context, o Options, d Desk) (*transcript.Recording, error) {
	o.Silent = true // the person's own terminal repeats what is typed
	r, err := recordOnce(ctx, o, d)
	for errors.Is(err, errQuit) {
		fmt.Fprintln(d.Out, "\nStarting again, without the line that ended the program.")
		d.Earlier.Typed = d.Earlier.Typed[:len(d.Earlier.Typed)-1]
		r, err = recordOnce(ctx, o, d)
	}
	_, crashed := errors.AsType[*CrashError](err)
	_, hopeless := errors.AsType[*modulesError](err)
	mayBeTooEarly := crashed && r != nil && r.Typed == nil || errors.Is(err, ErrEndedAtOnce) && o.Console.HasProcesses()
	if !mayBeTooEarly || hopeless {
		return r, err
	}
	// No person would start the client so soon after the servers.
	o = WarmedUp(o)
	fmt.Fprintf(d.Out, "\n%v\nStarting again, with a pause of %s before the client.\n", err, o.WarmUp)
	o.BeforeClient = true
	if r, err = recordOnce(ctx, o, d); r != nil {
		r.Pause = o.WarmUp
	}
	return r, err
}

// ErrEndedAtOnce reports a client that could not be used at all.
var ErrEndedAtOnce = errors.New("the client ended with an error before anything was typed")

func recordOnce(ctx context.Context, o Options, d Desk) (_ *transcript.Recording, err error) {
	o.InCopy = true // a database that the session leaves would spoil the replay and every run
	s, err := start(ctx, o)
	if errors.Is(err, errTooLarge) && !o.Console.RunsInCopy() {
		o.InCopy = false
		s, err = start(ctx, o)
	}
	if s == nil {
		return nil, err
	}
	defer func() { err = errors.Join(s.withMissingModules(ctx, err), s.Close()) }()
	s.Progress("")
	r := &recorder{Session: s, Desk: d, at: s.client, typedAt: time.Now(), prompts: map[*terminal][]string{}}
	r.display = display{out: d.Out, shown: map[*terminal]string{}, told: map[*terminal]string{}}
	if err != nil {
		if !Exited(err) { // the error has the last lines of a process that has ended
			r.showOthers()
		}
		return nil, err
	}
	if s.copied != "" {
		r.files = watchFiles(s.policy.Work)
	}
	err = r.run(ctx)
	r.show()
	return r.snapshot(), err
}

type recorder struct {
	*Session
	Desk
	display
	recording transcript.Recording
	files     *fileWatch             // nil if the project was not copied
	grown     []transcript.Part      // of the files since the last line
	prompts   map[*terminal][]string // unfinished lines at which something was typed

	menu menuKeys

	remark    <-chan Remark // that the guide is working on, or nil
	overtaken bool          // the person has typed since it began

	// Of the last line:
	at       *terminal
	typedAt  time.Time
	worked   bool // the program was seen to work on it
	wasReady bool // at checked; it is not asked again for rest
	checked  time.Time
	rest     time.Duration
	answered int // the length of its answer when the guide was told, plus 1
}

// errQuit reports that the last of the earlier lines has ended the program.
var errQuit = errors.New("the program has ended")

// retype types the earlier lines, and waits for the answer to the last.
func (r *recorder) retype(ctx context.Context) error {
	earlier := r.Earlier
	for i, took := 0, time.Duration(0); len(earlier.Typed) > 0 && sleep.For(ctx, tick) == nil; {
		if err := r.look(); err != nil {
			return err
		}
		switch {
		case i == len(earlier.Typed) && r.at == r.client && r.Ended() && r.Person:
			return errQuit
		case !r.ready() || time.Since(r.typedAt) < took:
			continue
		case i == len(earlier.Typed):
			return nil
		}
		if err := r.enter(withKeyNames(earlier.Typed[i].Line), false); err != nil {
			return err
		}
		if i < len(earlier.Timings) {
			took = min(earlier.Timings[i].Output+pause, promptTimeout)
		}
		i++
	}
	return nil
}

func (r *recorder) run(ctx context.Context) error {
	if err := r.retype(ctx); err != nil {
		return err
	}
	defer r.menu.close()
	for lines := r.Lines(); !r.Ended() || r.Console.HasProcesses(); {
		if err := r.look(); err != nil {
			return err
		}
		r.listenForKeys()
		ready, next := r.ready(), lines
		if ready && !r.menu.open {
			r.tellGuide()
		}
		if !r.Person && (!ready || r.remark != nil) {
			next = nil
		}
		select {
		case line, more := <-next:
			if more {
				if err := r.handle(line); err != nil {
					return err
				}
			} else if r.mayEnd() {
				return nil
			} else {
				lines = r.Lines()
			}
		case key := <-r.menu.keys:
			if err := r.press(key); err != nil {
				return err
			}
		case text := <-r.menu.echo:
			r.print(text)
		case remark := <-r.remark:
			if r.remark = nil; !r.overtaken {
				r.interrupt(r.at, remark)
			}
		case <-time.After(tick):
		case <-ctx.Done():
			return nil
		}
	}
	return r.look()
}

// look shows what is new, and returns an error if the session cannot go on.
func (r *recorder) look() error {
	err := errors.Join(r.Crashed(), r.readFiles())
	r.show()
	r.showOthers()
	r.time()
	if err == nil && r.recording.Typed == nil && r.Ended() && r.client.exit != sandbox.Success {
		return ErrEndedAtOnce
	}
	if err == nil {
		r.showClientEnd()
	}
	return err
}

// time notes how long the output of the last line has taken so far.
func (r *recorder) time() {
	timings := r.recording.Timings
	if len(timings) == 0 {
		return
	}
	_, quiet := r.at.since()
	t, output := &timings[len(timings)-1], time.Since(r.typedAt)-quiet
	t.Output, t.Silence = max(t.Output, output), max(t.Silence, output-t.Output)
	t.Blocked = r.worked
}

// ready reports whether the process that got the last line waits for another.
func (r *recorder) ready() bool {
	text, quiet := r.at.since()
	if quiet < settled && time.Since(r.typedAt) < maxNoise {
		return false
	}
	if r.Person && time.Since(r.checked) < r.rest {
		return r.wasReady
	}
	began := time.Now()
	r.wasReady = r.readyNow(text, quiet)
	r.checked, r.rest = time.Now(), idleFactor*time.Since(began)
	return r.wasReady
}

// idleFactor is how many times as long as a look at the processes the pause after it is. With hundreds of threads a
// look is slow, and a person may think for minutes.
const idleFactor = 20

func (r *recorder) readyNow(text string, quiet time.Duration) bool {
	prompted, waited := unfinished(text) != "", time.Since(r.typedAt)
	for _, prompt := range r.prompts[r.at] {
		prompted = prompted || strings.Contains(text, prompt)
	}
	state := r.input(r.at)
	r.worked = r.worked || state == working && quiet >= pause
	// A program that always listens is at its first prompt or has answered at once, or else its state says nothing.
	returned := state == awaited && (r.worked || prompted || r.prompts[r.at] == nil && text != "")
	switch {
	case state == working && !prompted:
		return waited > r.Console.Deadline
	case returned || prompted || r.at.ended():
		return quiet >= pause && !r.supervisor.Busy() || waited > maxNoise
	case r.prompts[r.at] != nil && !strings.HasSuffix(strings.TrimSpace(text), ":"):
		return quiet >= promptTimeout || waited > r.Console.Deadline
	case len(r.recording.Typed) == 0: // it may be waiting for its servers
		return quiet >= maxNoise && !r.supervisor.Busy() || waited > promptTimeout
	}
	return quiet >= 2*noisy || waited > 2*maxNoise
}

// tellGuide tells the guide of an answer, and again if that has grown by much, as after an early prompt.
func (r *recorder) tellGuide() {
	if r.Guide == nil || r.recording.Typed == nil || r.remark != nil {
		return
	}
	if r.at == r.client && r.clientFailed() { // its last words are no answer
		return
	}
	size := len(r.at.part(false).Text) + 1
	if r.answered > 0 && size < 2*r.answered {
		return
	}
	r.answered = size
	writtenFiles := func() []string {
		written, _ := r.openedFiles() // a file that is only read may be the program's configuration
		return written
	}
	r.remark, r.overtaken = r.Guide.Answered(r.snapshot(), writtenFiles), false
}

func (r *recorder) mayEnd() bool {
	r.tookEnd()
	agreed := true
	if r.Person && r.Guide != nil && r.recording.Typed != nil {
		r.interrupt(r.at, func(out io.Writer) { agreed = r.Guide.MayEnd(out, r.snapshot()) })
	}
	return agreed
}

func (r *recorder) handle(line string) (err error) {
	if r.Guide == nil || !IsForPaxbank(line) {
		return r.deliver(line)
	}
	r.overtaken = true
	if !r.Person {
		fmt.Fprintln(r.Out, line)
	}
	r.atLineStart = true
	r.interrupt(r.at, func(out io.Writer) { err = r.Guide.Handle(out, line, r.snapshot()) })
	return err
}

// enter types a line. echoed: the person's terminal has shown it.
func (r *recorder) enter(line string, echoed bool) error {
	t, typed, err := r.address(nil, line, nil)
	if err == nil && r.menu.open && typed != line {
		err = errors.New("first end your choice in the menu with Enter")
	}
	if err != nil {
		fmt.Fprintln(r.Out, err)
		return nil
	}
	r.note(t, line)
	if !echoed {
		fmt.Fprintln(r.Out, line)
	}
	r.atLineStart, r.menu.open = true, false
	return t.enter(typed)
}

// note records what is about to be typed in a terminal.
func (r *recorder) note(t *terminal, typed string) {
	if !r.menu.open {
		r.beginLine(t)
	}
	lines := slices.Clone(r.recording.Typed) // the guide may be reading them
	lines[len(lines)-1].Line += typed
	r.recording.Typed = lines
	r.at, r.typedAt, r.worked, r.answered = t, time.Now(), false, 0
	r.wasReady, r.rest, r.overtaken = false, 0, true
}

func (r *recorder) beginLine(t *terminal) {
	text, idle := t.since()
	if unfinished(text) != "" {
		r.prompts[t] = append(r.prompts[t], unfinished(text))
	}
	r.show()
	r.recording = *r.upToNow(true)
	rec, waited := &r.recording, time.Since(r.typedAt)
	rec.Typed = append(rec.Typed, transcript.Typed{Before: rec.After})
	rec.Timings = append(rec.Timings, transcript.Timing{Before: waited, Idle: min(idle, waited)})
	rec.Listening = append(rec.Listening, r.supervisor.Listening())
	clear(r.shown)
}

// snapshot returns the recording as if the session ended now.
func (r *recorder) snapshot() *transcript.Recording {
	rec := r.upToNow(false)
	rec.Timings = slices.Clone(rec.Timings)
	rec.Listened, rec.LeftFiles = r.listened, r.copied != "" && r.leftFiles()
	return rec
}

// upToNow returns the recording with what was printed since the last line. take: a new line follows.
func (r *recorder) upToNow(take bool) *transcript.Recording {
	rec := r.recording
	var others []transcript.Part
	for _, t := range r.terminals {
		if t != r.client {
			others = append(others, t.part(take))
		}
	}
	rec.Others, rec.After = append(slices.Clip(rec.Others), others), r.client.part(take).Text
	if r.files != nil {
		r.grown = appendGrowth(r.grown, r.files.growth())
		rec.Files = append(slices.Clip(rec.Files), r.grown)
	}
	if take {
		r.grown = nil
	}
	return &rec
}
