package launch

import (
	"io"
	"os"
	"time"

	"github.com/creack/pty"
	"golang.org/x/term"

	"paxbank/client/internal/support/childlog"
)

// drainTimeout bounds the wait for a node's last lines. Only a child that has left the node's process group can keep
// the terminal open for that long.
const drainTimeout = time.Second

// output leads what a node prints into its log.
//
// The libraries of C, Python, Ruby and Perl write each line at once to a terminal. For a file they collect some KiB
// first, so the lines come late, and are lost when the node is killed. That is why a node prints to a terminal, which
// this process copies to the log.
type output struct {
	// file is the node's standard output and error. The caller closes it once the node has its own copy.
	file *os.File
	// env has the variables that suit the file.
	env []string
	// copied is closed when all that was printed is in the log.
	copied chan struct{}
}

// withoutTerminal makes Python write at once. It then writes each argument of print by itself, so the words of several
// threads can mix. In a terminal they do not.
var withoutTerminal = []string{"PYTHONUNBUFFERED=1"}

// plainTerminal keeps colours and progress bars out of the log.
var plainTerminal = []string{"TERM=dumb", "NO_COLOR=1"}

// openOutput opens the log. The node writes to the log itself if no terminal is wanted, or if the system has none to
// give, as on Windows.
func openOutput(path string, wantsTerminal bool) (*output, error) {
	log, err := childlog.Open(path, os.O_WRONLY)
	if err != nil {
		return nil, err
	}

	copied := make(chan struct{})
	if wantsTerminal {
		if screen, terminal, err := pty.Open(); err == nil {
			_, _ = term.MakeRaw(int(terminal.Fd())) // if this fails, the lines end with \r\n
			go copyScreen(log, screen, copied)
			return &output{file: terminal, env: plainTerminal, copied: copied}, nil
		}
	}

	close(copied)
	return &output{file: log, env: withoutTerminal, copied: copied}, nil
}

// copyScreen copies until no process has the terminal open any more, which Linux reports as an error.
func copyScreen(log, screen *os.File, copied chan<- struct{}) {
	_, _ = io.Copy(log, screen)
	_, _ = io.Copy(io.Discard, screen) // with a full disk, the node must still be able to print

	screen.Close()
	log.Close()
	close(copied)
}

// drain waits until the last lines of a node that has ended are in its log.
func (o *output) drain() {
	select {
	case <-o.copied:
	case <-time.After(drainTimeout):
	}
}
