package build

import (
	"crypto/sha256"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"paxbank/client/grade/disk"
	"paxbank/client/grade/suite"
	"paxbank/client/support/sandbox"
)

func hashOf(values ...any) string {
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%#v", values)))
}

// packageLists change when a library of the system is installed.
var packageLists = []string{"/etc/ld.so.cache", "/var/lib/dpkg/status", "/var/lib/rpm/rpmdb.sqlite"}

// libraries are where tools keep theirs, seen from the directory of their programs.
var libraries = []string{"../lib*/*", "../lib*/*/*-packages"}

// Tools returns a hash that changes with the software that submissions can use, and with the versions that they expect.
func Tools(policy *sandbox.Policy, s *suite.Suite) string {
	return hashOf(installed(policy, s.Tools), s.Versions)
}

func installed(policy *sandbox.Policy, tools []string) []byte {
	sum, files := sha256.New(), slices.Clone(packageLists)
	for _, dir := range shownPath(policy) {
		for _, pattern := range append([]string{"*"}, libraries...) {
			found, _ := filepath.Glob(filepath.Join(disk.GlobEscape.Replace(dir), pattern)) // the pattern is valid
			files = append(files, found...)
		}
	}
	for _, file := range files {
		if !strings.HasPrefix(filepath.Base(file), "paxbank") { // an upgrade runs nothing again
			stamp(sum, file)
		}
	}

	stampTools(sum, tools)
	return sum.Sum(nil)
}

// shownPath returns the directories of PATH in which a sandbox finds programs of this machine.
func shownPath(policy *sandbox.Policy) (dirs []string) {
	shown := policy.Shown()
	for _, dir := range filepath.SplitList(policy.Path()) {
		real := resolved(dir)
		isShown := liesIn(shown, dir) || slices.ContainsFunc(shown, func(file string) bool { return filepath.Dir(file) == real })
		if filepath.IsAbs(dir) && (policy.Mode == sandbox.None || isShown) {
			dirs = append(dirs, dir)
		}
	}
	return dirs
}

func stampTools(sum io.Writer, tools []string) {
	for _, tool := range tools {
		_ = filepath.WalkDir(resolved(disk.Abs(tool)), func(file string, e fs.DirEntry, err error) error {
			if err == nil && !e.IsDir() {
				stamp(sum, file)
			}
			return nil
		})
	}
}

func isProgram(file string) bool {
	info, err := os.Stat(file)
	return err == nil && info.Mode().IsRegular()
}

func stamp(sum io.Writer, file string) {
	if info, err := os.Stat(file); err == nil {
		fmt.Fprintln(sum, file, info.Size(), info.ModTime().UnixNano())
	}
}

// liesIn reports whether an absolute path is one of some directories, or below one.
func liesIn(dirs []string, path string) bool {
	path = resolved(path)
	return slices.ContainsFunc(dirs, func(dir string) bool {
		below, err := filepath.Rel(resolved(dir), path)
		return err == nil && filepath.IsLocal(below)
	})
}

// resolved returns a path without links, also if its end does not exist yet.
func resolved(path string) string {
	if target, err := filepath.EvalSymlinks(path); err == nil || path == filepath.Dir(path) {
		return target
	}
	return filepath.Join(resolved(filepath.Dir(path)), filepath.Base(path))
}
