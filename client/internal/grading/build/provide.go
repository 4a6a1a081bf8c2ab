package build

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"paxbank/client/internal/grading/wording"
)

// provide copies the files of the suite into the copy of a submission. They replace
// files with the same names.
func provide(files map[string]string, to string) error {
	for _, name := range wording.SortedKeys(files) {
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

func provideFile(path, target string, mode fs.FileMode) (err error) {
	in, err := os.Open(path)
	if err != nil {
		return err
	}
	defer in.Close()
	out, err := os.OpenFile(target, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, out.Close()) }()
	_, err = io.Copy(out, in)
	return err
}
