package operator

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"paxbank/client/escape"
	"paxbank/client/internal/support/sleep"
	"paxbank/client/transcript"
)

// stuckAfter is how much longer than in the person's own session a program may be silent.
const stuckAfter = 3 * time.Second

// ErrSkipped reports that the person has pressed Ctrl-D.
var ErrSkipped = errors.New("the trial run was skipped")

// help says when a person who watches gets the keyboard.
type help int

const (
	noHelp      help = iota
	helpIfStuck      // when the program does not show what is waited for
	helpIfWrong      // also when a set has not moved its balances
)

// Audience is a person who watches paxbank operate a program.
type Audience struct {
	*Keyboard
	Out  io.Writer
	Wrap func(string) string
	// Slowest is the longest that the program has taken to answer the person.
	Slowest time.Duration
	// Obey takes a line for paxbank, and Learn a field that the person's help has shown. A field without a value is
	// to be removed. An error ends the trial run.
	Obey  func(line string) error
	Learn func(transcript.Field) error
	// Proposal returns the description with all that Obey and Learn have added.
	Proposal func() *transcript.Proposal
	// Pauses is how many trial runs with a pause after the start the person will still wait through.
	Pauses int
}

// IsForPaxbank reports whether a person's line is not meant for the program.
func IsForPaxbank(line string) bool { return line == "@" || strings.HasPrefix(line, "@ ") }

// goOn is the line with which a person returns the keyboard.
const goOn = "@ go"

// watch is Replay on the screen of an audience, which may be nil. The person's help changes o.Console.
func (a *Audience) watch(ctx context.Context, o Options, c *transcript.Calibration, sets int, help help) (*Trial, error) {
	if a == nil {
		return Replay(ctx, o, c, sets)
	}
	w := &watcher{Audience: a, help: help, lines: a.Lines(), screen: display{out: a.Out, atLineStart: true}}
	o.watcher = w
	trial, err := Replay(ctx, o, c, sets)
	w.screen.endLine()
	return trial, cmp.Or(w.ended, err)
}

// watcher shows a session to its audience. A nil one does nothing.
type watcher struct {
	*Audience
	help   help
	lines  <-chan string
	screen display
	ended  error // by the person
}

// standstill is a wait of a session.
type standstill struct {
	at    *terminal
	what  string
	since time.Time // its beginning, or the person's last help
	// handedOver: the person has the keyboard, and the deadline does not apply. helped: they have used it.
	handedOver, helped bool
}

func (w *watcher) say(format string, args ...any) {
	w.screen.endLine()
	w.screen.print(w.Wrap("[paxbank] "+escape.Text(fmt.Sprintf(format, args...))) + "\n")
}

// show prints what is new in the client's terminal, and in another one if something was typed there.
func (w *watcher) show(s *Session, other *terminal) {
	for _, t := range s.terminals {
		text, beginsRow := t.unwatched()
		if wanted := t == s.client || t == other && t.lines > 0; !wanted || text == "" {
			continue
		}
		if beginsRow { // also one that is drawn again
			w.screen.endLine()
		}
		w.screen.print(text)
	}
}

// attend is called again and again while a session waits. waiting is nil in a pause.
func (w *watcher) attend(s *Session, waiting *standstill) error {
	if w == nil {
		return nil
	}
	w.show(s, cmp.Or(waiting, &standstill{}).at)
	if waiting != nil && !waiting.handedOver && w.help != noHelp && w.stuck(s, waiting) {
		w.handOver(s, waiting)
	}
	line, typed := w.next()
	switch {
	case !typed:
	case waiting == nil || w.help == noHelp || !waiting.handedOver && !asksUnknown(s, waiting.at):
		w.say("paxbank is typing. Ctrl-D skips this.")
	default:
		waiting.helped, waiting.since = true, time.Now()
		w.ended = w.takeHelp(s, waiting.at, line)
	}
	return w.ended
}

