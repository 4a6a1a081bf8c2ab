package main

import (
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"unsafe"

	"golang.org/x/sys/unix"

	"paxbank/internal/testenv"
)

// set changes a choice of the bundle.
func (c *container) set(variable string) {
	c.write("source/bundle.env", testenv.ReadFile(c.t, c.root, "source/bundle.env")+variable+"\n")
}

// onOldKernel runs a script without namespaces and without the system calls of Linux 5 and later, such as Landlock's.
func (c *container) onOldKernel(script string) (out []byte, err error) {
	filter := []unix.SockFilter{
		{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS},
		{Code: unix.BPF_JMP | unix.BPF_JGE | unix.BPF_K, K: unix.SYS_PIDFD_SEND_SIGNAL, Jf: 1},
		{Code: unix.BPF_RET, K: unix.SECCOMP_RET_ERRNO | uint32(unix.ENOSYS)},
		{Code: unix.BPF_RET, K: unix.SECCOMP_RET_ALLOW},
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		runtime.LockOSThread() // the thread ends with the goroutine
		// Like the container, the thread has no users' homes, which would have to be closed.
		if err = unix.Unshare(unix.CLONE_NEWNS); err != nil {
			return
		}
		if err = unix.Mount("", "/", "", unix.MS_REC|unix.MS_PRIVATE, ""); err != nil {
			return
		}
		err = unix.Mount("tmpfs", "/home", "tmpfs", 0, "")
		program := unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
		if _, _, errno := unix.Syscall(unix.SYS_PRCTL, unix.PR_SET_SECCOMP, unix.SECCOMP_MODE_FILTER, uintptr(unsafe.Pointer(&program))); errno != 0 {
			err = errno
		}
		if err = errors.Join(err, unix.Prctl(unix.PR_CAPBSET_DROP, unix.CAP_SYS_ADMIN, 0, 0, 0)); err == nil {
			out, err = c.command(script).CombinedOutput()
		}
	}()
	<-done
	return out, err
}

func TestOldKernel(t *testing.T) {
	testenv.NeedRoot(t)
	c := newContainer(t, "exit 0\n")
	if exec.Command("unshare", "--mount", "true").Run() != nil {
		testenv.Unsupported(t, "needs mount namespaces")
	}
	if out, err := c.onOldKernel("source/setup.sh"); err == nil || !strings.Contains(string(out), "SANDBOX=permissions") {
		t.Errorf("without the teacher's choice: %v\n%s", err, out)
	}
	c.set("SANDBOX=permissions FETCH=true")
	c.write("source/warm/go.mod", "module warm\n")
	c.write("source/warm/packages", "errors\n")
	c.write("submission/go.mod", "module bank\n")
	for _, script := range []string{"source/setup.sh", "run_autograder"} {
		out, err := c.onOldKernel(script)
		if t.Logf("%s", out); err != nil {
			t.Fatalf("%s: %v", script, err)
		}
	}
	if layers, _ := filepath.Glob(filepath.Join(c.root, "dependencies/go/layers/*")); len(layers) != 2 {
		t.Errorf("want dependencies from the setup and from the submission: %q", layers)
	}
	if text, r := c.results(); *r.Tests[1].Score != 6 || r.Output != "" || !strings.Contains(fmt.Sprint(r.ExtraData["containment"]), "permissions alone") {
		t.Errorf("%s", text)
	}
}

func TestEndsBeforeTheTimeout(t *testing.T) {
	if got := defaults.variables(); !strings.Contains(got, "GRADING_SECONDS=540\n") {
		t.Errorf("for 10 minutes: %s", got)
	}
	c := newContainer(t, "sleep 1000\n")
	c.set("GRADING_SECONDS=5")
	_, ended := c.start()
	_, output := c.versions(ended, nil)
	if text, r := c.results(); !strings.HasSuffix(output, "\n<nil>") || !strings.Contains(output, "exit code 124") || !strings.HasSuffix(r.Tests[0].Name, "(not graded)") {
		t.Errorf("%s\n%s", output, text)
	}
}
