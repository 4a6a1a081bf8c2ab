//go:build unix

package cli

import (
	"errors"
	"os"
	"syscall"
)

func prepare(...*os.File) {}

func arguments(args []string) []string { return args }

// ownedByOther reports whether a file belongs neither to this user nor to root.
func ownedByOther(path string) bool {
	var file syscall.Stat_t
	return syscall.Stat(path, &file) == nil && file.Uid != 0 && int(file.Uid) != os.Geteuid()
}

// isClosedPipe reports whether the reader of a pipe has ended.
func isClosedPipe(err error) bool { return errors.Is(err, syscall.EPIPE) }
