package operator

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"time"

	"paxbank/client/sandbox"
	"paxbank/client/transcript"
)

// wait says what is waited for in a terminal.
type wait struct {
	what   string
	mayEnd bool           // the program may end instead
	done   *regexp.Regexp // must be printed as well
	eager  bool           // the next line is typed as soon as the program can take it
	grace  time.Duration  // beyond the deadline
	strict bool           // the deadline holds in spite of Extension
	// early reports whether the prompt counts at once. It may be nil.
	early func() bool
	// until takes the place of the prompt. It may be nil.
	until func() bool
	// check can end the wait with an error. It may be nil.
	check func(text string) error
}

// await waits for the prompt, and answers questions. Without a prompt it waits until the program reads again.
func (s *Session) await(ctx context.Context, t *terminal, w wait) error {
	p := &promptWait{Session: s, wait: w, at: t, began: time.Now(), finished: w.done == nil}
	s.awaiting = p
	defer func() { s.awaiting = nil }()
	err := s.untilLimit(ctx, t, w.what, s.Console.Deadline+w.grace, p.over)
	first, late := errors.AsType[*TimeoutError](err)
	// A program that reads its terminal does not hang: it may ask a question that the description lacks.
	if !late || w.strict || s.Extension == nil || s.input(t) == awaited {
		return err
	}
	extra, done := s.Extension()
	defer done()
	err = s.untilLimit(ctx, t, w.what, max(extra-w.grace, 0), p.over)
	if second, late := errors.AsType[*TimeoutError](err); late {
		second.After += first.After
		s.set.hung = s.input(t) != awaited
	}
	return err
}

// cue is what a terminal shows when it wants a line. The zero value is none.
type cue struct {
	prompt bool
	answer *transcript.Answer // to the question that it shows
}

func (c cue) none() bool { return c == cue{} }

// cueIn returns the latest cue of a text. prompt may be nil. last: nothing follows the cue.
func cueIn(c *transcript.Console, prompt *regexp.Regexp, text string) (latest cue, last bool) {
	end := 0
	try := func(pattern *regexp.Regexp, meaning cue) {
		all := pattern.FindAllStringIndex(text, -1)
		if n := len(all); n > 0 && all[n-1][1] > end {
			latest, end = meaning, all[n-1][1]
		}
	}
	for i := range c.Answers {
		try(c.Answers[i].Question, cue{answer: &c.Answers[i]})
	}
	if prompt != nil {
		try(prompt, cue{prompt: true})
	}
	// A pattern may match only the first words of the line at which the program waits.
	rest := text[end:]
	return latest, !latest.none() && (strings.TrimSpace(rest) == "" || !strings.Contains(rest, "\n"))
}

// endsWithPrompt reports whether a text would end with the prompt if a line break stood before that. The message of
// another thread may lack one.
func endsWithPrompt(prompt *regexp.Regexp, text string) bool {
	const longest = 80
	line := text[strings.LastIndexByte(text, '\n')+1:]
	for from := max(0, len(line)-longest); prompt != nil && from < len(line); from++ {
		if at := prompt.FindStringIndex(line[from:]); at != nil && strings.TrimSpace(line[from+at[1]:]) == "" {
			return true
		}
	}
	return false
}

// promptWait is the state of await.
type promptWait struct {
	*Session
	wait
	at       *terminal
	began    time.Time
	finished bool      // the pattern done was printed, or is not needed
	cue      cue       // that was shown last
	seen     time.Time // when that was seen first
}

func (p *promptWait) over() (bool, error) {
	ended := p.at.ended()
	text, quiet := p.at.since()
	last := p.look(text, quiet)
	switch question := p.cue.answer != nil; {
	case ended:
		return p.afterEnd(text, last)
	case question && p.shown(last, quiet):
		return false, p.answer()
	case !question && p.finished && p.wantsCommand(last, quiet):
		return true, nil
	case p.check != nil && (p.cue.none() || !p.finished):
		return false, p.check(text)
	}
	return false, nil
}

func (p *promptWait) answer() error {
	line := p.fill(p.cue.answer.Type, nil)
	p.cue, p.began = cue{}, time.Now()
	return p.at.enter(line)
}

func (p *promptWait) wantsCommand(last bool, quiet time.Duration) bool {
	if p.wait.until != nil {
		return p.wait.until()
	}
	if p.at.prompt == nil {
		return p.readsAgain(quiet)
	}
	return p.shown(last, quiet) || p.countsAtOnce(last)
}

// look notes what the text shows, and reports whether nothing follows that.
func (p *promptWait) look(text string, quiet time.Duration) (last bool) {
	t := p.at
	p.finished = p.finished || p.done.MatchString(t.part(false).Text)
	now, last := cueIn(p.Console, t.prompt, text)
	if now.none() && p.cue.none() && t.timed {
		now, _ = cueIn(p.Console, t.prompt, t.scrolledOut())
	}
	if now.none() && quiet >= pause && endsWithPrompt(t.prompt, text) && p.input(t) != working {
		now, last = cue{prompt: true}, true
	}
	if !now.none() && now != p.cue {
		p.cue, p.seen = now, time.Now()
	}
	return last
}

func (p *promptWait) afterEnd(text string, last bool) (bool, error) {
	t := p.at
	switch {
	case t != p.client, p.mayEnd && t.exit == sandbox.Success, p.cue.prompt && last:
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
	case p.cue.none():
		return false
	case last && quiet >= settled, age >= noisy:
		return true
	}
	return !last && age >= pause && p.input(p.at) == awaited
}

func (p *promptWait) countsAtOnce(last bool) bool {
	return (last || p.Timed && p.cue.prompt) && p.early != nil && !p.at.asksTerminal() && p.early()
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
