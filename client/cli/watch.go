package cli

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"strings"

	"paxbank/client/cli/watch"
	"paxbank/client/harness"
	"paxbank/client/judge/result"
	"paxbank/client/report"
	"paxbank/client/support/shell"
)

// watchFlag is the flag of client run that repeats it after every change.
type watchFlag struct {
	Watch bool `help:"Build and run again whenever a source file, the test set or paxbank.yaml changes. Every run ends at the first set that does not pass."`
}

// watchDir is the directory of its results, below those of other runs.
const watchDir = "watch"

// watch runs the command again after every change, until the user ends it.
func (c *runCommand) watch(d *cli) (int, error) {
	other := cmp.Or(when(c.Step, "--step"), when(c.JSON, "--json"), when(c.Repeat != nil, "--repeat"), when(c.Failed, "--failed"),
		when(c.Attach, "--attach"), when(c.contained(), "--sandbox"))
	if other != "" {
		return result.ExitUsage, usage("--watch and %s exclude each other", other)
	}
	ctx, stop := d.interruptible()
	defer stop()
	defer func() { d.parent = nil }()
	// The results of a watched run are replaced by the next one.
	results := filepath.Join(c.Results, watchDir)
	w := c.watched()
	w.Building = d.building.Load
	err := w.Loop(ctx, func(attempt context.Context, changed string) error {
		if d.idle.Store(false); changed != "" {
			d.note("\n%s changed", changed)
		}
		one := *c
		one.Results = results
		for _, f := range testFiles(c.TestSets) {
			if err := removeRuns(d, results, f.folder); err != nil {
				return usage("results of the previous run: %w", err)
			}
		}
		d.parent, d.bankNamed = attempt, ""
		if _, err := one.run(d); attempt.Err() == nil {
			if err != nil {
				printError(d.stderr, err)
			}
			d.note("\nwaiting for a change (Ctrl-C ends)")
			d.idle.Store(true)
		}
		return nil
	})
	if err != nil {
		return result.ExitUsage, err
	}
	return result.ExitInterrupted, nil
}

// removeRuns removes the watched runs of a test set. What a person has added or changed there is kept.
func removeRuns(d *cli, results, name string) error {
	runs, kept := filepath.Join(results, name), filepath.Join(results+"-kept", name)
	_ = os.Remove(filepath.Join(runs, "latest")) // it may be a file, and is not a person's
	count, err := report.Rescue(runs, kept)
	if count > 0 {
		d.note("%s", report.RescueNote(count, harness.Shown(kept)))
	}
	if err != nil {
		return err
	}
	return os.RemoveAll(runs)
}

// watched returns the watcher for the project and the files of the command line.
func (c *runCommand) watched() *watch.Watcher {
	w := &watch.Watcher{Dir: projectDir(), Skip: filepath.Clean(c.Results)}
	for _, path := range c.TestSets {
		stem := strings.TrimSuffix(path, filepath.Ext(path))
		w.Inputs = append(w.Inputs, path, stem+".expected.csv", stem+".expected.xlsx", stem+".yaml", stem+".topology.yaml", stem+".course.yaml")
	}
	for _, t := range c.Topology {
		_, file, ofSet := strings.Cut(t, "=")
		if !ofSet {
			file = t
		}
		w.Inputs = append(w.Inputs, file)
	}
	w.Inputs = append(w.Inputs, c.Course, c.Expected, c.Console) // what names no file is passed over
	// The program of --node-cmd is built by hand.
	if words, err := shell.Split(c.NodeCmd); err == nil {
		w.Inputs = append(w.Inputs, words...)
	}
	return w
}
