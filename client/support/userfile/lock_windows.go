package userfile

import (
	"errors"
	"math"
	"os"

	"golang.org/x/sys/windows"
)

// beyond is a byte behind the end of the file: Windows keeps others from reading what is
// locked.
func beyond() *windows.Overlapped { return &windows.Overlapped{OffsetHigh: math.MaxInt32} }

// Lock locks a file for as long as it is open. taken: another process has locked it.
func Lock(f *os.File) (taken bool, err error) {
	err = windows.LockFileEx(windows.Handle(f.Fd()), windows.LOCKFILE_EXCLUSIVE_LOCK|windows.LOCKFILE_FAIL_IMMEDIATELY, 0, 1, 0, beyond())
	return errors.Is(err, windows.ERROR_LOCK_VIOLATION), err
}

// Unlock gives up the lock of a file.
func Unlock(f *os.File) { _ = windows.UnlockFileEx(windows.Handle(f.Fd()), 0, 1, 0, beyond()) }

// Share waits until no other process has locked a file, and then keeps all from locking it.
func Share(f *os.File) error { return windows.LockFileEx(windows.Handle(f.Fd()), 0, 0, 1, 0, beyond()) }
