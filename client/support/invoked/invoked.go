// Package invoked knows the name under which the user started this program, so that messages and
// reports say paxbank or ./paxbank as the user does. The command line sets it once, before
// anything else runs. In other programs, and in tests, it is paxbank.
package invoked

import (
	"path/filepath"
	"strings"
)

var command = "paxbank"

// As sets what starts this program in the working directory.
func As(path string) { command = path }

// Command returns what starts this program in the working directory, such as bin/paxbank. It is
// for command lines that the user can paste.
func Command() string { return command }

// Name returns the name of this program without its directory. It is for sentences, and for
// command lines that are run somewhere else.
func Name() string { return strings.TrimSuffix(filepath.Base(command), ".exe") }
