//go:build unix

package userfile

import (
	"errors"
	"os"
	"syscall"
)

// Lock locks a file for as long as it is open. taken: another process has locked it.
func Lock(f *os.File) (taken bool, err error) {
	err = syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
	return errors.Is(err, syscall.EWOULDBLOCK), err
}

// Unlock gives up the lock of a file.
func Unlock(f *os.File) { _ = syscall.Flock(int(f.Fd()), syscall.LOCK_UN) }

// Share waits until no other process has locked a file, and then keeps all from locking it.
func Share(f *os.File) error { return syscall.Flock(int(f.Fd()), syscall.LOCK_SH) }
