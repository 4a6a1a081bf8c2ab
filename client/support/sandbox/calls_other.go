//go:build !linux

package sandbox

// Calls is empty, since only Linux has a sandbox.
var DeniedCalls []DeniedCall
