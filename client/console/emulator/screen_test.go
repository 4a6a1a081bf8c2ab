package emulator

import (
	"bytes"
	"strings"
	"testing"
)

var long = strings.Repeat("x", Columns+10)

var shown = []struct{ name, output, text, reply string }{
	{"plain", "a\tb\r\nc\r\r\nd\nbank> ", "a\tb\nc\nd\nbank> ", ""},
	{"colours and titles", "\x1b]0;title\a\x1b[1;31mn1\x1b[0m\x1b(B: 7\x1b[K\r\n", "n1: 7\n", ""},
	{"a spinner", "n3: |\b/\b7\r\n", "n3: 7\n", ""},
	{"columns", "\x1b[1G41\x1b[6G7\x1b[11G7\r\n", "41   7    7\n", ""},
	{"a shorter line leaves the rest", "loading\rn1\r\n", "n1ading\n", ""},
	{"an erased line", "loading\r\x1b[Kn1\r\n", "n1\n", ""},
	{"rows drawn again", "head\r\nn1: 10\r\nn2: 10\r\n\x1b[2A\x1b[2Kn1: 7\r\n\x1b[2Kn2: 7\r\n> ", "head\nn1: 7\nn2: 7\n> ", ""},
	{"one row above", "n1: ?\r\nn2: 7\r\n\x1b7\x1b[2A\x1b[5G8\x1b8> ", "n1: 8\nn2: 7\n> ", ""},
	{"room for a menu", "old\r\nbank>\r\n\r\n\r\n\x1b[3A\x1b[6C \b", "old\nbank>  ", ""},
	{"erased below", "a\r\nb\r\nc\x1b[F\x1b[Jd", "a\nd", ""},
	{"a cleared screen stays", "n1: 7\r\n\x1b[H\x1b[2Jmenu\r\n> \x1b[H\x1b[Jnext", "n1: 7\nmenu\n> \nnext", ""},
	{"inserted and deleted", "n1:70\x1b[2D\x1b[@\x1b[2C\x1b[P", "n1: 7", ""},
	{"a repeated character", "10\x1b[7b!\r\n\x1b[3b", "100000000!\n", ""},
	{"wide characters", "口座 ?\x1b[6G7 é\r\n", "口座 7 é\n", ""},
	{"a long row is whole", long + "\r\nnext", long + "\nnext", ""},
	{"a title without an end", "\x1b]0;title\r\nn1: 7", "\nn1: 7", ""},
	{"bytes of another encoding", "\x93a\x9d\xe9\r\nb", "\x93a\x9d\xe9\nb", ""},
	{"the cursor", "a\r\nbank> \x1b[6n", "a\nbank> ", "\x1b[2;7R"},
	{"the size", "> \x1b7\x1b[999;999f\x1b[6n\x1b8", "> ", "\x1b[200;400R"},
	{"the terminal", "\x1b[c\x1b[5n", "", "\x1b[?1;2c\x1b[0n"},
}

// write shows the output in pieces, and follows the changes as a log file does.
func write(t *testing.T, output string, size int) (text, reply string) {
	s := New()
	var log []byte
	for rest := []byte(output); len(rest) > 0; rest = rest[min(size, len(rest)):] {
		change := s.Write(rest[:min(size, len(rest))])
		log = append(log[:change.From], s.Text()[change.From:]...)
		reply += string(change.Reply)
	}
	if !bytes.Equal(log, s.Text()) || s.Lines() != bytes.Count(log, []byte("\n")) {
		t.Errorf("the changes give %q, and the text is %q with %d lines", log, s.Text(), s.Lines())
	}
	return strings.ReplaceAll(string(s.Text()), rowEnd, "\n"), reply
}

func TestTextIsWhatTheScreenShows(t *testing.T) {
	valid := func(text string) string { return string([]rune(text)) }
	for _, c := range shown {
		for _, size := range []int{1, 2, 5, len(c.output)} {
			if text, reply := write(t, c.output, size); valid(text) != valid(c.text) || reply != c.reply {
				t.Errorf("%s, in pieces of %d: got %q and the reply %q, want %q and %q", c.name, size, text, reply, c.text, c.reply)
			}
		}
	}
}

func TestCursorCannotReachWhatHasScrolledOut(t *testing.T) {
	text, _ := write(t, "first\r\n"+strings.Repeat("row\r\n", Rows)+"\x1b[Htop", 64)
	if !strings.HasPrefix(text, "first\nrow\ntop\nrow\n") {
		t.Errorf("%.30q", text)
	}
}

func FuzzWrite(f *testing.F) {
	for _, c := range shown {
		f.Add(c.output, uint8(3))
	}
	f.Fuzz(func(t *testing.T, output string, size uint8) {
		if text, _ := write(t, output, int(size)+1); strings.ContainsAny(text, "\x1b\b\r") {
			t.Errorf("control characters in %q", text)
		}
	})
}

func BenchmarkLogLines(b *testing.B) {
	for name, line := range map[string]string{
		"plain":    "12:00:01 [n1] accepted entry 4711 of ballot (3, 1) from the leader\r\n",
		"coloured": "\x1b[2m12:00:01\x1b[0m [\x1b[32mn1\x1b[0m] accepted entry 4711 of ballot (3, 1)\r\n",
	} {
		b.Run(name, func(b *testing.B) {
			output, s := []byte(strings.Repeat(line, 60)), New()
			b.SetBytes(int64(len(output)))
			for b.Loop() {
				s.Write(output)
				if len(s.Text()) > 8<<20 {
					s.Discard(len(s.Text()))
				}
			}
		})
	}
}
