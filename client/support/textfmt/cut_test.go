package textfmt

import "testing"

func TestCutCountsCharacters(t *testing.T) {
	for text, want := range map[string]string{"": "", "äöü": "äöü", "äöüß": "äöü…"} {
		if got := Cut(text, 3); got != want {
			t.Errorf("%q: %q", text, got)
		}
	}
}
