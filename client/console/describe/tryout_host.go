package describe

import (
	"errors"
	"os"

	"github.com/creack/pty"

	"paxbank/client/console/emulator"
	"paxbank/client/console/operator"
	"paxbank/client/console/supervisor"
	"paxbank/client/support/sandbox"
)

// host runs the processes of a session, and remembers them. A session takes silence for a prompt, and exit status 0
// for the end of a launch script. That is right for commands that are known to work, but a guess needs a closer look.
type host struct {
	*supervisor.Supervisor
	// started has the processes in the order of their start.
	started []int
}

func (h *host) start(step sandbox.Step) (_ operator.Host, err error) {
	h.started = nil
	if h.Supervisor, err = supervisor.Start(step); err != nil {
		return nil, err
	}
	return h, nil
}

func (h *host) OpenTerminal(bool) (operator.Device, error) {
	ours, theirs, err := pty.Open()
	if err != nil {
		return nil, err
	}
	if err := pty.Setsize(ours, &pty.Winsize{Rows: emulator.Rows, Cols: emulator.Columns}); err != nil {
		return nil, errors.Join(err, ours.Close(), theirs.Close())
	}
	return &terminal{ours, theirs, h}, nil
}

// terminal is one at which nobody types.
type terminal struct {
	*os.File
	theirs *os.File
	host   *host
}

func (t *terminal) Spawn(program supervisor.Program) (int, error) {
	defer t.theirs.Close() // the program has its own copy
	pid, err := t.host.Spawn(program, t.theirs)
	if err == nil {
		t.host.started = append(t.host.started, pid)
	}
	return pid, err
}

func (t *terminal) HandOverKey() (key string, known bool) { return "", false }
func (t *terminal) HasUnreadInput() bool                  { return false }
