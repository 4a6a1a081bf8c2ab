package operator

import (
	"errors"
	"fmt"
	"time"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/record"
	"paxbank/client/support/sandbox"
)

// TimeoutError reports that the program did not show its prompt in time.
type TimeoutError struct {
	For   string // what was waited for
	After time.Duration
	End   string // of the text on the screen
	// Extended: the wait has used up Options.Extension too.
	Extended bool
}

func (e *TimeoutError) Error() string {
	return e.Reason() + lastWords(e.End)
}

// Reason is the error without the text on the screen.
func (e *TimeoutError) Reason() string {
	return fmt.Sprintf("waited %s for %s", e.After.Round(10*time.Millisecond), e.For)
}

// EndedError reports that the program ended before it was done.
type EndedError struct {
	For string
	How sandbox.Result
	End string
}

func (e *EndedError) Error() string {
	return e.Reason() + lastWords(e.End)
}

// Exit returns how the program has ended.
func (e *EndedError) Exit() string { return string(e.How) }

// Reason is the error without the text on the screen.
func (e *EndedError) Reason() string {
	return fmt.Sprintf("the program ended (%s) before %s", e.How, e.For)
}

// lastWords says what was on the screen.
func lastWords(end string) string { return (&record.Console{End: end}).LastWords() }

// CrashError reports that a server or another process beside the client has died.
type CrashError struct {
	Process string // a node, or a name from the description
	How     sandbox.Result
	End     string // its last lines, and below them the one with the reason
}

func (e *CrashError) Error() string {
	return fmt.Sprintf("%s ended (%s)%s", e.Process, e.How, lastWords(e.End))
}

// Exit returns how the process has ended.
func (e *CrashError) Exit() string { return string(e.How) }

// Exited reports whether an error says that a process has ended.
func Exited(err error) bool {
	_, crashed := errors.AsType[*CrashError](err)
	_, ended := errors.AsType[*EndedError](err)
	return crashed || ended
}

// UntypedError reports a set that was not run, since the description cannot type one of its commands.
// The program can go on with the next set.
type UntypedError struct {
	Command string
	Field   string // that `type` lacks; "" if it has none for such commands
}

func (e *UntypedError) Error() string {
	text := "the set was not run: `type` does not say what to type for " + e.Command
	if e.Field != "" {
		text += "; add `" + e.Field + "` to it"
	}
	return text
}

// errAddressInUse is no fault of the bank. addressInUse matches how runtimes say it, as in
// "bind: address already in use".
var (
	errAddressInUse = errors.New("a port of the program is taken")
	addressInUse    = regexp.MustCompile(`(?i)address (?:already )?in use|EADDRINUSE`)
)

// fieldError is an error with the field of the description that is most likely at fault.
type fieldError struct {
	field string
	error
}

func (e *fieldError) Unwrap() error { return e.error }

// inField blames a field for an error, unless that is nil or blames one already.
func inField(field string, err error) error {
	if _, has := errors.AsType[*fieldError](err); has || err == nil {
		return err
	}
	return &fieldError{field, err}
}
