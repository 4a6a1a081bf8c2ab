//go:build unix

package cli

import (
	"errors"
	"os"
	"syscall"
)

func prepare(...*os.File) {}

func arguments(args []string) []string { return args }

// isClosedPipe reports whether the reader of a pipe has ended.
func isClosedPipe(err error) bool { return errors.Is(err, syscall.EPIPE) }
