package load

import (
	"net"
	"os"
	"slices"
	"strings"

	"github.com/prometheus/procfs"

	"paxbank/client/support/lists"
	"paxbank/internal/ports"
)

// forwarders are programs that listen for another one, which may well be on this machine.
var forwarders = []string{"docker-proxy", "rootlesskit", "rootlessport", "slirp4netns", "pasta", "conmon", "kubectl", "ssh", "socat"}

// Listeners returns the other processes of this machine that serve some addresses, each of which is HOST:PORT or
// unix://PATH. isAll is false if an address is elsewhere, is forwarded, or belongs to a process that cannot be seen.
func Listeners(addresses []string) (pids []int, isAll bool) {
	proc, err := procfs.NewDefaultFS()
	if err != nil {
		return nil, false
	}
	owners := socketOwners(proc)

	isAll = true
	for _, address := range addresses {
		before := len(pids)
		for _, socket := range listeningAt(address) {
			pids = append(pids, owners[socket.Link()]...)
		}
		isAll = isAll && len(pids) > before
	}
	slices.Sort(pids)
	return slices.Compact(pids), isAll
}

// socketOwners returns the processes by what their descriptors lead to.
func socketOwners(proc procfs.FS) map[string][]int {
	owners := map[string][]int{}
	processes, _ := proc.AllProcs() // without them, no owner is known
	for _, process := range processes {
		name, _ := process.Comm() // it may have ended
		if process.PID == os.Getpid() || slices.Contains(forwarders, name) {
			continue
		}
		targets, _ := process.FileDescriptorTargets() // it may be another user's
		for _, target := range targets {
			owners[target] = append(owners[target], process.PID)
		}
	}
	return owners
}

// listeningAt returns the sockets that listen at an address. Where the system does not tell, there are none.
func listeningAt(address string) []ports.Socket {
	if path, isUnix := strings.CutPrefix(address, "unix://"); isUnix {
		sockets, _ := ports.ThisNetwork.Unix()
		return lists.Filtered(sockets, func(s ports.Socket) bool { return s.Path == path })
	}

	target, err := net.ResolveTCPAddr("tcp", address)
	if err != nil || !isOfThisMachine(target.IP) {
		return nil
	}
	sockets, _ := ports.ThisNetwork.TCP()
	return lists.Filtered(sockets, func(s ports.Socket) bool {
		isForTarget := s.IP.IsUnspecified() || s.IP.Equal(target.IP)
		return s.Listens && s.Port == target.Port && isForTarget
	})
}

func isOfThisMachine(ip net.IP) bool {
	own, _ := net.InterfaceAddrs() // without them, only the loopback is known
	return ip.IsLoopback() || slices.ContainsFunc(own, func(address net.Addr) bool {
		network, isIP := address.(*net.IPNet)
		return isIP && network.IP.Equal(ip)
	})
}
