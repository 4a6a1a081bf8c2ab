package operator

import (
	"cmp"
	"context"
	"fmt"
	"runtime"
	"strings"
	"time"

	"paxbank/client/internal/consoles/operator/supervisor"
	"paxbank/client/internal/support/sleep"
	"paxbank/client/record"
	"paxbank/client/sandbox"
	"paxbank/client/transcript"
)

const (
	// settled is how long nothing may follow a prompt until it counts: what looks like one may
	// be the beginning of a longer text.
	settled = 60 * time.Millisecond
	// noisy is how long a prompt is on the screen until it counts although other text follows:
	// servers print their log to the same terminal.
	noisy = time.Second
	// window is how much of the text is searched for a prompt.
	window = 64 << 10
	// pause is the silence that stands for a prompt where there is none. maxNoise ends the wait for
	// it, since some programs log all the time.
	pause    = 300 * time.Millisecond
	maxNoise = 5 * time.Second
	// tick is how often conditions are checked that no output announces.
	tick = 20 * time.Millisecond
)

// TimeoutError reports that the program did not show its prompt in time.
type TimeoutError struct {
	For   string // what was waited for
	After time.Duration
	End   string // of the text on the screen
}

func (e *TimeoutError) Error() string {
	return e.Reason() + lastWords(e.End)
}

// Reason is the error without the text on the screen.
func (e *TimeoutError) Reason() string { return fmt.Sprintf("waited %s for %s", e.After, e.For) }

// EndedError reports that the program ended before it was done.
type EndedError struct {
	For string
	How sandbox.Result
	End string
}

func (e *EndedError) Error() string {
	return e.Reason() + lastWords(e.End)
}

// Reason is the error without the text on the screen.
func (e *EndedError) Reason() string {
	return fmt.Sprintf("the program ended (%s) before %s", e.How, e.For)
}

// lastWords says what was on the screen.
func lastWords(end string) string { return (&record.Console{End: end}).LastWords() }

// until waits for a condition, up to the deadline or a crash. A long wait shows progress.
func (s *Session) until(ctx context.Context, t *terminal, what string, done func() (bool, error)) error {
	return s.untilLimit(ctx, t, what, s.Console.Deadline, done)
}

func (s *Session) untilLimit(ctx context.Context, t *terminal, what string, limit time.Duration, done func() (bool, error)) error {
	waiting := &standstill{at: t, what: what, since: time.Now()}
	for began, shown := time.Now(), time.Second; ; {
		checked := time.Now()
		if waited := checked.Sub(began).Truncate(time.Second); waited > shown {
			shown = waited
			s.Progress(fmt.Sprintf("waiting for %s, %s of %s", what, waited, limit))
		}
		if err := cmp.Or(s.watcher.attend(s, waiting), s.Crashed()); err != nil {
			return err
		}
		if ok, err := done(); ok || err != nil {
			return cmp.Or(err, s.watcher.outlasted(s, waiting))
		}
		if time.Since(began) > limit && !waiting.handedOver {
			return &TimeoutError{what, limit, t.end()}
		}
		// A flood of output must leave the processor to the bank.
		if err := sleep.For(ctx, s.pauseAfter(time.Since(checked))); err != nil {
			return err
		}
		select {
		case <-s.changed:
		case <-time.After(tick):
		}
	}
}

// SeesInput: this system can tell whether a program waits for its terminal.
const SeesInput = runtime.GOOS == "linux"

// input is what the system says about a process and its terminal.
type input int

const (
	unknown input = iota
	// awaited: it has taken all that was typed, and waits for more. Like a prompt, that does not show that its
	// transfers are done.
	awaited
	// working: it has not taken what was typed, or has not come back for more.
	working
)

func (s *Session) input(t *terminal) input {
	if t.pty == nil || t.exit != "" {
		return unknown
	}
	if t.hasUnreadInput() { // first, or a reader that is about to wake up would seem to wait again
		return working
	}
	switch s.supervisor.Input(t.pid) {
	case supervisor.InputAwaited:
		t.blocks = true
		return awaited
	case supervisor.InputIgnored:
		if t.blocks {
			return working
		}
	}
	return unknown
}

// unfinished returns the last line of a text if it has no line break, like most questions.
func unfinished(text string) string {
	return strings.TrimSpace(text[strings.LastIndexByte(text, '\n')+1:])
}

// awaitQuestion waits until a program wants the next line of a command: it shows its prompt or a
// question, or is silent for some time.
func (s *Session) awaitQuestion(ctx context.Context, t *terminal, silence time.Duration) error {
	began := time.Now()
	return s.until(ctx, t, "a question", func() (bool, error) {
		text, quiet := t.since()
		text = strings.TrimLeft(text, "\r\n")
		trimmed := strings.TrimSpace(text)
		_, prompted := cueIn(s.Console, t.prompt, text)
		asks := prompted || unfinished(text) != "" || strings.HasSuffix(trimmed, ":") || strings.HasSuffix(trimmed, "?")
		if trimmed != "" && (asks && quiet >= settled || quiet >= silence) {
			s.questions[unfinished(trimmed)] = true
		}
		return s.questions[unfinished(trimmed)] || quiet >= silence || t.ended() || time.Since(began) > min(2*silence, s.Console.Deadline/2), nil
	})
}

// awaitSilence waits until the client has printed nothing for some time, at most until the deadline:
// a client without a majority may report its retries all the time.
func (s *Session) awaitSilence(ctx context.Context, silence time.Duration) error {
	began, news := time.Now(), newNews()
	return s.until(ctx, s.client, "silence", func() (bool, error) {
		text, _ := s.client.since()
		return news.age(text) >= silence || time.Since(began) >= s.Console.Deadline, nil
	})
}

// news tells progress from messages that are only repeated.
type news struct {
	text  string
	lines map[string]bool
	last  time.Time
}

func newNews() *news { return &news{lines: map[string]bool{}, last: time.Now()} }

// age returns how long ago a growing text gained a line that it did not have before.
func (n *news) age(text string) time.Duration {
	text = text[strings.IndexByte(text, '\n')+1 : strings.LastIndexByte(text, '\n')+1] // whole lines
	for line := range strings.Lines(strings.TrimPrefix(text, n.text)) {
		if line = transcript.Gist(line); !n.lines[line] {
			n.lines[line], n.last = true, time.Now()
		}
	}
	n.text = text
	return time.Since(n.last)
}

// sleep is Sleep during which a person who watches sees the output and is heard.
func (s *Session) sleep(ctx context.Context, d time.Duration) error {
	end := time.Now().Add(d)
	for s.watcher != nil && time.Until(end) > tick {
		if err := cmp.Or(s.watcher.attend(s, nil), sleep.For(ctx, tick)); err != nil {
			return err
		}
	}
	return sleep.For(ctx, time.Until(end))
}
