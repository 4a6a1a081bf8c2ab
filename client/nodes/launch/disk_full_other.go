//go:build !windows

package launch

import "syscall"

// errDiskFull is the error of a write to a full disk.
const errDiskFull = syscall.ENOSPC
