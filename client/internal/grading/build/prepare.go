package build

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"paxbank/client/internal/deps"
	"paxbank/client/internal/grading/disk"
	"paxbank/client/internal/grading/machine"
	"paxbank/client/internal/grading/wording"
	"paxbank/client/internal/intake"
)

// FetchLimit is the time for downloading and compiling the dependencies of one ecosystem.
const FetchLimit = 10 * time.Minute

// Prepare makes the copy that is built: repaired, with the suite's files and its dependencies.
func (c *Copy) Prepare(ctx context.Context) (err error) {
	c.Progress("copying")
	if c.Work, err = os.MkdirTemp(c.Scratch, "work-"); err != nil {
		return err
	}
	if err := errors.Join(os.Chmod(c.Work, 0o755), c.Files.CopyTo(c.Root, c.Work)); err != nil {
		return err
	}
	repairs, err := intake.Repair(c.Work)
	if err = errors.Join(err, provide(c.Suite.Provide, c.Work)); err != nil {
		return err
	}
	if c.withBash {
		if err := c.useBash(); err != nil {
			return err
		}
		repairs = append(repairs, "built with bash in the place of sh")
	}
	err = c.provideDependencies(ctx)
	c.Repairs = nil
	for _, note := range slices.Concat(repairs, c.deps.Notes, c.deps.Problems) {
		c.Repairs = append(c.Repairs, wording.OneLine(note))
	}
	return err
}

func (c *Copy) provideDependencies(ctx context.Context) (err error) {
	if c.Dependencies == "" {
		return nil
	}
	log := filepath.Join(c.Logs, "fetch.log")
	if c.missed == nil {
		if err := os.RemoveAll(log); err != nil {
			return err
		}
	}
	defer c.Turns.Hold(machine.Tolerant)() // compiling would disturb a measurement
	policy := c.Policy()
	policy.Env = append(policy.Env, c.Machine.BuildEnv(c.Suite)...)
	c.deps, err = deps.Provide(ctx, deps.Request{
		Store: disk.Abs(c.Dependencies), Work: c.Work, Commands: strings.Join(append([]string{c.Commands.Build, c.Commands.Node}, c.Suite.Env...), "\n"),
		PythonPackages: c.Suite.PythonPackages, Missed: c.missed,
		Fetch: c.Fetch, Policy: *policy, Timeout: machine.Scaled(FetchLimit, c.Factor), Log: log,
		Progress: func(text string) { c.Progress(text) },
	})
	return err
}
