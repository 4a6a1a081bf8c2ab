package sandbox

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"
	"kernel.org/pub/linux/libs/security/libcap/psx"
)

// This file gives a test driver and the nodes that it starts a private network: a
// network namespace with nothing but a loopback.

// variable is set for a process in a private network, to "try" for one that ends at once.
const variable = "PAXBANK_PRIVATE_NETWORK"

// PrivateNetwork: this process is in a private network, with nothing but what it started.
var PrivateNetwork bool

// EnterNetwork has to be called before anything else is done. It prepares the private network
// that this process is in.
func EnterNetwork() {
	value := os.Getenv(variable)
	if value == "" {
		return
	}
	os.Unsetenv(variable)
	if err := prepare(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		syscall.Exit(1)
	}
	if value == "try" {
		syscall.Exit(0) // not os.Exit, in which the race detector takes its time
	}
	PrivateNetwork = true
}

// TryNetwork says why this program cannot be started in a private network.
func TryNetwork() error {
	cmd := exec.Command("/proc/self/exe")
	IsolateNetwork(cmd)
	cmd.Env = append(cmd.Env, variable+"=try")
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("no private network can be made: %w %s", err, strings.TrimSpace(string(out)))
	}
	return nil
}

// IsolateNetwork makes a command that has not been started yet, and that calls Early, run in a
// private network. The kernel kills it when the thread that starts it ends; so the
// caller keeps that (runtime.LockOSThread) until the command has ended.
func IsolateNetwork(cmd *exec.Cmd) {
	a := &syscall.SysProcAttr{Cloneflags: unix.CLONE_NEWNET, Pdeathsig: unix.SIGKILL}
	a.Setpgid = cmd.SysProcAttr != nil && cmd.SysProcAttr.Setpgid
	if os.Geteuid() != 0 { // a user namespace is what lets others make one
		a.Cloneflags |= unix.CLONE_NEWUSER
		a.UidMappings = []syscall.SysProcIDMap{{ContainerID: os.Geteuid(), HostID: os.Geteuid(), Size: 1}}
		a.GidMappings = []syscall.SysProcIDMap{{ContainerID: os.Getegid(), HostID: os.Getegid(), Size: 1}}
		a.AmbientCaps = []uintptr{unix.CAP_NET_ADMIN}
	}
	cmd.SysProcAttr = a
	if cmd.Env == nil {
		cmd.Env = os.Environ()
	}
	cmd.Env = append(cmd.Env, variable+"=1")
}

// prepare switches on the loopback, as `ip link set lo up` does, and gives up
// the capability that this takes: bwrap refuses to run with it.
func prepare() error {
	request, err := unix.NewIfreq("lo")
	if err != nil {
		return err
	}
	request.SetUint16(unix.IFF_UP | unix.IFF_RUNNING)
	fd, err := unix.Socket(unix.AF_INET, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return err
	}
	defer unix.Close(fd)
	if err := unix.IoctlIfreq(fd, unix.SIOCSIFFLAGS, request); err != nil {
		return fmt.Errorf("the loopback cannot be switched on: %w", err)
	}
	if _, _, errno := psx.Syscall6(unix.SYS_PRCTL, unix.PR_CAP_AMBIENT, unix.PR_CAP_AMBIENT_CLEAR_ALL, 0, 0, 0, 0); errno != 0 {
		return fmt.Errorf("giving up capabilities: %w", errno)
	}
	return nil
}
