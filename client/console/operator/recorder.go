package operator

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"paxbank/internal/clock"
)

// recorder passes the lines of a desk to the program. Its parts show the output (mirror), keep the recording (notes),
// and know when the program has answered (pace).
type recorder struct {
	options   *Options
	desk      Desk
	workspace *workspace
	processes *processes
	router    *router
	mirror    *mirror
	notes     *notes
	pace      *pace
	menu      menuKeys

	remark    <-chan Remark // that the guide is working on, or nil
	overtaken bool          // the person has typed since it began
	toldSize  int           // of the last line's answer when the guide was told of it, plus 1; 0 before that
}

// run returns when the lines end, or a program without further processes does.
func (r *recorder) run(ctx context.Context) error {
	if err := r.retype(ctx); err != nil {
		return err
	}
	defer r.menu.close()

	for !r.processes.clientEnded() || r.options.Console.HasProcesses() {
		if err := r.look(); err != nil {
			return err
		}
		r.menu.listenIfWanted(r.desk.editor, r.processes.client)
		ready := r.pace.isReady()
		if ready && !r.menu.inChoice {
			r.tellGuide()
		}

		lines := r.desk.Lines()
		if !r.desk.Person && (!ready || r.remark != nil) {
			lines = nil // the lines of a file wait for their turn
		}
		if over, err := r.handleNext(ctx, lines); over || err != nil {
			return err
		}
	}
	return r.look()
}

// handleNext handles a line, a key or a remark, if one comes within a tick.
func (r *recorder) handleNext(ctx context.Context, lines <-chan string) (over bool, err error) {
	select {
	case line, more := <-lines:
		if !more {
			return r.mayEnd(), nil
		}
		return false, r.handle(line)
	case key := <-r.menu.listener.keys:
		return false, r.press(key)
	case text := <-r.menu.listener.echo:
		r.mirror.screen.print(text)
	case remark := <-r.remark:
		r.remark = nil
		if !r.overtaken {
			r.mirror.interrupt(remark)
		}
	case <-time.After(tick):
	case <-ctx.Done():
		return true, nil
	}
	return false, nil
}

// retype types the earlier lines, and waits for the answer to the last. Each gets as long as its output took then.
func (r *recorder) retype(ctx context.Context) error {
	earlier := r.desk.Earlier
	for next, took := 0, time.Duration(0); len(earlier.Typed) > 0 && clock.Sleep(ctx, tick) == nil; {
		if err := r.look(); err != nil {
			return err
		}
		typedAll := next == len(earlier.Typed)
		switch {
		case typedAll && r.pace.at == r.processes.client && r.processes.clientEnded() && r.desk.Person:
			return errQuit
		case !r.pace.isReady() || time.Since(r.pace.typedAt) < took:
			continue
		case typedAll:
			return nil
		}

		if err := r.enter(withKeyNames(earlier.Typed[next].Line), false); err != nil {
			return err
		}
		if next < len(earlier.Timings) {
			took = min(earlier.Timings[next].Output+longSilence, promptTimeout)
		}
		next++
	}
	return nil
}

// look shows what is new, and returns an error if the session cannot go on.
func (r *recorder) look() error {
	err := errors.Join(r.processes.crashed(), r.processes.readFiles())
	r.mirror.show()
	r.mirror.showOthers()
	r.notes.noteTiming(r.pace.outputTook(), r.pace.worked)
	if err != nil {
		return err
	}

	if r.notes.isEmpty() && r.clientFailed() {
		return ErrEndedAtOnce
	}
	if goesOnWithoutClient := r.desk.Person && r.options.Console.HasProcesses(); goesOnWithoutClient {
		r.mirror.showClientEnd()
	}
	return nil
}

// clientFailed reports whether the client is gone. A script that has ended well may have left the program in its
// terminal.
func (r *recorder) clientFailed() bool {
	return r.processes.clientEnded() && r.processes.client.failed()
}

// tellGuide tells the guide of an answer, and again if that has doubled, as after an early prompt.
func (r *recorder) tellGuide() {
	if r.desk.Guide == nil || r.notes.isEmpty() || r.remark != nil {
		return
	}
	if r.pace.at == r.processes.client && r.clientFailed() { // its last words are no answer
		return
	}
	size := len(r.pace.at.peek().Text) + 1
	if size < 2*r.toldSize {
		return
	}

	r.remark = r.desk.Guide.Answered(r.notes.snapshot())
	r.toldSize, r.overtaken = size, false
}

// mayEnd is called at the end of the input. The guide may ask a person to show more first.
func (r *recorder) mayEnd() bool {
	r.desk.tookEnd()
	agreed := true
	if r.desk.Person && r.desk.Guide != nil && !r.notes.isEmpty() {
		r.mirror.interrupt(func(out io.Writer) { agreed = r.desk.Guide.MayEnd(out, r.notes.snapshot()) })
	}
	return agreed
}

// handle gives a line to the guide or to the program.
func (r *recorder) handle(line string) (err error) {
	if r.desk.Guide == nil || !IsForPaxbank(line) {
		return r.deliver(line)
	}

	r.overtaken = true
	r.mirror.showLine(line, r.desk.Person)
	r.mirror.interrupt(func(out io.Writer) { err = r.desk.Guide.Handle(out, line, r.notes.snapshot()) })
	return err
}

// enter types a line. echoed: the person's terminal has shown it.
func (r *recorder) enter(line string, echoed bool) error {
	t, text, err := r.router.route(nil, line, nil)
	if err == nil && r.menu.inChoice && text != line {
		err = errors.New("first end your choice in the menu with Enter")
	}
	if err != nil {
		fmt.Fprintln(r.desk.Out, err)
		return nil
	}

	r.note(t, line)
	r.mirror.showLine(line, echoed)
	r.menu.endChoice()
	return t.enter(text)
}

// press gives the client a named key. The name is shown, since a menu may mark its choice only by a colour.
func (r *recorder) press(key string) error {
	client := r.processes.client
	r.note(client, key)
	r.menu.beginChoice()
	r.mirror.screen.endLine()
	r.mirror.screen.print(key + "\n")

	sent, _ := cutKey(key, client.applicationKeys())
	err := client.send(sent)
	client.awaitRedrawn()
	return err
}

// note tells the parts what is about to be typed in a terminal. The keys of a choice and its Enter are one line.
func (r *recorder) note(t *terminal, typed string) {
	if !r.menu.inChoice {
		text, idle := t.sinceTyped()
		r.pace.learnPrompt(t, text)
		r.mirror.beginLine()
		r.notes.beginLine(t, time.Since(r.pace.typedAt), idle)
	}
	r.notes.addToLine(typed)
	r.pace.noteTyped(t)
	r.mirror.turnTo(t)
	r.toldSize, r.overtaken = 0, true
}
