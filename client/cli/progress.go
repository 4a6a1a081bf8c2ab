package cli

import (
	"fmt"
	"os"
	"sync"
	"time"

	"paxbank/internal/lazy/regexp"

	"golang.org/x/term"

	"paxbank/client/nodes/progress"
	"paxbank/client/report"
)

// canRedraw reports whether f is a terminal on which a line can be erased.
func canRedraw(f *os.File) bool { return term.IsTerminal(int(f.Fd())) && os.Getenv("TERM") != "dumb" }

// progressTo returns a function that shows progress messages on one line of a terminal.
// An empty message clears the line. If f is not a terminal, nothing is printed; a dumb one gets a line now and then.
func progressTo(f *os.File) func(string) {
	switch {
	case !term.IsTerminal(int(f.Fd())):
		return func(string) {}
	case !canRedraw(f):
		return nowAndThen(f)
	}
	return func(text string) {
		columns, _ := report.Size(f)
		fmt.Fprint(f, redrawn(text, columns))
	}
}

// redrawn returns what replaces the last message on a terminal. Lines are clipped, since a line that wraps cannot be
// erased. A long wait may take two lines, and the cursor then goes back up to the first, where the next message begins.
func redrawn(text string, columns int) string {
	// The text comes before eraseBelow. From the top left corner, tmux would move the whole screen into its history.
	const eraseLine, eraseBelow, cursorUp = "\r\033[K", "\033[J", "\033[A"
	wait, isLongWait := progress.ParseLongWait(text)
	if !isLongWait {
		return eraseLine + report.Clip(text, columns-1) + eraseBelow
	}

	if brief := wait.Brief(); len(brief) < columns {
		return eraseLine + brief + eraseBelow
	}

	first, second := wait.Lines()
	first, second = report.Clip(first, columns-1), report.Clip(second, columns-1)
	return eraseLine + first + eraseBelow + "\n" + second + cursorUp + "\r"
}

// The least time between two lines of progress in a file or pipe. A new long wait is worth a line sooner.
const (
	logInterval     = 30 * time.Second
	newWaitInterval = 5 * time.Second
)

// longProgress shows the progress of work that takes minutes: on a terminal in one line that changes, elsewhere in a line now and then.
func longProgress(d *cli) func(string) {
	if canRedraw(d.stderr) {
		return progressTo(d.stderr)
	}
	return nowAndThen(d.stderr)
}

// secondsInText matches the age of a wait, which does not make it a new one.
var secondsInText = regexp.MustCompile(`\d+ s\b`)

func nowAndThen(f *os.File) func(string) {
	var mu sync.Mutex
	last, lastMissing := time.Now(), ""
	return func(text string) {
		mu.Lock()
		defer mu.Unlock()

		interval := logInterval
		wait, isLongWait := progress.ParseLongWait(text)
		missing := secondsInText.ReplaceAllString(wait.Missing, "")
		if isLongWait && missing != lastMissing {
			interval = newWaitInterval
		}
		if text != "" && time.Since(last) >= interval {
			last, lastMissing = time.Now(), missing
			fmt.Fprintln(f, text)
		}
	}
}

// ticking passes messages on, and repeats one that stays every second, with its age. So steps that cannot
// count their work still show that they go on. The caller must end with an empty message.
func ticking(show func(string)) func(string) {
	var mu sync.Mutex
	var next *time.Timer
	return func(text string) {
		mu.Lock()
		defer mu.Unlock()
		if next != nil {
			next.Stop()
		}
		next = nil
		show(text)
		if _, isLongWait := progress.ParseLongWait(text); text == "" || isLongWait { // a long wait has its own countdown
			return
		}
		since := time.Now()
		var own *time.Timer
		own = time.AfterFunc(time.Second, func() {
			mu.Lock()
			defer mu.Unlock()
			if next == own { // no other message has come meanwhile
				show(fmt.Sprintf("%s (%.0f s)", text, time.Since(since).Seconds()))
				own.Reset(time.Second)
			}
		})
		next = own
	}
}
