package escape

import (
	"fmt"
	"strings"
	"testing"
	"unicode"

	"pgregory.net/rapid"

	"paxbank/internal/testenv/seeded"
)

func TestText(t *testing.T) {
	for text, want := range map[string]string{
		"plain äöü 漢字\n\tline":        "plain äöü 漢字\n\tline",
		"\x1b[31mred\x1b]0;title\x07": `\x1b[31mred\x1b]0;title\x07`,
		"\r\b\x00\x7f\u009b2J":        `\x0d\x08\x00\x7f\x9b2J`,
		"bad\xffutf\xc3":              `bad\xffutf\xc3`,
		"\ufffd":                      "\ufffd",
		"a\u202egnp.exe\u2066\u200b":  `a\x{202e}gnp.exe\x{2066}\x{200b}`,
	} {
		if got := Text(text); got != want {
			t.Errorf("Text(%q) = %q, want %q", text, got, want)
		}
	}
	long := Text(strings.Repeat("x", 100_000))
	if want := strings.Repeat("x", 64<<10) + fmt.Sprintf("… (%d more bytes)", 100_000-64<<10); long != want {
		t.Errorf("%d bytes: …%s", len(long), long[max(len(long)-40, 0):])
	}
}

func TestEscapedIsPrintable(t *testing.T) {
	seeded.Check(t, func(t *rapid.T) {
		text := string(rapid.SliceOf(rapid.Byte()).Draw(t, "text"))
		for _, r := range Text(text) {
			if r != '\n' && r != '\t' && !unicode.IsPrint(r) {
				t.Fatalf("Text(%q) has %q", text, r)
			}
		}
	})
}
