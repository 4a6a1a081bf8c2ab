package operator

import (
	"cmp"
	"context"
	"errors"
	"io"
	"strings"
	"time"

	"paxbank/client/console/transcript"
)

// ErrSkipped reports that the person has pressed Ctrl-D.
var ErrSkipped = errors.New("the trial run was skipped")

// help says when a person who watches gets the keyboard.
type help int

const (
	noHelp      help = iota
	helpIfStuck      // when the program does not show what is waited for
	helpIfWrong      // also when a set has not moved its balances
)

// Audience is a person who watches a trial run, and helps where it is stuck.
type Audience struct {
	*Keyboard
	Out  io.Writer
	Wrap func(string) string // fits a text to the screen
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

	w := &watcher{audience: a, help: help, lines: a.Lines(), screen: display{out: a.Out, atLineStart: true}}
	o.watcher = w
	trial, err := Replay(ctx, o, c, sets)
	w.screen.endLine()
	return trial, cmp.Or(w.ended, err)
}

// noteSlow raises Slowest to the time that the program has needed with the person's help.
func (a *Audience) noteSlow(took time.Duration) {
	const longest = 2 * time.Minute // the person may have gone away
	a.Slowest = max(a.Slowest, min(took, longest))
}
