package textfmt

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"strings"
)

// If formats a text as fmt.Sprintf does if a condition holds, and otherwise returns "".
func If(holds bool, format string, args ...any) string {
	if !holds {
		return ""
	}
	return fmt.Sprintf(format, args...)
}

// Capitalized returns a text of ours, which is ASCII at its start, as the beginning of a sentence.
func Capitalized(text string) string {
	first := min(len(text), 1)
	return strings.ToUpper(text[:first]) + text[first:]
}

// InBrackets returns a message in parentheses after a space, or "" if the message is empty.
func InBrackets(message string) string { return If(message != "", " (%s)", message) }

// OrNoReason returns s, or "no reason given" if s is empty.
func OrNoReason(s string) string { return cmp.Or(s, "no reason given") }

// OrNoScore puts words in the place of an empty score.
func OrNoScore(score string) string { return cmp.Or(score, "no score") }

// Reason returns the cause of a file error, without the path.
func Reason(err error) error {
	if pe, ok := errors.AsType[*fs.PathError](err); ok {
		return pe.Err
	}
	return err
}
