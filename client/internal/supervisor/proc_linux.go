package supervisor

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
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

// Columns of the kernel's tables of sockets. A connection that only lingers has no inode.
const local, state, inode = 1, 3, 9

var socketTables = []string{"tcp", "tcp6", "udp", "udp6"}

func listeners() (count int64) {
	const listen, unconnected = "0A", "07"
	waiting := map[string]bool{}
	for _, table := range socketTables {
		text, _ := os.ReadFile("/proc/net/" + table) // there may be no IPv6
		for line := range strings.Lines(string(text)) {
			if f := strings.Fields(line); len(f) > inode && (f[state] == listen || f[state] == unconnected) {
				waiting["socket:["+f[inode]+"]"] = true
			}
		}
	}
	for _, pid := range descendants() {
		files, _ := filepath.Glob(fmt.Sprintf("/proc/%d/fd/*", pid))
		if slices.ContainsFunc(files, func(path string) bool {
			target, _ := os.Readlink(path) // it may have been closed
			return waiting[target]
		}) {
			count++
		}
	}
	return count
}

// portState asks the kernel. A trial connection would confuse servers that take each one for a peer.
func portState(port int) (bound, lingers bool) {
	suffix := fmt.Sprintf(":%04X", port)
	for _, table := range socketTables {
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
