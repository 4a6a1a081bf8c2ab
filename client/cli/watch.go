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
	"paxbank/client/support/textfmt"
	"paxbank/client/support/userfile"
)

// watchFlag is the flag of client run that repeats it after every change.
type watchFlag struct {
	Watch bool `help:"Build and run again whenever a source file, the test set or paxbank.yaml changes. Every run ends at the first set that does not pass, and the next run tries that set first."`
	// lastFailure is nil without --watch.
	lastFailure *lastFailure
}

// watchDir is the directory of its results, below those of other runs.
const watchDir = "watch"

// watch runs the command again after every change, until the user ends it.
func (c *runCommand) watch(d *cli) (int, error) {
	other := cmp.Or(textfmt.If(c.Step, "--step"), textfmt.If(c.JSON, "--json"), textfmt.If(c.Repeat != nil, "--repeat"), textfmt.If(c.Failed, "--failed"),
		textfmt.If(c.Attach, "--attach"), textfmt.If(c.contained(), "--sandbox"))
	if other != "" {
		return result.ExitUsage, usage("--watch and %s exclude each other", other)
	}
	ctx, stop := d.interruptible()
	defer stop()
	defer func() { d.parent = nil }()
	c.lastFailure = &lastFailure{}
	w := c.watched()
	w.Building = d.building.Load
	var restarts watch.Restarts
	err := w.Loop(ctx, func(attempt context.Context, changed string) error {
		if d.idle.Store(false); changed != "" {
			d.note("\n%s changed", changed)
		}
		if restarts.Stopped(changed) {
			d.note("If the build writes %s, list it in .gitignore. Otherwise it stops every run.", changed)
		}
		d.parent, d.bankNamed = attempt, ""
		if err := c.watchedRound(attempt, d); err != nil {
			return err
		}
		if attempt.Err() == nil {
			d.note("\nwaiting for a change (Ctrl-C ends)")
			d.idle.Store(true)
			restarts.Finished()
		}
		return nil
	})
	if err != nil {
		return result.ExitUsage, err
	}
	return result.ExitInterrupted, nil
}

// watchedRound is what follows a change: a run and, if that has only tried the set that failed last, a run of all sets.
func (c *runCommand) watchedRound(ctx context.Context, d *cli) error {
	c.lastFailure.ranAlone = false
	if err := c.watchedRun(ctx, d); err != nil || ctx.Err() != nil || !c.lastFailure.isMended() {
		return err
	}

	d.note("\nSet %d passes now, so all sets run.", c.lastFailure.set)
	built := *c
	built.NoBuild = true
	return built.watchedRun(ctx, d)
}

// watchedRun replaces the results of the run before. It prints the errors after which the watch can go on.
func (c *runCommand) watchedRun(ctx context.Context, d *cli) error {
	one := *c
	one.Results = filepath.Join(c.Results, watchDir)
	release, err := one.replaceRuns(d)
	if err != nil {
		return usage("results of the previous run: %w", err)
	}
	defer release()
	if _, err := one.run(d); err != nil && ctx.Err() == nil {
		printError(d.stderr, err)
	}
	return nil
}

// replaceRuns removes the earlier runs of the test sets, unless another watch is running. Until release is called, no
// other watch removes any.
func (c *runCommand) replaceRuns(d *cli) (release func(), err error) {
	if err := os.MkdirAll(c.Results, 0o755); err != nil {
		return nil, err
	}
	inUse, err := os.OpenFile(filepath.Join(c.Results, ".lock"), os.O_CREATE|os.O_RDWR, 0o666)
	if err != nil {
		return nil, err
	}
	release = func() {
		userfile.Unlock(inUse)
		inUse.Close()
	}

	if isTaken, _ := userfile.Lock(inUse); !isTaken { // a file system may have no locks
		for _, f := range testFiles(c.TestSets) {
			if err := removeRuns(d, c.Results, f.folder); err != nil {
				release()
				return nil, err
			}
		}
		userfile.Unlock(inUse)
	}
	_ = userfile.Share(inUse)
	return release, nil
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
