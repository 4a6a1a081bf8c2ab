// Package supervisor runs several programs in one sandbox, each in its own terminal.
//
// The servers and the client of a course project need the same network, files and user, and the
// limits of a submission apply to all of them together. So the sandbox holds a second process of
// this program, which starts the others on request. It also reads their files and looks at their
// ports: whatever a description names is opened with the rights of the sandbox.
package supervisor

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"time"

	"paxbank/client/support/sandbox"
)

// variable is set in the process that is to be the supervisor, to the mode of its sandbox.
const variable = "PAXBANK_SUPERVISOR"

const (
	// maxRead is how much of a file one call returns, and maxMessage leaves room for its encoding.
	maxRead    = 1 << 20
	maxMessage = 4 * maxRead
	// callTimeout limits a call, none of which waits for a program.
	callTimeout = 30 * time.Second
)

// Program is a command line with its directory and additional variables.
type Program struct {
	// LastInPath is a directory for the end of PATH, or "".
	LastInPath string

	Args, Env []string
	Dir       string
	// Foreground makes the terminal its controlling one. Without that, what a launch script
	// leaves in the background survives the end of the script.
	Foreground bool
}

type request struct {
	Call    string
	Program Program
	Number  int64 // process, port or offset
	Path    string
}

type reply struct {
	Error     string
	Number    int64
	Yes       bool
	Data      []byte
	Exits     map[int]sandbox.Result
	Ports     []int
	Endpoints Endpoints
}

// Supervisor is a running sandbox. Its methods must not be called concurrently.
type Supervisor struct {
	process *sandbox.Process
	conn    *net.UnixConn
}

// EndedError reports that the whole sandbox has ended, such as at a limit.
type EndedError struct{ How sandbox.Result }

func (e *EndedError) Error() string { return fmt.Sprintf("all processes ended (%s)", e.How) }

// Exit returns how the sandbox has ended.
func (e *EndedError) Exit() string { return string(e.How) }

// Start starts an empty sandbox. The step has no Args.
func Start(step sandbox.Step) (*Supervisor, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	conn, theirs, err := socketPair()
	if err != nil {
		return nil, err
	}
	defer theirs.Close()
	policy := *step.Policy
	if !policy.HasOwnFiles() {
		policy.Visible = append(slices.Clone(policy.Visible), self)
	}
	step.Policy, step.Args, step.Stdin = &policy, []string{executable(self)}, theirs
	step.Env = append(slices.Clone(step.Env), variable+"="+string(policy.Mode))
	process, err := sandbox.Start(step)
	if err != nil {
		conn.Close()
		return nil, err
	}
	return &Supervisor{process, conn}, nil
}

// Separated returns a step without a sandbox whose programs share no port, process or file with those of another.
// The directory above its Data must be its own.
func Separated(step sandbox.Step) sandbox.Step {
	step.Prepare = separate(step.Policy.Work, filepath.Dir(step.Data)) // which has the temporary files too
	return step
}

// PID is a process of this machine whose descendants all programs are.
func (s *Supervisor) PID() int { return s.process.PID() }

// Spawn starts a program in a terminal and returns its process id in the sandbox.
func (s *Supervisor) Spawn(p Program, terminal *os.File) (int, error) {
	r, err := s.call(request{Call: "spawn", Program: p}, terminal)
	return int(r.Number), err
}

// Kill kills a program and all that it has started.
func (s *Supervisor) Kill(pid int) error {
	_, err := s.call(request{Call: "kill", Number: int64(pid)}, nil)
	return err
}

// Exits returns how the programs ended that are no longer running.
func (s *Supervisor) Exits() (map[int]sandbox.Result, error) {
	r, err := s.call(request{Call: "exits"}, nil)
	return r.Exits, err
}

// Bound reports whether a process in the sandbox's network uses a port.
func (s *Supervisor) Bound(port int) (bool, error) {
	r, err := s.call(request{Call: "bound", Number: int64(port)}, nil)
	return r.Yes, err
}

// Lingers reports whether closed connections still hold a port.
func (s *Supervisor) Lingers(port int) bool {
	r, _ := s.call(request{Call: "lingers", Number: int64(port)}, nil) // false if the sandbox has ended
	return r.Yes
}

// Listeners returns how many programs wait for connections or datagrams. It is 0 where the system does not
// tell.
func (s *Supervisor) Listeners() int {
	r, _ := s.call(request{Call: "listeners"}, nil) // none if the sandbox has ended
	return int(r.Number)
}

// KnowsPorts: this system tells on which ports programs listen.
const KnowsPorts = runtime.GOOS == "linux"

// Listening returns the ports on which programs wait for connections or datagrams, in ascending order. There are
// none where the system does not tell.
func (s *Supervisor) Listening() []int {
	r, _ := s.call(request{Call: "listening"}, nil) // none if the sandbox has ended
	return r.Ports
}

// Input says what programs do about their terminal.
type Input int

// The states of a terminal.
const (
	InputUnknown Input = iota // the system does not tell
	// InputAwaited: a thread waits for a line or a key. In some programs one always does, also while others work.
	InputAwaited
	// InputIgnored: no thread waits for it. Some programs never do, and look for input from time to time.
	InputIgnored
)

// Input returns the state of the terminal in which a program was started.
func (s *Supervisor) Input(pid int) Input {
	r, _ := s.call(request{Call: "input", Number: int64(pid)}, nil) // unknown if the sandbox has ended
	return Input(r.Number)
}

// Busy reports whether a program is computing, or waiting for a processor or a disk. On a loaded
// machine, silence alone does not mean that it is done. It is false where the system does not tell.
func (s *Supervisor) Busy() bool {
	r, _ := s.call(request{Call: "busy"}, nil) // a sandbox that has ended is not busy
	return r.Yes
}

// Read returns the next part of a file, and the offset after it. A missing file is empty, and one
// that has become shorter is read from its beginning.
func (s *Supervisor) Read(path string, offset int64) ([]byte, int64, error) {
	r, err := s.call(request{Call: "read", Path: path, Number: offset}, nil)
	return r.Data, r.Number, err
}

// Close ends all programs. Their ports are free when it returns.
func (s *Supervisor) Close() {
	s.conn.Close()
	select {
	case <-s.process.Done():
	case <-time.After(5 * time.Second):
		s.process.Kill()
	}
}

// End closes the sandbox, and returns how it has ended.
func (s *Supervisor) End() sandbox.End {
	s.Close()
	return s.process.End()
}

func (s *Supervisor) call(q request, file *os.File) (r reply, err error) {
	err = errors.Join(s.conn.SetDeadline(time.Now().Add(callTimeout)), sendFile(s.conn, file), send(s.conn, q))
	if err == nil {
		err = receive(s.conn, &r)
	}
	switch {
	case err != nil:
		s.Close()
		return reply{}, &EndedError{s.process.Result()}
	case r.Error != "":
		return r, errors.New(r.Error)
	}
	return r, nil
}

// send writes JSON after its length. A buffered decoder would read ahead and drop a passed file.
func send(w io.Writer, message any) error {
	text, err := json.Marshal(message)
	if err == nil {
		_, err = w.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(text))), text...))
	}
	return err
}

func receive(r io.Reader, message any) error {
	var size uint32
	if err := binary.Read(r, binary.BigEndian, &size); err != nil {
		return err
	}
	if size > maxMessage {
		return fmt.Errorf("a message has %d bytes", size)
	}
	text := make([]byte, size)
	if _, err := io.ReadFull(r, text); err != nil {
		return err
	}
	return json.Unmarshal(text, message)
}
