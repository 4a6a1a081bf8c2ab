package launch

import (
	"os/exec"
	"syscall"
)

// endWithParent makes the kernel kill a program when this one ends for any reason.
func endWithParent(cmd *exec.Cmd) { cmd.SysProcAttr.Pdeathsig = syscall.SIGKILL }
