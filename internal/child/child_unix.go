//go:build unix

package child

import (
	"sync"
	"syscall"
)

// job is a process group, known by the program's process ID. After StartBound it is the program's whole family.
type job struct {
	family  *Family
	watcher *watcher
	// starting delays the signal of a cancelled context, which can come before the family knows its program.
	starting sync.RWMutex
}

func attributes() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }

// Start starts the command.
func (p *Process) Start() error { return p.cmd.Start() }

// StartBound is Start for processes that must not outlive this one, even if it is killed. The caller
// has to call Kill or Unbind.
func (p *Process) StartBound() (err error) {
	p.family = NewFamily(p.cmd)
	if p.watcher, err = startWatcher(p.family); err != nil {
		return err
	}

	p.starting.Lock()
	defer p.starting.Unlock()
	if err := p.Start(); err != nil {
		p.watcher.dismiss()
		return err
	}
	p.family.Started(p.cmd.Process.Pid)
	p.watcher.watch(p.family)
	return nil
}

// Signal sends a signal to all processes. An error means that none is left.
func (p *Process) Signal(sig syscall.Signal) error {
	if p.family == nil {
		return syscall.Kill(-p.cmd.Process.Pid, sig)
	}

	p.starting.RLock()
	defer p.starting.RUnlock()
	if sig != syscall.SIGKILL {
		return p.family.Signal(sig)
	}
	p.family.Kill()
	p.Unbind()
	return nil
}

// Halt suspends the program's process group with a single call, for a Kill that follows.
func (p *Process) Halt() { _ = syscall.Kill(-p.cmd.Process.Pid, syscall.SIGSTOP) } // an error means that none is left

// Unbind lets what is left of a program of StartBound outlive this process.
func (p *Process) Unbind() {
	if p.watcher != nil {
		p.watcher.dismiss()
	}
}
