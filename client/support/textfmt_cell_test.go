package support_test

import (
	"testing"

	"paxbank/client/support/textfmt"
)

// Text that a spreadsheet would read as a formula is quoted.
func TestCell(t *testing.T) {
	for text, want := range map[string]string{"ada": "ada", "=1+1": "'=1+1", "@x": "'@x", "-3": "'-3", "a\x1b[0m": `a\x1b[0m`, "": ""} {
		if got := textfmt.Cell(text); got != want {
			t.Errorf("%q became %q, want %q", text, got, want)
		}
	}
}
