package harness

import (
	"fmt"
	"runtime"

	"paxbank/internal/version"
)

// Host describes the kind of machine: operating system, architecture, CPUs and Go
// version. It does not identify the machine.
func Host() string {
	return fmt.Sprintf("%s/%s, %d CPUs, %s", runtime.GOOS, runtime.GOARCH, runtime.NumCPU(), runtime.Version())
}

// Commit returns the commit that this program was built from, with a + if files were
// modified, or "" if it is unknown.
func Commit() string { return version.Commit() }
