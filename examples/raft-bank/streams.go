package main

import (
	"context"
	"encoding/binary"
	"io"
	"net"
	"strconv"
	"time"

	"github.com/hashicorp/raft"
)

// streams gives TCP connections to Raft's own transport. Unlike raft.TCPStreamLayer it
// turns other epochs away, and Close ends all connections.
type streams struct {
	net.Listener
	cfg    *config
	ctx    context.Context
	cancel context.CancelFunc
}

func raftAddress(grpcAddress string) string {
	host, port, _ := net.SplitHostPort(grpcAddress)
	p, _ := strconv.Atoi(port)
	return net.JoinHostPort(host, strconv.Itoa(p+*raftOffset))
}

func (n *node) openStreams(cfg *config) (s *streams, err error) {
	s = &streams{cfg: cfg}
	if n.port != nil {
		s.Listener = n.port.listen()
	} else if s.Listener, err = net.Listen("tcp", raftAddress(n.listen)); err != nil {
		return nil, err
	}
	s.ctx, s.cancel = context.WithCancel(context.Background())
	return s, nil
}

// greeting begins every connection.
func (s *streams) greeting() []byte {
	return binary.BigEndian.AppendUint64(nil, s.cfg.Epoch)
}

func (s *streams) Close() error {
	s.cancel()
	return s.Listener.Close()
}

func (s *streams) Dial(id raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	var address string
	for _, n := range s.cfg.cluster.Nodes {
		if n.Id == string(id) {
			address = raftAddress(n.Address)
		}
	}
	c, err := (&net.Dialer{Timeout: timeout}).DialContext(s.ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	context.AfterFunc(s.ctx, func() { c.Close() })
	_, err = c.Write(s.greeting())
	return c, err
}

func (s *streams) Accept() (net.Conn, error) {
	c, err := s.Listener.Accept()
	if err != nil {
		return nil, err
	}
	context.AfterFunc(s.ctx, func() { c.Close() })
	return &greeted{c, s.greeting()}, nil
}

// greeted is a connection that must begin with the bytes in want.
type greeted struct {
	net.Conn
	want []byte
}

func (c *greeted) Read(p []byte) (int, error) {
	if c.want != nil {
		got := make([]byte, len(c.want))
		if _, err := io.ReadFull(c.Conn, got); err != nil || string(got) != string(c.want) {
			return 0, io.EOF
		}
		c.want = nil
	}
	return c.Conn.Read(p)
}
