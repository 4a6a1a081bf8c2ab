package dialogue

import (
	"os"
	"os/signal"
	"reflect"
	"strings"
	"testing"

	"github.com/creack/pty"
	"golang.org/x/term"
)

func TestEditingHistoryAndInterrupt(t *testing.T) {
	person, terminal, err := pty.Open()
	if err != nil {
		t.Fatal(err)
	}
	defer terminal.Close()
	defer person.Close()
	ctx, stop := signal.NotifyContext(t.Context(), os.Interrupt)
	defer stop()
	e := newEditor(terminal, terminal)
	const left, up, erase = "\x1b[D", "\x1b[A", "\x7f"
	for _, c := range []struct{ prompt, keys, want string }{
		{"first>", "F(n)" + left + "3\r", "F(n3)"},
		{"second>", up + left + erase + "2\r", "F(n2)"},
		{"third>", "\x03", ""},
	} {
		go func() {
			for shown, next := "", make([]byte, 1); !strings.HasSuffix(shown, c.prompt); shown += string(next) {
				if _, err := person.Read(next); err != nil {
					return
				}
			}
			_, _ = person.WriteString(c.keys)
		}()
		if got, _ := e.readLine(ctx, c.prompt); got != c.want {
			t.Errorf("%q gives %q, want %q", c.keys, got, c.want)
		}
	}
	if now, _ := term.GetState(int(terminal.Fd())); ctx.Err() == nil || !reflect.DeepEqual(now, e.usual) {
		t.Fatalf("after Ctrl-C: context %v, modes %v", ctx.Err(), now)
	}
	// The read has outlasted its prompt, and must end before its terminal is closed.
	person.Close()
	if line, ok := receive(t.Context(), e.pending); ok {
		t.Errorf("after the end of the input: %q", line)
	}
}
