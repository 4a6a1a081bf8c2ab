package disk

import (
	"errors"
	"os"
	"os/exec"
	"slices"
	"syscall"

	"paxbank/client/support/sandbox"
)

// IsMachineError reports whether an error is not the fault of a submission: its sandbox could
// not be set up, or this machine has run out of something.
func IsMachineError(err error) bool {
	var setup *sandbox.Error
	return errors.As(err, &setup) && !notExecutable(err) || slices.ContainsFunc(exhausted, func(e error) bool { return errors.Is(err, e) })
}

// notExecutable reports whether a program cannot run here. Without a sandbox, its start fails; in
// one, it starts and prints that.
func notExecutable(err error) bool {
	start, ok := errors.AsType[*os.PathError](err)
	return errors.Is(err, exec.ErrNotFound) || ok && start.Op == "fork/exec" && (start.Err == syscall.EACCES || start.Err == syscall.ENOEXEC)
}

var exhausted = []error{syscall.ENOSPC, syscall.EDQUOT, syscall.EMFILE, syscall.ENFILE, syscall.ENOMEM, syscall.EIO, syscall.EROFS}
