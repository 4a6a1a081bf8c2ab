package store

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"paxbank/client/grade/disk"
	"paxbank/client/support/userfile"
)

// BusyError reports that another process is grading the same class.
type BusyError struct{ dir string }

func (e *BusyError) Error() string {
	return fmt.Sprintf("the class in %s is being graded by another process; wait until it has finished, or choose another directory with --results", e.dir)
}

// Lock excludes other graders from the class until the file is closed or this process
// exits.
func Lock(dir string) (*os.File, error) {
	f, err := os.OpenFile(filepath.Join(dir, ".lock"), os.O_CREATE|os.O_RDWR, disk.Private)
	if err != nil {
		return nil, fmt.Errorf("the class directory %s cannot be used: %w", dir, disk.Reason(err))
	}
	switch taken, err := userfile.Lock(f); {
	case taken:
		f.Close()
		return nil, &BusyError{dir}
	case err != nil:
		f.Close()
		return nil, fmt.Errorf("locking %s: %w", dir, err)
	}
	return f, nil
}

// Unlock releases the class. Closing the file is not sufficient: a process that is being
// started at this moment has a copy of its descriptor, and with it the lock.
func Unlock(f *os.File) {
	userfile.Unlock(f)
	f.Close()
}

// NewScratch creates a directory outside of the results, for copies of submissions and
// the data and logs of their nodes. Its name is stored in the lock file: if this process
// is killed, the next grader removes the directory.
func NewScratch(lockFile *os.File) (string, error) {
	old, err := os.ReadFile(lockFile.Name())
	if err != nil {
		return "", err
	}
	if dir := string(old); strings.HasPrefix(filepath.Base(dir), disk.ScratchPrefix) && !ownedByOther(dir, lockFile) {
		if err := disk.RemoveAll(dir); err != nil && !errors.Is(err, fs.ErrPermission) { // it may be a colleague's
			return "", fmt.Errorf("removing the scratch directory of the last grading: %w", err)
		}
	}
	dir, err := os.MkdirTemp("", disk.ScratchPrefix)
	if err != nil {
		return "", err
	}
	_ = os.Symlink(disk.Abs(lockFile.Name()), filepath.Join(dir, ownerLink)) // not every system has links
	return dir, os.WriteFile(lockFile.Name(), []byte(dir), disk.Private)
}

// ownerLink leads from a scratch directory to the lock file of its class.
const ownerLink = ".owner"

// ownedByOther reports whether a scratch directory is that of another class, of which this one is a copy.
func ownedByOther(scratch string, lockFile *os.File) bool {
	owner, err := os.Stat(filepath.Join(scratch, ownerLink))
	own, _ := lockFile.Stat() // it is open
	return err == nil && !os.SameFile(owner, own)
}
