package console

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"time"

	"github.com/creack/pty"

	"paxbank/client/sandbox"
	"paxbank/client/transcript"
)

const (
	// maxText is how much the client may print, and the size at which a log ends. Tables of a large
	// bank for all sets are far smaller.
	maxText = 64 << 20
	// maxKept is how much of another process's output stays in memory.
	maxKept = 8 << 20
	// clientName is the name of the client's terminal and log.
	clientName = "console"
)

// The size of the terminal. Tables are wider than usual screens.
var size = &pty.Winsize{Rows: 200, Cols: 400}

// terminal is the output of one process, or of a log file that is followed.
type terminal struct {
	name   string
	node   string // whose output it is, or ""
	prompt *regexp.Regexp
	pty    *os.File
	closed chan struct{} // when no process has the terminal any more
	pid    int
	exit   sandbox.Result // "" while it runs
	exitAt time.Time
	path   string // of the file that is followed
	offset int64
	notify chan<- struct{}

	mu      sync.Mutex
	text    []byte
	printed time.Time // when the text last grew, or something was typed
	from    int       // beginning of the text that was not taken yet
	line    int       // its line in the log
	typed   int       // end of the text when something was typed last
	echo    string    // of that
	log     *os.File
	logged  int
	logErr  error

	timed    bool
	scanned  int         // see scrolledOut
	arrivals []time.Time // of its lines, if it is timed
}

// newTerminal adds a terminal without a process.
func (s *Session) newTerminal(name, node string) (*terminal, error) {
	t := &terminal{name: name, node: node, line: 1, notify: s.changed, printed: time.Now(), timed: s.Timed && name == clientName}
	s.terminals = append(s.terminals, t)
	if s.Logs == "" {
		return t, nil
	}
	path := filepath.Join(s.Logs, name+".log")
	earlier, _ := os.ReadFile(path) // of the sets before a restart
	t.line, t.logged = 1+bytes.Count(earlier, []byte("\n")), len(earlier)
	err := os.MkdirAll(s.Logs, 0o755)
	if err == nil {
		t.log, err = os.OpenFile(path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	}
	if err == nil && s.Note != "" {
		_, err = fmt.Fprintf(t.log, "[%s]\n", s.Note)
		t.line++
	}
	return t, err
}

// open opens the pseudo-terminal and returns the program's side of it.
func (t *terminal) open(silent bool) (*os.File, error) {
	ours, theirs, err := pty.Open()
	if err != nil {
		return nil, fmt.Errorf("a pseudo-terminal cannot be opened: %w", err)
	}
	if err = pty.Setsize(ours, size); err == nil && silent {
		quiet := exec.Command("stty", "-echo")
		quiet.Stdin = theirs
		err = quiet.Run()
	}
	if err != nil {
		return nil, errors.Join(err, ours.Close(), theirs.Close())
	}
	t.hangUp()
	closed := make(chan struct{})
	t.pty, t.closed, t.exit = ours, closed, ""
	t.mark("")
	go func() {
		defer close(closed)
		for buffer := make([]byte, 32<<10); ; {
			n, err := ours.Read(buffer) // an error when no process has the terminal any more
			if t.add(buffer[:n]); err != nil {
				return
			}
		}
	}()
	return theirs, nil
}

func (t *terminal) add(more []byte) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(more) == 0 || len(t.text) > maxText {
		return
	}
	t.text, t.printed = append(t.text, more...), time.Now()
	t.stamp(more)
	if t.log != nil && t.logged <= maxText {
		if t.logged += len(more); t.logged > maxText {
			more = fmt.Appendf(bytes.Clone(more), "\n[the log ends at %d MiB]\n", maxText>>20)
		}
		_, err := t.log.Write(more)
		t.logErr = cmp.Or(t.logErr, err)
	}
	if t.name != clientName && len(t.text) > maxKept {
		drop := len(t.text) - maxKept/2
		t.line += bytes.Count(t.text[min(t.from, drop):drop], []byte("\n"))
		t.text, t.from, t.typed = bytes.Clone(t.text[drop:]), max(0, t.from-drop), max(0, t.typed-drop)
	}
	select {
	case t.notify <- struct{}{}:
	default:
	}
}

// mark notes that a line is typed now.
func (t *terminal) mark(echo string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.typed, t.echo, t.printed = len(t.text), echo, time.Now()
}

// typeTimeout limits the writing of a line, which blocks if a program never reads its input.
const typeTimeout = 10 * time.Second

// enter types a line. A program that has ended shows in the wait that follows.
func (t *terminal) enter(line string) error {
	t.mark(line)
	written := make(chan struct{})
	go func(to *os.File) {
		defer close(written)
		_, _ = to.WriteString(line + "\n")
	}(t.pty)
	select {
	case <-written:
		return nil
	case <-time.After(typeTimeout):
		return &TimeoutError{"the program to read its input", typeTimeout, t.end()}
	}
}

// withoutEcho returns the text from a position, without the line that was typed last. The line break
// stays. REQUIRES: mu is held.
func (t *terminal) withoutEcho(from int) string {
	if from <= t.typed && bytes.HasPrefix(t.text[t.typed:], []byte(t.echo+"\r\n")) {
		return string(t.text[from:t.typed]) + string(t.text[t.typed+len(t.echo):])
	}
	return string(t.text[from:])
}

// since returns the end of the text since something was typed, and how long it has not grown.
func (t *terminal) since() (text string, quiet time.Duration) {
	t.mu.Lock()
	text, quiet = t.withoutEcho(max(t.typed, len(t.text)-window)), time.Since(t.printed)
	t.mu.Unlock()
	return transcript.Plain(text), quiet
}

// part returns what was printed since the last call with take.
func (t *terminal) part(take bool) transcript.Part {
	t.mu.Lock()
	defer t.mu.Unlock()
	p := transcript.Part{Text: t.withoutEcho(t.from), Line: t.line, Process: t.node}
	if t.name != clientName {
		p.File = t.name + ".log"
	}
	if take {
		t.from, t.line = len(t.text), t.line+strings.Count(p.Text, "\n")
	}
	return p
}

// tail returns the last bytes of the text.
func (t *terminal) tail(size int) string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return string(t.text[max(0, len(t.text)-size):])
}

func (t *terminal) end() string { return transcript.End(t.tail(window)) }

func (t *terminal) overflowed() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.text) > maxText
}

// ended reports whether the process has ended and its last output has arrived. Its children may
// keep the terminal open.
func (t *terminal) ended() bool {
	select {
	case <-t.closed:
		return t.exit != ""
	default:
		return t.exit != "" && time.Since(t.exitAt) > pause
	}
}

// hangUp closes the pseudo-terminal of a process that was killed.
func (t *terminal) hangUp() {
	if t.pty == nil {
		return
	}
	select {
	case <-t.closed:
	case <-time.After(noisy): // a daemon has kept it
	}
	t.pty.Close()
}

func (t *terminal) close() error {
	t.hangUp()
	t.mu.Lock()
	defer t.mu.Unlock()
	log := t.log
	if t.log = nil; log == nil {
		return nil
	}
	if len(t.text) > 0 && !bytes.HasSuffix(t.text, []byte("\n")) {
		_, _ = log.WriteString("\n") // only so that the next start begins on a new line
	}
	return errors.Join(t.logErr, log.Close())
}
