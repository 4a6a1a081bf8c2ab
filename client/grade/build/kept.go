package build

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"time"

	"paxbank/client/grade/deps"
	"paxbank/client/grade/disk"
	"paxbank/client/grade/machine"
	"paxbank/client/support/sandbox"
)

// A recording, the grading and later gradings of a submission share one build. It is archived as soon as it has ended,
// before any program gets a test set. Keeping only saves time: where it fails, the submission is built again.

// keptBuild is what an archive has besides the files of the copy.
type keptBuild struct {
	// Key is a hash of all that the build has depended on.
	Key string
	// Fetched is false if dependencies may be missing that nothing has asked for.
	Fetched     bool
	Took        time.Duration
	Environment deps.Environment
	Repairs     []string
	Logs        map[string][]byte
}

// worthKeeping is the least time for which a copy without a build command is kept.
const worthKeeping = time.Second

// buildOrRestore is buildWithGate, unless the same build has been kept.
func (c *Copy) buildOrRestore(ctx context.Context, args []string) (buildRun, error) {
	if !c.mayKeep() {
		return c.buildWithProxy(ctx, args)
	}
	key, err := c.key()
	if err != nil {
		return buildRun{}, err
	}
	if took, ok := c.restore(ctx, key); ok {
		success := sandbox.End{Cause: sandbox.Succeeded, Result: sandbox.Success}
		return buildRun{Outcome: deps.Outcome{End: success, Took: took}}, nil
	}
	if ctx.Err() != nil {
		return buildRun{}, ctx.Err()
	}
	c.Forget()
	start := time.Now()
	stopWatching := machine.WatchDisk(machine.ReadSpace, c.Scratch, c.Policy().Limits.OrDefaults().Disk)
	run, err := c.buildWithProxy(ctx, args)
	lackedNothing := stopWatching() == nil && c.Disruptions() == nil
	savesTime := args != nil || time.Since(start) >= worthKeeping
	if err == nil && run.Cause == sandbox.Succeeded && lackedNothing && savesTime {
		c.keep(ctx, key, run.Took)
	}
	return run, err
}

// mayKeep reports whether a build can be used again, and stays out of the sight of classmates. Builds write their own
// path into files, and only with bubblewrap is that the same for every copy.
func (c *Copy) mayKeep() bool {
	if c.Dependencies == "" || c.StandIn != nil || !c.Policy().HasOwnFiles() {
		return false
	}
	return !liesIn(c.Policy().Shown(), string(c.archive()))
}

func (c *Copy) archive() archive {
	return archive(filepath.Join(disk.Abs(c.Dependencies), archivesDir, hashOf(c.Name, c.Files.Hash)))
}

// Forget removes the cached build of the submission.
func (c *Copy) Forget() {
	if c.Dependencies != "" {
		_ = os.Remove(string(c.archive())) // most have none
	}
}

func (c *Copy) keep(ctx context.Context, key string, took time.Duration) {
	defer c.Turns.Hold(machine.Tolerant)()
	c.Progress("caching the build")
	kept := keptBuild{Key: key, Fetched: c.Fetch, Took: took, Environment: c.deps, Repairs: c.Repairs}
	kept.Logs = map[string][]byte{}
	for _, name := range LogFiles {
		if text, err := os.ReadFile(filepath.Join(c.Logs, name)); err == nil {
			kept.Logs[name] = text
		}
	}
	_ = c.archive().write(ctx, kept, c.Work, maxArchived) // then it is built again
}

// restore puts the cached build in the place of the copy, and returns the time that it took to build.
func (c *Copy) restore(ctx context.Context, key string) (took time.Duration, ok bool) {
	kept, files, err := c.archive().open()
	if err != nil {
		return 0, false
	}
	defer files.Close()
	if c.Again || kept.Key != key || !c.isCurrent(ctx, kept) {
		return 0, false
	}
	defer c.Turns.Hold(machine.Tolerant)()
	c.Progress("using the cached build")
	work, err := os.MkdirTemp(c.Scratch, "work-")
	if err != nil {
		return 0, false
	}
	err = unpack(ctx, files, work)
	for _, name := range LogFiles {
		if text, has := kept.Logs[name]; has {
			err = errors.Join(err, os.WriteFile(filepath.Join(c.Logs, name), text, 0o644))
		}
	}
	if err != nil {
		_ = disk.RemoveAll(work) // or else with Scratch
		return 0, false
	}
	_ = disk.RemoveAll(c.Work) // or else with Scratch
	c.Work, c.deps, c.Repairs = work, kept.Environment, kept.Repairs
	return kept.Took, true
}

// isCurrent reports whether a new build would get the same dependencies as a kept one.
func (c *Copy) isCurrent(ctx context.Context, kept keptBuild) bool {
	for _, dir := range kept.Environment.Visible {
		if _, err := os.Stat(dir); err != nil {
			return false
		}
	}
	if !c.Fetch {
		return true
	}
	if !kept.Fetched && !kept.Environment.SelfContained {
		return false
	}
	supplier, err := c.openSupplier(ctx)
	if err != nil {
		return false
	}
	hasNews := supplier.HasNews()
	if hasNews { // before Close records them
		c.Forget()
	}
	return supplier.Close() == nil && !hasNews
}
