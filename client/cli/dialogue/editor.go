package dialogue

import (
	"cmp"
	"context"
	"os"
	"runtime"
	"slices"

	"golang.org/x/term"
)

// editor reads lines from a terminal, with editing and history. The terminal is raw only while a prompt waits.
type editor struct {
	keys, screen *os.File
	terminal     *term.Terminal
	usual        *term.State // the modes of the terminal between prompts
	// pending delivers the line that is being read, or is nil. A read outlasts a prompt whose context has ended.
	pending chan string
}

// needsEditor reports whether a person types at a terminal that can be edited in. The console of Windows has
// editing and history of its own.
func needsEditor(keys, screen *os.File) bool {
	person := term.IsTerminal(int(keys.Fd())) && term.IsTerminal(int(screen.Fd()))
	return person && os.Getenv("TERM") != "dumb" && runtime.GOOS != "windows"
}

// newEditor REQUIRES: needsEditor. So the calls for modes fail only if the terminal is gone, and then its input ends.
func newEditor(keys, screen *os.File) *editor {
	e := &editor{keys: keys, screen: screen}
	e.terminal = term.NewTerminal(e, "")
	usual, _ := term.GetState(int(keys.Fd()))
	e.usual = cmp.Or(usual, &term.State{})
	return e
}

func (e *editor) restore() { _ = term.Restore(int(e.keys.Fd()), e.usual) }

func (e *editor) readLine(ctx context.Context, prompt string) (string, bool) {
	_, _ = term.MakeRaw(int(e.keys.Fd()))
	defer e.restore()
	width, height, _ := term.GetSize(int(e.screen.Fd()))
	_ = e.terminal.SetSize(cmp.Or(width, 80), height) // a terminal need not know its size
	e.terminal.SetPrompt(prompt)
	if e.pending == nil {
		e.pending = make(chan string, 1)
		go e.deliver(e.pending)
	}
	line, ok := receive(ctx, e.pending)
	if ok {
		e.pending = nil
	}
	return line, ok
}

// deliver reads one line. At the end of the input it closes the channel without one.
func (e *editor) deliver(to chan<- string) {
	defer close(to)
	if line, err := e.terminal.ReadLine(); err == nil {
		to <- line
	}
}

// interruptKey is Ctrl-C, of which a raw terminal makes no signal.
const interruptKey = 'C' - '@'

// Read gives the keys to the terminal, and lets Ctrl-C interrupt the run as it does at any other time.
func (e *editor) Read(p []byte) (int, error) {
	n, err := e.keys.Read(p)
	if !slices.Contains(p[:n], interruptKey) {
		return n, err
	}
	e.restore()
	self, _ := os.FindProcess(os.Getpid()) // it always succeeds on Unix
	return 0, self.Signal(os.Interrupt)
}

func (e *editor) Write(p []byte) (int, error) { return e.screen.Write(p) }
