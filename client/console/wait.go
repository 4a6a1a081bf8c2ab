package console

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"time"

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
	return e.Reason() + screen(e.End)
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
	return e.Reason() + screen(e.End)
}

// Reason is the error without the text on the screen.
func (e *EndedError) Reason() string {
	return fmt.Sprintf("the program ended (%s) before %s", e.How, e.For)
}

// screen says what was on the screen.
func screen(end string) string { return (&record.Console{End: end}).LastWords() }

// Sleep waits for a time, or until the context ends.
func Sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
	return ctx.Err()
}

// until waits for a condition, up to the deadline or a crash. A long wait shows progress.
func (s *Session) until(ctx context.Context, t *terminal, what string, done func() (bool, error)) error {
	for began, shown := time.Now(), time.Second; ; {
		checked := time.Now()
		if waited := checked.Sub(began).Truncate(time.Second); waited > shown {
			shown = waited
			s.Progress(fmt.Sprintf("waiting for %s, %s of %s", what, waited, s.Console.Deadline))
		}
		if err := s.Crashed(); err != nil {
			return err
		}
		if ok, err := done(); ok || err != nil {
			return err
		}
		if time.Since(began) > s.Console.Deadline {
			return &TimeoutError{what, s.Console.Deadline, t.end()}
		}
		// A flood of output must leave the processor to the bank.
		if err := Sleep(ctx, s.pauseAfter(time.Since(checked))); err != nil {
			return err
		}
		select {
		case <-s.changed:
		case <-time.After(tick):
		}
	}
}

// wait says what is waited for in a terminal.
type wait struct {
	what   string
	mayEnd bool           // the program may end instead
	done   *regexp.Regexp // must be printed as well
	// early reports whether the prompt counts at once. It may be nil.
	early func() bool
	// check can end the wait with an error. It may be nil.
	check func(text string) error
}

// await waits for the prompt, or for silence if there is none, and answers questions.
func (s *Session) await(ctx context.Context, t *terminal, w wait) error {
	began, done, which := time.Now(), w.done == nil, -1
	var seen time.Time // when the prompt or question was seen first
	return s.until(ctx, t, w.what, func() (bool, error) {
		ended := t.ended()
		text, quiet := t.since()
		done = done || w.done.MatchString(transcript.Plain(t.part(false).Text))
		now, last := s.prompted(t, text)
		if now < 0 && which < 0 && t.timed {
			now, _ = s.prompted(t, t.scrolledOut())
		}
		if now >= 0 && now != which {
			which, seen = now, time.Now()
		}
		shown := which >= 0 && (last && quiet >= settled || time.Since(seen) >= noisy)
		switch {
		case ended && (t != s.client || w.mayEnd && t.exit == sandbox.Success || which == 0 && last):
			return true, nil
		case ended && addressInUse.MatchString(text):
			return false, fmt.Errorf("%w%s", errAddressInUse, screen(t.end()))
		case ended:
			return false, &EndedError{w.what, t.exit, t.end()}
		case shown && which > 0:
			answer := s.Console.Answers[which-1].Type
			which, began = -1, time.Now()
			return false, t.enter(s.fill(answer, nil))
		case !done || which > 0:
		case shown, (t.prompt == nil || last || s.Timed && which == 0) && w.early != nil && w.early():
			return true, nil
		case t.prompt == nil:
			return w.done != nil || quiet >= pause && !s.supervisor.Busy() || time.Since(began) > min(maxNoise, s.Console.Deadline/2), nil
		}
		if w.check != nil && (which < 0 || !done) {
			return false, w.check(text)
		}
		return false, nil
	})
}

// prompted returns which pattern matches: 0 for the prompt, 1 for the first question, and so on, or
// -1. last: nothing follows it.
func (s *Session) prompted(t *terminal, text string) (which int, last bool) {
	which, at := -1, -1
	try := func(i int, p *regexp.Regexp) {
		all := p.FindAllStringIndex(text, -1)
		if n := len(all); n > 0 && all[n-1][1] > at {
			which, at = i, all[n-1][1]
		}
	}
	for i, a := range s.Console.Answers {
		try(i+1, a.Question)
	}
	if t.prompt != nil {
		try(0, t.prompt)
	}
	// A pattern may match only the first words of the line at which the program waits.
	return which, at >= 0 && (strings.TrimSpace(text[at:]) == "" || !strings.Contains(text[at:], "\n"))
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
		_, prompted := s.prompted(t, text)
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
