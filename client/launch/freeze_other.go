//go:build !unix

package launch

import "errors"

// Freeze fails, because this system has no signal that suspends a process.
func (f *Processes) Freeze(string, bool) error {
	return errors.New("processes cannot be frozen on this system")
}
