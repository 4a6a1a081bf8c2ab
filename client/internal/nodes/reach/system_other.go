//go:build !windows

package reach

import "syscall"

var networkFaults = []error{syscall.ETIMEDOUT, syscall.EHOSTUNREACH, syscall.ENETUNREACH}
