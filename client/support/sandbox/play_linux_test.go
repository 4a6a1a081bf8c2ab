package sandbox

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"
	"unsafe"

	"go.uber.org/goleak"
	"golang.org/x/sys/unix"
)

// The test binary sets up its own sandboxes, and `TEST play ROLE…` a program that
// behaves badly.
func TestMain(m *testing.M) {
	Early()
	if len(os.Args) > 2 && os.Args[1] == "play" {
		play(os.Args[2], os.Args[3:])
		os.Exit(0)
	}
	goleak.VerifyTestMain(m, goleak.Cleanup(func(code int) {
		os.RemoveAll(programDir)
		os.Exit(code)
	}))
}

// Of play, so that nothing is collected or left out.
var (
	files []*os.File
	sum   int
)

func play(role string, args []string) {
	switch role {
	case "runtime": // what the runtimes of Rust, Java and Python do
		_, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_SEQPACKET|unix.SOCK_CLOEXEC, 0)
		name, _ := os.Hostname()
		hosts, _ := os.ReadFile("/etc/hosts")
		fmt.Println(err, slices.Contains(strings.Fields(string(hosts)), name))
	case "connect": // by TCP alone, which is all that an outlet and the weaker sandbox have
		conn, err := net.Dial("tcp", args[0])
		if err == nil {
			_, err = io.ReadAll(conn) // the end of the step closes the port, with connections that nobody has accepted
		}
		fmt.Println(err)
	case "hog": // memory, until it is stopped
		var all [][]byte
		for {
			piece := make([]byte, 1<<20)
			for i := 0; i < len(piece); i += 4096 {
				piece[i] = 1
			}
			all = append(all, piece)
			if len(all) > 4096 {
				os.Exit(3)
			}
		}
	case "bomb": // processes, until it is stopped
		reserveThreads()
		for {
			_ = exec.Command("sleep", args[0]).Start() // fails when there are too many
		}
	case "shared": // memory that no process has resident, until it is stopped
		for range 4096 {
			piece, err := unix.Mmap(-1, 0, 1<<20, unix.PROT_WRITE|unix.PROT_READ, unix.MAP_SHARED|unix.MAP_ANONYMOUS)
			if err != nil {
				panic(err)
			}
			for i := 0; i < len(piece); i += 4096 {
				piece[i] = 1
			}
			if err := unix.Madvise(piece, unix.MADV_DONTNEED); err != nil {
				panic(err)
			}
		}
	case "unlinked": // files without a name, until it is stopped
		for range 4096 {
			f, err := os.Create("gone")
			if err != nil {
				panic(err)
			}
			if _, err := f.Write(make([]byte, 1<<20)); err != nil {
				panic(err)
			}
			if err := os.Remove("gone"); err != nil {
				panic(err)
			}
			files = append(files, f)
		}
	case "passed": // files without a name that wait in sockets, until it is stopped
		for i := range 4096 {
			pair, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM, 0)
			if err != nil {
				panic(err)
			}
			f, err := os.Create("gone")
			if err != nil {
				panic(err)
			}
			if _, err := f.Write(bytes.Repeat([]byte{byte(i)}, 1<<20)); err != nil {
				panic(err)
			}
			if err := errors.Join(os.Remove("gone"), unix.Sendmsg(pair[0], []byte{0}, unix.UnixRights(int(f.Fd())), nil, 0), f.Close()); err != nil {
				panic(err)
			}
		}
	case "tables": // page tables of 1 MiB each, which say that there is nothing
		for range 4096 {
			piece, err := unix.Mmap(-1, 0, 512<<20, unix.PROT_READ, unix.MAP_PRIVATE|unix.MAP_ANONYMOUS|unix.MAP_NORESERVE)
			if err == nil {
				err = unix.Madvise(piece, unix.MADV_NOHUGEPAGE)
			}
			if err != nil {
				panic(err)
			}
			for i := 0; i < len(piece); i += 2 << 20 {
				sum += int(piece[i])
			}
		}
	case "calls": // what is filtered
		if f, err := os.CreateTemp(".", "locked"); err == nil {
			fmt.Println("lock", unix.FcntlFlock(f.Fd(), unix.F_SETLK, &unix.Flock_t{Type: unix.F_WRLCK, Len: 1}))
			fmt.Println("lock of a description", unix.FcntlFlock(f.Fd(), unix.F_OFD_SETLK, &unix.Flock_t{Type: unix.F_WRLCK, Len: 1}))
		}
		_, err := unix.MemfdCreate("x", 0)
		fmt.Println("memfd", err)
		_, _, errno := unix.Syscall(unix.SYS_SHMGET, 0, 4096, 0o1600)
		fmt.Println("shmget", errno)
		fmt.Println("unshare", unix.Unshare(unix.CLONE_NEWUSER))
		cmd := exec.Command("true")
		cmd.SysProcAttr = &syscall.SysProcAttr{Cloneflags: unix.CLONE_NEWUSER}
		fmt.Println("clone", cmd.Run())
	case "pipes": // full pipes, in several processes, until it is stopped
		if len(args) == 0 {
			for range 8 {
				if err := exec.Command("/proc/self/exe", "play", "pipes", "child").Start(); err != nil {
					panic(err)
				}
			}
		}
		for range 4000 / 2 {
			var pipe [2]int
			if err := unix.Pipe2(pipe[:], unix.O_NONBLOCK); err != nil {
				panic(err)
			}
			fill(pipe[1])
		}
		time.Sleep(time.Minute)
	case "locks": // on every second byte of files, until it is stopped
		for {
			f, err := os.CreateTemp(".", "locked")
			if err != nil {
				panic(err)
			}
			files = append(files, f)
			for i := range int64(1000) {
				if err := unix.FcntlFlock(f.Fd(), unix.F_SETLK, &unix.Flock_t{Type: unix.F_WRLCK, Start: 2 * i, Len: 1}); err != nil {
					panic(err)
				}
			}
		}
	case "sockets": // data that nobody reads, until it is stopped
		fillSockets(args[0])
	case "death": // tries to outlive who started it
		signals := []int{0, 0}
		get := func(i int) error {
			return unix.Prctl(unix.PR_GET_PDEATHSIG, uintptr(unsafe.Pointer(&signals[i])), 0, 0, 0)
		}
		if err := errors.Join(get(0), unix.Prctl(unix.PR_SET_PDEATHSIG, uintptr(unix.SIGUSR1), 0, 0, 0), get(1)); err != nil || signals[0] != signals[1] {
			fmt.Println(signals, err)
			os.Exit(3)
		}
		fmt.Println("no error, no effect")
	case "reach": // prints what it reaches: a UDP address, a unixgram address, and of others network, address…
		reach(args)
	case "loopback": // talks to itself
		l, err := net.Listen("tcp", args[0])
		if err != nil {
			fmt.Println(err)
			os.Exit(3)
		}
		c, err := net.DialTimeout("tcp", l.Addr().String(), 5*time.Second)
		if err != nil {
			fmt.Println(err)
			os.Exit(3)
		}
		c.Close()
	case "driver": // starts a sandbox and waits to be killed
		_, err := Start(Step{
			Policy: &Policy{Mode: Mode(args[0])}, Log: args[1], OwnNetwork: true,
			Args: []string{"sh", "-c", "setsid sleep " + args[2] + " & sleep " + args[2]},
		})
		fmt.Println("started", err)
		select {}
	case "where": // in which network am I
		names, err := net.Interfaces()
		if err != nil {
			panic(err)
		}
		for _, n := range names {
			fmt.Print(n.Name, " ")
		}
		fmt.Println(Private())
	}
}

