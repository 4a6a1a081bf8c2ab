package cli

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"paxbank/client/judge/result"
	"paxbank/client/support/escape"
	"paxbank/client/support/invoked"
	"paxbank/client/support/userfile"
	"paxbank/testsets"
)

// testsetsCommand is `client testsets`.
type testsetsCommand struct {
	Dir string `arg:"" optional:"" default:"testsets" name:"dir" placeholder:"DIR" help:"Directory for the files (default: testsets). Existing files are kept."`
}

func (c *testsetsCommand) run(d *cli) (int, error) {
	sources := testsets.LastSteps()
	err := fs.WalkDir(testsets.Files, ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			sources[name] = name
		}
		return err
	})
	for _, name := range slices.Sorted(maps.Keys(sources)) {
		if err == nil {
			err = c.write(d, name, sources[name])
		}
	}
	if err != nil {
		return result.ExitUsage, usage("writing the test sets: %w", err)
	}
	_, err = fmt.Fprintf(d.stdout, "The test sets are in %s. Run one:\n\n    %s\n",
		c.Dir, escape.CommandLine([]string{invoked.Command(), "run", filepath.Join(c.Dir, "course.csv")}))
	return result.ExitPass, err
}

// write stores a shipped file under a name, unless the user has one.
func (c *testsetsCommand) write(d *cli, name, source string) error {
	target := filepath.Join(c.Dir, filepath.FromSlash(name))
	if err := os.MkdirAll(filepath.Dir(target), 0o777); err != nil {
		return err
	}
	shipped, err := testsets.Files.ReadFile(source)
	if err != nil {
		return err
	}
	existing, err := os.ReadFile(target)
	if errors.Is(err, fs.ErrNotExist) {
		return userfile.Create(target, 0o666, shipped)
	}
	if err == nil && !bytes.Equal(existing, shipped) {
		d.note("kept %s, which differs from the shipped file", target)
	}
	return err
}

// shippedHint says where to get a missing file that has the name of a shipped test set, or returns
// nil. Examples name these files, and a user may try one anywhere.
func shippedHint(path string) error {
	name := filepath.Base(path)
	if _, err := fs.Stat(testsets.Files, name); err != nil || exists(path) {
		return nil
	}
	for step, source := range testsets.LastSteps() {
		if source == name && exists(step) {
			return fmt.Errorf("this project has %s as %s", name, step)
		}
	}
	return fmt.Errorf("to get the shipped test sets, type: %s testsets", invoked.Command())
}
