package report

import "testing"

func TestCode(t *testing.T) {
	for message, want := range map[string]string{
		"set a score in `overrides`.": "set a score in <code>overrides</code>.",
		"`<b>` and `$1`":              "<code>&lt;b&gt;</code> and <code>$1</code>",
		"one ` alone, <i>":            "one ` alone, &lt;i&gt;",
	} {
		if got := string(CodeHTML(message)); got != want {
			t.Errorf("%q: got %q, want %q", message, got, want)
		}
	}
}
