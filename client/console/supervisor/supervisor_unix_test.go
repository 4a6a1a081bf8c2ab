//go:build unix

package supervisor

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"paxbank/client/support/sandbox"
	"paxbank/internal/testenv"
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

func TestTheUsersTmuxSessionOutlivesAConsole(t *testing.T) {
	testenv.NeedLinux(t)
	testenv.Need(t, "tmux")
	s, dir := started(t)
	sockets, err := os.MkdirTemp("", "tmux") // the path of a socket must be short
	if err != nil {
		t.Fatal(err)
	}
	defer os.RemoveAll(sockets)
	tmux := "tmux -f /dev/null -S " + filepath.Join(sockets, "socket") + " "
	defer testenv.Try(t, dir, "sh", "-c", tmux+"kill-server")
	open := func(session string) string {
		return tmux + "new-session -d -s " + session + " '" + tmux + "wait-for -S " + session + "; exec sleep 60' && " +
			tmux + "wait-for " + session
	}

	_, output := spawn(t, s, dir, open("bank")+" && echo up && sleep 60")
	if _, err := output.ReadString('\n'); err != nil {
		t.Fatal(err)
	}
	testenv.Run(t, dir, "sh", "-c", open("essay"))
	paneOf := func(session string) int {
		pid, err := strconv.Atoi(strings.TrimSpace(testenv.Run(t, dir, "sh", "-c", tmux+"list-panes -F '#{pane_pid}' -t "+session)))
		if err != nil {
			t.Fatal(err)
		}
		return pid
	}
	bank, essay := paneOf("bank"), paneOf("essay")

	s.Close()
	runs := func(pid int) bool {
		command, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", pid)) // it is empty once the process has ended
		return len(command) > 0
	}
	if runs(bank) || !runs(essay) {
		t.Errorf("the console's session runs: %t; the user's: %t", runs(bank), runs(essay))
	}
}
