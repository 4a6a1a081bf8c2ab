// Package ports chooses TCP ports of 127.0.0.1 for programs that will listen on them later.
//
// Two runs could find the same port free before either listens on it. So a TCP port is
// reserved by holding a UDP port, which every system gives to one socket only, and frees with its
// process. Reservations bind only those who use this package.
//
// Dial remembers from which ports this process has connected to those programs.
package ports

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"strconv"
	"syscall"
)

// Above is how many ports above its own are open to a node, also where a sandbox limits them.
// Nodes commonly add a constant for a second server.
const Above = 1000

// tries bounds the search for a free port.
const tries = 1000

// inUseOnWindows is WSAEADDRINUSE, which package syscall does not know as EADDRINUSE.
const inUseOnWindows = syscall.Errno(10048)

// Port is a reserved port.
type Port struct {
	number      int
	reservation net.PacketConn // nil if it is forbidden
}

// Address returns the port with its host.
func (p *Port) Address() string { return net.JoinHostPort("127.0.0.1", strconv.Itoa(p.number)) }

// Free reports whether a program could listen on the port now.
func (p *Port) Free() bool {
	l, err := net.Listen("tcp", p.Address())
	return err == nil && l.Close() == nil
}

// Release ends the reservation.
func (p *Port) Release() {
	if p.reservation != nil {
		p.reservation.Close()
	}
}

// reserve reports false if the port is reserved already.
func reserve(number int) (*Port, bool) {
	// The UDP port is far from the TCP port, since a node may use both with one number.
	const otherHalf = 1 << 15
	// A sandbox may forbid the socket. The port can be used all the same.
	reservation, err := net.ListenPacket("udp4", "127.0.0.1:"+strconv.Itoa(number^otherHalf))
	held := errors.Is(err, syscall.EADDRINUSE) || errors.Is(err, inUseOnWindows)
	return &Port{number, reservation}, !held
}

// Range is the ports First, First+Step, … up to Last.
type Range struct{ First, Last, Step int }

func (r Range) random() int { return r.First + r.Step*rand.IntN((r.Last-r.First)/r.Step+1) }

// Reserve reserves a free port.
func (r Range) Reserve() (*Port, error) {
	for range tries {
		p, ok := reserve(r.random())
		if ok && p.Free() {
			return p, nil
		}
		p.Release()
	}
	return nil, r.noneFree()
}

// Listen listens on a port that is not reserved.
func (r Range) Listen() (net.Listener, error) {
	for range tries {
		p := Port{number: r.random()}
		if l, err := ListenAt(p.Address()); err == nil {
			return l, nil
		}
	}
	return nil, r.noneFree()
}

// ListenAt listens on host:port, unless the port is reserved.
func ListenAt(address string) (net.Listener, error) {
	number, ok := Of(address)
	if !ok {
		return nil, fmt.Errorf("%s is not host:port", address)
	}
	p, ok := reserve(number)
	if !ok {
		return nil, fmt.Errorf("port %d is reserved for another node", number)
	}
	defer p.Release() // listening keeps others away, too
	return net.Listen("tcp", address)
}

// Of returns the port of host:port.
func Of(address string) (int, bool) {
	_, text, err := net.SplitHostPort(address)
	port, wrong := strconv.Atoi(text)
	return port, err == nil && wrong == nil
}

// Add returns an address with its port increased. An address without a port stays as it is.
func Add(address string, offset int) string {
	port, ok := Of(address)
	if !ok {
		return address
	}
	host, _, _ := net.SplitHostPort(address) // Of has checked it
	return net.JoinHostPort(host, strconv.Itoa(port+offset))
}

func (r Range) noneFree() error {
	return fmt.Errorf("no free port from %d to %d found on 127.0.0.1 after %d tries", r.First, r.Last, tries)
}
