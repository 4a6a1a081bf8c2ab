package build

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"

	"paxbank/client/grade/suite"
	"paxbank/client/support/textfmt"
)

// Snapshot returns a suite that provides copies of its files, which it makes in scratch. So staff can edit the
// originals during a grading.
func Snapshot(s *suite.Suite, scratch string) (*suite.Suite, error) {
	dir, err := os.MkdirTemp(scratch, "provided-")
	if err != nil {
		return nil, err
	}
	snapshot := *s
	snapshot.Provide = map[string]string{}
	for i, name := range textfmt.SortedKeys(s.Provide) {
		own := filepath.Join(dir, strconv.Itoa(i)) // one name may lie below another
		snapshot.Provide[name] = filepath.Join(own, name)
		err = errors.Join(err, provide(map[string]string{name: s.Provide[name]}, own))
	}
	return &snapshot, err
}

// provide copies the files of the suite into the copy of a submission. They replace
// files with the same names.
func provide(files map[string]string, to string) error {
	for _, name := range textfmt.SortedKeys(files) {
		target := filepath.Join(to, name)
		if err := os.RemoveAll(target); err != nil {
			return err
		}
		info, err := os.Stat(files[name])
		if err != nil {
			return err
		}
		if err := os.MkdirAll(filepath.Dir(target), 0o755); err != nil {
			return err
		}
		if info.IsDir() {
			err = os.CopyFS(target, os.DirFS(files[name]))
		} else {
			err = provideFile(files[name], target, info.Mode().Perm())
		}
		if err != nil {
			return fmt.Errorf("providing %s: %w", name, err)
		}
	}
	return nil
}

func provideFile(path, target string, mode fs.FileMode) error {
	data, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	return os.WriteFile(target, data, mode)
}
