//go:build !linux

package grade

func runsReference() bool { return false }
