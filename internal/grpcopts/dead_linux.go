package grpcopts

import (
	"syscall"

	"golang.org/x/sys/unix"
)

// LimitRetransmissions makes a TCP socket fail once a packet is unacknowledged for DeadAfter,
// if the system permits. That includes the first packet of a connection.
func LimitRetransmissions(socket syscall.RawConn) {
	_ = socket.Control(func(fd uintptr) {
		_ = unix.SetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT, int(DeadAfter.Milliseconds()))
	})
}
