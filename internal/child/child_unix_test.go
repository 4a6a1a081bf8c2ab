//go:build unix

package child

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"syscall"
	"testing"
	"time"

	"paxbank/internal/testenv"
)

// node prints a line once it is where the script puts it, and keeps the output open.
const node = `sh -c 'echo started; exec sleep 60'`

// scripts arrange their processes in different ways. needs is a program that the quick suite may not use.
var scripts = []struct{ name, text, needs string }{
	{"a child", node + " & wait", "sh"},
	{"job control", "set -m; " + node + " & wait", "sh"},
	{"an orphan in a group of its own, without variables", "(set -m; env -i " + node + " &); sleep 60", "sh"},
	{"timeout", "timeout 60 " + node + "; true", "timeout"},
	{"a session without variables", "env -i setsid " + node + " & wait", "setsid"},
	{"a daemon", "(setsid " + node + " &); sleep 60", "setsid"},
	{"a daemon without variables", "(env -i setsid " + node + " &); sleep 60", "setsid"},
	{"a daemon without files", "(setsid " + node + " 19<&- &); sleep 60", "setsid"},
	{"a daemon whose script has ended", "setsid " + node + " &", "setsid"},
}

// forEachScript starts the command that start makes of each script, and wants its output closed once end has returned.
func forEachScript(t *testing.T, lines int, start func(script string, out *os.File) (end func(), err error)) {
	for _, script := range scripts {
		t.Run(script.name, func(t *testing.T) {
			testenv.Need(t, script.needs)
			out, printed, err := os.Pipe()
			if err != nil {
				t.Fatal(err)
			}
			defer out.Close()
			end, err := start(script.text, printed)
			printed.Close()
			if err != nil {
				t.Fatal(err)
			}

			_ = out.SetReadDeadline(time.Now().Add(30 * time.Second))
			reader := bufio.NewReader(out)
			for range lines {
				if line, err := reader.ReadString('\n'); line != "started\n" {
					t.Errorf("%q, %v", line, err)
				}
			}
			end()
			if _, err := io.ReadAll(reader); err != nil {
				t.Errorf("a process still has the pipe: %v", err)
			}
		})
	}
}

func startScript(script string, out *os.File) (*Process, error) {
	cmd := exec.Command("bash", "-c", script)
	cmd.Stdout = out
	p := New(cmd)
	return p, p.StartBound()
}

func TestSignalsReachAllThatAScriptHasStarted(t *testing.T) {
	for _, sig := range []syscall.Signal{syscall.SIGKILL, syscall.SIGTERM} {
		forEachScript(t, 1, func(script string, out *os.File) (func(), error) {
			p, err := startScript(script, out)
			return func() {
				t.Cleanup(p.Kill)
				if err := p.Signal(sig); err != nil {
					t.Error(err)
				}
				_ = p.cmd.Wait()
			}, err
		})
	}
}

// A shell with job control ends its wait if it sees its job stopped.
func TestAScriptDoesNotNoticeAFreeze(t *testing.T) {
	testenv.NeedLinux(t)
	for _, script := range []string{"set -m; " + node + " & wait", "set -m; " + node} {
		out, printed, err := os.Pipe()
		if err != nil {
			t.Fatal(err)
		}
		p, err := startScript(script+"; echo went on", printed)
		printed.Close()
		if err != nil {
			t.Fatal(err)
		}

		reader := bufio.NewReader(out)
		_, _ = reader.ReadString('\n')
		for range 5 {
			if err := errors.Join(p.Signal(syscall.SIGSTOP), p.Signal(syscall.SIGCONT)); err != nil {
				t.Errorf("%s: %v", script, err)
			}
		}
		p.Kill()
		_ = p.cmd.Wait()
		if rest, _ := io.ReadAll(reader); len(rest) > 0 {
			t.Errorf("%s has printed %q", script, rest)
		}
		out.Close()
	}
}

// A process that is killed takes with it what it has bound.
func TestStartBound(t *testing.T) {
	if script := os.Getenv("CHILD_TEST_SCRIPT"); script != "" {
		if _, err := startScript(script, os.Stdout); err != nil {
			t.Fatal(err)
		}
		fmt.Println("started")
		time.Sleep(time.Minute)
		t.Fatal("the test has not killed this process")
	}

	// One line is the node's. The other says that StartBound has returned, which can be later.
	forEachScript(t, 2, func(script string, out *os.File) (func(), error) {
		parent := exec.Command(os.Args[0], "-test.run=^TestStartBound$")
		parent.Env, parent.Stdout = append(os.Environ(), "CHILD_TEST_SCRIPT="+script), out
		return func() {
			_ = parent.Process.Kill()
			_ = parent.Wait()
		}, parent.Start()
	})
}

func TestOnlyMembersAreSelected(t *testing.T) {
	root := identity{10, 100}
	process := func(pid int, start uint64, parent, session int) listed {
		return listed{identity: identity{pid, start}, parent: parent, session: session}
	}
	others := []listed{
		process(2, 50, 1, 2),    // paxbank
		process(11, 101, 2, 11), // another node
		process(12, 101, 1, 12), // marked
		process(13, 102, 12, 13),
		process(14, 102, 1, 14), // known
		process(15, 109, 1, 15), // has the ID of one that was known
		process(16, 103, 1, 10),
		{identity: identity{17, 103}, parent: 1, session: 10, ended: true},
		{identity: identity{18, 103}, name: "tmux: server", parent: 12, session: 18},
		process(19, 104, 18, 19), // the user's
	}
	known := map[identity]bool{{14, 102}: true, {15, 102}: true}

	for name, c := range map[string]struct {
		root  identity
		first listed
		want  []int
	}{
		"the program runs": {root, process(10, 100, 2, 10), []int{10, 12, 13, 14, 16}},
		"its ID is reused": {root, process(10, 103, 1, 10), []int{12, 13, 14}},
		"it is not known":  {identity{}, process(9, 100, 1, 0), []int{12, 13, 14}},
	} {
		var got []int
		for _, member := range selectMembers(append(others, c.first), c.root, known, func(pid int) bool { return pid == 12 }) {
			got = append(got, member.pid)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}
