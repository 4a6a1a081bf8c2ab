package userfile

import (
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
)

// What a process writes is no more open than what it has read. Any input can end up in any output, if only in an
// error message. So the inputs belong to the process: readers note them, and no writer lists its sources.
var process inputs

// inputs are the files that were read, and the directories that may get their content.
type inputs struct {
	mu       sync.Mutex
	files    map[string]bool
	dirs     []string
	forStaff bool
}

// NoteInput records that a file of the user's is being read. From now on, what this package writes is closed to those
// who cannot read that file, and so are the directories of MakeDir.
func NoteInput(path string) { process.note(path) }

// WriteForStaff opens what this process writes to the user's group and to nobody else, whatever it reads. Colleagues
// share a class, although one of them may keep the roster in a private folder. RestrictTo closes the class as a whole.
func WriteForStaff() {
	process.mu.Lock()
	defer process.mu.Unlock()
	process.forStaff = true
}

// Audience returns the bits of a mode that something new in a directory may have.
func Audience(dir string) fs.FileMode { return process.audience(dir, groupOfNew(dir)) }

// MakeDir creates a directory for results. It is no more open than the inputs, including those that are read later.
func MakeDir(dir string) error { return process.makeDir(dir) }

// Restrict closes a directory that exists to those who cannot read the inputs.
func Restrict(dir string) error { return restrict(dir, process.audience) }

// RestrictTo is Restrict for a directory that is made from only some of the inputs.
func RestrictTo(dir string, sources ...string) error {
	return restrict(dir, func(dir string, group int) fs.FileMode { return audience(dir, group, sources...) })
}

// RestrictMade is Restrict for the directories of MakeDir. A sandbox without namespaces opens the way through them
// while its programs run.
func RestrictMade() { process.restrictMade() }

func (in *inputs) restrictMade() {
	in.mu.Lock()
	dirs := slices.Clone(in.dirs)
	in.mu.Unlock()
	for _, dir := range dirs {
		_ = restrict(dir, in.audience) // as in note
	}
}

func (in *inputs) note(path string) {
	in.mu.Lock()
	defer in.mu.Unlock()
	path = resolve(path)
	if in.forStaff || in.files[path] {
		return
	}
	if in.files == nil {
		in.files = map[string]bool{}
	}
	in.files[path] = true

	ofFile := func(dir string, group int) fs.FileMode { return audience(dir, group, path) }
	// This user has made them, so an error means that one is gone, or that its file system has no modes.
	in.dirs = slices.DeleteFunc(in.dirs, func(dir string) bool { return restrict(dir, ofFile) != nil })
}

// audience returns the bits of a mode that something of a group may have in a directory.
func (in *inputs) audience(dir string, group int) fs.FileMode {
	in.mu.Lock()
	defer in.mu.Unlock()
	if in.forStaff {
		return fs.ModePerm &^ ofOthers
	}
	return audience(dir, group, slices.Collect(maps.Keys(in.files))...)
}

func (in *inputs) makeDir(dir string) error {
	parent := filepath.Dir(dir)
	if err := os.Mkdir(dir, 0o755&in.audience(parent, groupOfNew(parent))); err != nil {
		return err
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	in.dirs = append(in.dirs, resolve(dir))
	return nil
}
