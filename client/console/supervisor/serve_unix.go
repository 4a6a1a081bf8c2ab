//go:build unix

package supervisor

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"time"

	"paxbank/client/support/sandbox"
	"paxbank/internal/child"
)

// The supervisor takes over here and not in main, so that programs which run consoles need no
// call of their own for it.
func init() {
	mode := sandbox.Mode(os.Getenv(variable))
	if mode == "" {
		return
	}
	os.Unsetenv(variable)
	if err := enterSeparation(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		syscall.Exit(1)
	}
	adoptOrphans()
	s := &server{
		started: map[int]bool{}, families: map[int]*child.Family{}, exits: map[int]sandbox.Result{}, terminals: map[int]uint64{},
	}
	err := s.serve()
	s.killAll(mode)
	if !errors.Is(err, io.EOF) {
		fmt.Fprintln(os.Stderr, err)
		syscall.Exit(1)
	}
	syscall.Exit(0)
}

// server is the side in the sandbox.
type server struct {
	started   map[int]bool // process groups that still have members
	families  map[int]*child.Family
	exits     map[int]sandbox.Result
	terminals map[int]uint64 // their devices, by the process that was started there
}

// serve answers requests until the other side closes the connection or dies.
func (s *server) serve() error {
	conn, err := unixConn(os.Stdin)
	for err == nil {
		var q request
		var file *os.File
		if file, err = receiveFile(conn); err == nil {
			err = receive(conn, &q)
		}
		if err == nil {
			err = send(conn, s.handle(&q, file))
		}
	}
	return err
}

func (s *server) handle(q *request, file *os.File) (r reply) {
	s.reap()
	var err error
	switch q.Call {
	case "spawn":
		r.Number, err = s.spawn(&q.Program, file)
	case "kill":
		if family := s.families[int(q.Number)]; family != nil {
			family.Kill()
		}
	case "exits":
		r.Exits = s.exits
	case "bound":
		r.Yes, _ = portState(int(q.Number))
	case "lingers":
		_, r.Yes = portState(int(q.Number))
	case "listeners":
		r.Number, _ = listeners()
	case "listening":
		_, r.Ports = listeners()
	case "endpoints":
		r.Endpoints = endpoints(int(q.Number))
	case "input":
		r.Number = int64(inputOf(s.terminals[int(q.Number)]))
	case "busy":
		r.Yes = busy()
	case "read":
		r.Data, r.Number, err = readFrom(q.Path, q.Number)
	}
	if err != nil {
		r.Error = err.Error()
	}
	return r
}

func (s *server) spawn(p *Program, terminal *os.File) (int64, error) {
	defer terminal.Close()
	if _, err := os.Stat(p.Dir); p.Dir != "" && err != nil {
		return 0, fmt.Errorf("there is no directory %s", p.Dir)
	}
	if path := os.Getenv("PATH"); p.LastInPath != "" && path != "" && !strings.HasSuffix(path, p.LastInPath) {
		if err := os.Setenv("PATH", path+":"+p.LastInPath); err != nil {
			return 0, err
		}
	}
	cmd := exec.Command(p.Args[0], p.Args[1:]...)
	cmd.Dir, cmd.Stdin, cmd.Stdout, cmd.Stderr = p.Dir, terminal, terminal, terminal
	cmd.Env = append(cmd.Environ(), p.Env...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setctty: p.Foreground}
	family := child.NewFamily(cmd)
	if err := cmd.Start(); err != nil {
		return 0, fmt.Errorf("%s cannot be started: %w", p.Args[0], errors.Unwrap(err))
	}
	pid := cmd.Process.Pid
	family.Started(pid)
	s.started[pid], s.families[pid], s.terminals[pid] = true, family, deviceOf(terminal)
	return int64(pid), cmd.Process.Release() // reap waits for it
}

// reap collects the children that have ended, and reports whether any are left.
func (s *server) reap() bool {
	for {
		var status syscall.WaitStatus
		switch pid, err := syscall.Wait4(-1, &status, syscall.WNOHANG, nil); {
		case pid <= 0:
			for group := range s.exits {
				if s.started[group] && syscall.Kill(-group, 0) != nil {
					delete(s.started, group) // another process may get its id
				}
			}
			return !errors.Is(err, syscall.ECHILD)
		case !s.started[pid]:
		case status.Signaled():
			s.exits[pid] = sandbox.Result("signal: " + status.Signal().String())
		default:
			s.exits[pid] = sandbox.Result(fmt.Sprintf("exit status %d", status.ExitStatus()))
		}
	}
}

// killAll ends all that was started. Without a sandbox, that may be a tmux server which the user has joined since. It
// stays, and the end of the supervisor's own family closes the sessions that the programs have opened.
func (s *server) killAll(mode sandbox.Mode) {
	for left := true; left; left = s.reap() {
		pids := descendants()
		sparesSome := false
		if mode == sandbox.None {
			own := child.Unshared(pids)
			pids, sparesSome = own, len(own) < len(pids)
		}
		if sparesSome && len(pids) == 0 {
			return
		}

		for group := range s.started {
			pids = append(pids, -group)
		}
		for _, pid := range pids {
			_ = syscall.Kill(pid, syscall.SIGKILL) // it may have ended
		}
		time.Sleep(2 * time.Millisecond)
	}
}

func readFrom(path string, offset int64) ([]byte, int64, error) {
	info, err := os.Stat(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, 0, nil
	case err != nil:
		return nil, 0, err
	case !info.Mode().IsRegular():
		return nil, 0, fmt.Errorf("%s is not a regular file", path)
	case info.Size() < offset:
		offset = 0
	}
	f, err := os.Open(path)
	if err != nil {
		return nil, 0, err
	}
	defer f.Close()
	data, err := io.ReadAll(io.NewSectionReader(f, offset, maxRead))
	return data, offset + int64(len(data)), err
}

// accepts reports whether a connection to a local port succeeds.
func accepts(port int) bool {
	conn, err := net.DialTimeout("tcp", fmt.Sprintf("localhost:%d", port), time.Second)
	if err == nil {
		conn.Close()
	}
	return err == nil
}
