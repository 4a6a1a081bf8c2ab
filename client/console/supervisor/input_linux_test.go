package supervisor

import (
	"os/exec"
	"testing"
	"time"

	"github.com/creack/pty"

	"paxbank/internal/testenv"
)

func TestKernelSaysWhoWaitsForInput(t *testing.T) {
	for name, c := range map[string]struct {
		command []string
		want    Input
	}{
		"read":         {[]string{"cat"}, InputAwaited},
		"a child":      {[]string{"sh", "-c", "cat; true"}, InputAwaited},
		"select":       {[]string{"bash", "-c", "read -t 600 line"}, InputAwaited},
		"poll":         {[]string{"python3", "-c", "import select; p = select.poll(); p.register(0, select.POLLIN); p.poll()"}, InputAwaited},
		"epoll":        {[]string{"python3", "-c", "import select; p = select.epoll(); p.register(0, select.EPOLLIN); p.poll()"}, InputAwaited},
		"a sleep":      {[]string{"sleep", "600"}, InputIgnored},
		"another file": {[]string{"bash", "-c", "exec 3<> <(:); read -u 3 line"}, InputIgnored},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			testenv.Need(t, c.command[0])
			ours, theirs, err := pty.Open()
			if err != nil {
				t.Fatal(err)
			}
			defer theirs.Close()
			cmd := exec.Command(c.command[0], c.command[1:]...)
			cmd.Stdin = theirs
			if err := cmd.Start(); err != nil {
				t.Fatal(err)
			}
			defer func() {
				ours.Close() // which ends a child that reads
				cmd.Process.Kill()
				cmd.Wait()
			}()
			// The state must last, since a program that is still loading ignores its terminal too.
			const samples = 20
			for same, began := 0, time.Now(); same < samples; time.Sleep(5 * time.Millisecond) {
				got := inputOf(deviceOf(theirs))
				same++
				if got != c.want {
					same = 0
				}
				if time.Since(began) > time.Minute {
					t.Fatalf("got %d, want %d", got, c.want)
				}
			}
		})
	}
}
