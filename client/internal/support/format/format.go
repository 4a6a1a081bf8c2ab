// Package format has the small text formats that commands share.
package format

import (
	"encoding/json"
	"fmt"
	"io"
	"path/filepath"

	"paxbank/client/internal/judge/result"
	"paxbank/internal/atomicfile"
)

// JSON prints v as indented JSON.
func JSON(w io.Writer, v any) error {
	e := json.NewEncoder(w)
	e.SetEscapeHTML(false)
	e.SetIndent("", " ")
	return e.Encode(v)
}

// Check formats a check on one line: its name, and its message or both values.
func Check(c *result.Check) string {
	name := c.Source + " " + c.Check
	if c.Target != "" {
		name += " " + c.Target
	}
	if c.Message != "" {
		return name + ": " + c.Message
	}
	return fmt.Sprintf("%s: want %s, got %s", name, c.Expected, c.Actual)
}

// Count returns "1 set" or "2 sets".
func Count(n int, what string) string {
	if n == 1 {
		return "1 " + what
	}
	return fmt.Sprintf("%d %ss", n, what)
}

// WriteJSON replaces a file by v as JSON prints it.
func WriteJSON(path string, v any) error {
	if err := atomicfile.Write(path, 0o644, func(w io.Writer) error { return JSON(w, v) }); err != nil {
		return fmt.Errorf("cannot write %s: %w", filepath.Base(path), err)
	}
	return nil
}

// Prefixed labels the messages of a progress line. The empty message, which clears it, stays empty.
func Prefixed(label string, progress func(string)) func(string) {
	return func(text string) {
		if text != "" {
			text = label + ": " + text
		}
		progress(text)
	}
}
