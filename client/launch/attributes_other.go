//go:build !linux

package launch

import "os/exec"

// endWithParent does nothing: Windows does it by itself (package child), and other systems
// cannot.
func endWithParent(*exec.Cmd) {}
