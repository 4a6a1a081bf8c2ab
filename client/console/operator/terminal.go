package operator

import (
	"bytes"
	"strings"
	"sync"
	"time"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/console/emulator"
	"paxbank/client/console/transcript"
	"paxbank/client/support/sandbox"
)

const (
	// maxText is how much the client may print, and the size at which a log ends. Tables of a large
	// bank for all sets are far smaller.
	maxText = 64 << 20
	// maxKept is how much of another process's output stays in memory.
	maxKept = 8 << 20
	// recentText is how much of the latest output is searched for a cue. It holds the log of a busy bank between two
	// looks, and is quick to search.
	recentText = 64 << 10
	// maxReplies is the number of answers to queries that wait for a program which does not read them.
	maxReplies = 16
	// clientName is the name of the client's terminal and log.
	clientName = "console"
)

// terminal is the output of one process, or of a log file that is followed. A goroutine adds the output as it comes.
// terminal_process.go has its process, and terminal_input.go types into it.
type terminal struct {
	name   string
	node   string // whose output it is, or ""
	prompt *regexp.Regexp
	notify chan<- struct{} // is told of new output
	timed  bool            // see times.go

	// Of its process:
	device      Device        // nil without one
	closed      chan struct{} // when no process has the terminal any more
	keys        chan keystrokes
	pid         int
	exit        sandbox.Result // "" while it runs
	exitAt      time.Time
	seenReading bool           // the system has shown it waiting for this terminal, so it can also show when it does not
	replied     map[string]int // how often each question of `answers` was answered since the last other line

	// Of its file:
	path   string
	offset int64

	mu         sync.Mutex // guards all that follows
	screen     *emulator.Screen
	log        *logFile  // or nil
	firstLine  int       // of the screen in the log
	active     time.Time // when the text last grew, or something was typed
	taken      bookmark  // the end of the text at the last call of take
	watched    bookmark  // the end of the text that a person has watched
	typed      bookmark  // the end of the text when a line was typed last
	setBegan   bookmark  // the end of the text when a set after the first began
	typedLine  string    // that line
	typedLines int
	queries    bool        // the program asks the terminal questions, such as where the cursor is
	scanned    int         // the offset up to which scrolledOut has returned the text
	arrivals   []time.Time // of its lines
}

// newTerminal returns a terminal without a process, also if its log cannot be opened.
func newTerminal(name, node string, o *Options, notify chan<- struct{}) (t *terminal, err error) {
	t = &terminal{name: name, node: node, notify: notify, timed: o.Timed && name == clientName}
	t.screen, t.firstLine, t.active = emulator.New(), 1, time.Now()
	if o.Logs != "" {
		t.log, t.firstLine, err = openLog(o.Logs, name, o.Note)
	}
	return t, err
}

func (t *terminal) setPrompt(prompt *regexp.Regexp) { t.prompt = prompt }

// add shows some output. replies gets the terminal's answers to queries, as far as it has room; it may be nil.
func (t *terminal) add(output []byte, replies chan<- keystrokes) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(output) == 0 || len(t.screen.Text()) > maxText {
		return
	}

	change := t.screen.Write(output)
	if change.Reply != nil {
		t.queries = true
		select {
		case replies <- keystrokes{keys: change.Reply}:
		default:
		}
	}

	text := t.screen.Text()
	t.active = time.Now()
	for _, b := range t.bookmarks() {
		b.follow(text, change.From)
	}
	t.noteArrivals()
	t.log.update(text, change.From)

	if t.name != clientName && len(text) > maxKept {
		n := t.screen.Discard(len(text) - maxKept/2)
		for _, b := range t.bookmarks() {
			b.discarded(n)
		}
		t.log.discarded(n)
	}

	select {
	case t.notify <- struct{}{}:
	default:
	}
}

func (t *terminal) bookmarks() [4]*bookmark {
	return [...]*bookmark{&t.taken, &t.typed, &t.watched, &t.setBegan}
}

