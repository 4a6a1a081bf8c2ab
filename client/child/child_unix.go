//go:build unix

package child

import (
	"cmp"
	"os/exec"
	"syscall"
)

// job is a process group.
type job struct {
	leader int // 0: the program itself
}

func attributes() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }

// Start starts the command.
func (p *Process) Start() error { return p.cmd.Start() }

// StartBound is Start for processes that must not outlive this one, even if it is killed. The caller
// has to call Kill.
func (p *Process) StartBound() error {
	// A shell leads the group, and kills it when the pipe from this process is closed.
	leader := exec.Command("/bin/sh", "-c", "read line; kill -9 0")
	leader.SysProcAttr = attributes()
	if _, err := leader.StdinPipe(); err != nil { // open until Wait returns
		return err
	}
	if err := leader.Start(); err != nil {
		return err
	}
	p.leader, p.cmd.SysProcAttr.Pgid = leader.Process.Pid, leader.Process.Pid
	go func() { _ = leader.Wait() }() // it is always killed
	err := p.Start()
	if err != nil {
		_ = leader.Process.Kill()
	}
	return err
}

// StartInTerminal is Start for a command whose standard input is to be its controlling terminal.
func (p *Process) StartInTerminal() error {
	p.cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Setctty: true} // a new session is a new group, too
	return p.Start()
}

// Signal sends a signal to all processes. An error means that none is left.
func (p *Process) Signal(sig syscall.Signal) error {
	return syscall.Kill(-cmp.Or(p.leader, p.cmd.Process.Pid), sig)
}
