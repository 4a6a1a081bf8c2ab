//go:build !linux

package grpcopts

import "syscall"

// LimitRetransmissions leaves the system's own limit: only Linux has TCP_USER_TIMEOUT.
func LimitRetransmissions(syscall.RawConn) {}
