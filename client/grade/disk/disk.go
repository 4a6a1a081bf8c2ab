package disk

import (
	"errors"
	"fmt"
	"hash"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"paxbank/client/support/textfmt"
)

// CopyFile copies a file to a new one, without leaving either root.
func CopyFile(from *os.Root, path string, to *os.Root, name string, mode fs.FileMode) (err error) {
	in, err := from.Open(path)
	if err != nil {
		return err
	}
	defer in.Close()
	out, err := to.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, out.Close()) }()
	_, err = io.Copy(out, in)
	return err
}

// HashPath adds a file, or all files below a directory, to the hash.
func HashPath(sum hash.Hash, path string) error {
	return filepath.WalkDir(path, func(p string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		data, err := os.ReadFile(p)
		if err != nil {
			return err
		}
		rel, err := filepath.Rel(path, p)
		fmt.Fprintf(sum, "%q %d\n", rel, len(data))
		sum.Write(data)
		return err
	})
}

// ScratchPrefix begins the names of the temporary directories of gradings.
const ScratchPrefix = "paxbank-grade-"

// GlobEscape makes the characters of a path ordinary ones for filepath.Glob.
var GlobEscape = strings.NewReplacer(`\`, `\\`, `*`, `\*`, `?`, `\?`, `[`, `\[`)

// Shown returns a path relative to the working directory, if it lies below it.
func Shown(file string) string {
	if relative, err := filepath.Rel(Abs("."), file); err == nil && filepath.IsLocal(relative) {
		return relative
	}
	return file
}

// Writing returns the argument of Replace for a content that is known.
func Writing(data []byte) func(io.Writer) error {
	return func(w io.Writer) error {
		_, err := w.Write(data)
		return err
	}
}

// Abs returns an absolute path for a process with another working directory. If there is
// no working directory, later steps report the error.
func Abs(path string) string {
	if a, err := filepath.Abs(path); err == nil {
		return a
	}
	return path
}

// Reason returns the cause of a file error, without the path.
func Reason(err error) error { return textfmt.Reason(err) }
