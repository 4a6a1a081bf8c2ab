//go:build !linux

package reference

func Running() bool { return false }
