package operator

import (
	"context"
	"errors"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/creack/pty"
)

// keyPresser presses keys whenever the screen shows the next cue.
type keyPresser struct {
	keyboard io.Writer
	screen   string
	script   [][2]string // cue and keys
}

func (p *keyPresser) Write(text []byte) (_ int, err error) {
	p.screen += string(text)
	if len(p.script) > 0 && strings.Contains(p.screen, p.script[0][0]) {
		_, err = io.WriteString(p.keyboard, p.script[0][1])
		p.script = p.script[1:]
	}
	return len(text), err
}

func TestAMenuGetsAKeyWithoutEnter(t *testing.T) {
	t.Parallel()
	o := inProject(t, "start: bash menu.sh", map[string]string{
		"menu.sh": `stty -icanon; echo row 1; read -rn3; echo row 2; read -r; echo who; read -r a; echo "got $a."; read -r`,
	})
	keys, terminal, err := pty.Open()
	if err != nil {
		t.Fatal(err)
	}
	defer terminal.Close()
	defer keys.Close()
	keyboard := NewKeyboard(terminal, true)
	defer keyboard.Close()
	person := &keyPresser{keyboard: keys, script: [][2]string{
		{"row 1", "\x1b[B"}, {"row 2", "\r"}, {"who", "all\x15a word\x17bü\x7f\r"}, {"got a b.", "\x04"},
	}}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	r, err := Record(ctx, o, Desk{Keyboard: keyboard, Out: person})
	if err != nil || ctx.Err() != nil || len(r.Typed) != 2 || r.Typed[0].Line != "{down}" || r.Typed[1].Line != "a b" {
		t.Errorf("%+v: %v\n%s", r, err, person.screen)
	}
	if endOfFile, _ := handOverKey(terminal); endOfFile == "" {
		t.Error("the person's terminal no longer edits lines")
	}
}

func TestCtrlDBetweenTwoQuestionsIsNotLost(t *testing.T) {
	in := strings.NewReader("")
	keyboard := NewKeyboard(in, true)
	defer keyboard.Close()
	<-keyboard.Lines() // the key has been read, and nobody has acted on it
	in.Reset("later\n")
	_, err := keyboard.Ask(t.Context(), io.Discard, "")
	if next, _ := keyboard.Ask(t.Context(), io.Discard, ""); !errors.Is(err, ErrInputEnded) || next != "later" {
		t.Errorf("got %v, and then %q", err, next)
	}
}

func TestKeysWaitUntilAMenuReadsAgain(t *testing.T) {
	t.Parallel()
	o := inProject(t, "{start: bash menu.sh, prompt: 'row> ', load: '{down}{down}'}", map[string]string{
		// A key that comes during the sleep is shown by the terminal.
		"menu.sh": `(sleep .2; printf 'row> ') & read -srn3; sleep .4; read -srn3; sleep .4; read -srn1; printf 'chosen, row> '; read -r`,
	})
	s, err := Start(t.Context(), o)
	if s != nil {
		defer s.Close()
	}
	if err != nil {
		t.Fatal(err)
	}
	if text := string(s.Text()); !strings.Contains(text, "chosen") || strings.Contains(text, "[B") {
		t.Errorf("the screen has %q", text)
	}
}