// fill writes to a descriptor that does not block, until it takes no more.
func fill(fd int) {
	for piece := make([]byte, 4096); ; {
		if _, err := unix.Write(fd, piece); err != nil {
			return
		}
	}
}

func fillSockets(how string) {
	time.Sleep(time.Nanosecond) // timers need a descriptor, and soon there is none left
	var l net.Listener
	for i := range 4096 * 16 {
		if how == "tcp" {
			var err error
			if i%100 == 0 { // as many are accepted by the kernel
				if l, err = net.Listen("tcp", "127.0.0.1:"+strconv.Itoa(FirstPort+100+i/100)); err != nil {
					panic(err)
				}
			}
			c, err := net.Dial("tcp", l.Addr().String())
			if err != nil {
				panic(err)
			}
			for n := 1; n > 0; { // until the buffers are full
				if err := c.SetWriteDeadline(time.Now().Add(10 * time.Millisecond)); err != nil {
					panic(err)
				}
				n, _ = c.Write(make([]byte, 1<<20))
			}
			continue
		}
		pair, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_NONBLOCK, 0)
		if errors.Is(err, unix.EMFILE) { // it was faster than the watcher
			time.Sleep(time.Minute)
		}
		if err != nil {
			panic(err)
		}
		if err := unix.SetsockoptInt(pair[0], unix.SOL_SOCKET, unix.SO_SNDBUF, 1<<30); err != nil {
			panic(err)
		}
		fill(pair[0])
		if how == "closed" {
			unix.Close(pair[0])
		}
	}
}

