package build

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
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
	Inputs inputs
	// Lacked is what others have not supplied to it, or "". No grade rests on such a build.
	Lacked string
	// Fetched is false if dependencies may be missing that nothing has asked for.
	Fetched     bool
	Took        time.Duration
	Environment deps.Environment
	Repairs     []string
	Logs        map[string][]byte
}

// worthKeeping is the least time for which a copy without a build command is kept.
const worthKeeping = time.Second

// buildOrRestore is buildWithProxy, unless a build has been kept that serves.
func (c *Copy) buildOrRestore(ctx context.Context, args []string) (buildRun, error) {
	if !c.mayKeep() {
		return c.buildWithProxy(ctx, args)
	}
	now, err := c.inputs()
	if err != nil {
		return buildRun{}, err
	}

	took, unusable := c.restore(ctx, now)
	switch {
	case unusable == nil:
		success := sandbox.End{Cause: sandbox.Succeeded, Result: sandbox.Success}
		return buildRun{Outcome: deps.Outcome{End: success, Took: took}}, nil
	case ctx.Err() != nil:
		return buildRun{}, ctx.Err()
	case !errors.Is(unusable, errNotKept):
		c.Note("it is built again, because " + unusable.Error())
	}

	c.Forget()
	start := time.Now()
	stopWatching := machine.WatchDisk(machine.ReadSpace, c.Scratch, c.Policy().Limits.OrDefaults().Disk)
	run, err := c.buildWithProxy(ctx, args)
	hadRoom := stopWatching() == nil
	savesTime := args != nil || time.Since(start) >= worthKeeping
	if err == nil && run.Cause == sandbox.Succeeded && hadRoom && savesTime {
		c.keep(ctx, now, run.Took)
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

func (c *Copy) keep(ctx context.Context, now inputs, took time.Duration) {
	defer c.Turns.Hold(machine.Tolerant)()
	c.Progress("caching the build")
	kept := keptBuild{Inputs: now, Fetched: c.Fetch, Took: took, Environment: c.deps, Repairs: c.Repairs}
	if lacked := c.Disruptions(); lacked != nil {
		kept.Lacked = lacked[0].Detail
	}
	kept.Logs = map[string][]byte{}
	for _, name := range LogFiles {
		if text, err := os.ReadFile(filepath.Join(c.Logs, name)); err == nil {
			kept.Logs[name] = text
		}
	}
	if err := c.archive().write(ctx, kept, c.Work, maxArchived); err != nil && ctx.Err() == nil {
		c.Note("its build is not cached, so it will be repeated: " + err.Error())
	}
}

var errNotKept = errors.New("no build is cached")

// restore puts the cached build in the place of the copy, and returns the time that it took to build. An error says
// why the copy has to be built.
func (c *Copy) restore(ctx context.Context, now inputs) (took time.Duration, err error) {
	kept, files, err := c.archive().open()
	if errors.Is(err, fs.ErrNotExist) {
		return 0, errNotKept
	}
	if err != nil {
		return 0, fmt.Errorf("its cached build cannot be read: %w", err)
	}
	defer files.Close()
	if why := c.whyOutdated(ctx, kept, now); why != "" {
		return 0, errors.New(why)
	}

	defer c.Turns.Hold(machine.Tolerant)()
	c.Progress("using the cached build")
	work, err := os.MkdirTemp(c.Scratch, "work-")
	if err != nil {
		return 0, err
	}
	err = unpack(ctx, files, work)
	for _, name := range LogFiles {
		if text, has := kept.Logs[name]; has {
			err = errors.Join(err, os.WriteFile(filepath.Join(c.Logs, name), text, 0o644))
		}
	}
	if err != nil {
		_ = disk.RemoveAll(work) // or else with Scratch
		return 0, fmt.Errorf("its cached build cannot be unpacked: %w", err)
	}
	_ = disk.RemoveAll(c.Work) // or else with Scratch
	c.Work, c.deps, c.Repairs = work, kept.Environment, kept.Repairs
	return kept.Took, nil
}

// whyOutdated says how a new build could differ from a kept one, or returns "".
func (c *Copy) whyOutdated(ctx context.Context, kept keptBuild, now inputs) string {
	isGone := func(dir string) bool {
		_, err := os.Stat(dir)
		return err != nil
	}
	switch change := now.changeSince(kept.Inputs); {
	case c.Again:
		return "of --again"
	case change != "":
		return change
	case kept.Took > c.buildLimit():
		return "its cached build took longer than the suite now allows"
	case slices.ContainsFunc(kept.Environment.Visible, isGone):
		return "some of its downloads were removed"
	case kept.Lacked != "" && (!c.ForTrial || c.Fetch && !kept.Fetched):
		return "its cached build has lacked something: " + kept.Lacked
	case !c.Fetch:
		return ""
	case !kept.Fetched && !kept.Environment.SelfContained:
		return "it was built without --fetch"
	}
	return c.newsOfRegistries(ctx)
}

// newsOfRegistries says why a new build would get other downloads than the last, or returns "".
func (c *Copy) newsOfRegistries(ctx context.Context) string {
	supplier, err := c.openSupplier(ctx)
	if err != nil {
		return err.Error()
	}

	news := ""
	if supplier.HasNews() {
		news = "a registry now has something that it lacked"
		c.Forget() // before Close records the news
	}
	if err := supplier.Close(); err != nil {
		return err.Error()
	}
	return news
}
