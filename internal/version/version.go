// Package version says which version of paxbank this is.
package version

import (
	"cmp"
	"fmt"
	"runtime"
	"runtime/debug"
)

// Number is the version of both programs. It is raised right after a release, so a commit between two releases has
// the number of the later one.
const Number = "0.16.0"

// Line returns what --version prints for the "client" or the "server".
func Line(program string) string {
	commit := cmp.Or(Commit(), "unknown")
	return fmt.Sprintf("paxbank %s %s, commit %s, %s, %s/%s", program, Number, commit, runtime.Version(), runtime.GOOS, runtime.GOARCH)
}

// Commit returns the commit that this program was built from, with a + if files were
// modified, or "" if it is unknown.
func Commit() string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return ""
	}
	settings := map[string]string{}
	for _, s := range info.Settings {
		settings[s.Key] = s.Value
	}
	revision := settings["vcs.revision"]
	if revision != "" && settings["vcs.modified"] == "true" {
		return revision + "+"
	}
	return revision
}