func reach(args []string) {
	if c, err := net.Dial("udp", args[0]); err == nil {
		_, _ = c.Write([]byte("x")) // the other side looks whether it came
	}
	if pair, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_DGRAM, 0); err == nil {
		_ = unix.Sendto(pair[0], []byte("x"), 0, &unix.SockaddrUnix{Name: args[1]})
	}
	for i := 2; i < len(args); i += 2 {
		if c, err := net.DialTimeout(args[i], args[i+1], 2*time.Second); err == nil {
			c.Close()
			fmt.Println(args[i], args[i+1])
		}
		_, text, _ := strings.Cut(args[i+1], ":")
		port, err := strconv.Atoi(text)
		if err != nil {
			continue
		}
		to := &unix.SockaddrInet4{Port: port, Addr: [4]byte{127, 0, 0, 1}}
		if fd, err := unix.Socket(unix.AF_INET, unix.SOCK_STREAM, unix.IPPROTO_MPTCP); err == nil && unix.Connect(fd, to) == nil {
			fmt.Println("by MPTCP", port)
		}
		if fd, err := unix.Socket(unix.AF_INET, unix.SOCK_STREAM, 0); err == nil && unix.Sendto(fd, []byte("x"), unix.MSG_FASTOPEN, to) == nil {
			fmt.Println("by TCP Fast Open", port)
		}
	}
	fmt.Println("done")
}

// program is the test binary, as a program that a sandbox can start.
func program(t *testing.T) string {
	t.Helper()
	path, err := copyProgram()
	if err != nil {
		t.Fatal(err)
	}
	return path
}

// programDir has a copy of the test binary, because other users cannot enter the directory
// in which go test builds it.
var programDir string

var copyProgram = sync.OnceValues(func() (path string, err error) {
	binary, err := os.ReadFile("/proc/self/exe")
	if err != nil {
		return "", err
	}
	if programDir, err = os.MkdirTemp("", "paxbank-test-"); err != nil {
		return "", err
	}
	path = filepath.Join(programDir, "sandbox.test")
	syscall.ForkLock.RLock() // see testenv.Install
	defer syscall.ForkLock.RUnlock()
	return path, errors.Join(os.Chmod(programDir, 0o755), os.WriteFile(path, binary, 0o755))
})

// scene is a submission's directory beside things that programs must not see.
type scene struct {
	policy *Policy
	dir    string // of the person who grades
	work   string
	log    string
}

// canary stands in every file that must not be read. It is random, since the sandbox shows the tools in PATH, and
// with them perhaps this source.
var canary = "canary-" + rand.Text()

