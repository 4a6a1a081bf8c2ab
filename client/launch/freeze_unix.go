//go:build unix

package launch

import "syscall"

// Freeze suspends a node and its children, or resumes them.
func (f *Processes) Freeze(id string, frozen bool) error {
	if frozen {
		return f.Signal(id, syscall.SIGSTOP)
	}
	return f.Signal(id, syscall.SIGCONT)
}
