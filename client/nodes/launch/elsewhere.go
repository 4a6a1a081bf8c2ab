package launch

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"

	"github.com/prometheus/procfs"

	"paxbank/internal/ports"
)

// unknownSockets is the result of Elsewhere where the system does not tell.
const unknownSockets = "this system does not tell to whom the nodes are connected"

// Elsewhere looks for connections of the nodes that do not end at this program, and for ports on
// which others than this program can reach them. It returns a reason to think that nodes can
// have talked to each other in such a way, or "". hasLooked is false if the system does not tell.
func (f *Processes) Elsewhere() (why string, hasLooked bool) {
	f.mu.Lock()
	pids, own := map[string]int{}, map[string]string{}
	for id, n := range f.nodes {
		if !hasEnded(n.process) {
			pids[id], own[id] = n.process.pid(), n.address
		}
	}
	f.mu.Unlock()
	tables := socketTables{}
	here, _, err := tables.of([]int{os.Getpid()})
	if err != nil {
		return unknownSockets, false
	}
	mine := map[int]bool{} // ports of this program
	for _, s := range here {
		mine[s.port] = mine[s.port] || s.protocol == "tcp"
	}
	children, err := childrenOf()
	if err != nil {
		return unknownSockets, false
	}
	for _, id := range slices.Sorted(maps.Keys(pids)) {
		sockets, all, err := tables.of(family(children, pids[id]))
		if err != nil {
			return unknownSockets, false
		}
		all = slices.DeleteFunc(all, func(s openSocket) bool { return f.earlier[s] })
		if what := stray(sockets, all, mine, own[id]); what != "" {
			return "node " + id + " " + what, true
		}
	}
	return "", true
}

// presentSockets returns the sockets of all programs in this network, or none where the system does not tell.
func presentSockets() map[openSocket]bool {
	_, all, _ := socketTables{}.of([]int{os.Getpid()}) // Elsewhere reports the error
	present := map[openSocket]bool{}
	for _, s := range all {
		present[s] = true
	}
	return present
}

// openSocket is an open TCP, UDP or named Unix socket. It has no inode, so it stays equal to itself when it is closed and lingers.
type openSocket struct {
	protocol   string
	port, peer int
	listens    bool
	path       string
}

// stray returns what a node does with others than mine, the ports of this program, or "". all are
// the sockets in its network, also of other programs, and those that were closed just now.
func stray(sockets, all []openSocket, mine map[int]bool, own string) string {
	internal := map[int]bool{} // between processes or threads of the node
	for _, s := range sockets {
		internal[s.port] = true
	}
	// After a fault the node's end of a connection outlasts that of this program, so mine lacks it.
	known := func(s openSocket) bool { return mine[s.peer] || internal[s.peer] || ports.Dialed(s.peer, s.port) }
	for _, s := range sockets {
		switch {
		case s.protocol == "unix":
			if s.listens && "unix://"+s.path != own {
				return "also listens on the socket " + filepath.Base(s.path)
			}
		case s.listens:
			for _, o := range all {
				if o.port == s.port && o.peer != 0 && !known(o) {
					return fmt.Sprintf("is reached by others on port %d", s.port)
				}
			}
		case known(s):
		case s.protocol == "udp":
			return fmt.Sprintf("uses UDP port %d", s.port)
		default:
			return fmt.Sprintf("has a connection of its own, to port %d", s.peer)
		}
	}
	return ""
}

// family returns a process with all that it started.
func family(children map[int][]int, pid int) []int {
	all := []int{pid}
	for i := 0; i < len(all); i++ {
		all = append(all, children[all[i]]...)
	}
	return all
}

// childrenOf returns the children of every process. One whose parent has ended counts for the leader of its session.
func childrenOf() (map[int][]int, error) {
	if runtime.GOOS != "linux" { // Wine shows the /proc of its host, where the IDs are those of other processes
		return nil, errors.ErrUnsupported
	}
	processes, err := procfs.AllProcs()
	stats := map[int]procfs.ProcStat{}
	for _, p := range processes {
		if stat, err := p.Stat(); err == nil { // else it has ended
			stats[p.PID] = stat
		}
	}

	children := map[int][]int{}
	for _, pid := range slices.Sorted(maps.Keys(stats)) {
		parent, session := stats[pid].PPID, stats[pid].Session
		if isOrphan := pid != session && stats[parent].Session != session; isOrphan {
			parent = session
		}
		children[parent] = append(children[parent], pid)
	}
	return children, err
}

// socketTables has the sockets of each network that was read. A table can take a tenth of a second, and most nodes
// share one.
type socketTables map[string][]ports.Socket

// read returns the sockets of a network, in which pid runs.
func (t socketTables) read(network string, pid int) ([]ports.Socket, error) {
	if table, known := t[network]; known {
		return table, nil
	}
	ip, ipErr := ports.NetworkOf(pid).IP()
	unix, unixErr := ports.NetworkOf(pid).Unix()
	if err := errors.Join(ipErr, unixErr); err != nil {
		return nil, err
	}
	t[network] = append(ip, unix...)
	return t[network], nil
}

// of returns the sockets that processes have open, and all that are in their networks.
func (t socketTables) of(pids []int) (own, all []openSocket, err error) {
	open := map[string]bool{}
	networks := map[string]int{} // a process of each; a sandbox can have its own
	for _, pid := range pids {
		dir := fmt.Sprintf("/proc/%d/fd", pid)
		files, err := os.ReadDir(dir)
		if os.IsNotExist(err) {
			continue // it has ended
		}
		if err != nil {
			return nil, nil, err
		}
		network, err := os.Readlink(fmt.Sprintf("/proc/%d/ns/net", pid))
		if err != nil {
			return nil, nil, err
		}
		networks[network] = pid
		for _, file := range files {
			if link, err := os.Readlink(filepath.Join(dir, file.Name())); err == nil {
				open[link] = true
			}
		}
	}
	if len(networks) == 0 {
		return nil, nil, os.ErrNotExist
	}
	for network, pid := range networks {
		table, err := t.read(network, pid)
		if err != nil {
			return nil, nil, err
		}
		for _, listed := range table {
			s := openSocket{protocol: listed.Protocol, port: listed.Port, peer: listed.Peer, listens: listed.Listens, path: listed.Path}
			all = append(all, s)
			if open[listed.Link()] {
				own = append(own, s)
			}
		}
	}
	return own, all, nil
}
