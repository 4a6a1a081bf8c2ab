package build

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"paxbank/client/grade/deps"
	"paxbank/client/grade/disk"
	"paxbank/client/grade/machine"
	"paxbank/client/grade/score"
	"paxbank/client/support/exit"
	"paxbank/client/support/sandbox"
	"paxbank/client/support/shell"
)

const buildLog = "build.log"

// LogFiles are the files that a build may write to its Logs.
var LogFiles = []string{buildLog, "fetch.log"}

// Build provides the dependencies of the copy and builds it. It returns no result if the build was interrupted or
// could not be tried. clock is the time of the submission, which passes only during the build that counts.
func (c *Copy) Build(ctx context.Context, clock *machine.Allowance) (*score.Build, error) {
	b := &score.Build{Command: c.Commands.Build}
	args, err := c.args()
	if err != nil {
		return b, &score.HeldError{Reason: score.BadCommand, Detail: "build: " + err.Error()}
	}
	clock.Stop()
	last, err := c.buildOrRestore(ctx, args)
	clock.Spend(last.Took)
	clock.Start()
	if args != nil {
		b.Log, b.Seconds, b.How = buildLog, score.Tidy(last.Took.Seconds()), string(last.Result)
	}
	b.OK = err == nil && last.Cause == sandbox.Succeeded
	if err == nil && last.Cause == sandbox.OutOfTime {
		err = c.Overloaded()
	}
	switch {
	case b.OK:
		return b, c.share()
	case errors.Is(err, exec.ErrNotFound): // without a sandbox
		return b, &score.HeldError{Reason: score.MissingTool, Detail: err.Error()}
	case ctx.Err() != nil && !errors.Is(context.Cause(ctx), machine.ErrSubmissionTime):
		return nil, nil // interrupted: the sections stay open
	case err != nil: // the sandbox could not be set up, or the machine is busy
		return nil, err
	}
	return b, c.judgeBuild(last)
}

// FetchAhead builds the copy for the sake of its downloads, and returns what could not be provided.
func (c *Copy) FetchAhead(ctx context.Context) (problems []string, err error) {
	args, _ := c.args() // grading reports a malformed command
	if err := c.Prepare(ctx); err != nil {
		return nil, err
	}
	c.Forget() // it may lack what is fetched now
	last, err := c.buildWithProxy(ctx, args)
	if err != nil || last.Cause == sandbox.Succeeded {
		return c.deps.Problems, err
	}
	problem := "its build failed, and may need more: " + string(last.Result) + " (see fetch-" + buildLog + ")"
	if miss := deps.Lacked(last.Misses); miss != nil {
		problem += "; " + miss.Error()
	}
	return append([]string{problem}, c.deps.Problems...), nil
}

// args returns the build command, or nil if there is none.
func (c *Copy) args() ([]string, error) {
	if c.Commands.Build == "" {
		return nil, nil
	}
	return shell.Argv(c.Commands.Build)
}

// buildRun is one run of a build.
type buildRun struct {
	deps.Outcome
	output string
	shared bool // other submissions used the machine meanwhile
}

// buildWithProxy returns the last run of the build. Its download proxy ends with it.
func (c *Copy) buildWithProxy(ctx context.Context, args []string) (last buildRun, err error) {
	if c.StandIn != nil {
		last.Outcome, last.output, err = c.StandIn(ctx, c)
		c.misses = last.Misses
		return last, err
	}
	supplier, err := c.openSupplier(ctx)
	if err != nil {
		return last, err
	}
	defer func() {
		c.adopt(supplier.Environment)
		err = errors.Join(err, supplier.Close())
		c.misses = supplier.Misses()
	}()
	// Each of the four reasons for another run holds at most once.
	for turn, killed := machine.Tolerant, false; ; {
		last, err = c.buildOnce(ctx, supplier, args, turn)
		switch {
		case err != nil || last.Cause == sandbox.Succeeded:
			return last, err
		case last.Cause == sandbox.OutOfTime && last.shared && turn != machine.Exclusive:
			turn = machine.Exclusive
		case exit.IsKill(string(last.Result)) && !killed:
			killed = true
		case c.wantsBash(last.output):
			c.withBash = true
		case last.Exceeded() || !supplier.Renew():
			return last, nil
		}
		// In a new copy, since a build need not work a second time.
		if err := errors.Join(disk.RemoveAll(c.Work), c.Prepare(ctx)); err != nil {
			return last, err
		}
	}
}

func (c *Copy) buildOnce(ctx context.Context, supplier *deps.Supplier, args []string, turn machine.Use) (buildRun, error) {
	defer c.Turns.Hold(turn)() // also for the dependencies, since compiling would disturb a measurement
	if err := supplier.Prepare(ctx, c.Work); err != nil {
		return buildRun{}, err
	}
	run := buildRun{Outcome: deps.Outcome{End: sandbox.End{Cause: sandbox.Succeeded}}}
	var err error
	if args != nil {
		run, err = c.runCommand(ctx, supplier, args)
	}
	if err != nil || run.Cause != sandbox.Succeeded {
		return run, err
	}
	return run, supplier.Complete(ctx)
}

func (c *Copy) runCommand(ctx context.Context, supplier *deps.Supplier, args []string) (buildRun, error) {
	c.Progress("building")
	step := sandbox.Step{Args: args, Log: filepath.Join(c.Logs, buildLog), Timeout: c.buildLimit()}
	if c.FetchOnly { // the other belongs to the grade
		step.Log = filepath.Join(c.Logs, "fetch-"+buildLog)
	}
	if err := os.RemoveAll(step.Log); err != nil {
		return buildRun{}, err
	}
	if c.withBash {
		step = inBash(step, supplier)
	}
	step.Args = c.WithBeside(step.Args)
	start := time.Now()
	outcome, err := supplier.Run(ctx, step)
	output, _ := os.ReadFile(step.Log) // at most 1 MiB, and none if nothing started
	return buildRun{outcome, c.plain(string(output)), c.Turns.SharedSince(start)}, err
}

// plain returns an output of the copy's programs as it is in every sandbox, and without colours.
func (c *Copy) plain(output string) string {
	return strings.ReplaceAll(plainOutput(output), c.Work, sandbox.WorkDir)
}

func (c *Copy) buildLimit() time.Duration {
	return machine.Scaled(min(c.Suite.Limits.Build, c.Suite.Limits.Submission), c.Factor)
}
