//go:build unix

package child

import (
	"fmt"
	"os"
	"os/exec"
	"syscall"
)

// job is a process group, known by the program's process ID.
type job struct {
	watcher *os.Process // of StartBound
}

func attributes() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }

// Start starts the command.
func (p *Process) Start() error { return p.cmd.Start() }

// StartBound is Start for processes that must not outlive this one, even if it is killed. The caller
// has to call Kill or Unbind.
func (p *Process) StartBound() error {
	// A shell reads the program's ID, and kills its group when the pipe from this process is closed.
	watcher := exec.Command("/bin/sh", "-c", `read id || exit; read end; kill -9 "-$id"`)
	watcher.SysProcAttr = attributes()
	pipe, err := watcher.StdinPipe() // open until Wait returns
	if err == nil {
		err = watcher.Start()
	}
	if err != nil {
		return err
	}
	go func() { _ = watcher.Wait() }()
	if err := p.Start(); err != nil {
		pipe.Close()
		return err
	}
	p.watcher = watcher.Process
	fmt.Fprintln(pipe, p.cmd.Process.Pid)
	return nil
}

// Signal sends a signal to all processes. An error means that none is left.
func (p *Process) Signal(sig syscall.Signal) error {
	err := syscall.Kill(-p.cmd.Process.Pid, sig)
	if sig == syscall.SIGKILL {
		p.Unbind()
	}
	return err
}

// Unbind lets what is left of a program of StartBound outlive this process.
func (p *Process) Unbind() {
	if p.watcher != nil {
		_ = p.watcher.Kill() // it may have been killed before
	}
}
