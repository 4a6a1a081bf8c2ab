package escape

import "testing"

func TestShown(t *testing.T) {
	for _, c := range []struct{ name, output, want string }{
		{"plain", "a [1m]\n\n\tb\n", "a [1m]\n\n\tb\n"},
		{"Maven", "[\x1b[1;31mERROR\x1b[m] no POM", "[ERROR] no POM"},
		{"tput in xterm", "\x1b[32mready\x1b(B\x1b[m", "ready"},
		{"tput in tmux", "\x1b[32mready\x1b[m\x0f", "ready"},
		{"24 bits", "\x1b[38:2::255:0:0mred", "red"},
		{"clear", "\x1b[H\x1b[2J\x1b[3Jready", "ready"},
		{"a link of gcc", "[\x1b]8;;https://example.org\x07-Wall\x1b]8;;\x07]", "[-Wall]"},
		{"a title without an end hides nothing", "\x1b]0;title\npanic: why", "\x1b]0;title\npanic: why"},
		{"a progress bar", "\x1b[?25l10%\r50%\r\x1b[Kdone\r\nnext\r\n", "done\nnext\n"},
	} {
		if got := Shown(c.output); got != c.want {
			t.Errorf("%s: %q, want %q", c.name, got, c.want)
		}
	}
}
