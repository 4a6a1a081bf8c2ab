package sandbox

import (
	"fmt"
	"syscall"
)

// End is how a program ended. Decide by the Cause, and show the Result.
type End struct {
	Cause  Cause
	Result Result
}

// Cause is why a program ended.
type Cause int

// The causes. The zero value is that of a program that did not start.
const (
	Succeeded Cause = iota + 1 // by itself, with status 0
	Failed                     // by itself with another status, or by a signal
	OutOfTime                  // it was killed when its Timeout was up
	OverLimit                  // it was killed for another limit
)

// Exceeded reports whether the program was ended for exceeding a limit, that of time included.
func (e End) Exceeded() bool { return e.Cause == OutOfTime || e.Cause == OverLimit }

// fileTooLarge is SIGXFSZ, which package syscall lacks on Windows.
const fileTooLarge = syscall.Signal(25)

func endBy(signal syscall.Signal) End {
	result := Result("signal: " + signal.String())
	if signal == fileTooLarge {
		return End{OverLimit, result}
	}
	return End{Failed, result}
}

func endWith(status int) End {
	if status == 0 {
		return End{Succeeded, Success}
	}
	return End{Failed, Result(fmt.Sprintf("exit status %d", status))}
}

// Result says in a few words how a program ended: "exit status 1", "signal: killed" or
// "killed: used more than 512 MiB of memory". One that cannot be started has printed why
// and ended with status 127.
type Result string

// Success is the result of a program that ended by itself, with status 0.
const Success Result = "exit status 0"