// next returns a line for the program, or goOn, if the person has typed one. It obeys all others.
func (w *watcher) next() (line string, typed bool) {
	select {
	case line, more := <-w.lines:
		w.screen.atLineStart = w.screen.atLineStart || more
		switch {
		case !more:
			w.tookEnd()
			w.ended = cmp.Or(w.ended, ErrSkipped)
		case strings.TrimSpace(line) == goOn:
			return goOn, true
		case IsForPaxbank(line):
			w.ended = cmp.Or(w.ended, w.Obey(line))
		default:
			return withKeyNames(line), true
		}
	default:
	}
	return "", false
}

func (w *watcher) stuck(s *Session, waiting *standstill) bool {
	_, quiet := waiting.at.since()
	waited := time.Since(waiting.since)
	switch silent := min(quiet, waited) >= min(stuckAfter, s.Console.Deadline/2); {
	case waited >= min(s.Console.Deadline, 2*w.Slowest+CommitTimeout):
		return true
	case !silent:
		return false
	}
	return asksUnknown(s, waiting.at) || waited >= w.Slowest+2*stuckAfter && !s.supervisor.Busy()
}

// asksUnknown reports whether a process stands at a question that the description does not have.
func asksUnknown(s *Session, t *terminal) bool {
	text, quiet := t.since()
	known, _ := cueIn(s.Console, t.prompt, text)
	return known.none() && quiet >= pause && unfinished(text) != "" && s.input(t) != working
}

func (w *watcher) handOver(s *Session, waiting *standstill) {
	waiting.handedOver = true
	w.say("Waiting for %s. The keyboard is yours: type what the program needs, or wait. "+
		"`%s` says that it is ready for a command. Ctrl-D skips the trial run.", waiting.what, goOn)
	if t := waiting.at; t != s.client {
		w.screen.print(fmt.Sprintf("[%s]\n%s\n", t.name, t.end()))
		return
	}
	w.screen.repeatPrompt(s.client)
}

// shortened returns a limit for a person who has seen the program answer much faster.
func (w *watcher) shortened(limit time.Duration) time.Duration {
	if w == nil {
		return limit
	}
	return min(limit, 2*w.Slowest+2*stuckAfter)
}

// mend hands over the keyboard after a set that has not moved its balances, and reports whether they are to be read
// again. typed are the person's lines to the program, without those that only showed balances.
func (w *watcher) mend(ctx context.Context, s *Session, fault *transcript.Fault) (typed []string, again bool) {
	if w == nil || w.help != helpIfWrong {
		return nil, false
	}
	w.show(s, nil)
	w.say("%s. The keyboard is yours: type what else a set needs, or wait, and then `%s`. "+
		"`@ ready: 30s` pauses after the start, `@ other` tries another description, and `@ back` lets you show more. "+
		"Ctrl-D skips the trial run.", fault.Reason, goOn)
	w.screen.repeatPrompt(s.client)
	for at := s.client; w.ended == nil && s.Crashed() == nil && sleep.For(ctx, tick) == nil; {
		w.show(s, at)
		line, more := w.next()
		if !more {
			continue
		}
		if line == goOn {
			return withoutCommands(typed, s.Console.Ask), true
		}
		t, text, err := s.address(nil, line, nil)
		if err == nil {
			at, typed, err = t, append(typed, line), t.enter(text)
		}
		if err != nil {
			w.say("%v", err)
		}
	}
	return nil, false
}

// mended learns the lines after which the balances of a set have moved, or else the time that this took.
func (w *watcher) mended(s *Session, typed []string, took time.Duration) error {
	const longest = 2 * time.Minute // the person may have gone away
	w.Slowest = max(w.Slowest, min(took, longest))
	switch {
	case typed != nil:
		w.ended = cmp.Or(w.learnToType(s, typed...), ErrChanged) // only a new start shows that their order is right
	case w.Slowest > CommitLimit(s.Console):
		w.ended = w.learnDeadline(s, transcript.DefaultDeadline+2*w.Slowest)
	}
	return w.ended
}
