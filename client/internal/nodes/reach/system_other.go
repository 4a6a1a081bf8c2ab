//go:build !windows

package reach

import (
	"syscall"
	"time"
)

// firstTimeout bounds the wait for a machine. TCP itself would repeat a lost first packet ever more rarely.
const firstTimeout = 2 * time.Second

var networkFaults = []error{syscall.ETIMEDOUT, syscall.EHOSTUNREACH, syscall.ENETUNREACH}
