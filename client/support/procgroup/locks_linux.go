package procgroup

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"
)

// A process can lock every byte of a file on its own, and the kernel keeps a record of each
// lock. Nodes and compilers hold a few. /proc/locks has the latest first, so its beginning
// shows who makes many; all of it would take long to read.
const (
	maxLocks  = 10_000
	seenLocks = 2 * maxLocks
)

// overLocks returns the limit that the processes exceed by locks on parts of files, or "".
func overLocks(pids []int) string {
	f, err := os.Open("/proc/locks")
	if err != nil {
		return "could have locked files without limit: " + err.Error()
	}
	defer f.Close()
	if countLocks(f, pids) > maxLocks {
		return fmt.Sprintf("held more than %d locks on parts of files", maxLocks)
	}
	return ""
}

// countLocks counts the locks of processes in a list such as /proc/locks:
//
//	1: POSIX  ADVISORY  WRITE 4711 08:02:1234 0 9
//	1: -> POSIX  ADVISORY  WRITE 4712 08:02:1234 0 9
func countLocks(list io.Reader, pids []int) (n int) {
	lines := bufio.NewScanner(list)
	for seen := 0; seen < seenLocks && lines.Scan(); seen++ {
		f := strings.Fields(strings.Replace(lines.Text(), "-> ", "", 1))
		if len(f) < 5 {
			continue
		}
		if pid, err := strconv.Atoi(f[4]); err == nil && slices.Contains(pids, pid) {
			n++
		}
	}
	return n
}
