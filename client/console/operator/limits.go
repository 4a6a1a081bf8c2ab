package operator

import (
	"cmp"
	"fmt"

	"paxbank/client/support/sandbox"
	"paxbank/client/support/textfmt"
)

// sharedTasks is the default limit on the processes and threads of a console, whose programs share one sandbox. It is
// what a client and nine nodes get in a sandbox each. It cannot depend on the description, since one command may start
// them all.
const sharedTasks = 10 * 1024

// ForConsole returns the policy that contains a console with all its processes.
func ForConsole(p *sandbox.Policy) *sandbox.Policy {
	shared := *p
	shared.Limits.Tasks = cmp.Or(p.Limits.Tasks, sharedTasks)
	return &shared
}

// overflow is the end of a client that has printed more than is kept.
var overflow = sandbox.Result(fmt.Sprintf("killed: printed more than %s", textfmt.Size(maxText)))

// EndAtLimit ends a session in which a process has died. It returns how all of them were killed if they have exceeded
// a limit, or "". That is certain only once the sandbox has ended: until then, a process that the kernel has killed or
// refused a thread looks as if it had crashed.
func EndAtLimit(s *Session) sandbox.Result {
	if s.processes.client.overflowed() {
		sandbox.ReportExcess(overflow)
		return overflow
	}
	if !s.sandboxed() {
		return ""
	}
	if end := s.processes.host.End(); end.Cause == sandbox.OverLimit {
		return end.Result
	}
	return ""
}
