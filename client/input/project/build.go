package project

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"time"

	"paxbank/client/support/shell"
	"paxbank/internal/child"
)

const (
	// buildTimeout ends a build that hangs. First builds may download and compile
	// libraries.
	buildTimeout = 15 * time.Minute
	// buildGrace is the time between SIGTERM and SIGKILL for a build that is stopped.
	buildGrace = 2 * time.Second
)

// Build runs the build command that a file names, if there is one, in a directory. Its output is
// part of the error if it fails. When ctx ends, the command and all that it started are stopped.
func Build(ctx context.Context, file, command, dir string) error {
	if command == "" {
		return nil
	}
	words, err := shell.Argv(command)
	if err != nil {
		return err
	}
	timed, cancel := context.WithTimeout(ctx, buildTimeout)
	defer cancel()
	out, err := collectOutput()
	if err != nil {
		return err
	}
	defer out.pipe.Close()
	cmd := exec.CommandContext(timed, words[0], words[1:]...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = dir, out.pipe, out.pipe
	build := child.New(cmd)
	cmd.Cancel, cmd.WaitDelay = build.Terminate, buildGrace
	if err = build.StartBound(); err == nil {
		defer build.Unbind() // a build may leave a daemon for the next one
		err = cmd.Wait()
		if timed.Err() != nil {
			build.Kill()
		}
	}
	switch {
	case err == nil:
		return nil
	case ctx.Err() != nil:
		return ctx.Err()
	case timed.Err() != nil:
		err = fmt.Errorf("stopped after %s", buildTimeout)
	}
	if start, ok := errors.AsType[*exec.Error](err); ok {
		err = start.Err
	}
	return fmt.Errorf("%s: the build failed (%s): %w%s", file, command, err, out.text())
}
