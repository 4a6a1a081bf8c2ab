package reference

import (
	"bytes"
	"debug/buildinfo"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"

	"paxbank/client/grade/disk"
	"paxbank/client/grade/suite"
)

// Result is what a search among processes has come to.
type Result int

// The results.
const (
	Absent Result = iota
	Found
	NotSearched // some processes could not be inspected
)

// installedServer is the name that make install gives to the reference server.
const installedServer = "paxbank-server"

// minServer is far below the size of the reference server, in bytes. Smaller files are not opened.
const minServer = 4 << 20

// ServerPackages are parts of the paths of source files, which a Go program keeps even when it is
// stripped. The name of the module says nothing: students choose the same, and a copy can change it.
var ServerPackages = []string{"/server/internal/ringmap/", "/server/replica/", "/server/twopc/"}

// isReference reports whether a file is the reference server, of any version and by any name.
func isReference(file string) bool {
	if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() || info.Size() < minServer || info.Size() > suite.DefaultBytes {
		return false
	}
	built, err := buildinfo.ReadFile(file)
	if err != nil || !slices.ContainsFunc(built.Deps, func(m *debug.Module) bool { return strings.HasPrefix(m.Path, "github.com/cockroachdb/pebble") }) {
		return false
	}
	f, err := os.Open(file)
	if err != nil {
		return false
	}
	defer f.Close()
	// In pieces, because a worker has a limit of memory.
	const piece, overlap = 1 << 20, 64
	missing, buffer := slices.Clone(ServerPackages), make([]byte, piece+overlap)
	for at := int64(0); len(missing) > 0 && err == nil; at += piece {
		var n int
		n, err = f.ReadAt(buffer, at)
		missing = slices.DeleteFunc(missing, func(name string) bool { return bytes.Contains(buffer[:n], []byte(name)) })
	}
	return len(missing) == 0
}

// NamedBy reports whether a command starts the reference server directly.
func NamedBy(command []string) bool {
	if len(command) == 0 {
		return false
	}
	file, _ := exec.LookPath(command[0]) // "" if there is none
	return isReference(file)
}

// Servers returns the reference servers beside this program and in PATH.
func Servers() (files []string) {
	dirs := filepath.SplitList(os.Getenv("PATH"))
	if self, err := os.Executable(); err == nil {
		dirs = append(dirs, filepath.Dir(self))
	}
	read := map[string]bool{}
	for _, dir := range dirs {
		dir, err := filepath.EvalSymlinks(disk.Abs(dir))
		if err != nil || read[dir] {
			continue
		}
		read[dir] = true
		entries, _ := os.ReadDir(dir) // what the grader cannot list, submissions cannot either
		for _, e := range entries {
			if file := filepath.Join(dir, e.Name()); e.Name() == installedServer || isReference(file) {
				files = append(files, file)
			}
		}
	}
	return files
}

// checkoutDepth is how far below a directory that submissions see a checkout is looked for. It
// reaches /usr/local/src/COURSE/paxbank from /usr/local.
const checkoutDepth = 3

// Checkouts returns the copies of this project's source: the one in which this program was built,
// those around it and around the given files, and those near the top of the shown directories.
func Checkouts(around, shown []string) (dirs []string) {
	_, built, _, _ := runtime.Caller(0) // relative if the build has trimmed its paths
	self, _ := os.Executable()
	for _, file := range append([]string{built, self, disk.Abs("file")}, around...) {
		real, err := filepath.EvalSymlinks(disk.Abs(file))
		if err != nil {
			real = disk.Abs(file)
		}
		for dir := filepath.Dir(real); dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
			if isCheckout(dir) {
				dirs = append(dirs, dir)
			}
		}
	}
	for _, dir := range shown {
		if dir == "/usr" { // the rest of it belongs to the distribution
			dirs = slices.Concat(dirs, checkoutsBelow("/usr/local", checkoutDepth), checkoutsBelow("/usr/src", checkoutDepth), checkoutsBelow("/usr/share", 1))
		} else if !strings.HasPrefix(dir, "/sys/") && !strings.HasPrefix(dir, "/nix/") {
			dirs = append(dirs, checkoutsBelow(dir, checkoutDepth)...)
		}
	}
	return dirs
}

func checkoutsBelow(dir string, depth int) (dirs []string) {
	if isCheckout(dir) {
		return []string{dir}
	}
	if depth == 0 {
		return nil
	}
	entries, _ := os.ReadDir(dir) // a file has none
	for _, e := range entries {
		if e.IsDir() {
			dirs = append(dirs, checkoutsBelow(filepath.Join(dir, e.Name()), depth-1)...)
		}
	}
	return dirs
}

func isCheckout(dir string) bool {
	return !slices.ContainsFunc(ServerPackages, func(name string) bool {
		_, err := os.Stat(filepath.Join(dir, name))
		return err != nil
	})
}
