package operator

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"paxbank/client/console/transcript"
)

// turn is what a person types when the screen shows a text.
type turn struct{ after, line string }

// scriptedPerson is the screen of a person who takes turns, and ends the input after the last.
type scriptedPerson struct {
	screen strings.Builder
	seen   int // the length of the screen at the last turn
	turns  []turn
	lines  chan string
}

func (p *scriptedPerson) Write(text []byte) (int, error) {
	p.screen.Write(text)
	if len(p.turns) > 0 && strings.Contains(p.screen.String()[p.seen:], p.turns[0].after) {
		p.lines <- p.turns[0].line
		p.turns, p.seen = p.turns[1:], p.screen.Len()
	}
	return len(text), nil
}

// recordTurns returns the recorded lines and the screen. The session ends when the screen shows last.
func recordTurns(t *testing.T, o Options, last string, turns ...turn) (typed []string, screen string) {
	t.Helper()
	return recordGuided(t, o, nil, last, turns...)
}

// hesitation begins a line that the person types only after the output has long been silent.
const hesitation = "..."

func recordGuided(t *testing.T, o Options, guide Guide, last string, turns ...turn) (typed []string, screen string) {
	t.Helper()
	const endOfInput = "\x04"
	person := &scriptedPerson{turns: append(turns, turn{last, endOfInput}), lines: make(chan string, len(turns)+1)}
	defer close(person.lines)
	in, typing := io.Pipe()
	go func() {
		defer typing.Close()
		for line := range person.lines {
			if line == endOfInput {
				return
			}
			line, late := strings.CutPrefix(line, hesitation)
			if late {
				time.Sleep(4 * longSilence)
			}
			fmt.Fprintln(typing, line)
		}
	}()
	keyboard := NewKeyboard(in, true)
	defer keyboard.Close()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	r, err := Record(ctx, o, Desk{Keyboard: keyboard, Out: person, Guide: guide})
	if err != nil || len(person.turns) > 0 {
		t.Fatalf("error %v, turns left %q, screen:\n%s", err, person.turns, &person.screen)
	}
	for _, line := range r.Typed {
		typed = append(typed, line.Line)
	}
	return typed, person.screen.String()
}

var echoing = map[string]string{
	"p.sh": `while printf 'bank> ' && read line; do [ "$line" != crash ] || exit 3; echo "got $line"; done`,
}

func TestLineForAnUnknownProcessIsRefused(t *testing.T) {
	t.Parallel()
	o := inProject(t, "{start: sh p.sh, processes: {relay: sleep 100}}", echoing)
	typed, screen := recordTurns(t, o, "got @all",
		turn{"bank> ", "@router 3"},
		turn{"No process has that name. You can type to:\n  @relay\n", "@client @all"})
	if !slices.Equal(typed, []string{"@client @all"}) || strings.Contains(screen, "got @router") {
		t.Errorf("recorded %q, screen:\n%s", typed, screen)
	}
}

func TestClientThatRunsAloneGetsEveryLine(t *testing.T) {
	t.Parallel()
	o := inProject(t, "start: sh p.sh", echoing)
	typed, screen := recordTurns(t, o, "got @all", turn{"bank> ", "@all"})
	if !slices.Equal(typed, []string{"@all"}) {
		t.Errorf("recorded %q, screen:\n%s", typed, screen)
	}
}

func TestPersonIsToldThatTheClientHasEnded(t *testing.T) {
	t.Parallel()
	o := inProject(t, "{start: sh p.sh, processes: {relay: sh p.sh}}", echoing)
	typed, screen := recordTurns(t, o, "got still",
		turn{"@relay to type into relay", "crash"},
		turn{"The client has ended (", "balance"},
		turn{"The client has ended.", "@relay still"})
	toldOnce := strings.Count(screen, "The client has ended (") == 1
	if !slices.Equal(typed, []string{"crash", "@relay still"}) || !toldOnce {
		t.Errorf("recorded %q, screen:\n%s", typed, screen)
	}
}

// listeningGuide notes the lines of whose answers it is told.
type listeningGuide struct {
	Guide
	answered []string
}

func (g *listeningGuide) Answered(r *transcript.Recording) <-chan Remark {
	g.answered = append(g.answered, r.Typed[len(r.Typed)-1].Line)
	return nil
}

func (*listeningGuide) MayEnd(io.Writer, *transcript.Recording) bool { return true }

func TestLastWordsOfACrashedClientAreNoAnswer(t *testing.T) {
	t.Parallel()
	o := inProject(t, "{start: sh p.sh, processes: {relay: sh p.sh}}", echoing)
	guide := &listeningGuide{}
	recordGuided(t, o, guide, "got still",
		turn{"@relay to type into relay", "crash"},
		turn{"The client has ended (", hesitation + "@relay still"})
	if slices.Contains(guide.answered, "crash") {
		t.Errorf("the guide was told of answers to %q", guide.answered)
	}
}
