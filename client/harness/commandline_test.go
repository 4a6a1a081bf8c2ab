package harness

import (
	"os/exec"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"paxbank/client/support/escape"
	"paxbank/client/support/shell"
	"paxbank/internal/testenv/seeded"
)

func TestCommandLine(t *testing.T) {
	got := escape.CommandLine([]string{"bin/client", "run", "my sets/course.csv", "--topology", "4=bank.yaml", "--node-cmd", "sh -c 'x {id}'", "", "a=b", "=b", "$HOME", "~"})
	want := `bin/client run 'my sets/course.csv' --topology 4=bank.yaml --node-cmd 'sh -c '\''x {id}'\''' '' a=b '=b' '$HOME' '~'`
	if got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

// launch.Split splits a command line into the original words, whatever they contain.
func TestCommandLineSplits(t *testing.T) {
	seeded.Check(t, func(t *rapid.T) {
		words := rapid.SliceOfN(rapid.StringMatching(`[a-z'"\\ $*\n=;&{}~#-]{0,8}`), 1, 6).Draw(t, "words")
		line := escape.CommandLine(words)
		if got, err := shell.Split(line); err != nil || !slices.Equal(got, words) {
			t.Fatalf("%q became %s and then %q, %v", words, line, got, err)
		}
	})
}

// A shell does the same.
func TestCommandLineInAShell(t *testing.T) {
	words := []string{"a b", "it's", `"$HOME"`, "`date`", "*", "~", "#no", "x;y", "", "new\nline", `back\slash`, "{id}"}
	out, err := exec.Command("sh", "-c", `printf '%s\0' `+escape.CommandLine(words)).Output()
	if err != nil {
		t.Fatal(err)
	}
	if got := strings.Split(strings.TrimSuffix(string(out), "\x00"), "\x00"); !slices.Equal(got, words) {
		t.Errorf("the shell made of it %q, want %q", got, words)
	}
}
