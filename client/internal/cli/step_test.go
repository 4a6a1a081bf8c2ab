package cli

import (
	"bytes"
	"context"
	"os"
	"strings"
	"testing"
)

// A long text is printed in pages. What the user types between them decides how it goes on.
func TestPages(t *testing.T) {
	text := strings.Repeat("line\n", 10)
	for _, c := range []struct {
		input string
		lines int
		typed string
	}{
		{"\n\n\n", 10, ""},
		{"\nstop\n", 6, ""},
		{"all\n", 10, ""},
		{"F(n3)\n", 3, "F(n3)"}, // runs next
		{"quit\n", 3, "quit"},
		{"", 3, ""}, // the end of the input
	} {
		r, w, err := os.Pipe()
		if err != nil {
			t.Fatal(err)
		}
		defer r.Close()
		if _, err := w.WriteString(c.input); err != nil {
			t.Fatal(err)
		}
		if err := w.Close(); err != nil {
			t.Fatal(err)
		}
		var out bytes.Buffer
		i := &inspection{execution: &execution{cli: &cli{stdin: r}, out: &out}}
		if err := i.pages(context.Background(), text, 3); err != nil {
			t.Fatal(err)
		}
		if got := strings.Count(out.String(), "line\n"); got != c.lines || i.typed != c.typed {
			t.Errorf("after %q: %d lines, typed %q; want %d and %q", c.input, got, i.typed, c.lines, c.typed)
		}
	}
}
