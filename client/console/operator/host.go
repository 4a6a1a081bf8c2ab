package operator

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"

	"github.com/creack/pty"

	"paxbank/client/console/emulator"
	"paxbank/client/console/supervisor"
	"paxbank/client/support/sandbox"
)

// Host is all that a session knows of processes and terminals. The methods are those of supervisor.Supervisor.
// The scenarios in testdata have a host without processes, and so run in virtual time.
type Host interface {
	// OpenTerminal returns a terminal without a program. silent: it does not repeat what is typed.
	OpenTerminal(silent bool) (Device, error)

	PID() int
	Kill(pid int) error
	Exits() (map[int]sandbox.Result, error)
	Input(pid int) supervisor.Input
	Busy() bool

	Bound(port int) (bool, error)
	Lingers(port int) bool
	Listeners() int
	Listening() []int

	Read(path string, offset int64) ([]byte, int64, error)
	End() sandbox.End
	Close()
}

// StartHost starts an empty host.
type StartHost func(sandbox.Step) (Host, error)

// Device is a person's side of a terminal. Read fails when no process has the other side any more.
type Device interface {
	io.ReadWriteCloser
	// Spawn starts the terminal's program.
	Spawn(supervisor.Program) (pid int, err error)
	// HandOverKey returns the end-of-file key, or "" while the program reads single keys.
	HandOverKey() (key string, known bool)
	// HasUnreadInput reports whether the program has not yet taken all that was typed.
	HasUnreadInput() bool
}

// system is the host of real processes.
type system struct{ *supervisor.Supervisor }

func startSystem(step sandbox.Step) (Host, error) {
	s, err := supervisor.Start(step)
	if err != nil {
		return nil, err
	}
	return system{s}, nil
}

func (s system) OpenTerminal(silent bool) (Device, error) {
	ours, theirs, err := pty.Open()
	if err != nil {
		return nil, fmt.Errorf("a pseudo-terminal cannot be opened: %w", err)
	}
	err = pty.Setsize(ours, &pty.Winsize{Rows: emulator.Rows, Cols: emulator.Columns})
	if err == nil && silent {
		quiet := exec.Command("stty", "-echo")
		quiet.Stdin = theirs
		err = quiet.Run()
	}
	if err != nil {
		return nil, errors.Join(err, ours.Close(), theirs.Close())
	}
	return &pseudoTerminal{File: ours, theirs: theirs, system: s}, nil
}

type pseudoTerminal struct {
	*os.File
	theirs *os.File
	system system
}

func (p *pseudoTerminal) Spawn(program supervisor.Program) (int, error) {
	defer p.theirs.Close() // the program has its own copy
	return p.system.Spawn(program, p.theirs)
}

func (p *pseudoTerminal) HandOverKey() (string, bool) { return handOverKey(p.File) }
func (p *pseudoTerminal) HasUnreadInput() bool        { return hasUnreadInput(p.File) }
