// Package userfile writes the files that a person may have made or edited. Replace is the one way to write over such
// a file: it keeps a copy of whatever paxbank has not written itself.
package userfile

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"paxbank/client/support/textfmt"
	"paxbank/internal/atomicfile"
)

// File is a file that paxbank is about to write.
type File struct {
	Path string
	// Mode is that of a new file, before the umask. An existing file keeps its own.
	Mode fs.FileMode
	// Expendable reports whether an old content needs no copy, as when paxbank has written it. nil keeps every one.
	Expendable func(old []byte) bool
	// CopyName returns the nth path to try for a copy, from 1 on. nil is NAME.N.EXTENSION beside the file.
	CopyName func(n int) string
}

// Replace gives the file a new content, and returns the path of the copy of the old one, or "". After an error or a
// kill, the file has its old bytes or all the new ones. Its mode, its group and a symbolic link to it stay.
func (f File) Replace(content []byte) (kept string, err error) {
	old, err := os.Stat(f.Path)
	exists := err == nil
	if exists && !old.Mode().IsRegular() { // such as /dev/stdout
		return "", os.WriteFile(f.Path, content, f.Mode)
	}

	if kept, err = f.keep(func(old []byte) bool { return bytes.Equal(old, content) }); err != nil {
		return "", err
	}
	if !exists {
		return "", atomicfile.WriteBytes(f.Path, f.Mode, content)
	}
	return kept, writeLike(target(f.Path), old, old.Mode(), content)
}

// Keep is the first half of Replace, for a file that is about to be removed or to be written many times.
func (f File) Keep() (kept string, err error) {
	return f.keep(func([]byte) bool { return false })
}

// Create writes a new file. If the path is taken, the error is fs.ErrExist.
func Create(path string, mode fs.FileMode, content []byte) error {
	if _, err := os.Lstat(path); err == nil {
		return &fs.PathError{Op: "create", Path: path, Err: fs.ErrExist}
	}
	return atomicfile.WriteBytes(path, mode, content)
}

// Note tells the user of a copy.
func Note(path, kept string) string {
	return fmt.Sprintf("the earlier %s is kept as %s", filepath.Base(path), kept)
}

// keep copies the file to the first name that is free or has the same content.
func (f File) keep(stays func(old []byte) bool) (string, error) {
	info, err := os.Stat(f.Path)
	if errors.Is(err, fs.ErrNotExist) || err == nil && !info.Mode().IsRegular() {
		return "", nil
	}
	old, err := os.ReadFile(f.Path)
	if err != nil {
		return "", err
	}
	if len(old) == 0 || stays(old) || f.Expendable != nil && f.Expendable(old) {
		return "", nil
	}

	for n := 1; ; n++ {
		name := f.copyName(n)
		other, err := os.ReadFile(name)
		if errors.Is(err, fs.ErrNotExist) {
			err = cmp.Or(os.MkdirAll(filepath.Dir(name), 0o777), f.writeCopy(name, info, old))
			other = old
		}
		if err != nil {
			return "", &CopyError{filepath.Dir(name), err}
		}
		if bytes.Equal(other, old) {
			return name, nil
		}
	}
}

// writeCopy makes a copy that is no more open than the file, even in another directory.
func (f File) writeCopy(path string, original fs.FileInfo, content []byte) error {
	mode := original.Mode()
	if dir := filepath.Dir(path); dir != filepath.Dir(f.Path) {
		mode &= Audience(dir, f.Path)
	}
	return writeLike(path, original, mode, content)
}

// CopyError says that a file was left alone, because it could not be kept.
type CopyError struct {
	Dir string
	Err error
}

func (e *CopyError) Error() string {
	return fmt.Sprintf("%s cannot take a copy of the old file: %v", e.Dir, textfmt.Reason(e.Err))
}

func (f File) copyName(n int) string {
	if f.CopyName != nil {
		return f.CopyName(n)
	}
	extension := filepath.Ext(f.Path)
	return fmt.Sprintf("%s.%d%s", strings.TrimSuffix(f.Path, extension), n, extension)
}

// target returns the file to which a symbolic link leads, or else the path.
func target(path string) string {
	real, _ := filepath.EvalSymlinks(path) // the file need not exist
	return cmp.Or(real, path)
}

// writeLike replaces a file in one step. It gets the group of another, and the mode without regard to the umask.
func writeLike(path string, like fs.FileInfo, mode fs.FileMode, content []byte) error {
	return atomicfile.Fill(path, 0o600, func(file *os.File) error {
		if err := adoptOwner(file, like); err != nil {
			return fmt.Errorf("its group cannot be kept: %v", textfmt.Reason(err))
		}
		_ = file.Chmod(mode.Perm()) // some file systems have no modes
		_, err := file.Write(content)
		return err
	})
}
