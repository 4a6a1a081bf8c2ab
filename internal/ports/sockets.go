package ports

import (
	"bufio"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"strconv"

	"github.com/prometheus/procfs"
)

// This file reads the kernel's tables of sockets. Only Linux has them; elsewhere no socket is found.

// States of a TCP socket.
const stateTimeWait, stateListen = 0x06, 0x0a

// Socket is a TCP, UDP or named Unix socket.
type Socket struct {
	Protocol   string // "tcp", "udp" or "unix"
	IP         net.IP // its own address
	Port, Peer int    // Peer is the port of the other end, or 0
	Listens    bool   // for connections, so never with UDP
	Path       string // of a Unix socket
	Inode      uint64 // 0 for a closed connection that lingers
}

// Link returns the target of the socket's link in /proc/PID/fd.
func (s Socket) Link() string { return fmt.Sprintf("socket:[%d]", s.Inode) }

// Network is the network of a process, named by its directory in /proc. A sandbox can have its own.
type Network string

// ThisNetwork is the network of this process.
const ThisNetwork Network = "/proc"

// NetworkOf returns the network of a process.
func NetworkOf(pid int) Network { return Network("/proc/" + strconv.Itoa(pid)) }

// TCP returns the TCP sockets of all programs in the network.
func (n Network) TCP() ([]Socket, error) {
	//lint:ignore SA1019 the successor is netlink, which sandboxes forbid and which cannot look into another network
	return read(n, "tcp", procfs.FS.NetTCP, procfs.FS.NetTCP6)
}

// IP returns the TCP and UDP sockets.
func (n Network) IP() ([]Socket, error) {
	tcp, tcpErr := n.TCP()
	udp, udpErr := read(n, "udp", procfs.FS.NetUDP, procfs.FS.NetUDP6)
	return append(tcp, udp...), errors.Join(tcpErr, udpErr)
}

func read[Table procfs.NetTCP | procfs.NetUDP](n Network, protocol string, v4, v6 func(procfs.FS) (Table, error)) ([]Socket, error) {
	fs, err := procfs.NewFS(string(n))
	if err != nil {
		return nil, err
	}
	rows, err := v4(fs)
	rows6, _ := v6(fs) // there may be no IPv6
	var all []Socket
	for _, row := range slices.Concat(rows, rows6) {
		all = append(all, Socket{
			Protocol: protocol, IP: row.LocalAddr, Port: int(row.LocalPort), Peer: int(row.RemPort),
			Listens: row.St == stateListen, Inode: row.Inode,
		})
	}
	return all, err
}

// Unix returns the Unix sockets that have a name. Nobody else can connect to the others.
func (n Network) Unix() ([]Socket, error) {
	const flagListen = 1 << 16
	fs, err := procfs.NewFS(string(n))
	if err != nil {
		return nil, err
	}
	table, err := fs.NetUNIX()
	if err != nil {
		return nil, err
	}
	var all []Socket
	for _, row := range table.Rows {
		if row.Path != "" {
			all = append(all, Socket{Protocol: "unix", Path: row.Path, Listens: row.Flags == flagListen, Inode: row.Inode})
		}
	}
	return all, nil
}

// Listening returns the TCP ports on which a program listens, or none where the system does not tell.
//
// It is called several times in each set. After a few runs the tables have thousands of closed connections, for which
// procfs needs a tenth of a second. Linux lists the listeners first, so this stops at the first closed connection.
func (n Network) Listening() map[int]bool {
	ports := map[int]bool{}
	addListeners(ports, string(n)+"/net/tcp")
	addListeners(ports, string(n)+"/net/tcp6")
	return ports
}

func addListeners(ports map[int]bool, table string) {
	file, _ := os.Open(table) // a nil file has no lines
	defer file.Close()
	state := 0
	for lines := bufio.NewScanner(file); state != stateTimeWait && lines.Scan(); {
		var port int
		var row, peer string
		var host []byte
		_, _ = fmt.Sscanf(lines.Text(), "%s %x:%x %s %x", &row, &host, &port, &peer, &state) // the heading sets no state
		if state == stateListen {
			ports[port] = true
		}
	}
}
