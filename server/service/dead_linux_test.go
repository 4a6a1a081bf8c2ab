package service

import (
	"net"
	"testing"

	"golang.org/x/sys/unix"

	"paxbank/internal/grpcopts"
)

func TestAcceptedConnectionsEndWhenDead(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	near, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer near.Close()
	far, err := (&boundedListener{l, requestBuffers}).Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer far.Close()
	socket, err := far.(*boundedConn).Conn.(*net.TCPConn).SyscallConn()
	if err != nil {
		t.Fatal(err)
	}
	for option, want := range map[int]int{unix.TCP_USER_TIMEOUT: int(grpcopts.DeadAfter.Milliseconds()), unix.TCP_KEEPIDLE: 2} {
		got := 0
		_ = socket.Control(func(fd uintptr) { got, err = unix.GetsockoptInt(int(fd), unix.IPPROTO_TCP, option) })
		if got != want {
			t.Errorf("option %d is %d, want %d (%v)", option, got, want, err)
		}
	}
}
