package reference

import (
	"fmt"
	"os"
	"slices"

	"paxbank/client/procgroup"
)

// Running reports whether a process that this one has started is the reference server,
// whichever script stands in front of it.
func Running() bool {
	var tried []os.FileInfo
	for _, pid := range procgroup.Descendants(os.Getpid()) {
		program := fmt.Sprintf("/proc/%d/exe", pid)
		info, err := os.Stat(program)
		if err != nil || slices.ContainsFunc(tried, func(other os.FileInfo) bool { return os.SameFile(info, other) }) {
			continue
		}
		if tried = append(tried, info); isReference(program) {
			return true
		}
	}
	return false
}
