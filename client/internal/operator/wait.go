package operator

import (
	"context"
	"fmt"
	"regexp"
	"runtime"
	"strings"
	"time"

	"paxbank/client/internal/supervisor"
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
	return s.untilLimit(ctx, t, what, s.Console.Deadline, done)
}

func (s *Session) untilLimit(ctx context.Context, t *terminal, what string, limit time.Duration, done func() (bool, error)) error {
	for began, shown := time.Now(), time.Second; ; {
		checked := time.Now()
		if waited := checked.Sub(began).Truncate(time.Second); waited > shown {
			shown = waited
			s.Progress(fmt.Sprintf("waiting for %s, %s of %s", what, waited, limit))
		}
		if err := s.Crashed(); err != nil {
			return err
		}
		if ok, err := done(); ok || err != nil {
			return err
		}
		if time.Since(began) > limit {
			return &TimeoutError{what, limit, t.end()}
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
	if hasUnreadInput(t.pty) { // first, or a reader that is about to wake up would seem to wait again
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

// wait says what is waited for in a terminal.
type wait struct {
	what   string
	mayEnd bool           // the program may end instead
	done   *regexp.Regexp // must be printed as well
	eager  bool           // the next line is typed as soon as the program can take it
	grace  time.Duration  // beyond the deadline
	// early reports whether the prompt counts at once. It may be nil.
	early func() bool
	// check can end the wait with an error. It may be nil.
	check func(text string) error
}

// await waits for the prompt, and answers questions. Without a prompt it waits until the program reads again.
func (s *Session) await(ctx context.Context, t *terminal, w wait) error {
	p := &promptWait{Session: s, wait: w, at: t, began: time.Now(), which: nothing, finished: w.done == nil}
	return s.untilLimit(ctx, t, w.what, s.Console.Deadline+w.grace, p.over)
}

// What a terminal shows, besides the questions of `answers`, which count from 1.
const (
	nothing   = -1
	itsPrompt = 0
)

// promptWait is the state of await.
type promptWait struct {
	*Session
	wait
	at       *terminal
	began    time.Time
	finished bool      // the pattern done was printed, or is not needed
	which    int       // of the prompt and the questions was shown last
	seen     time.Time // when that was seen first
}

func (p *promptWait) over() (bool, error) {
	t := p.at
	ended := t.ended()
	text, quiet := t.since()
	last := p.look(text)
	if ended {
		return p.afterEnd(text, last)
	}
	shown := p.shown(last, quiet)
	switch {
	case shown && p.which > itsPrompt:
		answer := p.Console.Answers[p.which-1].Type
		p.which, p.began = nothing, time.Now()
		return false, t.enter(p.fill(answer, nil))
	case !p.finished || p.which > itsPrompt:
	case shown, t.prompt == nil && p.readsAgain(quiet), t.prompt != nil && p.countsAtOnce(last):
		return true, nil
	}
	if p.check != nil && (p.which == nothing || !p.finished) {
		return false, p.check(text)
	}
	return false, nil
}

// look notes what the text shows, and reports whether nothing follows that.
func (p *promptWait) look(text string) (last bool) {
	t := p.at
	p.finished = p.finished || p.done.MatchString(t.part(false).Text)
	now, last := p.prompted(t, text)
	if now == nothing && p.which == nothing && t.timed {
		now, _ = p.prompted(t, t.scrolledOut())
	}
	if now != nothing && now != p.which {
		p.which, p.seen = now, time.Now()
	}
	return last
}

func (p *promptWait) afterEnd(text string, last bool) (bool, error) {
	t := p.at
	switch {
	case t != p.client, p.mayEnd && t.exit == sandbox.Success, p.which == itsPrompt && last:
		return true, nil
	case addressInUse.MatchString(text):
		return false, fmt.Errorf("%w%s", errAddressInUse, lastWords(t.end()))
	}
	return false, &EndedError{p.what, t.exit, t.end()}
}

// shown reports whether what looks like a prompt or a question is one. With other text after it, that takes longer
// unless the program reads its terminal.
func (p *promptWait) shown(last bool, quiet time.Duration) bool {
	age := time.Since(p.seen)
	switch {
	case p.which == nothing:
		return false
	case last && quiet >= settled, age >= noisy:
		return true
	}
	return !last && age >= pause && p.input(p.at) == awaited
}

func (p *promptWait) countsAtOnce(last bool) bool {
	return (last || p.Timed && p.which == itsPrompt) && p.early != nil && !p.at.asksTerminal() && p.early()
}

// readsAgain stands for the prompt of a program that has none.
func (p *promptWait) readsAgain(quiet time.Duration) bool {
	if p.done != nil {
		return true
	}
	if p.early != nil && p.early() {
		return !p.eager || p.input(p.at) != working
	}
	silent := quiet >= pause && !p.supervisor.Busy() || time.Since(p.began) > min(maxNoise, p.Console.Deadline/2)
	// A client that is not asked for balances may wait without limit for a majority.
	mustReturn := p.at != p.client || p.Console.AsksClient()
	return silent && (p.input(p.at) != working || !mustReturn)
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

func (s *Session) sleep(ctx context.Context, d time.Duration) error { return Sleep(ctx, d) }
