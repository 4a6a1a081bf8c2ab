package load

import (
	"fmt"
	"net"
	"os"
	"slices"
	"strings"

	"github.com/prometheus/procfs"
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
		for _, inode := range listeningAt(proc, address) {
			pids = append(pids, owners[fmt.Sprintf("socket:[%d]", inode)]...)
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

// listeningAt returns the inodes of the sockets that listen at an address.
func listeningAt(proc procfs.FS, address string) (inodes []uint64) {
	if path, isUnix := strings.CutPrefix(address, "unix://"); isUnix {
		sockets, err := proc.NetUNIX()
		if err != nil {
			return nil
		}
		for _, socket := range sockets.Rows {
			if socket.Path == path {
				inodes = append(inodes, socket.Inode)
			}
		}
		return inodes
	}

	target, err := net.ResolveTCPAddr("tcp", address)
	if err != nil || !isOfThisMachine(target.IP) {
		return nil
	}
	const listening = 10 // TCP_LISTEN
	//lint:ignore SA1019 the successor is netlink, which sandboxes forbid
	read4, read6 := proc.NetTCP, proc.NetTCP6
	version4, _ := read4()
	version6, _ := read6() // a kernel may lack either
	for _, socket := range slices.Concat(version4, version6) {
		isForTarget := socket.LocalAddr.IsUnspecified() || socket.LocalAddr.Equal(target.IP)
		if socket.St == listening && socket.LocalPort == uint64(target.Port) && isForTarget {
			inodes = append(inodes, socket.Inode)
		}
	}
	return inodes
}

func isOfThisMachine(ip net.IP) bool {
	own, _ := net.InterfaceAddrs() // without them, only the loopback is known
	return ip.IsLoopback() || slices.ContainsFunc(own, func(address net.Addr) bool {
		network, isIP := address.(*net.IPNet)
		return isIP && network.IP.Equal(ip)
	})
}
