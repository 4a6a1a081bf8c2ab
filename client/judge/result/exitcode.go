package result

import (
	"paxbank/client/record"
)

// Exit codes of the client. If several apply, ExitCode returns the most severe.
const (
	ExitPass        = 0
	ExitFail        = 1
	ExitUnknown     = 2
	ExitUsage       = 64
	ExitNodes       = 69 // nodes could not be started or reached
	ExitInternal    = 70
	ExitInterrupted = 130
)

// ExitCode returns the exit code of the process after run: 130 if the user interrupted
// it, 69 if nodes could not be started or reached, else a code for the verdict. The
// caller reports internal errors (70).
func ExitCode(run *record.Run, rv RunVerdict) int {
	switch {
	case run.Interrupted:
		return ExitInterrupted
	case run.NodesFailed != "":
		return ExitNodes
	case rv.Verdict == Fail:
		return ExitFail
	case rv.Verdict == Unknown:
		return ExitUnknown
	}
	return ExitPass
}
