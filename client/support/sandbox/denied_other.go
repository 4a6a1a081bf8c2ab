//go:build !linux

package sandbox

// DeniedCalls is empty, since only Linux has a sandbox.
var DeniedCalls []DeniedCall
