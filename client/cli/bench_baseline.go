package cli

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"paxbank/client/bench"
	"paxbank/client/harness"
	"paxbank/client/support/lists"
)

// This file keeps the baselines of --save, and finds those of --compare.

var baselineName = regexp.MustCompile(`^[\pL\pN][\pL\pN._-]{0,99}$`)

// savedDir returns the directory of the baseline with a name, or that of all baselines for "".
func (c *benchCommand) savedDir(name string) string {
	return filepath.Join(c.Results, "bench", "saved", name)
}

func (c *benchCommand) checkSave() error {
	switch dir := c.savedDir(c.Save); {
	case c.Save == "":
	case !baselineName.MatchString(c.Save) || c.Save == harness.Latest:
		return fmt.Errorf("--save %s: choose a name of letters, digits, dots and dashes, such as main, but not latest", c.Save)
	case exists(dir) && !bench.HasResult(dir):
		return fmt.Errorf("--save %s: %s is no benchmark, and is not replaced", c.Save, dir)
	}
	return nil
}

// save copies the result to its name, unless the machine was busy: no limit can be met against such a baseline.
func (c *benchCommand) save(wasBusy bool) error {
	if wasBusy {
		c.saving = fmt.Sprintf("Not saved as the baseline %s, since the machine was busy. Measure again when it is idle.", c.Save)
		return nil
	}

	target := c.savedDir(c.Save)
	replaced := unusedName(target)
	if err := replaceWithCopy(target, c.dir, replaced); err != nil {
		return fmt.Errorf("--save %s: %w", c.Save, err)
	}
	c.saving = fmt.Sprintf("Saved as the baseline %s: %s", c.Save, harness.Shown(target))
	if exists(replaced) {
		c.saving += "\nThe baseline that it replaces is now " + harness.Shown(replaced)
	}
	return nil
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

// openCompared reads the benchmarks of --compare. The first is the baseline.
func (c *benchCommand) openCompared(d *cli) (all []*bench.Stored, err error) {
	if err := c.CheckCompare(d.givenFlags()); err != nil {
		return nil, err
	}
	for i, given := range c.Compare {
		dir, err := c.locate(given)
		if isBaseline := i == 0; err == nil && isBaseline {
			dir, err = lastPassed(d, dir)
		}
		var stored *bench.Stored
		if err == nil {
			stored, err = bench.Open(dir)
		}
		if err != nil {
			return nil, fmt.Errorf("--compare %s: %w", given, err)
		}
		all = append(all, stored)
	}
	return all, nil
}

// locate returns the directory that a value of --compare stands for. A saved name comes before a directory.
func (c *benchCommand) locate(given string) (string, error) {
	isName := baselineName.MatchString(replacedSuffix.ReplaceAllString(given, ""))
	switch {
	case isName && exists(c.savedDir(given)):
		return c.savedDir(given), nil
	case bench.IsResultFile(given):
		return filepath.Dir(given), nil
	case !isName || exists(given):
		return filepath.Clean(given), nil
	}

	names := lists.Filtered(lists.Map(subdirectories(c.savedDir("")), filepath.Base), baselineName.MatchString)
	if len(names) == 0 {
		return "", errors.New("there is no such baseline or directory; keep a baseline with --save NAME")
	}
	return "", fmt.Errorf("there is no such baseline or directory; the saved ones are %s", strings.Join(names, ", "))
}

// lastPassed returns the last benchmark that has passed in place of latest, also for one value of a sweep. Otherwise a
// job that has missed its limit would be compared with itself in its second try. Any other directory stays.
func lastPassed(d *cli, dir string) (string, error) {
	run, point := dir, ""
	if !isLatest(run) {
		run, point = filepath.Dir(dir), filepath.Base(dir)
	}
	hasPassed := func(run string) bool {
		stored, err := bench.Open(run)
		return err == nil && stored.Passed() && exists(filepath.Join(run, point))
	}
	if !isLatest(run) || !exists(run) || hasPassed(run) {
		return dir, nil
	}

	for _, earlier := range slices.Backward(runsByTime(filepath.Dir(run))) {
		if hasPassed(earlier) {
			d.note("%s is no benchmark that has passed, so the comparison is with %s", dir, filepath.Join(earlier, point))
			return filepath.Join(earlier, point), nil
		}
	}
	return "", errors.New("it is no benchmark that has passed, and none before it is; to compare with one all the same, name it by its time")
}

// isLatest reports whether a path is a link latest. Where that is a file, the command line has the name of its run instead.
func isLatest(path string) bool {
	parent, name := filepath.Dir(path), filepath.Base(path)
	return name == harness.Latest || isRegular(filepath.Join(parent, harness.Latest)) && name == harness.LatestRun(parent)
}
