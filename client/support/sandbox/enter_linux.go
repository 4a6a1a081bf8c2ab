package sandbox

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"github.com/landlock-lsm/go-landlock/landlock"
	llsys "github.com/landlock-lsm/go-landlock/landlock/syscall"
	"golang.org/x/sys/unix"

	"paxbank/client/support/procgroup"
)

// entry describes the program that enter becomes, and its rights. Without Args it kills
// all processes of the User instead.
type entry struct {
	User        int
	Limits      procgroup.Limits
	Filter      bool     // bwrap has not filtered the system calls
	Read, Write []string // all files that Landlock leaves; without Write it is not used
	Masked      []string // in Read, and left out
	Thinned     []string // the same, apart from the names in them
	Ports       []uint16 // the same of TCP, to connect to
	Outlet      int      // a port to listen on for the test driver, or 0
	Dir         string
	Env, Args   []string
}

// entryVariable is set for a process of this program that is to become another one.
const entryVariable = "PAXBANK_SANDBOX_ENTRY"

const (
	reportFile = 4        // a socket to the test driver
	maxOpen    = 4096     // files of a process
	maxLocked  = 64 << 10 // bytes of a process that stay in memory
)

// enter gives up rights and becomes the program. It returns only when that failed.
func enter(text string) error {
	runtime.LockOSThread() // what is set for a thread goes to what that thread becomes
	var e entry
	if err := json.Unmarshal([]byte(text), &e); err != nil {
		return err
	}
	open, err := os.ReadDir("/proc/self/fd")
	if err != nil {
		return err
	}
	for _, f := range open {
		if fd, _ := strconv.Atoi(f.Name()); fd > 2 {
			unix.CloseOnExec(fd)
		}
	}
	if len(e.Args) > 0 {
		if err := e.report(); err != nil {
			return err
		}
	}
	// The watcher or a cgroup keeps the limits of the sandbox; these hold until then.
	for resource, value := range map[int]uint64{
		unix.RLIMIT_CORE: 0, unix.RLIMIT_NOFILE: maxOpen, unix.RLIMIT_MEMLOCK: maxLocked,
		unix.RLIMIT_FSIZE: uint64(e.Limits.Disk), unix.RLIMIT_NPROC: 10 * uint64(e.Limits.Tasks),
	} {
		var now syscall.Rlimit
		err := syscall.Getrlimit(resource, &now)
		value = min(value, now.Max)
		if err = errors.Join(err, syscall.Setrlimit(resource, &syscall.Rlimit{Cur: value, Max: value})); err != nil {
			return fmt.Errorf("limiting resource %d: %w", resource, err)
		}
	}
	if e.Write != nil {
		if err := e.restrict(); err != nil {
			return fmt.Errorf("restricting files and ports: %w", err)
		}
	}
	if e.User != 0 {
		if err := errors.Join(syscall.Setgroups(nil), syscall.Setresgid(e.User, e.User, e.User), syscall.Setresuid(e.User, e.User, e.User)); err != nil {
			return fmt.Errorf("becoming user %d: %w", e.User, err)
		}
	}
	if len(e.Args) == 0 {
		return unix.Kill(-1, unix.SIGKILL)
	}
	if e.Filter {
		// A change of user clears the first.
		err = errors.Join(unix.Prctl(unix.PR_SET_PDEATHSIG, uintptr(unix.SIGKILL), 0, 0, 0), unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0), filterCalls())
		if err != nil {
			return fmt.Errorf("restricting system calls: %w", err)
		}
	}
	os.Clearenv()
	for _, v := range e.Env {
		name, value, _ := strings.Cut(v, "=")
		os.Setenv(name, value)
	}
	if err := os.Chdir(e.Dir); err != nil {
		return err
	}
	// The sandbox is complete. The program cannot forge this message, since it does not inherit the socket.
	if _, err := unix.Write(reportFile, []byte{0}); err != nil {
		return err
	}
	path, err := exec.LookPath(e.Args[0])
	if err == nil {
		err = syscall.Exec(path, e.Args, os.Environ())
	}
	if target := linkTarget(e.Args[0]); target != e.Args[0] && errors.Is(err, fs.ErrNotExist) {
		err = fmt.Errorf("%w\nIt links to %s.\nOf a home directory, the sandbox has only the shell's own compilers", err, target)
	}
	return fmt.Errorf("%s cannot be started: %w", e.Args[0], err)
}

