package launch

import (
	"io"
	"os"
	"time"

	"paxbank/internal/child"
)

// drainTimeout bounds the wait for a node's last lines. Only a child that has left the node's process group can keep
// the terminal open for that long.
const drainTimeout = time.Second

// output leads what a node prints into its log. This process copies it there, and so can bound the log.
//
// The libraries of C, Python, Ruby and Perl write each line at once to a terminal. For a pipe they collect some KiB
// first, so the lines come late, and are lost when the node is killed. That is why a node prints to a terminal.
type output struct {
	// file is the node's standard output and error.
	file *os.File
	// isTerminal is false if file is a pipe.
	isTerminal bool
	// copied is closed when all that was printed is in the log.
	copied chan struct{}
}

// withoutTerminal makes Python write at once. It then writes each argument of print by itself, so the words of several
// threads can mix. In a terminal they do not.
var withoutTerminal = []string{"PYTHONUNBUFFERED=1"}

// openOutput opens the log. The node writes to a pipe if no terminal is wanted, or if the system has none to give, as
// on Windows.
func openOutput(log *nodeLog, wantsTerminal bool) (*output, error) {
	file, err := child.OpenLog(log.path, os.O_RDWR)
	if err != nil {
		return nil, err
	}

	o := &output{copied: make(chan struct{})}
	var screen *os.File
	if wantsTerminal {
		screen, o.file, err = openTerminal()
		o.isTerminal = err == nil
	}
	if !o.isTerminal {
		screen, o.file, err = os.Pipe()
	}
	if err != nil {
		file.Close()
		return nil, err
	}

	go copyScreen(boundedWriter{log, file}, screen, o.copied)
	return o, nil
}

// variables returns what a node needs for this output.
func (o *output) variables() []string {
	if o.isTerminal {
		return nil
	}
	return withoutTerminal
}

// copyScreen copies until no process has the terminal open any more, which Linux reports as an error.
func copyScreen(log boundedWriter, screen *os.File, copied chan<- struct{}) {
	_, _ = io.Copy(log, screen)
	_, _ = io.Copy(io.Discard, screen) // with a full disk, the node must still be able to print

	screen.Close()
	log.file.Close()
	close(copied)
}

// close waits until the last lines of a node that has ended are in its log.
//
// On macOS, the last close of a terminal discards what has not been read (pexpect/pexpect#662). So this process has
// the terminal open for longer than the node, and closes it only when nothing is unread.
func (o *output) close() {
	deadline := time.Now().Add(drainTimeout)
	for o.isTerminal && hasUnreadOutput(o.file) && time.Now().Before(deadline) {
		time.Sleep(pollInterval)
	}
	o.file.Close()

	select {
	case <-o.copied:
	case <-time.After(drainTimeout):
	}
}
