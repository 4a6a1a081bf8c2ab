package textfmt

import (
	"io/fs"
	"testing"
)

func TestReasonHasNoPath(t *testing.T) {
	for _, err := range []error{fs.ErrClosed, &fs.PathError{Op: "read", Path: "a.csv", Err: fs.ErrClosed}} {
		if got := Reason(err).Error(); got != fs.ErrClosed.Error() {
			t.Errorf("%v: %s", err, got)
		}
	}
}

func TestTextCountsCharacters(t *testing.T) {
	for text, want := range map[string]string{"": "", "äöü": "äöü", "äöüß": "äöü…"} {
		if got := Cut(text, 3); got != want {
			t.Errorf("%q: %q", text, got)
		}
	}
}
