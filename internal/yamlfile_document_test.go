package internal_test

import (
	"fmt"
	"slices"
	"testing"

	"paxbank/internal/yamlfile"
)

func TestOnlyCommentsMayHaveOtherBytesThanUTF8(t *testing.T) {
	for text, want := range map[string]string{
		"# Jos\xe9\na: b # \x93c\x94\n":   "<nil>",
		"\xff\xfea\x00:\x00 \x00\xe9\x00": "<nil>",
		"# Jos\xe9\na: b\nc: Caf\xe8\n":   "f:3: byte 0xe8 is not UTF-8 (save the file as UTF-8)",
		"a:\n\xa0\xa0b: c\n":              "f:2: byte 0xa0 is not UTF-8 (save the file as UTF-8)",
		"a: |\n  b\n  # \xe9\n":           "f:3: byte 0xe9 is not UTF-8 (save the file as UTF-8)",
		"a\x00:\x00 \x00b\x00":            "f:1: file is not text, or is UTF-16 without a byte order mark (save the file as UTF-8)",
		"a: b\nc:\xa020\nd: e\n":          "f:2: byte 0xa0 is not UTF-8 (save the file as UTF-8)",
		"\xff\xfea\x00\n\x00#\x00b":       "f:2: file begins as UTF-16, but is cut or damaged here (save the file as UTF-8)",
	} {
		r := yamlfile.Reader{Name: "f"}
		root := r.Document([]byte(text))
		if got := fmt.Sprint(r.Err()); got != want || (root == nil) != (r.Err() != nil) {
			t.Errorf("%q: got %s, want %s", text, got, want)
		}
	}
	want := []string{"f:2: warning: byte 0xe9 is not UTF-8 (save the file as UTF-8)"}
	if got := yamlfile.Warnings("f", []byte("a: é\n# Jos\xe9\n")); !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}