// beginLaterSet is called before each set but the first.
func (t *terminal) beginLaterSet() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.setBegan = bookmarkAtEnd(t.screen.Text())
}

// textOfSet returns the text since the present set began, or since the start during the first.
func (t *terminal) textOfSet() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	text := t.screen.Text()
	return string(text[max(t.setBegan.in(text), len(text)-maxKept):])
}

// noteTyped is called just before a line is typed.
func (t *terminal) noteTyped(line string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.typed, t.typedLine, t.active = bookmarkAtEnd(t.screen.Text()), line, time.Now()
	t.typedLines++
	t.replied = map[string]int{}
}

// lastTyped returns the line that was typed last.
func (t *terminal) lastTyped() (line string, wasTyped bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.typedLine, t.typedLines > 0
}

// lastActive returns when the text last grew, or something was typed.
func (t *terminal) lastActive() time.Time {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.active
}

// withoutEcho returns the text from an offset, without the terminal's echo of the line that was typed last. The line
// break stays. REQUIRES: mu is held.
func (t *terminal) withoutEcho(from int) string {
	text := t.screen.Text()
	typed := t.typed.in(text)
	rest, echoed := bytes.CutPrefix(text[typed:], []byte(t.typedLine))
	rest = bytes.TrimLeft(rest, " ")
	if from <= typed && echoed && bytes.HasPrefix(rest, []byte("\r\n")) {
		return string(text[from:typed]) + string(rest)
	}
	return string(text[from:])
}

// sinceTyped returns the recent output since the last typed line, and for how long the terminal has been silent.
func (t *terminal) sinceTyped() (text string, quiet time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	all := t.screen.Text()
	return t.withoutEcho(max(t.typed.in(all), len(all)-recentText)), time.Since(t.active)
}

// peek returns what was printed since the last call of take.
func (t *terminal) peek() transcript.Part {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.untaken()
}

// take is peek, after which that output is no longer new.
func (t *terminal) take() transcript.Part {
	t.mu.Lock()
	defer t.mu.Unlock()
	part := t.untaken()
	t.taken = bookmarkAtEnd(t.screen.Text())
	return part
}

// REQUIRES: mu is held.
func (t *terminal) untaken() transcript.Part {
	part := transcript.Part{Text: t.withoutEcho(t.taken.in(t.screen.Text())), Process: t.node}
	part.Line = t.firstLine + t.screen.Lines() - strings.Count(part.Text, "\n")
	if t.name != clientName {
		part.File = t.name + ".log"
	}
	return part
}

// unwatched returns the text since the last call, with what was typed.
func (t *terminal) unwatched() (_ string, beginsRow bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	text := t.screen.Text()
	from := t.watched.in(text)
	t.watched = bookmarkAtEnd(text)
	return string(text[from:]), from == 0 || text[from-1] == '\n'
}

// tail returns the last bytes of the text.
func (t *terminal) tail(size int) string {
	t.mu.Lock()
	defer t.mu.Unlock()
	text := t.screen.Text()
	return string(text[max(0, len(text)-size):])
}

// lastLines returns the few lines that an error quotes.
func (t *terminal) lastLines() string { return transcript.End(t.tail(recentText)) }

func (t *terminal) overflowed() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.screen.Text()) > maxText
}

// asksTerminal reports whether the program may ask for the cursor after its prompt. Nothing is typed at once then.
func (t *terminal) asksTerminal() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.queries
}

func (t *terminal) followFile(path string) { t.path = path }

// readFile adds what the followed file has gained, if there is one.
func (t *terminal) readFile(host Host) error {
	for total := 0; t.path != "" && total < maxText; {
		more, offset, err := host.Read(t.path, t.offset)
		if err != nil {
			return err
		}
		t.offset = offset
		if len(more) == 0 {
			break
		}
		t.add(more, nil)
		total += len(more)
	}
	return nil
}

func (t *terminal) close() error {
	t.hangUp()
	t.mu.Lock()
	defer t.mu.Unlock()
	log := t.log
	t.log = nil
	return log.close(t.screen.Text())
}
