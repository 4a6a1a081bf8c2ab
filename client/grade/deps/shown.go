package deps

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

// Without namespaces, a program runs as a user of its own and reaches files by their real paths. The store may lie in
// a private folder, or on a mount that ignores modes and refuses Landlock. Programs then get copies in Scratch.

// shownStore returns the directory in which programs work, and find the files of the store.
func (s *Supplier) shownStore() string {
	if s.Policy.Alone() {
		return s.Scratch
	}
	return s.Store
}

// show returns the path at which programs find a file or directory of the store.
func (s *Supplier) show(name ...string) (string, error) {
	stored, shown := filepath.Join(s.Store, filepath.Join(name...)), filepath.Join(s.shownStore(), filepath.Join(name...))
	if exists(shown) {
		return shown, nil
	}
	return shown, copyWhole(stored, shown)
}

// copyWhole copies a file or directory, so that no half of it is ever seen. All users can reach and read the copy.
func copyWhole(from, to string) error {
	err := makeReachable(filepath.Dir(to))
	aside, asideErr := os.MkdirTemp(filepath.Dir(to), ".copying-")
	if err := errors.Join(err, asideErr); err != nil {
		return err
	}
	defer os.RemoveAll(aside)
	copied := filepath.Join(aside, "copy")
	if out, err := exec.Command("cp", "-R", from, copied).CombinedOutput(); err != nil {
		return fmt.Errorf("copying %s: %w: %s", from, err, out)
	}
	_ = seal(copied) // a mount may refuse that, and no program reads there
	return os.Rename(copied, to)
}

// makeReachable is os.MkdirAll without the umask.
func makeReachable(dir string) error {
	if exists(dir) {
		return nil
	}
	err := errors.Join(makeReachable(filepath.Dir(dir)), os.MkdirAll(dir, 0o775))
	_ = os.Chmod(dir, 0o775) // as in copyWhole
	return err
}
