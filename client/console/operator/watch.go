package operator

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"paxbank/client/console/transcript"
	"paxbank/client/support/escape"
	"paxbank/internal/clock"
)

// stuckAfter is how much longer than in the recording a program may be silent. It is short, since a person is waiting,
// and to offer them the keyboard too early does no harm.
const stuckAfter = 3 * time.Second

// watcher shows a trial run to its audience, and hands over the keyboard when the program is stuck. A nil one does
// nothing.
type watcher struct {
	audience *Audience
	help     help
	lines    <-chan string
	screen   display
	ended    error // why the person has ended the trial run, or nil

	// Of the present session:
	options   *Options
	processes *processes
	router    *router
}

// follow makes a new session the one that is watched.
func (w *watcher) follow(o *Options, p *processes, r *router) {
	if w != nil {
		w.options, w.processes, w.router = o, p, r
	}
}

// standstill is a wait, as a watcher sees it.
type standstill struct {
	at     *terminal
	what   string
	prompt *promptWait // nil unless it is a wait for a prompt

	began      time.Time
	since      time.Time // its beginning, or the person's last help
	handedOver bool      // the person has the keyboard, and the deadline does not apply
	helped     bool      // they have used it
}

func newStandstill(at *terminal, what string, prompt *promptWait) *standstill {
	return &standstill{at: at, what: what, prompt: prompt, began: time.Now(), since: time.Now()}
}

func (s *standstill) handOver() { s.handedOver = true }
func (s *standstill) noteHelp() { s.helped, s.since = true, time.Now() }

func (w *watcher) say(format string, args ...any) {
	w.screen.endLine()
	w.screen.print(w.audience.Wrap("[paxbank] "+escape.Text(fmt.Sprintf(format, args...))) + "\n")
}

// show prints what is new in the client's terminal, and in another one if something was typed there.
func (w *watcher) show(other *terminal) {
	for _, t := range w.processes.terminals {
		text, beginsRow := t.unwatched()
		if wanted := t == w.processes.client || t == other && t.typedLines > 0; !wanted || text == "" {
			continue
		}
		if beginsRow { // also one that is drawn again
			w.screen.endLine()
		}
		w.screen.print(text)
	}
}

// attend is called again and again while a session waits. waiting is nil in a pause.
func (w *watcher) attend(waiting *standstill) error {
	if w == nil {
		return nil
	}

	var awaitedTerminal *terminal
	if waiting != nil {
		awaitedTerminal = waiting.at
	}
	w.show(awaitedTerminal)
	if waiting != nil && !waiting.handedOver && w.help != noHelp && w.stuck(waiting) {
		w.handOver(waiting)
	}

	line, typed := w.next()
	switch {
	case !typed:
	case !w.acceptsHelp(waiting):
		w.say("paxbank is typing. Ctrl-D skips this.")
	default:
		w.ended = w.takeHelp(waiting, line)
	}
	return w.ended
}

// acceptsHelp reports whether a person's line may go to the program. At any other time it would disturb what paxbank
// types.
func (w *watcher) acceptsHelp(waiting *standstill) bool {
	return waiting != nil && w.help != noHelp && (waiting.handedOver || w.asksUnknown(waiting.at))
}

// next returns a line for the program, or goOn, if the person has typed one. It obeys all others.
func (w *watcher) next() (line string, typed bool) {
	select {
	case line, more := <-w.lines:
		if more {
			w.screen.noteEnter()
		}
		switch {
		case !more:
			w.audience.tookEnd()
			w.ended = cmp.Or(w.ended, ErrSkipped)
		case strings.TrimSpace(line) == goOn:
			return goOn, true
		case IsForPaxbank(line):
			w.ended = cmp.Or(w.ended, w.audience.Obey(line))
		default:
			return withKeyNames(line), true
		}
	default:
	}
	return "", false
}

// stuck reports whether a wait is not going to end by itself. It must be much longer than the program's slowest answer
// in the recording, unless the program evidently asks something.
func (w *watcher) stuck(waiting *standstill) bool {
	slowest, deadline := w.audience.Slowest, w.options.Console.Deadline
	waited := time.Since(waiting.since)
	if overdue := waited >= min(deadline, 2*slowest+CommitTimeout); overdue {
		return true
	}

	_, quiet := waiting.at.sinceTyped()
	if silent := min(quiet, waited) >= min(stuckAfter, deadline/2); !silent {
		return false
	}
	return w.asksUnknown(waiting.at) || waited >= slowest+2*stuckAfter && !w.processes.host.Busy()
}

// asksUnknown reports whether a process stands at a question that the description does not have.
func (w *watcher) asksUnknown(t *terminal) bool {
	text, quiet := t.sinceTyped()
	known, _ := cueIn(w.options.Console, t.prompt, text)
	return known.none() && quiet >= longSilence && unfinished(text) != "" && w.processes.input(t) != working
}

func (w *watcher) handOver(waiting *standstill) {
	waiting.handOver()
	w.say("Waiting for %s. The keyboard is yours: type what the program needs, or wait. "+
		"`%s` says that it is ready for a command. Ctrl-D skips the trial run.", waiting.what, goOn)
	if t := waiting.at; t != w.processes.client {
		w.screen.print(fmt.Sprintf("[%s]\n%s\n", t.name, t.lastLines()))
		return
	}
	w.screen.repeatPrompt(w.processes.client)
}

// shortened returns a limit for a person who has seen the program answer much faster.
func (w *watcher) shortened(limit time.Duration) time.Duration {
	if w == nil {
		return limit
	}
	return min(limit, 2*w.audience.Slowest+2*stuckAfter)
}

// mend hands over the keyboard after a set that has not moved its balances, and reports whether they are to be read
// again. typed are the person's lines to the program, without those that only showed balances.
func (w *watcher) mend(ctx context.Context, defect *transcript.Defect) (typed []string, again bool) {
	if w == nil || w.help != helpIfWrong {
		return nil, false
	}
	w.show(nil)
	w.say("%s. The keyboard is yours: type what else a set needs, or wait, and then `%s`. "+
		"If the program has run other transfers, `@ testset: PATH` says which file it reads. "+
		"`@ ready: 30s` pauses after the start, `@ other` tries another description, and `@ back` lets you operate the program again. "+
		"Ctrl-D skips the trial run.", defect.Reason, goOn)
	w.screen.repeatPrompt(w.processes.client)

	for at := w.processes.client; w.ended == nil && w.processes.crashed() == nil && clock.Sleep(ctx, tick) == nil; {
		w.show(at)
		line, hasTyped := w.next()
		if !hasTyped {
			continue
		}
		if line == goOn {
			return withoutCommands(typed, w.options.Console.Ask), true
		}

		t, text, err := w.router.route(nil, line, nil)
		if err == nil {
			at, typed = t, append(typed, line)
			err = t.enter(text)
		}
		if err != nil {
			w.say("%v", err)
		}
	}
	return nil, false
}

// mended learns the lines after which the balances of a set have moved, or else the time that this took.
func (w *watcher) mended(typed []string, took time.Duration) error {
	w.audience.noteSlow(took)
	switch {
	case typed != nil:
		w.ended = cmp.Or(w.learnToType(typed...), ErrChanged) // only a new start shows that their order is right
	case w.audience.Slowest > CommitLimit(w.options.Console):
		w.ended = w.learnDeadline(transcript.DefaultDeadline + 2*w.audience.Slowest)
	}
	return w.ended
}