// linkTarget follows links to their end, which need not exist.
func linkTarget(path string) string {
	const maxLinks = 40 // as in the kernel
	for range maxLinks {
		target, err := os.Readlink(path)
		if err != nil {
			break
		}
		if !filepath.IsAbs(target) {
			target = filepath.Join(filepath.Dir(path), target)
		}
		path = target
	}
	return path
}

// report hands the test driver its sockets in the network of the sandbox. The program inherits neither.
func (e *entry) report() error {
	diag, err := unix.Socket(unix.AF_NETLINK, unix.SOCK_RAW|unix.SOCK_CLOEXEC, unix.NETLINK_SOCK_DIAG)
	if err != nil {
		return fmt.Errorf("this kernel does not tell what sockets hold: %w", err)
	}
	sockets := []int{diag}
	if e.Outlet != 0 {
		listener, err := listen(e.Outlet)
		if err != nil {
			return fmt.Errorf("listening on port %d: %w", e.Outlet, err)
		}
		sockets = append(sockets, listener)
	}
	return unix.Sendmsg(reportFile, []byte{0}, unix.UnixRights(sockets...), nil, 0)
}

// listen returns a socket that listens on the loopback.
func listen(port int) (int, error) {
	socket, err := unix.Socket(unix.AF_INET, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return 0, err
	}
	if err := unix.Bind(socket, &unix.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}, Port: port}); err != nil {
		return 0, err
	}
	return socket, unix.Listen(socket, unix.SOMAXCONN)
}

// noLandlock makes sandboxes do without; tests set it.
var noLandlock bool

// landlocked reports whether Landlock can restrict files and ports (Linux 6.7).
func landlocked() bool {
	abi, err := llsys.LandlockGetABIVersion()
	return err == nil && abi >= 4 && !noLandlock
}

// restrict leaves a program its files, and the ports of nodes.
func (e *entry) restrict() error {
	isFile := func(path string) bool {
		info, err := os.Stat(path)
		return err == nil && !info.IsDir()
	}
	var listed, read []string
	for _, path := range e.Read {
		listed = append(listed, without(path, e.Masked)...)
		read = append(read, without(path, slices.Concat(e.Masked, e.Thinned))...)
	}
	rules := []landlock.Rule{
		// Python finds a module by listing the directory that has it, and a right holds for all that lies below.
		landlock.PathAccess(llsys.AccessFSReadDir, slices.DeleteFunc(listed, isFile)...).IgnoreIfMissing(),
		landlock.RODirs(slices.DeleteFunc(slices.Clone(read), isFile)...).IgnoreIfMissing(),
		landlock.ROFiles(slices.DeleteFunc(slices.Clone(read), func(path string) bool { return !isFile(path) })...).IgnoreIfMissing(),
		landlock.RWDirs(e.Write...).WithRefer(),
		landlock.RWFiles("/dev/null", "/dev/zero", "/dev/full", "/dev/random", "/dev/urandom"),
	}
	for _, dir := range e.Write { // who syncs a new directory syncs the one above it as well
		rules = append(rules, landlock.PathAccess(llsys.AccessFSReadDir, filepath.Dir(dir)))
	}
	for _, port := range e.Ports {
		rules = append(rules, landlock.ConnectTCP(port))
	}
	restricted := landlock.V4
	restricted.HandledAccessNet = llsys.AccessNetConnectTCP
	return restricted.Restrict(rules...)
}
