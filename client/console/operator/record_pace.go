package operator

import (
	"slices"
	"strings"
	"time"
)

const (
	// promptTimeout is the silence after which a program counts as ready although it has not shown its prompt again. It
	// covers an election and a retry.
	promptTimeout = 20 * time.Second
	// idleFactor is how many times as long as a look at the processes the pause after it is. With hundreds of threads a
	// look is slow, and a person may think for minutes.
	idleFactor = 20
)

// pace guesses when a program has answered a line of a recording. There is no pattern for its prompt yet. So any
// unfinished line counts as one, such as "Your choice: ", and so does a text at which something was typed before.
type pace struct {
	options   *Options
	processes *processes
	person    bool
	prompts   map[*terminal][]string // unfinished lines at which something was typed

	// Of the last line:
	at       *terminal // the client's before the first line
	typedAt  time.Time
	worked   bool // the program was seen to work on it
	wasReady bool // at the last look
	nextLook time.Time
	hasTyped bool
}

func newPace(o *Options, p *processes, person bool) *pace {
	return &pace{options: o, processes: p, person: person, prompts: map[*terminal][]string{}, at: p.client, typedAt: time.Now()}
}

// learnPrompt is given the text of a terminal in which a line is about to be typed.
func (p *pace) learnPrompt(t *terminal, text string) {
	if prompt := unfinished(text); prompt != "" {
		p.prompts[t] = append(p.prompts[t], prompt)
	}
}

func (p *pace) noteTyped(t *terminal) {
	p.at, p.typedAt, p.hasTyped = t, time.Now(), true
	p.worked, p.wasReady, p.nextLook = false, false, time.Time{}
}

// outputTook returns the time from the last line to the latest output.
func (p *pace) outputTook() time.Duration {
	_, quiet := p.at.sinceTyped()
	return time.Since(p.typedAt) - quiet
}

// isReady reports whether the process that got the last line waits for another.
func (p *pace) isReady() bool {
	text, quiet := p.at.sinceTyped()
	if quiet < shortSilence && time.Since(p.typedAt) < maxNoise {
		return false
	}
	if p.person && time.Now().Before(p.nextLook) {
		return p.wasReady
	}

	began := time.Now()
	p.wasReady = p.look(text, quiet)
	p.nextLook = time.Now().Add(idleFactor * time.Since(began))
	return p.wasReady
}

// look demands the more silence, the weaker the signs are. Each case has a limit for a program that never falls silent.
func (p *pace) look(text string, quiet time.Duration) bool {
	waited, deadline := time.Since(p.typedAt), p.options.Console.Deadline
	known := p.prompts[p.at]
	prompted := unfinished(text) != "" || slices.ContainsFunc(known, func(prompt string) bool { return strings.Contains(text, prompt) })

	state := p.processes.input(p.at)
	p.worked = p.worked || state == working && quiet >= longSilence
	// A program that always listens is at its first prompt or has answered at once, or else its state says nothing.
	cameBack := state == awaited && (p.worked || prompted || known == nil && text != "")
	owesPrompt := known != nil && !strings.HasSuffix(strings.TrimSpace(text), ":")

	switch {
	case state == working && !prompted:
		return waited > deadline
	case cameBack || prompted || p.at.ended():
		return quiet >= longSilence && !p.processes.host.Busy() || waited > maxNoise
	case owesPrompt:
		return quiet >= promptTimeout || waited > deadline
	case !p.hasTyped: // it may be waiting for its servers
		return quiet >= maxNoise && !p.processes.host.Busy() || waited > promptTimeout
	}
	return quiet >= silenceInCommand || waited > 2*maxNoise
}
