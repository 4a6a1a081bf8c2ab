// Package exit reads how a process has ended, in the form that records keep: a status, such as "exit status 2" or
// "signal: killed", which the last words of the process may follow after a colon.
package exit

import (
	"errors"
	"slices"

	"paxbank/internal/lazy/regexp"
)

// kills are the signals that people and systems send to end a process, also as a shell reports them. No crash and no
// limit causes one.
var kills = []string{
	"signal: hangup", "signal: interrupt", "signal: killed", "signal: terminated",
	"exit status 129", "exit status 130", "exit status 137", "exit status 143",
}

var withLastWords = regexp.MustCompile(`(?s)^(exit status \w+): (.*)`)

// Split separates the status of a process from its last words, which may be "".
func Split(how string) (status, lastWords string) {
	if parts := withLastWords.FindStringSubmatch(how); parts != nil {
		return parts[1], parts[2]
	}
	return how, ""
}

// IsKill reports whether a signal that may have come from outside has ended a process. Its last words do not count.
func IsKill(how string) bool {
	status, _ := Split(how)
	return slices.Contains(kills, status)
}

// Error is an error whose cause is the end of a process.
type Error interface {
	error
	// Exit returns how the process has ended.
	Exit() string
}

// Of returns how the process has ended that has caused an error, or "" if the error has another cause.
func Of(err error) string {
	if ended, isExit := errors.AsType[Error](err); isExit {
		return ended.Exit()
	}
	return ""
}
