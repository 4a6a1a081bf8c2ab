//go:build unix

package launch

import (
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// freeze suspends a process and its children, or resumes them.
func freeze(p process, frozen bool) error {
	sig := syscall.SIGCONT
	if frozen {
		sig = syscall.SIGSTOP
	}
	_ = p.signal(sig) // it may have ended now
	return nil
}

// threadTime returns the processor time that this thread has used. A thread may always ask that.
func threadTime() time.Duration {
	var used unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &used)
	return time.Duration(used.Nano())
}
