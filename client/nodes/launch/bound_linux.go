package launch

import "syscall"

// startBound starts a program that the kernel kills when this one ends for any reason.
func (p *plain) startBound() error {
	p.cmd.SysProcAttr.Pdeathsig = syscall.SIGKILL
	return p.all.Start()
}
