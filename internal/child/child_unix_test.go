//go:build unix

package child

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"testing"
	"time"
)

// A process that is killed takes with it what it has bound, and their children.
func TestStartBound(t *testing.T) {
	if os.Getenv("CHILD_TEST_PARENT") != "" {
		cmd := exec.Command("sh", "-c", "sleep 60 & echo started; wait")
		cmd.Stdout = os.Stdout
		if err := New(cmd).StartBound(); err != nil {
			t.Fatal(err)
		}
		fmt.Println("started")
		t.Fatal(cmd.Wait())
	}
	out, printed, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer out.Close()
	parent := exec.Command(os.Args[0], "-test.run=^TestStartBound$")
	parent.Env, parent.Stdout = append(os.Environ(), "CHILD_TEST_PARENT=1"), printed
	if err := parent.Start(); err != nil {
		t.Fatal(err)
	}
	printed.Close()
	_ = out.SetReadDeadline(time.Now().Add(30 * time.Second))
	// One line is the shell's. The other says that StartBound has returned, which can be later.
	lines := bufio.NewReader(out)
	for range 2 {
		if line, err := lines.ReadString('\n'); line != "started\n" {
			t.Errorf("%q, %v", line, err)
		}
	}
	_ = parent.Process.Kill()
	_ = parent.Wait()
	if _, err := io.ReadAll(out); err != nil {
		t.Errorf("a process still has the pipe: %v", err)
	}
}
