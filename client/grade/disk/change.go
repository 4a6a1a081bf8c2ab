package disk

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"paxbank/internal/atomicfile"
)

// The modes of results, before the umask. They are for staff, who may share a group.
const (
	Private    = 0o660
	privateDir = 0o770
)

// Interceptor stands between a change and the disk. It calls apply, or leaves the change out.
type Interceptor func(path string, apply func() error) error

// Interceptors has an Interceptor by the directory that it is for, which ends with a separator. Only tests add any.
var Interceptors sync.Map

// Change makes one change to the directory of a class. All that the grader writes or removes there goes through it.
// Only builds and workers write by themselves, each into a directory that no finished result names.
func Change(path string, apply func() error) error {
	for prefix, f := range Interceptors.Range {
		if strings.HasPrefix(path, prefix.(string)) {
			return f.(Interceptor)(path, apply)
		}
	}
	return apply()
}

// Replace writes a file atomically, and names it in an error.
func Replace(path string, mode fs.FileMode, write func(io.Writer) error) error {
	if err := Change(path, func() error { return atomicfile.Write(path, mode, write) }); err != nil {
		return fmt.Errorf("cannot write %s: %w", path, Reason(err))
	}
	return nil
}

// MakeDir creates a directory with those above it, unless it exists.
func MakeDir(dir string) error { return makeDir(dir, 0o777) }

// MakePrivateDir is MakeDir for runs, which have copies of test sets.
func MakePrivateDir(dir string) error { return makeDir(dir, privateDir) }

// CloseToOthers takes all rights to a directory from the users outside its group, and so to everything below it.
func CloseToOthers(dir string) error {
	const ofOthers = 0o007
	info, err := os.Stat(dir)
	if err != nil || info.Mode()&ofOthers == 0 {
		return err
	}
	return os.Chmod(dir, info.Mode()&^ofOthers)
}

// ShareDirs gives the directories below one its mode, so that all who may remove it can.
func ShareDirs(dir string) {
	top, err := os.Stat(dir)
	_ = filepath.WalkDir(dir, func(path string, d fs.DirEntry, unread error) error {
		if err == nil && unread == nil && d.IsDir() {
			_ = os.Chmod(path, top.Mode()) // some file systems have no modes
		}
		return nil
	})
}

func makeDir(dir string, mode fs.FileMode) error {
	if info, err := os.Stat(dir); err == nil && info.IsDir() {
		return nil
	}
	return Change(dir, func() error { return os.MkdirAll(dir, mode) })
}

// Rename is os.Rename as a Change.
func Rename(from, to string) error {
	return Change(to, func() error { return os.Rename(from, to) })
}

// RemoveAll removes a file or a directory, even if its subdirectories are read-only.
func RemoveAll(dir string) error {
	if _, err := os.Lstat(dir); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return Change(dir, func() error {
		if os.RemoveAll(dir) == nil {
			return nil
		}
		_ = filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
			if err == nil && d.IsDir() {
				_ = os.Chmod(path, 0o755) // RemoveAll reports what stays
			}
			return nil
		})
		return os.RemoveAll(dir)
	})
}

// Duplicate puts a file or directory of results in a second place, and removes what was there. It makes hard links
// where it can, since finished results are only ever replaced. If from does not exist, to does not either.
func Duplicate(from, to string) error {
	if err := RemoveAll(to); err != nil {
		return err
	}
	if _, err := os.Lstat(from); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err := MakeDir(filepath.Dir(to)); err != nil {
		return err
	}
	return Change(to, func() error {
		return filepath.WalkDir(from, func(path string, d fs.DirEntry, err error) error {
			if err != nil {
				return err
			}
			return duplicateEntry(path, to+strings.TrimPrefix(path, from), d)
		})
	})
}

func duplicateEntry(from, to string, d fs.DirEntry) error {
	info, err := d.Info()
	switch {
	case err != nil:
		return err
	case d.IsDir():
		return os.Mkdir(to, privateDir)
	case d.Type() == fs.ModeSymlink:
		target, err := os.Readlink(from)
		if err != nil {
			return err
		}
		return os.Symlink(target, to)
	case !d.Type().IsRegular() || os.Link(from, to) == nil:
		return nil
	}
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close()
	return atomicfile.Write(to, info.Mode().Perm(), func(w io.Writer) error {
		_, err := io.Copy(w, in)
		return err
	})
}
