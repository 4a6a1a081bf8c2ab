package grpcopts

import (
	"net"
	"time"
)

// DeadAfter is how long the other machine may acknowledge nothing before a connection is given
// up. TCP itself would repeat a packet at ever longer intervals, and so leave the connection
// silent for up to two minutes after the network works again.
const DeadAfter = 5 * time.Second

// CloseWhenDead makes the system end a TCP connection after DeadAfter. It uses no pings of
// gRPC: servers drop a client that sends them so often, and a frozen process cannot answer
// them, while its kernel still answers these probes.
func CloseWhenDead(conn net.Conn) {
	tcp, ok := conn.(*net.TCPConn)
	if !ok {
		return
	}
	// A connection works without these options, so errors are ignored.
	const probes = 3
	_ = tcp.SetKeepAliveConfig(net.KeepAliveConfig{Enable: true, Idle: DeadAfter - probes*time.Second, Interval: time.Second, Count: probes})
	if raw, err := tcp.SyscallConn(); err == nil {
		LimitRetransmissions(raw)
	}
}
