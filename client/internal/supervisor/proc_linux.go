package supervisor

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"

	"paxbank/client/procgroup"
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
		threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/stat", pid))
		for _, path := range threads {
			stat, _ := os.ReadFile(path) // it may have ended
			state := stat[bytes.LastIndexByte(stat, ')')+1:]
			if bytes.HasPrefix(state, []byte(" R")) || bytes.HasPrefix(state, []byte(" D")) {
				return true
			}
		}
	}
	return false
}

// portState asks the kernel. A trial connection would confuse servers that take each one for a peer.
func portState(port int) (bound, lingers bool) {
	const local, inode = 1, 9 // columns; a connection that only lingers has no inode
	suffix := fmt.Sprintf(":%04X", port)
	for _, table := range []string{"tcp", "tcp6", "udp", "udp6"} {
		text, err := os.ReadFile("/proc/net/" + table)
		if err != nil && table == "tcp" {
			return accepts(port), false
		}
		for line := range strings.Lines(string(text)) {
			if f := strings.Fields(line); len(f) > inode && strings.HasSuffix(f[local], suffix) {
				bound, lingers = bound || f[inode] != "0", lingers || f[inode] == "0"
			}
		}
	}
	return bound, lingers
}
