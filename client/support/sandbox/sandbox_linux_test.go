package sandbox

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"paxbank/internal/testenv"
)

// eachMode runs a test in a sandbox, where this system and user can have one, and
// without. TestSettings runs the tests of this package again as other users.
func eachMode(t *testing.T, test func(t *testing.T, mode Mode)) {
	t.Run("auto", func(t *testing.T) {
		contained(t)
		test(t, Auto)
	})
	t.Run("none", func(t *testing.T) { test(t, None) })
}

// contained skips a test where programs cannot be contained.
func contained(t *testing.T) {
	t.Helper()
	if err := (&Policy{Mode: Auto}).Check(true); err != nil {
		testenv.Need(t, "bwrap")
		testenv.Unsupported(t, err)
	}
}

func TestProgramEnds(t *testing.T) {
	eachMode(t, func(t *testing.T, mode Mode) {
		s := newScene(t, mode)
		for script, want := range map[string]string{
			"exit 0": "exit status 0", "exit 7": "exit status 7", "kill -SEGV $$": "signal: segmentation fault",
			"cat mine; pwd >&2": "exit status 0",
		} {
			r, text := s.shell(t, script)
			if r != Result(want) {
				t.Errorf("%s: %s, want %s", script, r, want)
			}
			if strings.HasPrefix(script, "cat") && !strings.HasPrefix(text, "my file\n/") {
				t.Errorf("it printed %q", text)
			}
		}
	})
}

func TestProgramIsMissing(t *testing.T) {
	contained(t)
	s := newScene(t, Auto)
	err := errors.Join(os.Symlink("python3", filepath.Join(s.policy.Work, "python")),
		os.Symlink("/elsewhere/bin/python3", filepath.Join(s.policy.Work, "python3")))
	if err != nil {
		t.Fatal(err)
	}
	for program, want := range map[string]string{
		"no-such-program": "no-such-program cannot be started: ", "./nothing": "./nothing cannot be started: ", "./mine": "permission denied",
		"./python": "It links to /elsewhere/bin/python3.\nOf a home directory",
	} {
		if r, text := s.run(t, nil, program); r != "exit status 127" || !strings.Contains(text, want) {
			t.Errorf("%s: %s, %s", program, r, text)
		}
	}
}

func TestEnvironmentIsClean(t *testing.T) {
	t.Setenv("SECRET", "answer")
	eachMode(t, func(t *testing.T, mode Mode) {
		s := newScene(t, mode)
		s.policy.Env = []string{"GOGC=400"}
		_, text := s.run(t, func(s *Step) { s.Env = []string{"NODE=n1"} }, "env")
		contains(t, "environment", text, "PATH=", "HOME=", "LANG=", "TMPDIR=", "GOGC=400", "NODE=n1")
		others := strings.Count(text, "\n") - strings.Count(text, "PAXBANK_FAMILY_") // see child.Family
		if strings.Contains(text, "SECRET") || others > 7 {                          // PWD and _ may be the shell's
			t.Errorf("environment %q", text)
		}
	})
}

func TestOutputIsCut(t *testing.T) {
	testenv.System(t)
	eachMode(t, func(t *testing.T, mode Mode) {
		s := newScene(t, mode)
		_, text := s.shell(t, "echo begin; head -c 100000000 /dev/zero; echo end")
		if !strings.HasPrefix(text, "begin\n") || !strings.HasSuffix(text, "end\n") || len(text) > keep+100 {
			t.Errorf("%d bytes are kept, %q … %q", len(text), text[:10], text[len(text)-10:])
		}
		contains(t, "log", text, "["+quoted(100000010-keep)+" bytes of output are left out here]")
	})
}

func TestTimeUp(t *testing.T) {
	testenv.System(t)
	eachMode(t, func(t *testing.T, mode Mode) {
		s := newScene(t, mode)
		nap := nap()
		r, _ := s.run(t, func(s *Step) { s.Timeout = 300 * time.Millisecond }, "sh", "-c", "trap '' TERM; setsid sleep "+nap+" & sleep "+nap)
		if !strings.HasPrefix(string(r), "killed: not finished after ") {
			t.Error(r)
		}
		gone(t, nap)
		ctx, cancel := context.WithTimeout(t.Context(), 300*time.Millisecond)
		defer cancel()
		if end, err := Execute(ctx, Step{Policy: s.policy, Args: []string{"sleep", nap}, Log: s.log, OwnNetwork: true}); !errors.Is(err, context.DeadlineExceeded) || end.Result != "signal: killed" {
			t.Errorf("the context ended: %s, %v", end.Result, err)
		}
	})
}

func TestSignalsReachTheProgram(t *testing.T) {
	eachMode(t, func(t *testing.T, mode Mode) {
		s := newScene(t, mode)
		p, err := Start(Step{Policy: s.policy, Log: s.log, OwnNetwork: true, Args: []string{"sh", "-c", "trap 'exit 42' TERM; : >ready; while :; do sleep 0.01; done"}})
		if err != nil {
			t.Fatal(err)
		}
		defer p.Kill()
		for end := time.Now().Add(10 * time.Second); ; time.Sleep(time.Millisecond) {
			if _, err := os.Stat(filepath.Join(s.work, "ready")); err == nil {
				break
			}
			if time.Now().After(end) {
				t.Fatal("the program is not ready after 10 s")
			}
		}
		p.Signal(syscall.SIGTERM)
		select {
		case <-p.Done():
		case <-time.After(10 * time.Second):
			t.Fatal("the program did not end within 10 s of SIGTERM")
		}
		if r := p.Result(); r != "exit status 42" {
			t.Error(r)
		}
		p.Signal(syscall.SIGTERM) // to nobody
	})
}

// Programs may read the directories of PATH, but not the test sets and submissions in them.
func TestHiddenInPath(t *testing.T) {
	if k := system().kind; k != bubblewrap && (k != ownUser || !landlocked()) {
		testenv.Unsupported(t, "this system has neither namespaces nor Landlock")
	}
	s := newScene(t, Auto)
	t.Setenv("PATH", os.Getenv("PATH")+":"+s.dir)
	defer func(h func() []string) { homes = h }(homes)
	homes = func() []string { return nil }
	if err := os.Rename(s.dir+"/.ssh", s.dir+"/.git"); err != nil {
		t.Fatal(err)
	}
	copies, err := Copies(s.dir + "/basics.csv")
	if err != nil {
		t.Fatal(err)
	}
	s.policy.Hidden = append(copies, s.dir+"/other")
	_, text := s.run(t, nil, "cat", s.work+"/mine", s.dir+"/basics.csv", s.dir+"/.basics.csv.swp", s.dir+"/.git/id_ed25519", s.dir+"/other/submission.go")
	if !strings.Contains(text, "my file") || strings.Contains(text, canary) {
		t.Errorf("the program read:\n%s", text)
	}
}
