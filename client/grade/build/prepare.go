package build

import (
	"cmp"
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"paxbank/client/console/transcript"
	"paxbank/client/grade/deps"
	"paxbank/client/grade/disk"
	"paxbank/client/grade/intake"
	"paxbank/client/grade/machine"
	"paxbank/client/support/textfmt"
)

// FetchLimit is the time for all downloads of a submission, and again for installing what its build does not.
const FetchLimit = 10 * time.Minute

// Prepare makes the copy that is built: repaired, and with the suite's files.
func (c *Copy) Prepare(context.Context) (err error) {
	c.Progress("copying")
	if c.Work, err = os.MkdirTemp(c.Scratch, "work-"); err != nil {
		return err
	}
	if err := errors.Join(os.Chmod(c.Work, 0o755), c.Files.CopyTo(c.Root, c.Work)); err != nil {
		return err
	}
	repairs, err := intake.Repair(c.Work)
	if err = errors.Join(err, provide(c.Suite.Provide, c.Work), c.copyBeside()); err != nil {
		return err
	}
	if c.Python.Interpreter != "" {
		if err := c.usePython(); err != nil {
			return err
		}
		repairs = append(repairs, "it gets "+filepath.Base(c.Python.Interpreter)+", as it asks")
	}
	if c.withBash {
		if err := c.useBash(); err != nil {
			return err
		}
		repairs = append(repairs, "built with bash in the place of sh")
	}
	c.Repairs = nil
	c.note(repairs)
	return nil
}

func (c *Copy) note(repairs []string) {
	for _, repair := range repairs {
		c.Repairs = append(c.Repairs, textfmt.OneLine(repair))
	}
}

// adopt keeps what the programs of the copy need of its dependencies.
func (c *Copy) adopt(env deps.Environment) {
	c.deps = env
	c.note(slices.Concat(env.Notes, env.Problems))
}

// startText has the commands that start the copy.
func (c *Copy) startText() string {
	return startsOf(c.Commands.Node) + "\n" + startsOf(c.Commands.Console) // a recording has its draft in Node
}

// startsOf returns what starts the processes of a description, and any other text as it is. The fields that a recording
// learns are left out, or a word in one could pass for a folder of the project and cause a new build.
func startsOf(text string) string {
	c, err := transcript.ParseConsole("", []byte(text))
	if err != nil || c == nil {
		return text
	}
	starts := slices.Concat([]string{c.Dir, c.Start}, c.Setup, c.Env)
	for _, p := range append(c.Processes, *cmp.Or(c.Servers, &transcript.Process{})) {
		starts = append(starts, p.Dir, p.Start)
	}
	return strings.Join(starts, "\n")
}

func (c *Copy) openSupplier(ctx context.Context) (*deps.Supplier, error) {
	policy := c.Policy()
	policy.Env = append(policy.Env, c.Machine.BuildEnv(c.Suite)...)
	r := deps.Request{
		// By its content, a submission keeps its downloads under another name.
		Owners:  []string{"name " + c.Name, "content " + c.Files.Hash},
		Scratch: c.ClassScratch,
		Build:   c.Commands.Build, Start: c.startText(),
		PythonPackages: c.Suite.PythonPackages, Downloads: c.Suite.Downloads, Logins: c.Suite.Logins, Fetch: c.Fetch, Policy: *policy,
		Timeout: machine.Scaled(FetchLimit, c.Factor), Log: filepath.Join(c.Logs, "fetch.log"), Progress: c.Progress,
	}
	if c.Dependencies != "" {
		r.Store = disk.Abs(c.Dependencies)
	}
	if err := os.RemoveAll(r.Log); err != nil {
		return nil, err
	}
	return deps.Open(ctx, r)
}
