//go:build !linux

package sandbox

import (
	"errors"
	"os/exec"
	"syscall"

	"paxbank/internal/child"
)

// Elsewhere than on Linux programs run without a sandbox, or not at all.
var errNotLinux = errors.New("sandboxes need Linux")

const noFollow = 0

type containment struct{ all *child.Process }

func system() finding                         { return finding{impossible, errNotLinux.Error()} }
func (p *Policy) exposed() string             { return "" }
func (p *Policy) Shown() []string             { return nil }
func (p *Policy) Withhold(...string) []string { return nil }
func Prefixes() []string                      { return nil }
func landlocked() bool                        { return false }
func Early()                                  {}
func Private() bool                           { return false }
func Worker(*exec.Cmd) bool                   { return false }
func (p *Process) contain(*Step) error        { return errNotLinux }
func (p *Process) await() bool                { return true }
func (*Process) watch(<-chan struct{}) string { return "" }
func (p *Process) Signal(sig syscall.Signal)  { _ = p.all.Signal(sig) } // it may have ended
func (p *Process) kill()                      { p.all.Kill() }
func (p *Process) clear()                     { p.kill() }
func (p *Process) release()                   {}

// CheckFiles has nothing to check, since only a sandbox has Files.
func (s *Step) CheckFiles() error { return nil }

func (p *Process) begin() error {
	p.all = child.New(p.cmd)
	return p.all.StartBound()
}
