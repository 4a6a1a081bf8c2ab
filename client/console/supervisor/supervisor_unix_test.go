//go:build unix

package supervisor

import (
	"bufio"
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"
	"time"

	"paxbank/client/support/sandbox"
)

func started(t *testing.T) (s *Supervisor, dir string) {
	t.Helper()
	dir = t.TempDir()
	policy := &sandbox.Policy{Mode: sandbox.None, Work: dir}
	s, err := Start(sandbox.Step{Policy: policy, Log: filepath.Join(t.TempDir(), "log")})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Close)
	return s, dir
}

// spawn starts a script. Its output ends when all its processes have.
func spawn(t *testing.T, s *Supervisor, dir, script string) (pid int, output *bufio.Reader) {
	t.Helper()
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { r.Close() })
	defer w.Close()
	pid, err = s.Spawn(Program{Args: []string{"sh", "-c", script}, Env: []string{"WORD=hello"}, Dir: dir}, w)
	if err = errors.Join(err, r.SetDeadline(time.Now().Add(callTimeout))); err != nil {
		t.Fatal(err)
	}
	return pid, bufio.NewReader(r)
}

func TestProgramRunsAndItsFileIsRead(t *testing.T) {
	s, dir := started(t)
	pid, output := spawn(t, s, dir, "echo $WORD; echo written >log; exit 3")
	if text, err := io.ReadAll(output); string(text) != "hello\n" || err != nil {
		t.Errorf("it printed %q: %v", text, err)
	}
	if data, next, err := s.Read(filepath.Join(dir, "log"), 2); string(data) != "itten\n" || next != 8 || err != nil {
		t.Errorf("read %q up to %d: %v", data, next, err)
	}
	var exits map[int]sandbox.Result
	var err error
	for end := time.Now().Add(callTimeout); exits[pid] == "" && err == nil && time.Now().Before(end); {
		exits, err = s.Exits()
	}
	if exits[pid] != "exit status 3" {
		t.Errorf("exits %v: %v", exits, err)
	}
	if _, err := s.Spawn(Program{Args: []string{"no-such-program"}}, os.Stderr); err == nil {
		t.Error("a program that does not exist was started")
	}
}

func TestNoProcessIsLeft(t *testing.T) {
	for name, end := range map[string]func(*Supervisor, int) error{
		"kill":  (*Supervisor).Kill,
		"close": func(s *Supervisor, _ int) error { s.Close(); return nil },
	} {
		s, dir := started(t)
		pid, output := spawn(t, s, dir, "sleep 60 & echo up; wait")
		_, err := output.ReadString('\n')
		if err = errors.Join(err, end(s, pid)); err != nil {
			t.Fatal(err)
		}
		if _, err := io.ReadAll(output); err != nil {
			t.Errorf("after %s a process still holds the output: %v", name, err)
		}
	}
}
