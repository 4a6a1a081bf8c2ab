//go:build unix

package machine

import (
	"syscall"
	"time"
)

// processorTime returns the CPU time of this process.
func processorTime() time.Duration {
	var used syscall.Rusage
	if syscall.Getrusage(syscall.RUSAGE_SELF, &used) != nil {
		return 0 // use only the median
	}
	return time.Duration(used.Utime.Nano() + used.Stime.Nano())
}
