// Package brief shortens what a message quotes.
package textfmt

import (
	"errors"
	"fmt"
	"io/fs"
	"strings"
)

// Reason returns the cause of a file error, without the path.
func Reason(err error) error {
	if pe, ok := errors.AsType[*fs.PathError](err); ok {
		return pe.Err
	}
	return err
}

// Text cuts a text off after so many characters, and marks the cut.
func Cut(text string, most int) string {
	if r := []rune(text); len(r) > most {
		return string(r[:most]) + "…"
	}
	return text
}

// List joins so many names at most, and says how many are left out.
func List(names []string, most int) string {
	if len(names) > most {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:most], ", "), len(names)-most)
	}
	return strings.Join(names, ", ")
}
