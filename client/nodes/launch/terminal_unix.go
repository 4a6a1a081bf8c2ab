//go:build unix

package launch

import (
	"os"

	"github.com/creack/pty"
	"golang.org/x/sys/unix"
	"golang.org/x/term"
)

// terminalSize is so wide that loggers break no usual line, and so high that less and more find no text too long. A new
// terminal has the size 0, by which some programs divide.
var terminalSize = pty.Winsize{Rows: 10_000, Cols: 200}

// openTerminal returns a terminal for a node to print to, and the screen from which that is read. Like a log, the
// terminal is open only for writing: a program that reads an answer from it gets an error, and does not wait.
func openTerminal() (screen, terminal *os.File, err error) {
	screen, readable, err := pty.Open()
	if err != nil {
		return nil, nil, err
	}
	defer readable.Close()

	_, _ = term.MakeRaw(int(readable.Fd())) // if this fails, the lines end with \r\n
	_ = pty.Setsize(readable, &terminalSize)

	terminal, err = os.OpenFile(readable.Name(), os.O_WRONLY|unix.O_NOCTTY, 0)
	if err != nil {
		screen.Close()
		return nil, nil, err
	}
	return screen, terminal, nil
}

// hasUnreadOutput reports whether a close of the terminal could discard output. On Linux it never does.
func hasUnreadOutput(terminal *os.File) bool {
	unread, err := unix.IoctlGetInt(int(terminal.Fd()), unix.TIOCOUTQ)
	return err == nil && unread > 0
}