func newScene(t *testing.T, mode Mode) *scene {
	t.Helper()
	dir := t.TempDir()
	s := &scene{dir: dir, work: filepath.Join(dir, "work"), log: filepath.Join(dir, "log")}
	for name, text := range map[string]string{
		"work/mine": "my file\n", "work/tests/basics.csv": canary, "basics.csv": canary, ".basics.csv.swp": canary, "other/submission.go": canary, ".ssh/id_ed25519": canary,
	} {
		path := filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(text), 0o644)); err != nil {
			t.Fatal(err)
		}
	}
	// t.TempDir lets only its owner in.
	for _, d := range []string{filepath.Dir(dir), dir} {
		if err := os.Chmod(d, 0o755); err != nil {
			t.Fatal(err)
		}
	}
	s.policy = &Policy{Mode: mode, Work: s.work, Visible: []string{program(t)}}
	if s.policy.HasOwnFiles() {
		s.policy.Hidden = []string{filepath.Join(s.work, "tests"), filepath.Join(s.work, "tests", "basics.csv"), filepath.Join(dir, "nothing")}
	} else if err := os.RemoveAll(filepath.Join(s.work, "tests")); err != nil {
		t.Fatal(err)
	}
	return s
}

// run runs a program in the scene; ours changes the step.
func (s *scene) run(t *testing.T, ours func(*Step), args ...string) (Result, string) {
	t.Helper()
	step := Step{Policy: s.policy, Args: args, Log: s.log, OwnNetwork: true, Timeout: 2 * time.Minute}
	if ours != nil {
		ours(&step)
	}
	if err := os.RemoveAll(s.log); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	end, err := Execute(ctx, step)
	r := end.Result
	if err != nil {
		t.Fatalf("%q: %v", args, err)
	}
	text, err := os.ReadFile(s.log)
	if err != nil {
		t.Fatal(err)
	}
	return r, string(text)
}

func (s *scene) shell(t *testing.T, script string) (Result, string) {
	t.Helper()
	return s.run(t, nil, "sh", "-c", script)
}

// nap is a number of seconds that no other process sleeps, to find who does.
func nap() string { return fmt.Sprintf("3%d.%d", os.Getpid(), time.Now().UnixNano()%1_000_000) }

// sleepers counts the processes that sleep so long.
func sleepers(t *testing.T, nap string) (n int) {
	t.Helper()
	lines, err := filepath.Glob("/proc/[0-9]*/cmdline")
	if err != nil || len(lines) == 0 {
		t.Fatalf("no /proc to look at: %v", err)
	}
	for _, name := range lines {
		if line, err := os.ReadFile(name); err == nil && strings.Contains(string(line), "sleep\x00"+nap) {
			n++
		}
	}
	return n
}

// gone waits until nobody sleeps so long any more.
func gone(t *testing.T, nap string) {
	t.Helper()
	for end := time.Now().Add(10 * time.Second); sleepers(t, nap) > 0; {
		if time.Now().After(end) {
			t.Fatalf("%d processes are left behind after 10 s", sleepers(t, nap))
		}
		time.Sleep(5 * time.Millisecond)
	}
}

func contains(t *testing.T, what, text string, wants ...string) {
	t.Helper()
	for _, want := range wants {
		if !strings.Contains(text, want) {
			t.Errorf("%s: %q does not say %q", what, text, want)
		}
	}
}

func quoted(n int64) string { return strconv.FormatInt(n, 10) }

// reserveThreads leaves idle threads to the runtime, which ends the program if it cannot start one.
func reserveThreads() {
	const threads = 16
	runtime.GOMAXPROCS(2)
	var locked, ended sync.WaitGroup
	locked.Add(threads)
	for range threads {
		ended.Go(func() {
			runtime.LockOSThread()
			defer runtime.UnlockOSThread()
			locked.Done()
			locked.Wait()
		})
	}
	ended.Wait()
}
