package sandbox

import (
	"strings"
	"syscall"

	"paxbank/internal/lazy/regexp"
)

// This file lists the system calls that a sandbox denies whatever their arguments are. The sandbox makes its
// filter from the list, and the grader recognises a program that has failed at one of them.

// DeniedCall is a denied system call.
type DeniedCall struct {
	Name   string
	Number uint32
	Errno  syscall.Errno // that the program gets
}

// notImplemented is how languages word ENOSYS.
var notImplemented = regexp.MustCompile(`enosys|function not implemented|(errno|error)\W{1,3}38\b`)

// failure matches a line that reports an error, or is a frame of Java's stack trace.
var failure = regexp.MustCompile(`(?m)^.*(fail|error|exception|panic|not supported).*$|^\s*at \S+\..*$`)

// DeniedCallIn returns the denied call at which a program has failed by its output, or "".
func DeniedCallIn(output string) string {
	output = strings.ToLower(output)
	for _, call := range DeniedCalls {
		if call.failsIn(output) {
			return call.family()
		}
	}
	return ""
}

// family is the name by which programs know the call.
func (c DeniedCall) family() string { return strings.TrimSuffix(c.Name, "_setup") }

func (c DeniedCall) failsIn(output string) bool {
	// Libraries have their own names for a family, such as io_uring_queue_init and IOUringEventLoop.
	if family := c.family(); family != c.Name {
		if !notImplemented.MatchString(output) {
			output = strings.Join(failure.FindAllString(output, -1), "\n")
		}
		return strings.Contains(output, family) || strings.Contains(output, strings.ReplaceAll(family, "_", ""))
	}
	// A student's function may be called add_key or mount, so the error has to be there too.
	if !strings.Contains(output, c.Name) || !regexp.MustCompile(`\b`+c.Name+`\b`).MatchString(output) {
		return false
	}
	if c.Errno == syscall.ENOSYS {
		return notImplemented.MatchString(output)
	}
	return strings.Contains(output, c.Errno.Error())
}
