package links

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"sync"
	"syscall"

	"paxbank/internal/ports"
)

// MirrorPorts makes further ports of the nodes reachable through the links. Nodes may listen
// on their own port plus a constant, and find those of their peers in the same way. It is to
// be called when the nodes know their addresses and before they need each other. moved: links
// have other addresses now, since the ports above them were taken, so the nodes have to be told again.
func (l *Links) MirrorPorts() (moved bool, err error) { return l.mirrorPorts(listening()) }

// mirrorPorts is MirrorPorts with a way to tell whether something listens on a port.
func (l *Links) mirrorPorts(open func(port int) bool) (moved bool, err error) {
	for _, offset := range l.missing(open) {
		now, err := l.mirror(offset)
		if err != nil {
			return moved, fmt.Errorf("their port + %d leads to the nodes too, and no link was found with such a port that is free: %w", offset, err)
		}
		moved = moved || now
	}
	return moved, nil
}

// MissesPorts reports whether the nodes have opened a further port that is not forwarded, so that calls to it
// may have been refused. The next MirrorPorts forwards it, even if it is closed by then.
//
// A failed node may not have opened its port. But at some distance above two or three live nodes, other programs often
// listen by chance. So such ports count only if theirs, which may be slow, returns them as ports of the nodes' processes.
func (l *Links) MissesPorts(theirs func() []int) bool { return l.missesPorts(listening(), theirs) }

func (l *Links) missesPorts(open func(port int) bool, theirs func() []int) bool {
	_, live := l.nodePorts()
	theirs = sync.OnceValue(theirs)
	byChance := func(offset int) bool {
		return slices.ContainsFunc(live, func(port int) bool { return !slices.Contains(theirs(), port+offset) })
	}
	suspects := commonOffsets(open, live)
	l.mu.Lock()
	suspects = l.unforwarded(suspects)
	l.mu.Unlock()
	return len(l.missing(open, slices.DeleteFunc(suspects, byChance)...)) > 0
}

// unforwarded removes the offsets that the links forward. The caller holds the lock.
func (l *Links) unforwarded(offsets []int) []int {
	return slices.DeleteFunc(offsets, func(offset int) bool { return slices.Contains(l.offsets, offset) })
}

// missing returns the offsets that are not forwarded, of those at which all nodes listen, the proven ones, and those
// of earlier calls.
func (l *Links) missing(open func(port int) bool, proven ...int) []int {
	own := l.ownPorts()
	all, _ := l.nodePorts()
	seen := commonOffsets(func(port int) bool { return !own[port] && open(port) }, all)
	l.mu.Lock()
	defer l.mu.Unlock()
	seen = slices.Concat(seen, proven, l.missed)
	slices.Sort(seen)
	l.missed = l.unforwarded(slices.Compact(seen))
	return slices.Clone(l.missed)
}

// ownPorts returns the ports of the links. In a sandbox they lie among those of the nodes.
func (l *Links) ownPorts() map[int]bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	own := map[int]bool{}
	for _, k := range l.links {
		for _, listener := range k.listeners {
			port, _ := ports.Of(listener.Addr().String()) // a Unix socket has none
			own[port] = true
		}
	}
	return own
}

// nodePorts returns the ports of all nodes, and of those that have not failed. Nodes on Unix sockets have none.
func (l *Links) nodePorts() (all, live []int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for id, address := range l.nodes {
		port, ok := ports.Of(address)
		if !ok {
			return nil, nil
		}
		all = append(all, port)
		if !l.failed[id] {
			live = append(live, port)
		}
	}
	return all, live
}

// mirror adds to each link a listener on its port plus an offset. If that port is taken, the link moves.
func (l *Links) mirror(offset int) (moved bool, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.done.Err() != nil || slices.Contains(l.offsets, offset) {
		return false, nil
	}
	l.offsets = append(l.offsets, offset)
	for _, k := range l.links {
		listener, err := ports.ListenAt(ports.Add(k.listeners[0].Addr().String(), offset))
		if err != nil {
			if err := l.move(k); err != nil {
				return moved, err
			}
			moved = true
			continue
		}
		k.listeners = append(k.listeners, listener)
		l.wg.Go(func() { l.accept(k, listener, offset) })
	}
	return moved, nil
}

// maxMoves bounds the search for a free port with free ports above it.
const maxMoves = 50

// move gives a link another port, with all offsets. Its old ones go on working.
func (l *Links) move(k *link) (err error) {
	offsets := append([]int{0}, l.offsets...)
	for range maxMoves {
		var found []net.Listener
		for _, offset := range offsets {
			var listener net.Listener
			if offset == 0 {
				listener, err = l.options.Listen(k.from, k.to)
			} else {
				listener, err = ports.ListenAt(ports.Add(found[0].Addr().String(), offset))
			}
			if err != nil {
				break
			}
			found = append(found, listener)
		}
		if err != nil {
			for _, listener := range found {
				err = errors.Join(err, listener.Close())
			}
			continue
		}
		k.listeners = append(found, k.listeners...)
		for i, listener := range found {
			l.wg.Go(func() { l.accept(k, listener, offsets[i]) })
		}
		return nil
	}
	return err
}

// commonOffsets returns the distances at which something listens above each of the ports.
func commonOffsets(open func(port int) bool, own []int) (offsets []int) {
	if len(own) < 2 {
		return nil
	}
	for offset := 1; offset <= ports.Above; offset++ {
		if !slices.ContainsFunc(own, func(p int) bool { return !open(p + offset) }) {
			offsets = append(offsets, offset)
		}
	}
	return offsets
}

// listening returns a function that reports whether a program of this machine listens on a TCP port.
func listening() func(port int) bool {
	open := ports.ThisNetwork.Listening()
	if len(open) == 0 {
		return func(port int) bool { return taken(port, inUse) }
	}
	return func(port int) bool { return open[port] }
}

// taken probes a port, for systems that do not list them. On macOS and Windows only a listener on
// the very same address conflicts, so each address is tried.
//
// The local port of an outgoing connection can look taken too. Only connecting would tell them
// apart, and a node may not survive a peer that says nothing. Nodes that the client starts lie
// more than ports.Above below such ports; for others the cost is a mirror that nobody uses.
func taken(port int, inUse func(network string, address netip.AddrPort) bool) bool {
	at := func(host string) netip.AddrPort { return netip.AddrPortFrom(netip.MustParseAddr(host), uint16(port)) }
	return inUse("tcp4", at("127.0.0.1")) || inUse("tcp4", at("0.0.0.0")) || inUse("tcp6", at("::"))
}

// inUse binds an address without listening on it, which would make a firewall ask the user.
func inUse(network string, address netip.AddrPort) (used bool) {
	var name syscall.Sockaddr = &syscall.SockaddrInet6{Port: int(address.Port()), Addr: address.Addr().As16()}
	if address.Addr().Is4() {
		name = &syscall.SockaddrInet4{Port: int(address.Port()), Addr: address.Addr().As4()}
	}
	config := net.ListenConfig{Control: func(_, _ string, socket syscall.RawConn) error {
		return errors.Join(errors.ErrUnsupported, socket.Control(func(fd uintptr) { used = bind(syscall.Bind, fd, name) != nil }))
	}}
	_, _ = config.Listen(context.Background(), network, address.String()) // Control always ends it
	return used
}

// bind hides that the type of a socket differs on Windows.
func bind[Socket ~int | ~uintptr](call func(Socket, syscall.Sockaddr) error, fd uintptr, name syscall.Sockaddr) error {
	return call(Socket(fd), name)
}
