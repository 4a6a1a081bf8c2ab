// Package brief shortens what a message quotes.
package brief

import (
	"errors"
	"io/fs"
)

// Reason returns the cause of a file error, without the path.
func Reason(err error) error {
	if pe, ok := errors.AsType[*fs.PathError](err); ok {
		return pe.Err
	}
	return err
}

// Text cuts a text off after so many characters, and marks the cut.
func Text(text string, most int) string {
	if r := []rune(text); len(r) > most {
		return string(r[:most]) + "…"
	}
	return text
}
