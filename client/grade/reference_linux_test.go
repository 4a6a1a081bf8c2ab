package grade_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"

	"paxbank/client/grade/reference"
	"paxbank/internal/testenv"
)

// In a container, root may not look into the processes of other users as itself.
func TestServerOfAnotherUserIsFound(t *testing.T) {
	testenv.System(t)
	testenv.NeedRoot(t)
	dir := testenv.Programs(t, "server")
	testenv.Run(t, dir, "chmod", "777", ".", "..")
	start := func(args ...string) {
		const nobody = 65534
		cmd := exec.Command(args[0], args[1:]...)
		cmd.Dir, cmd.SysProcAttr = dir, &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: nobody, Gid: nobody}}
		out, err := cmd.StdoutPipe()
		cmd.Stderr = cmd.Stdout
		if err != nil || cmd.Start() != nil {
			testenv.Unsupported(t, "no program can run as another user")
		}
		t.Cleanup(func() {
			_ = cmd.Process.Signal(os.Kill)
			_ = cmd.Wait()
		})
		if _, err := out.Read(make([]byte, 1)); err != nil { // it has started
			t.Fatal(err)
		}
	}
	start("yes")
	if got := reference.Search(); got != reference.Absent {
		t.Errorf("another program: got %d", got)
	}
	start(filepath.Join(dir, "paxbank-server"), "--id", "n1", "--listen", "127.0.0.1:0", "--data", "n1")
	if got := reference.Search(); got != reference.Found {
		t.Errorf("the server: got %d", got)
	}
}
