package operator

import (
	"fmt"
	"time"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/support/sandbox"
)

// promptGoal says what ends a wait for a prompt. Only what is required.
type promptGoal struct {
	what   string         // ends the sentence "waiting for …"
	done   *regexp.Regexp // must be printed as well
	mayEnd bool           // the program may end instead

	isStart     bool // the wait goes on while the program works, unless the description has a deadline
	noExtension bool // Options.Extension does not apply
	endsSet     bool // Options.AwaitsEverySet applies
	// mayTakeLong: a right program may be silent for long, so no stall is reported.
	mayTakeLong bool
	// untilOnTimeout returns the time after which giveUp will have `on_timeout` typed, if nothing changes.
	untilOnTimeout func() time.Duration

	// hurry reports whether the caller has all that it needs, so that the prompt counts without a silence after it.
	hurry func() bool
	// typesNext: even in a hurry, a program without a prompt must first come back for another line.
	typesNext bool
	// insteadOfPrompt reports whether the wait is over.
	insteadOfPrompt func() bool
	// giveUp gets the output while the prompt is missing. Its error ends the wait.
	giveUp func(text string) error
}

// promptWait decides when a process wants its next command, and answers its questions until then.
//
// A match of the pattern is not enough: "> " may be the beginning of "> sending". Neither can silence be demanded:
// servers may log to the same terminal all the time.
type promptWait struct {
	options   *Options
	processes *processes
	router    *router
	at        *terminal
	goal      promptGoal

	began       time.Time // or when a question was answered last
	printedDone bool      // or the goal has no such pattern
	cue         cue       // that was shown last
	cueSince    time.Time
}

func newPromptWait(o *Options, p *processes, r *router, at *terminal, goal promptGoal) *promptWait {
	return &promptWait{options: o, processes: p, router: r, at: at, goal: goal, began: time.Now(), printedDone: goal.done == nil}
}

// isOver looks at the terminal once.
func (p *promptWait) isOver() (bool, error) {
	ended := p.at.ended() // first, so that the text is complete if it has
	text, quiet := p.at.sinceTyped()
	cueAtEnd := p.noteCue(text, quiet)

	isQuestion := p.cue.answer != nil
	switch {
	case ended:
		return p.afterEnd(text, cueAtEnd)
	case isQuestion && p.cueIsReal(cueAtEnd, quiet) && p.mayBeAsking(text):
		return false, p.answerQuestion()
	case !isQuestion && p.printedDone && p.wantsCommand(cueAtEnd, quiet):
		return true, nil
	case p.goal.giveUp != nil && (p.cue.none() || !p.printedDone):
		return false, p.goal.giveUp(text)
	}
	return false, nil
}

// mayBeAsking reports whether the process may want an answer after a text. One that polls its terminal seems to work,
// but it leaves its cursor behind the question, which a line of a log does not.
func (p *promptWait) mayBeAsking(text string) bool {
	return unfinished(text) != "" || p.processes.input(p.at) != working
}

// noteCue notes the latest cue and the pattern `done`, and reports whether the text ends with a cue.
func (p *promptWait) noteCue(text string, quiet time.Duration) (atEnd bool) {
	t, description := p.at, p.options.Console
	p.printedDone = p.printedDone || p.goal.done.MatchString(t.peek().Text)

	shown, atEnd := cueIn(description, t.prompt, text)
	if shown.none() && p.cue.none() && t.timed {
		shown, _ = cueIn(description, t.prompt, t.scrolledOut())
	}
	if shown.none() && quiet >= longSilence && endsWithPrompt(t.prompt, text) && p.processes.input(t) != working {
		shown, atEnd = cue{prompt: true}, true
	}

	if !shown.none() && shown != p.cue {
		p.cue, p.cueSince = shown, time.Now()
	}
	return atEnd
}

// cueIsReal reports whether the program waits at what looks like a cue.
func (p *promptWait) cueIsReal(atEnd bool, quiet time.Duration) bool {
	age := time.Since(p.cueSince)
	switch {
	case p.cue.none():
		return false
	case age >= reactionTime: // whatever follows it is the log of other threads
		return true
	case atEnd:
		return quiet >= shortSilence
	}
	return age >= longSilence && p.processes.input(p.at) == awaited
}

func (p *promptWait) answerQuestion() error {
	answer := p.cue.answer
	p.cue, p.began = cue{}, time.Now()
	return p.router.reply(p.at, answer, nil)
}

func (p *promptWait) wantsCommand(cueAtEnd bool, quiet time.Duration) bool {
	switch {
	case p.goal.insteadOfPrompt != nil:
		return p.goal.insteadOfPrompt()
	case p.at.prompt == nil:
		return p.readsAgain(quiet)
	case p.cueIsReal(cueAtEnd, quiet):
		return true
	}

	// A measurement cannot wait for the log after a prompt to end.
	prompted := cueAtEnd || p.options.Timed && p.cue.prompt
	return prompted && !p.at.asksTerminal() && p.isInHurry()
}

func (p *promptWait) isInHurry() bool { return p.goal.hurry != nil && p.goal.hurry() }

// readsAgain stands for the prompt of a program that has none.
func (p *promptWait) readsAgain(quiet time.Duration) bool {
	if p.goal.done != nil {
		return true // it was printed
	}
	if p.isInHurry() {
		return !p.goal.typesNext || p.processes.input(p.at) != working
	}

	atRest := quiet >= longSilence && !p.processes.host.Busy()
	neverRests := time.Since(p.began) > min(maxNoise, p.options.Console.Deadline/2)
	// A client that is not asked for balances may wait without limit for a majority.
	mustReturn := p.at != p.processes.client || p.options.Console.AsksClient()
	return (atRest || neverRests) && (p.processes.input(p.at) != working || !mustReturn)
}

// afterEnd is isOver for a process that has ended. For a server, the waiter has already decided whether that is a crash.
func (p *promptWait) afterEnd(text string, cueAtEnd bool) (bool, error) {
	t := p.at
	isServer := t != p.processes.client
	endedAsAllowed := p.goal.mayEnd && t.exit == sandbox.Success
	endedAtPrompt := p.cue.prompt && cueAtEnd
	switch {
	case isServer, endedAsAllowed, endedAtPrompt:
		return true, nil
	case addressInUse.MatchString(text):
		return false, fmt.Errorf("%w%s", errAddressInUse, lastWords(t.lastLines()))
	}
	return false, &EndedError{p.goal.what, t.exit, t.lastLines()}
}
