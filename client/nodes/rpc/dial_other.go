//go:build !windows

package rpc

import (
	"syscall"
	"time"
)

// firstTimeout is how long the first attempt to connect waits for an answer. It is short, because TCP resends a lost
// first packet at ever longer intervals, so a new attempt gets through sooner.
const firstTimeout = 2 * time.Second

// networkFaults are the errors by which the system says that a machine cannot be reached.
var networkFaults = []error{syscall.ETIMEDOUT, syscall.EHOSTUNREACH, syscall.ENETUNREACH}
