package supervisor

import (
	"os"
	"slices"

	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"

	"paxbank/client/support/procgroup"
	"paxbank/internal/ports"
)

// executable returns a path of this program that also exists in a sandbox.
func executable(string) string { return "/proc/self/exe" }

// adoptOrphans keeps daemons below this process, and lets it outlive its parent long enough to
// kill them. A sandbox ignores the latter and kills everything itself.
func adoptOrphans() {
	_ = unix.Prctl(unix.PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
	_ = unix.Prctl(unix.PR_SET_PDEATHSIG, 0, 0, 0, 0)
}

func descendants() []int { return procgroup.Descendants(os.Getpid()) }

func busy() bool {
	for _, pid := range descendants() {
		threads, _ := procfs.AllThreads(pid) // it may have ended
		for _, thread := range threads {
			if stat, _ := thread.Stat(); stat.State == "R" || stat.State == "D" {
				return true
			}
		}
	}
	return false
}

// listeners returns how many programs wait for connections or datagrams, and on which ports.
func listeners() (count int64, listening []int) {
	// A datagram socket that only sends has a port too, which the system chose from here on.
	const firstEphemeral = 32768
	ip, _ := ports.ThisNetwork.IP() // without the tables nobody is seen to wait
	waiting := byLink(slices.DeleteFunc(ip, func(s ports.Socket) bool { return !isPort(s) }))
	for _, pid := range descendants() {
		own := socketsOf(pid, waiting)
		count += int64(min(len(own), 1))
		for _, s := range own {
			if s.Listens || s.Port < firstEphemeral {
				listening = append(listening, s.Port)
			}
		}
	}
	slices.Sort(listening)
	return count, slices.Compact(listening)
}

// portState asks the kernel. A trial connection would confuse servers that take each one for a peer.
func portState(port int) (bound, lingers bool) {
	all, err := ports.ThisNetwork.IP()
	if err != nil && len(all) == 0 {
		return accepts(port), false
	}
	for _, s := range all {
		if s.Port == port {
			bound = bound || s.Inode != 0
			lingers = lingers || s.Inode == 0
		}
	}
	return bound, lingers
}
