package sandbox

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"paxbank/internal/testenv"
)

func bubblewrapStep(t *testing.T, args ...string) Step {
	t.Helper()
	testenv.Need(t, "bwrap")
	policy := &Policy{Mode: Required, Work: t.TempDir()}
	if err := policy.Check(true); err != nil {
		testenv.Unsupported(t, err)
	}
	return Step{Policy: policy, Args: args, Log: filepath.Join(t.TempDir(), "log"), OwnNetwork: true}
}

func TestOnlyTheSandboxCanReportItsFailure(t *testing.T) {
	step := bubblewrapStep(t, "sh", "-c", "echo 'bwrap: no such file' >&2; kill -KILL -1 $$")
	stop := WatchIncidents(filepath.Dir(step.Policy.Work))
	end, err := Execute(t.Context(), step)
	if reported := stop(); err != nil || reported != nil || end.Cause != Failed {
		t.Errorf("a program that imitates it: %v, error %v, reported %v", end, err, reported)
	}

	step.Policy.Visible = []string{"/no/such/tool"}
	stop = WatchIncidents(filepath.Dir(step.Policy.Work))
	_, err = Execute(t.Context(), step)
	_, typed := errors.AsType[*Error](err)
	if reported := stop(); !typed || reported != err || !strings.Contains(err.Error(), "/no/such/tool") {
		t.Errorf("a mount that fails: error %v, reported %v", err, reported)
	}
}

func TestAKillFromOutsideIsReported(t *testing.T) {
	for _, outside := range []bool{false, true} {
		step := bubblewrapStep(t, "sleep", "1000")
		stop := WatchIncidents(filepath.Dir(step.Policy.Work))
		p, err := Start(step)
		if err != nil {
			t.Fatal(err)
		}
		if outside && syscall.Kill(p.PID(), syscall.SIGTERM) == nil {
			<-p.Done()
		}
		p.Kill()
		if reported := stop(); (reported != nil) != outside {
			t.Errorf("from outside %t: reported %v", outside, reported)
		}
	}
}

func TestAVisibleProgramMayBeALink(t *testing.T) {
	tools := t.TempDir()
	link := filepath.Join(tools, "sh")
	if err := errors.Join(os.Chmod(tools, 0o755), os.Symlink("/bin/sh", link)); err != nil {
		t.Fatal(err)
	}
	for _, visible := range [][]string{{"/bin/sh"}, {link}, {link, tools}} {
		step := bubblewrapStep(t, visible[0], "-c", "/bin/cat /dev/null")
		step.Policy.Visible = visible
		if end, err := Execute(t.Context(), step); err != nil || end.Cause != Succeeded {
			t.Errorf("%q: %v, %v", visible, end, err)
		}
	}
}
