//go:build !linux

package supervisor

import (
	"errors"
	"os/exec"
)

// separate gives a copy of a project its own network and files on Linux. Here it makes the command fail.
func separate(_, _ string) func(*exec.Cmd) {
	return func(cmd *exec.Cmd) { cmd.Err = errors.New("copies can be kept apart only on Linux") }
}

func enterSeparation() error { return nil }
