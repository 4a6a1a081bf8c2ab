package launch

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strconv"

	"paxbank/client/support/sandbox"
	"paxbank/internal/ports"
)

// Listen returns a listener of this program that the nodes can connect to, also from their
// sandboxes.
func (f *Processes) Listen() (net.Listener, error) {
	switch {
	case f.cfg.Listen == ListenUnix:
		path := filepath.Join(f.sockets, strconv.FormatInt(f.listeners.Add(1), 10))
		l, err := net.Listen("unix", path)
		if err != nil {
			return nil, err
		}
		// Nodes can be other users. The directory keeps everybody else out.
		if err := os.Chmod(path, 0o666); err != nil {
			l.Close()
			return nil, err
		}
		return l, nil
	case f.cfg.Sandbox != nil && f.cfg.Sandbox.Alone():
		return ports.Range{First: sandbox.FirstPort, Last: sandbox.LastPort, Step: 1}.Listen()
	}
	return net.Listen("tcp", "127.0.0.1:0")
}

// endpoint is an address that a node can listen on.
type endpoint interface {
	address() string
	// clear removes the socket file of a killed node.
	clear()
	// free reports whether a node could listen on the address now.
	free() bool
	release()
}

// newEndpoint returns a free endpoint for a node.
func (f *Processes) newEndpoint(id string) (endpoint, error) {
	if f.cfg.Listen == ListenUnix {
		return socket(filepath.Join(f.sockets, id+".sock")), nil
	}
	if f.cfg.Sandbox != nil && f.cfg.Sandbox.Alone() {
		return freePort(sandbox.FirstPort, sandbox.LastPort-ports.Above)
	}
	return freePort(portFirst, portLast()-ports.Above-1)
}

// socket is the path of a Unix socket. It is always free: its directory is private.
type socket string

func (s socket) address() string { return "unix://" + string(s) }

// clear removes the socket file, because listening fails while it exists and not every
// program removes it.
func (s socket) clear() { _ = os.Remove(string(s)) } // usually there is none

func (s socket) free() bool { return true }

func (s socket) release() {}

// maxSocketPath is the length of a socket path that all systems support, in bytes.
const maxSocketPath = 100

// socketDirectory creates a private directory in which the socket path of the longest
// node id is short enough.
func socketDirectory(longest string) (string, error) {
	for _, parent := range []string{os.TempDir(), "/tmp"} {
		dir, err := os.MkdirTemp(parent, "bank")
		if err != nil {
			return "", err
		}
		if len(filepath.Join(dir, longest+".sock")) < maxSocketPath {
			return dir, nil
		}
		if err := os.Remove(dir); err != nil {
			return "", err
		}
	}
	return "", fmt.Errorf("the node id %s is too long for the name of a socket", longest)
}

// Ports are chosen from portFirst up to the ephemeral ports, which the system assigns to
// outgoing connections. An ephemeral port could be taken by any connection while its node
// is down.
const (
	portFirst       = 10_000
	portLastDefault = 32_000
)

// port is a port that is reserved against other clients on this machine.
type port struct{ *ports.Port }

func (p port) address() string { return p.Address() }
func (p port) clear()          {}
func (p port) free() bool      { return p.Free() }
func (p port) release()        { p.Release() }

// portSpacing divides none of the constants that nodes usually add to their port for a second server, such as 100 or 1000.
// So that server does not meet the port of another node.
const portSpacing = 6

// freePort reserves an even port. Adapters use the odd ones.
func freePort(first, last int) (endpoint, error) {
	p, err := ports.Range{First: first, Last: last, Step: portSpacing}.Reserve()
	if err != nil { // a bank of hundreds of nodes needs them all
		p, err = ports.Range{First: first, Last: last, Step: 2}.Reserve()
	}
	if err != nil {
		return nil, err
	}
	return port{p}, nil
}

// portLast returns the first ephemeral port.
func portLast() int {
	data, _ := os.ReadFile("/proc/sys/net/ipv4/ip_local_port_range") // only Linux has it
	var first int
	if _, err := fmt.Sscan(string(data), &first); err != nil || first < portFirst+2*ports.Above {
		return portLastDefault
	}
	return min(first, 65_000)
}
