// Package dialogue is what the user types with run --step: before each set whether to run it, and
// after it commands that print the state of the nodes or act on them.
package dialogue

import (
	"context"
	"fmt"
	"os"
	"strings"

	"github.com/mattn/go-isatty"

	"paxbank/client/console/operator"
	"paxbank/client/harness"
	"paxbank/client/support/textfmt"
)

// Dialogue reads the user's input for all test sets of a command line.
type Dialogue struct {
	stdin, stdout, stderr *os.File
	note                  func(format string, args ...any)
	// readLine shows a prompt to a person, and returns the next line; false at the end of the input or of ctx.
	readLine  func(ctx context.Context, prompt string) (string, bool)
	explained bool // the user was told about the commands
	// next is what the user has already said about the next set, or nil.
	next *harness.Answer
}

// New begins to read stdin. Tables go to stdout, prompts to stderr, and messages to note.
func New(stdin, stdout, stderr *os.File, note func(format string, args ...any)) *Dialogue {
	d := &Dialogue{stdin: stdin, stdout: stdout, stderr: stderr, note: note}
	if needsEditor(stdin, stderr) {
		d.readLine = newEditor(stdin, stderr).readLine
		return d
	}
	lines := operator.NewKeyboard(stdin, false).Lines()
	d.readLine = func(ctx context.Context, prompt string) (string, bool) {
		if isatty.IsTerminal(stdin.Fd()) {
			fmt.Fprint(stderr, prompt)
		}
		return receive(ctx, lines)
	}
	return d
}

func receive(ctx context.Context, lines <-chan string) (line string, ok bool) {
	select {
	case line, ok = <-lines:
	case <-ctx.Done():
	}
	return line, ok
}

// ask returns the answer to a prompt; false at the end of the input or when ctx ends.
func (d *Dialogue) ask(ctx context.Context, prompt string) (string, bool) {
	line, ok := d.readLine(ctx, prompt)
	if !ok && isatty.IsTerminal(d.stdin.Fd()) {
		fmt.Fprintln(d.stderr)
	}
	return strings.TrimSpace(line), ok
}

// Before asks what to do with the next set. The end of the input ends the run.
func (d *Dialogue) Before(ctx context.Context, number, commands int) harness.Answer {
	if answer := d.next; answer != nil {
		d.next = nil
		return *answer
	}

	for {
		line, ok := d.ask(ctx, fmt.Sprintf("set %d, %s: press Enter to run, or type skip or quit > ", number, textfmt.Count(commands, "command")))
		if !ok {
			return harness.Quit
		}
		switch strings.ToLower(line) {
		case "", "run", "next":
			return harness.Go
		case "skip", "s":
			return harness.Skip
		case "quit", "q", "exit":
			return harness.Quit
		case "help":
			d.note("press Enter to run the set; skip skips it, quit ends the run. After a set, help lists more commands")
			continue
		}
		d.note("%q: press Enter to run the set, or type skip or quit", line)
	}
}
