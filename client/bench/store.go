package bench

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"paxbank/internal/lazy/regexp"
)

// Baselines are the benchmarks that --save has kept, each in a directory with its name.
type Baselines struct{ Dir string }

var baselineName = regexp.MustCompile(`^[\pL\pN][\pL\pN._-]{0,99}$`)

// CheckName returns why nothing can be saved under a name. "" asks for no saving.
func (b Baselines) CheckName(name string) error {
	switch dir := filepath.Join(b.Dir, name); {
	case name == "":
	case !baselineName.MatchString(name) || name == "latest":
		return fmt.Errorf("--save %s: choose a name of letters, digits, dots and dashes, such as main, but not latest", name)
	case exists(dir) && !HasResult(dir):
		return fmt.Errorf("--save %s: %s is no benchmark, and is not replaced", name, dir)
	}
	return nil
}

// Save copies the directory of a benchmark to target. replaced is where an earlier one of the name has gone, or "".
func (b Baselines) Save(name, source string) (target, replaced string, err error) {
	target = filepath.Join(b.Dir, name)
	aside := unusedName(target)
	err = replaceWithCopy(target, source, aside)
	if exists(aside) {
		replaced = aside
	}
	return target, replaced, err
}

// Locate returns the directory that a value of --compare stands for. A saved name comes before a directory.
func (b Baselines) Locate(given string) (string, error) {
	isName := baselineName.MatchString(replacedSuffix.ReplaceAllString(given, ""))
	switch saved := filepath.Join(b.Dir, given); {
	case isName && exists(saved):
		return saved, nil
	case isResultFile(given):
		return filepath.Dir(given), nil
	case !isName || exists(given):
		return filepath.Clean(given), nil
	}

	names := b.names()
	if names == nil {
		return "", errors.New("there is no such baseline or directory; keep a baseline with --save NAME")
	}
	return "", fmt.Errorf("there is no such baseline or directory; the saved ones are %s", strings.Join(names, ", "))
}

func (b Baselines) names() (names []string) {
	entries, _ := os.ReadDir(b.Dir) // nothing may have been saved
	for _, entry := range entries {
		if entry.IsDir() && baselineName.MatchString(entry.Name()) {
			names = append(names, entry.Name())
		}
	}
	return names
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// replacedSuffix matches what unusedName adds.
var replacedSuffix = regexp.MustCompile(`@\d+$`)

// unusedName returns the first of path@1, path@2 and so on that does not exist. --save takes no such name.
func unusedName(path string) string {
	for n := 1; ; n++ {
		if name := fmt.Sprintf("%s@%d", path, n); !exists(name) {
			return name
		}
	}
}

// replaceWithCopy makes target a copy of a directory, and no more open than that. An earlier target stays until the
// copy is complete, and then moves to replaced.
func replaceWithCopy(target, source, replaced string) error {
	info, err := os.Stat(source)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(target), 0o755); err != nil {
		return err
	}
	scratch, err := os.MkdirTemp(filepath.Dir(target), ".saving-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)

	draft := filepath.Join(scratch, "new")
	if err := errors.Join(os.CopyFS(draft, os.DirFS(source)), os.Chmod(draft, info.Mode().Perm())); err != nil {
		return err
	}
	_ = os.Rename(target, replaced) // there may be none; if one stays, the next step fails
	if err := os.Rename(draft, target); err != nil {
		_ = os.Rename(replaced, target)
		return err
	}
	return nil
}
