package child

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
)

// FindProgram is exec.LookPath for a command that starts in dir; "" is the working directory.
func FindProgram(dir, name string) (string, error) {
	if dir != "" && !isBare(name) && !isRooted(name) {
		name = dir + string(filepath.Separator) + name // Join would make a bare name of ./node
	}
	if runtime.GOOS == "windows" {
		return findOnWindows(name, filepath.SplitList(os.Getenv("PATH")))
	}
	return exec.LookPath(name)
}

func isBare(name string) bool { return filepath.Base(name) == name }

// isRooted is filepath.IsAbs, but also true of \bank\node on Windows.
func isRooted(name string) bool {
	return filepath.IsAbs(name) || name != "" && os.IsPathSeparator(name[0])
}

// findOnWindows returns an absolute path. exec.LookPath would take a project's node.js for the program node, since
// .JS is in PATHEXT, and would miss what `go build -o node` has written.
func findOnWindows(name string, path []string) (string, error) {
	if !isBare(name) {
		return findFile(name)
	}
	for _, dir := range path {
		if file := withExtension(filepath.Join(dir, name)); filepath.IsAbs(file) {
			return file, nil
		}
	}
	if withExtension(name) != "" {
		return "", &exec.Error{Name: name, Err: exec.ErrDot}
	}
	return "", &exec.Error{Name: name, Err: exec.ErrNotFound}
}

// findFile is findOnWindows for a name with a directory.
func findFile(name string) (string, error) {
	full, err := filepath.Abs(name)
	if err != nil {
		return "", err
	}
	if file := withExtension(full); file != "" {
		return file, nil
	}
	if isFile(full) {
		return full + ".", nil // which tells Windows and Go to add no extension
	}
	return "", &exec.Error{Name: name, Err: fs.ErrNotExist}
}

// withExtension returns the program that a name stands for, or "". A file without an extension does not count: beside
// npm.cmd and mvn.cmd lie such scripts for Unix.
func withExtension(name string) string {
	for _, extension := range []string{".com", ".exe", ".bat", ".cmd", ""} {
		if file := name + extension; filepath.Ext(file) != "" && isFile(file) {
			return file
		}
	}
	return ""
}

func isFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && !info.IsDir()
}
