// Package child starts programs so that they can be stopped together with all that they
// started.
//
// It also finds the program of a command on every system, and opens the file to which a child prints.
package child

import (
	"os/exec"
	"syscall"
)

// Process is a program and the processes that it started. Ctrl-C in the terminal reaches
// none of them.
type Process struct {
	cmd *exec.Cmd
	job
}

// New prepares a command, which Start starts. It replaces the command's SysProcAttr.
func New(cmd *exec.Cmd) *Process {
	cmd.SysProcAttr = attributes()
	return &Process{cmd: cmd}
}

// Terminate asks the program to end.
func (p *Process) Terminate() error { return p.Signal(syscall.SIGTERM) }

// Kill ends the program and all that it started, also after the program itself has ended.
func (p *Process) Kill() { _ = p.Signal(syscall.SIGKILL) } // an error means that none is left
