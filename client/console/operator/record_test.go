package operator

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"paxbank/client/console/supervisor"
	"paxbank/client/console/transcript"
	"paxbank/client/support/sandbox"
	"paxbank/internal/testenv"
)

func TestMain(m *testing.M) {
	sandbox.Early()
	os.Exit(m.Run())
}

// inProject returns the options of a session in a directory with these files.
func inProject(t *testing.T, description string, files map[string]string) Options {
	testenv.NeedLinux(t)
	work := t.TempDir()
	testenv.WriteFiles(t, work, files)
	policy := &sandbox.Policy{Mode: sandbox.None, Work: work}
	return Options{Console: described(t, description), Name: "t.csv", Dir: t.TempDir(), Sandbox: policy}
}

// slowGuide never makes its remark. The person types on when it has begun.
type slowGuide struct {
	Guide
	typing io.Writer
}

func (g slowGuide) Answered(*transcript.Recording) <-chan Remark {
	fmt.Fprintln(g.typing, "second")
	return make(chan Remark)
}

func TestLinesReachTheProgramWhileTheGuideThinks(t *testing.T) {
	t.Parallel()
	o := inProject(t, "start: sh p.sh", map[string]string{"p.sh": "read a; printf '> '; read b; echo got $b"})
	in, typing := io.Pipe()
	defer typing.Close()
	keyboard := NewKeyboard(io.MultiReader(strings.NewReader("first\n"), in), true)
	defer keyboard.Close()
	r, err := Record(t.Context(), o, Desk{Keyboard: keyboard, Out: io.Discard, Guide: slowGuide{typing: typing}})
	if err != nil || !strings.Contains(r.After, "got second") {
		t.Errorf("%+v: %v", r, err)
	}
}

func TestAllMissingPackagesAreNamed(t *testing.T) {
	t.Parallel()
	testenv.Need(t, "python3")
	o := inProject(t, "{start: python3 main.py, processes: {relay: sleep 100}}", map[string]string{
		"main.py": "import os, absent_one, lib.own", "lib/own.py": "from absent_two.part import x",
	})
	in, typing := io.Pipe()
	defer typing.Close()
	var out strings.Builder
	_, err := Record(t.Context(), o, Desk{Keyboard: NewKeyboard(in, true), Out: &out})
	if !strings.Contains(fmt.Sprint(err), "`pip install absent_one absent_two`") || strings.Contains(out.String(), "pause") {
		t.Errorf("%v\n%s", err, &out)
	}
}

func TestPythonMeansPython3(t *testing.T) {
	t.Parallel()
	o := inProject(t, "{start: python p.sh, prompt: three}", map[string]string{"p.sh": "echo three; read line"})
	o.Sandbox.Env = []string{"PATH=" + o.Sandbox.Work}
	if err := os.Symlink("/bin/sh", filepath.Join(o.Sandbox.Work, "python3")); err != nil {
		t.Fatal(err)
	}
	s, err := Start(t.Context(), o)
	if s != nil {
		defer s.Close()
	}
	if err != nil {
		t.Error(err)
	}
}

func TestLinesBetweenSetsAreNotTypedBeforeTheFirst(t *testing.T) {
	t.Parallel()
	o := inProject(t, "{start: sh p.sh, prompt: '> ', next: [leave, '{first_set}', run]}", map[string]string{
		"p.sh": `while printf '%s > ' "$all" && read line; do all="$all/$line"; done`,
	})
	s, err := Start(t.Context(), o)
	if s == nil {
		t.Fatal(err)
	}
	defer s.Close()
	for i := 0; i < 2 && err == nil; i++ {
		_, err = s.Run(t.Context(), i == 0, false)
	}
	if err != nil || lastLine(string(s.Text())) != "/run/leave/run >" {
		t.Errorf("%v\n%s", err, s.Text())
	}
}

// withClient returns a session whose client does nothing, and of which the system says this.
func withClient(t *testing.T, input supervisor.Input) (*Session, *actor) {
	host := &stage{}
	bank := &actor{stage: host, input: input}
	host.programs = []*actor{bank}

	s := newSession(Options{Console: described(t, "start: bank")})
	s.processes.host, s.workspace.testSetPath = host, "t.csv"
	client := s.processes.client
	client.device, client.pid, client.closed = bank, 1, make(chan struct{})
	close(client.closed) // so that typing returns at once
	return s, bank
}

func TestRecordingNotesALineThatWasNotAwaited(t *testing.T) {
	for _, readsLater := range []bool{false, true} {
		s, bank := withClient(t, supervisor.InputIgnored)
		client := s.processes.client

		n := &notes{workspace: s.workspace, processes: s.processes}
		n.beginLine(client, 0, 0)
		if readsLater {
			bank.input = supervisor.InputAwaited
		}
		n.beginLine(client, 0, 0)

		if got := n.snapshot().Timings; got[0].Unawaited != readsLater || got[1].Unawaited {
			t.Errorf("the system shows it reading later: %t; got %+v", readsLater, got)
		}
	}
}

func TestHelpIsLearnedOnlyIfTheProgramWaitsForIt(t *testing.T) {
	for input, want := range map[supervisor.Input]string{
		supervisor.InputAwaited: "Learned to answer",
		supervisor.InputIgnored: "not waiting for input",
	} {
		s, _ := withClient(t, input)
		client := s.processes.client
		client.add([]byte("retrying\r\n"), nil)

		var out strings.Builder
		audience := &Audience{Wrap: func(text string) string { return text }, Learn: func(transcript.Field) error { return nil }}
		w := &watcher{audience: audience, screen: display{out: &out}}
		w.follow(&s.Options, s.processes, s.router)
		if err := w.takeHelp(newStandstill(client, "the prompt", nil), ""); err != nil || !strings.Contains(out.String(), want) {
			t.Errorf("got %q, want %q: %v", out.String(), want, err)
		}
	}
}
