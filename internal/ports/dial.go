package ports

import (
	"context"
	"net"
	"strings"
	"sync"
)

// ends are the ports of a TCP connection.
type ends struct{ local, remote int }

// dialed has the ends of all connections that Dial has made. Like ports, it belongs to the process.
var dialed sync.Map

// Dial connects to a node at host:port, unix:path or unix://path, and remembers it for Dialed.
func Dial(ctx context.Context, address string) (net.Conn, error) {
	var dialer net.Dialer
	if path, ok := strings.CutPrefix(address, "unix:"); ok {
		return dialer.DialContext(ctx, "unix", strings.TrimPrefix(path, "//"))
	}
	conn, err := dialer.DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	local, _ := Of(conn.LocalAddr().String()) // TCP addresses have ports
	remote, _ := Of(conn.RemoteAddr().String())
	dialed.Store(ends{local, remote}, true)
	return conn, nil
}

// Dialed reports whether Dial has ever connected from one port to another. The system lists a
// closed connection for about a minute, but no longer says whose it was.
func Dialed(local, remote int) bool {
	_, ok := dialed.Load(ends{local, remote})
	return ok
}
