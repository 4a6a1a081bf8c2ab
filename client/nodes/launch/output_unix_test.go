//go:build unix

package launch

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"paxbank/internal/testenv"
)

func TestANodePrintsToATerminalThatEndsInItsLog(t *testing.T) {
	s := newSpawner(os.Environ())
	defer s.close()

	// That is more than a terminal holds.
	script := `test -t 1 && echo "1 → 2"; seq 50000; echo last >&2`
	log := filepath.Join(t.TempDir(), "n1.log")
	for range 2 {
		p, err := s.start([]string{"sh", "-c", script}, &nodeLog{path: log})
		if err != nil {
			t.Fatal(err)
		}
		<-p.ended()
	}

	text, _ := os.ReadFile(log)
	for _, part := range []string{"1 → 2\n1\n2\n", "\n50000\nlast\n"} {
		if count := strings.Count(string(text), part); count != 2 {
			t.Errorf("the log has %q %d times, want it once for each start", part, count)
		}
	}
}

func TestOrdinaryProgramsWorkOnANodesTerminal(t *testing.T) {
	const commit = "git init -q . && git -c user.name=a -c user.email=a@example.org commit -q --allow-empty -m first && "
	for _, c := range []struct {
		name, needs, variable, script, want string
	}{
		{"a terminal that the system does not know", "tput", "TERM=xterm-of-my-own", "tput setaf 2 && echo green", "green"},
		{"tput", "tput", "TERM=xterm", "tput setaf 2 && echo green && tput sgr0", "green"},
		{"tput in an editor", "tput", "TERM=dumb", "tput setaf 2 && echo green", "green"},
		{"tput without a type", "tput", "TERM=", "tput setaf 2 && echo green", "green"},
		{"the size", "sh", "TERM=xterm", "stty size <&2", "10000 200"},
		{"the pager of git", "git", "TERM=xterm", commit + "git -c core.pager='sleep 600' log --format=%s", "first"},
		{"the pager of another tool", "sh", "AWS_PAGER=sleep 600", "echo text | $AWS_PAGER", "text"},
		{"less by its name", "less", "LESS=-R", "seq 500 | less", "500"},
		{"a question", "sh", "TERM=xterm", "read answer || read answer <&2 || echo unanswered", "unanswered"},
		{"Gradle", "sh", "GRADLE_OPTS=-Xmx1g", `echo "$GRADLE_OPTS"`, "console=plain -Xmx1g"},
	} {
		t.Run(c.name, func(t *testing.T) {
			testenv.Need(t, c.needs)
			user := []string{"PATH=" + os.Getenv("PATH"), c.variable}
			s := newSpawner(append(user, nodeVariables(user, new(config("", "")), "token")...))
			defer s.close()
			s.dir = t.TempDir()

			log := filepath.Join(t.TempDir(), "n1.log")
			p, err := s.start([]string{"sh", "-c", c.script}, &nodeLog{path: log})
			if err != nil {
				t.Fatal(err)
			}
			defer p.kill()

			select {
			case <-p.ended():
			case <-time.After(20 * time.Second):
				t.Fatalf("it still waits%s", tail(log, 0))
			}
			if quoted := tail(log, 0); p.exitReason() != "exit status 0" || !strings.HasSuffix(quoted, c.want) {
				t.Errorf("%s, want %q at the end%s", p.exitReason(), c.want, quoted)
			}
		})
	}
}

// If the node's close were the last one, macOS would discard its last lines.
func TestTheTerminalOutlivesTheNode(t *testing.T) {
	log := filepath.Join(t.TempDir(), "n1.log")
	out, err := openOutput(&nodeLog{path: log}, true)
	if err != nil {
		t.Fatal(err)
	}

	node := exec.Command("sh", "-c", "echo last words; kill -9 $$")
	node.Stdout = out.file
	if err := node.Run(); err == nil {
		t.Fatal("the node has not crashed")
	}
	if _, err := out.file.WriteString("still open\n"); err != nil {
		t.Error(err)
	}
	out.close()

	if text := testenv.ReadFile(t, log); text != "last words\nstill open\n" {
		t.Errorf("the log has %q", text)
	}
}
