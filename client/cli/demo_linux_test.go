package cli

import (
	"bufio"
	"context"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/creack/pty"

	"paxbank/internal/testenv"
)

var update = flag.Bool("update", false, "rewrite the golden dialogue")

const demoTestSet = `Set Number,Transactions,Live Nodes,Title
1,"(1, 2, 3)",,a refusal
,"(4, 5, 60)",,
,(2),,
2,F(n3),,a node fails
,"(2, 3, 5)",,
,PrintBalance(2),,
3,"(7, 8, 1)","[n1, n2]",a long set
`

// typedOnTerminal runs a command on a terminal of 80 columns, types a line at each prompt, and returns what is shown.
func typedOnTerminal(t *testing.T, dir string, command []string, lines ...string) string {
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.Dir, cmd.Env = dir, append(os.Environ(), "TERM=xterm", "NO_COLOR=1", "COLUMNS=", "LINES=", "GITHUB_ACTIONS=")
	terminal, err := pty.StartWithSize(cmd, &pty.Winsize{Rows: 50, Cols: 80})
	if err != nil {
		t.Fatal(err)
	}
	defer terminal.Close()

	prompt := regexp.MustCompile(`(after set \d+|ends the run\)|skip or quit) > $`)
	var shown []byte
	for output := bufio.NewReader(terminal); ; {
		next, err := output.ReadByte()
		if err != nil { // the command has ended
			break
		}
		shown = append(shown, next)
		if len(lines) > 0 && prompt.Match(shown[max(0, len(shown)-40):]) {
			_, _ = terminal.WriteString(lines[0] + "\r") // if it is lost, the dialogue differs
			lines = lines[1:]
		}
	}
	t.Log(cmd.Wait())

	// A carriage return begins a line again.
	text := regexp.MustCompile(`\r+\n`).ReplaceAllString(string(shown), "\n")
	return regexp.MustCompile(`(?m)^.*\r|\x1b\[[0-9;]*[A-Za-z]`).ReplaceAllString(text, "")
}

// withoutChance replaces what differs from run to run, such as times and the widths that depend on them.
func withoutChance(text string) string {
	for _, r := range [][2]string{
		{`=\d+`, "=PID"},
		{`\d{8}T\d{6}Z`, "TIME"},
		{`(\* )?[\d.,]+ ?(µs|ms|s|/s)\b`, "#"},
		{`(?m)^(\* Mostly|Items were locked|Failover|\d+ failovers|"healthy").*\n`, ""},
		{`(?m)^ *healthy .*\n`, ""},
		{` +\|`, " |"}, {`\| +`, "| "}, {`-{2,}`, "--"}, {`(?m)^ +(\S+ \|)`, " $1"},
	} {
		text = regexp.MustCompile(r[0]).ReplaceAllString(text, r[1])
	}
	return text
}

func TestDemoOnATerminal(t *testing.T) {
	testenv.Long(t)
	dir, client := t.TempDir(), filepath.Join(testenv.Programs(t, "client", "server"), "paxbank")
	testenv.WriteFiles(t, dir, map[string]string{
		"demo.csv":          demoTestSet + strings.Repeat(",(7),,\n", 24) + ",\"(9, 8, 11)\",,\n",
		"demo.expected.csv": "3,balance,7,9,1\n",
	})
	shown := typedOnTerminal(t, dir, []string{client, "run", "demo.csv", "--clusters", "1", "--keep-state", "--step", "--print", "db"},
		"", "Performance", "(20, 21, 1)", "(20, 21, 50)", "Performance", "", "PrintBalance(2)", "PrintDB", "", "")

	for line := range strings.Lines(shown) {
		if utf8.RuneCountInString(line) > 81 {
			t.Errorf("too wide: %s", line)
		}
	}
	got, golden := withoutChance(shown), filepath.Join("testdata", "demo.golden")
	if *update {
		testenv.WriteFiles(t, ".", map[string]string{golden: got})
	}
	if want := testenv.ReadFile(t, golden); got != want {
		t.Errorf("the dialogue differs from %s, which -update rewrites:\n%s", golden, got)
	}
}
