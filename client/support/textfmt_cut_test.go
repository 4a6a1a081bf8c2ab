package support_test

import (
	"testing"

	"paxbank/client/support/textfmt"
)

func TestCutCountsCharacters(t *testing.T) {
	for text, want := range map[string]string{"": "", "äöü": "äöü", "äöüß": "äöü…"} {
		if got := textfmt.Cut(text, 3); got != want {
			t.Errorf("%q: %q", text, got)
		}
	}
}
