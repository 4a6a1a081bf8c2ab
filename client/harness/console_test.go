package harness

import (
	"errors"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"paxbank/client/console/transcript"
	"paxbank/client/input/plan"
	"paxbank/client/judge/result"
	"paxbank/client/support/sandbox"
	"paxbank/internal/testenv"
)

func TestMain(m *testing.M) {
	sandbox.Early()                                  // this program is started again to begin a sandbox
	if len(os.Args) == 3 && os.Args[1] == "listen" { // or as a process of a console
		l, err := net.Listen("tcp", "127.0.0.1:"+os.Args[2])
		for err == nil {
			_, err = l.Accept()
		}
		panic(err)
	}
	os.Exit(m.Run())
}

// A program that was not told to run a set fails nothing, and its output is kept in any case.
func TestConsole(t *testing.T) {
	testenv.Long(t)
	dir := t.TempDir()
	testset := filepath.Join(dir, "t.csv")
	if err := os.WriteFile(testset, []byte("1,\"(21, 22, 2)\",\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	p, err := (&plan.Options{}).Read(testset)
	if err != nil {
		t.Fatal(err)
	}
	const menu = `printf "> "; while read a b; do case $a in b) echo "PrintBalance($b) n1: 10, n2: 10, n3: 10";; *) echo "Type n or b.";; esac; printf "> "; done`
	for script, want := range map[string]string{
		menu:                                "Type n or b.",
		`echo "S1 does not answer"; exit 1`: "S1 does not answer",
	} {
		program := filepath.Join(t.TempDir(), "bank.sh")
		if err := os.WriteFile(program, []byte(script), 0o644); err != nil {
			t.Fatal(err)
		}
		c, err := transcript.ParseConsole("c", []byte("start: sh "+program+"\nprompt: '> '\nnext: x\nsettle: 100ms\ndeadline: 2s\nask: ['b {item}']\n"))
		if err != nil {
			t.Fatal(err)
		}
		run := t.TempDir()
		res, err := Run(t.Context(), p, Options{Implementation: Implementation{Console: c, Name: c.Start}, Dir: run})
		if failed := (*NodesError)(nil); script != menu && (!errors.As(err, &failed) || !strings.Contains(err.Error(), want)) {
			t.Errorf("a program that ends: %v", err)
		} else if script == menu && (err != nil || res.Verdicts[0].Verdict != result.Unknown || !strings.Contains(res.Verdicts[0].Checks[0].Message, `may be wrong: to "x" the program answered "Type n or b."`)) {
			t.Errorf("%v, %+v", err, res.Verdicts)
		}
		if text, err := os.ReadFile(filepath.Join(run, ConsoleFile)); err != nil || !strings.Contains(string(text), want) {
			t.Errorf("%s has %q: %v", ConsoleFile, text, err)
		}
	}
}

// Set 2 loses its transfer on a busy machine, so that try does not count. The replay of set 1 then crashes.
func TestVoidAttemptNeverCounts(t *testing.T) {
	testenv.Long(t)
	dir := t.TempDir()
	files := map[string]string{
		"t.csv": "1,\"(5, 6, 1)\",\n2,\"(7, 8, 2)\",\n",
		"bank.sh": `printf "> "; while read a item; do case $a$item in
			go) test -e "$1" && test -z "$ran" && exit 1; test -n "$ran" && touch "$1"; ran=1;;
			b5) echo "n1: 9, n2: 9, n3: 9";; b6) echo "n1: 11, n2: 11, n3: 11";; *) echo "n1: 10, n2: 10, n3: 10";;
			esac; printf "> "; done`,
	}
	testenv.WriteFiles(t, dir, files)
	p, err := (&plan.Options{}).Read(filepath.Join(dir, "t.csv"))
	if err != nil {
		t.Fatal(err)
	}
	c, err := transcript.ParseConsole("c", []byte("start: sh "+dir+"/bank.sh "+dir+"/tried\nprompt: '> '\nnext: go\nsettle: 100ms\ndeadline: 2s\nask: ['b {item}']\n"))
	if err != nil {
		t.Fatal(err)
	}
	p.KeepState = true
	res, err := Run(t.Context(), p, Options{Implementation: Implementation{Console: c, Name: c.Start}, Dir: t.TempDir(), Host: slowedBy(4)})
	if err != nil || len(res.Verdicts) != 2 {
		t.Fatal(err, res.Verdicts)
	}
	if v, earlier := res.Verdicts[1], res.Run.Sets[1].Earlier; v.Verdict != result.Unknown || len(earlier) != 1 || earlier[0].Verdict != string(result.Fail) || res.ExitCode() != result.ExitUnknown {
		t.Errorf("exit code %d after the tries %+v: %+v", res.ExitCode(), earlier, v.Checks)
	}
}
