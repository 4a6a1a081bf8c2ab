package store

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"paxbank/client/grade/disk"
)

// suiteFile is a file in the directory of a class with the path of its suite, relative to
// that directory.
const suiteFile = ".suite"

// ForeignError reports that the directory of a class belongs to another suite.
type ForeignError struct{ dir, suite string }

func (e *ForeignError) Error() string {
	return fmt.Sprintf("%s has the grades of another suite, %s: choose another directory with --results, or give one of the two files another name", e.dir, e.suite)
}

// Claim makes the directory that of the suite. Otherwise two assignments whose suites have
// the same file name would share a gradebook. A suite that was moved together with the
// directory, or away from its old place, is the same.
func Claim(dir, suite string) error {
	path := filepath.Join(dir, suiteFile)
	data, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("the class directory %s cannot be used: %w", dir, disk.Reason(err))
	}
	now, err := os.Stat(suite)
	if err != nil {
		return fmt.Errorf("suite %s: %w", suite, disk.Reason(err))
	}
	if len(data) > 0 {
		owner := filepath.Join(dir, string(data))
		if info, err := os.Stat(owner); err == nil && !os.SameFile(info, now) {
			return &ForeignError{dir, owner}
		}
	}
	relative, err := filepath.Rel(disk.Abs(dir), disk.Abs(suite))
	if err != nil || relative == string(data) {
		return err
	}
	return disk.Replace(path, disk.Private, disk.Writing([]byte(relative)))
}
