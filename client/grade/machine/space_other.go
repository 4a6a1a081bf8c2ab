//go:build !linux && !darwin

package machine

// ReadSpace returns the zero value: the state of a disk is not known on this system.
func ReadSpace(string) Space { return Space{} }
