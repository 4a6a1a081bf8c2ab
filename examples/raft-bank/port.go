package main

import (
	"log"
	"net"
	"sync"
	"sync/atomic"
)

// port stays open for the life of the process. Raft closes its listener when it stops, so each replica gets its own.
type port struct {
	addr   net.Addr
	latest atomic.Pointer[queue]
}

func openPort(address string) (*port, error) {
	lis, err := net.Listen("tcp", address)
	if err != nil {
		return nil, err
	}
	p := &port{addr: lis.Addr()}
	p.listen().Close() // until the node is live
	go p.serve(lis)
	return p, nil
}

func (p *port) listen() net.Listener {
	q := newQueue(p.addr)
	p.latest.Store(q)
	return q
}

func (p *port) serve(lis net.Listener) {
	for {
		c, err := lis.Accept()
		if err != nil {
			log.Fatal(err)
		}
		q := p.latest.Load()
		select {
		case q.conns <- c:
		case <-q.closed:
			c.Close()
		}
	}
}

// queue is the listener of one replica.
type queue struct {
	addr   net.Addr
	conns  chan net.Conn
	closed chan struct{}
	once   sync.Once
}

func newQueue(addr net.Addr) *queue {
	return &queue{addr: addr, conns: make(chan net.Conn), closed: make(chan struct{})}
}

func (q *queue) Addr() net.Addr { return q.addr }

func (q *queue) Close() error {
	q.once.Do(func() { close(q.closed) })
	return nil
}

func (q *queue) Accept() (net.Conn, error) {
	select {
	case c := <-q.conns:
		return c, nil
	case <-q.closed:
		return nil, net.ErrClosed
	}
}
