package sandbox

import (
	"net"
	"sync"
)

// outletPort is the port of an outlet in a network of the program's own. It lies above the ports that
// projects like to choose, and below those that the kernel hands out.
const outletPort = 31_283

// Outlet is a listener of this process on the loopback of a program that has no other network.
// Several steps may use it.
type Outlet struct {
	port     int
	shared   net.Listener // in the network of this process, where programs have none of their own
	accepted chan net.Conn
	closed   chan struct{}
	once     sync.Once
}

// NewOutlet returns an outlet for steps of this policy. It has to be closed.
func (p *Policy) NewOutlet() (*Outlet, error) {
	o := &Outlet{port: outletPort, accepted: make(chan net.Conn), closed: make(chan struct{})}
	if p.kind() == bubblewrap {
		return o, nil
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	o.shared, o.port = listener, listener.Addr().(*net.TCPAddr).Port
	go o.serve(listener)
	return o, nil
}

// serve passes on the connections of a listener until one of the two is closed.
func (o *Outlet) serve(listener net.Listener) {
	for {
		conn, err := listener.Accept()
		if err != nil {
			return
		}
		select {
		case o.accepted <- conn:
		case <-o.closed:
			conn.Close()
			return
		}
	}
}

// Addr is the address to which programs connect.
func (o *Outlet) Addr() net.Addr { return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: o.port} }

// Accept waits for a connection from a program.
func (o *Outlet) Accept() (net.Conn, error) {
	select {
	case conn := <-o.accepted:
		return conn, nil
	case <-o.closed:
		return nil, net.ErrClosed
	}
}

// Close ends Accept. Connections that it has returned stay open.
func (o *Outlet) Close() (err error) {
	o.once.Do(func() {
		close(o.closed)
		if o.shared != nil {
			err = o.shared.Close()
		}
	})
	return err
}
