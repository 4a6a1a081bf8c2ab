package cli

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"paxbank/client/bench"
	"paxbank/client/harness"
)

// This file carries out --save and --compare.

func (c *benchCommand) baselines() bench.Baselines {
	return bench.Baselines{Dir: filepath.Join(c.Results, "bench", "saved")}
}

// save keeps the result under the name of --save.
func (c *benchCommand) save() error {
	target, replaced, err := c.baselines().Save(c.Save, c.dir)
	if err != nil {
		return fmt.Errorf("--save %s: %w", c.Save, err)
	}

	c.saving = fmt.Sprintf("Saved as the baseline %s: %s", c.Save, harness.Shown(target))
	if replaced != "" {
		c.saving += "\nThe baseline that it replaces is now " + harness.Shown(replaced)
	}
	return nil
}

// openCompared reads the benchmarks of --compare. The first is the baseline.
func (c *benchCommand) openCompared(d *cli) (all []*bench.Stored, err error) {
	if err := c.CheckCompare(d.givenFlags()); err != nil {
		return nil, err
	}
	for i, given := range c.Compare {
		dir, err := c.baselines().Locate(given)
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
